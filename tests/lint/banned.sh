#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# Determinism: no clock, randomness, environment or unordered output in core, store/state and store/features; no
# exceptions of our own anywhere; no sleeping in tests but integration's polling.
bad=0
forbid() { # pattern, message, places...
  pattern=$1; message=$2; shift 2
  ls -d "$@" >/dev/null || bad=1 # a place that has moved must not drop out of the rule
  if grep -rnE "$pattern" "$@" --include='*.h' --include='*.cpp' 2>/dev/null | grep -vE "^[^:]+:[0-9]+: *//|^(${except:-none}):"; then
    echo "^ $message"; bad=1
  fi
}
forbid '(steady|system|high_resolution)_clock|gettimeofday|clock_gettime|[^_a-z]time\(nullptr|\brand\(|random_device|mt19937|getenv|std::unordered_' \
  'core and store/state are deterministic: time and randomness come in as arguments' core store/state store/features
forbid '\bthrow\b|\bcatch *\(' 'errors are values (store/sqlite.cpp turns SQLiteCpp exceptions into them)' \
  core net agent cli store/log store/snapshot store/state store/client_state store/features
forbid 'sleep_for|\busleep\(|\bsleep\(' 'no sleeping as synchronisation' core store net agent cli tests/unit tests/sim tests/support
except=agent/features/volumes/client/volume_trash.cpp
forbid 'remove_tree|remove_all|\.ask_to_delete\(' "only the trash deletes a volume's data (core/features/volumes/client/trash.h)" \
  agent/features/volumes/client/*.*
except=
forbid 'remove_tree\((volume|place|[a-z_.>-]*host_path)' 'a restore removes only what it has fetched' agent/features/volumes/client/backups
forbid 'posix_spawn|\bpopen\(|std::system\(' 'start programs with net/uv/processes/child.h or process.h' core store net agent cli
forbid 'using namespace std;' 'name it' core store net agent cli tests
exit $bad
