#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# The arrows between folders (style rule: core <- store, net <- agent; cli sees core, net and
# agent's front door; store and net never meet), and who may include which library.
bad=0
includes() { grep -rnE '^ *# *include +"' "$1" --include='*.h' --include='*.cpp'; }
# may FOLDER HEADERS [EXCEPT]: EXCEPT matches the paths below the folder that have a rule of their own.
may() {
  [ -d "$1" ] || { echo "$1 does not exist"; bad=1; }
  if includes "$1" | grep -vE "\"($2)|^$1/(${3:-none:})"; then bad=1; fi
}
never() { if includes "$1" | grep -E "\"($2)"; then bad=1; fi; }
only() { if grep -rnE "^ *# *include +<($2)" core store net agent cli | grep -vE "^($1)"; then bad=1; fi; }
may core 'core/'
may store 'core/|store/'
may net 'core/|net/'
may agent 'core/|store/|net/|agent/'
cli='core/|net/|cli/|agent/run\.h'
may cli "$cli" 'features/(machines|volumes)/'
may cli/features/machines "$cli|agent/features/network/probe\.h"
may cli/features/volumes "$cli|agent/features/volumes/volume_transfer\.h"
may core/base 'core/base/'
model='core/(base|cron|model)/|core/template/template\.h'
may core/model "$model"
may core/cron 'core/(base|cron)/'
may core/raft 'core/(base|raft)/'
[ ! -d core/gossip ] || may core/gossip 'core/(base|gossip)/'
may core/metrics 'core/(base|metrics)/'
may core/dns 'core/(base|model|dns)/'
may core/api 'core/(base|cron|model|api)/'
may core/hcl 'core/(base|hcl)/'
may core/jobspec 'core/(base|model|hcl|jobspec)/'
may core/sched 'core/(base|model|sched)/'
may core/vault 'core/(base|template|vault)/'
client='core/(base|model|watch|template|vault|client)/|core/oci/(collection|healthcheck)\.h|core/server/(retries|commands/csi_api)\.h'
may core/client "$client"
may core/acl 'core/(base|model|hcl|acl)/|core/sched/rules/text\.h|core/filter/filter\.h'
may core/template 'core/(base|template)/|core/hcl/functions/(functions|letters|yaml_tree)\.h'
may core/filter 'core/(base|filter)/|core/sched/rules/regex\.h'
may core/health 'core/(base|model|health)/|core/sched/rules/text\.h'
may core/oci 'core/(base|oci)/|core/container/(spec|exec_changes)\.h'
may core/container 'core/(base|model|container)/|core/hcl/diagnostics\.h'
may core/procedures 'core/(base|model|procedures)/'
may core/usage 'core/(base|usage)/'
may core/watch 'core/(base|model|watch)/'
may core/logs 'core/(base|logs)/'
may core/leader 'core/(base|model|sched|health|leader)/'
server='core/(procedures|base|model|api|sched|health|leader|raft|server)/|core/usage/traffic\.h|core/vault/token\.h|core/filter/filter\.h'
may core/server "$server"
may core/history 'core/(base|model|api|procedures|history)/|core/server/applied\.h'
may net/http/server 'core/base/|net/(uv|tls)/|net/http/(server/|[a-z_]*\.h)'
may net/http/client 'core/base/|net/(uv|tls)/|net/http/(client/|[a-z_]*\.h)'
agent_server='(core|store|net)/|agent/(server|config|metrics|gateway|vault)|agent/feature(_roles)?\.h'
may agent/server "$agent_server"
agent_client='(core|store|net)/|agent/(client|config|metrics|gateway|discovery|addresses|process|vault)|agent/feature\.h'
may agent/client "$agent_client"
may agent/sign_in '(core|net)/|agent/sign_in'
may agent/vault '(core|net)/|agent/(config|process|vault)'
may agent/dns '(core|net)/|agent/(config|dns|gateway)'
may agent/discovery '(core|net)/|agent/(config|discovery)'

# A part of a feature may include what that part of the kernel may, and the like parts of features.
# features.py checks which features those are.
any='features/[a-z]+'
for folder in core/features/*/model; do
  case $folder in
  */compose/*) also='|core/features/compose/job_kind\.h' ;;
  */network/*) also='|core/health/(problem|verdict)\.h' ;;
  */volumes/*) also='|core/health/spare_copy\.h' ;;
  *) also= ;;
  esac
  may "$folder" "$model|core/$any/model/$also"
done
for folder in core/features/*/client; do may "$folder" "$client|core/$any/(model|client)/"; done
# All else is the servers' part, but for most of Compose, which runs in the commands.
may core/features "$server|core/$any/|core/history/feature_table\.h" '[a-z]+/(model|client)/|compose/'
if includes core/features | grep -E "\"core/$any/client/" | grep -vE "^core/$any/client/"; then bad=1; fi
ingress='core/(base|model)/|core/features/(ingress/(traffic/|release/|[a-z_]+\.h)|network/model/)'
may core/features/ingress "$ingress|core/usage/traffic\.h|core/sched/rules/regex\.h|core/sched/(update_hold|reconcile/changes)\.h|core/health/problems?\.h" \
  'client/|server/|hooks/|(server_table|procedures)\.cpp'
may core/features/compose "core/(base|model|cron|hcl|jobspec|container|health)/|core/sched/feature_table\.h|core/features/(compose/|ingress/[a-z_]+\.h)|core/$any/model/" \
  'server/|server_table\.cpp|procedures\.'
may core/features/compose/server "$server|core/features/compose/|core/features/volumes/host_volumes/"
may core/features/compose/read 'core/base/|core/features/compose/read/'
may store/features "core/(base|model)/|core/$any/model/|core/features/ingress/(event|records)\.h|store/(state/|feature)"
for folder in agent/features/*/server; do may "$folder" "$agent_server|agent/$any/(server|config)/"; done
for folder in agent/features/*/client; do
  may "$folder" "$agent_client|agent/$any/(client|config)/|agent/features/network/probe\.h"
done
for folder in agent/features/*/config; do may "$folder" "(core|net)/|agent/(config/|feature_table\.h)|agent/$any/config/"; done
never cli/features/compose/project 'cli/job/|cli/features/compose/[a-z_]+\.h'

only net/uv/ 'uv\.h'
only store/sqlite 'SQLiteCpp|sqlite3'
only 'net/http/(server|client)/parser' 'llhttp'
only net/http/websocket/websocket_frames 'wslay'
only 'agent/client/networks/netlink|agent/package/dist/' 'libmnl/'
only net/http/zip 'zlib'
only net/grpc/exchange 'nghttp2'
only 'net/secure/|core/base/digests/|core/base/text/base64' 'sodium'
only 'net/tls/|core/base/digests/old_digests|agent/client/(artifacts/checksum|copy/block_sums)' 'openssl/'
only 'net/uv/(worker|addresses/lookups)|net/rpc/watchdog|net/tls/(native|tickets)|store/by_two|store/state/read/(load_allocs|alloc_file)|core/model/cluster/alloc_disk' 'thread>|mutex>|condition_variable>|atomic>|future>'
only 'core/sched/rules/regex|core/hcl/functions/regex|core/template/regex|core/template/functions/sprig_text' 're2/'
only 'core/hcl/functions/yaml_tree|core/template/yaml|core/features/compose/read/yaml' 'yaml\.h'
only core/hcl/functions/hash 'crypt\.h'
only core/dns/message 'resolv'
only core/base/json 'rapidjson'
only 'agent/client/artifacts/unpack|cli/features/maintenance/program_file|agent/features/volumes/client/transfer/tar_|agent/client/drivers/(oci/images/layer|docker/images/repack)' 'archive'
exit $bad
