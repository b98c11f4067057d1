# SPDX-License-Identifier: MPL-2.0
"""What the users of other engines have reported: habits of images, registries and networks."""
import gzip
import os
import tarfile

from harness import host, registry
from harness.registry import entry, layer
from harness.scenario import Results, Scenario
from kernel.containers import NEEDS, batch, node, outcome


def compresses_unless_told(relay: registry.Relay) -> bool:
    """HTTP allows any encoding if the request names none."""
    status, body, headers = relay.real()
    return 'Accept-Encoding' not in relay.headers and relay.answer(status, gzip.compress(body), None, Content_Encoding='gzip', **headers)


def habits(results: Results) -> None:
    registry.start()
    registry.push('tools', [registry.base(), layer([
        entry('run/'), entry('var/'), entry('var/run', type=tarfile.SYMTYPE, linkname='/run'),
        entry('etc/'), entry('etc/group', 'root:x:0:\napp:x:70:\nmail:x:8:root\r\n#old:x:9:root\n')])])
    front = registry.Proxy(compresses_unless_told)
    host.shell('ip link set eth0 mtu 1400')
    os.umask(0o077)
    api = node('builtin')
    cases = {
        'dropped-root': ('su app -c "echo out >/dev/stdout && echo err >/dev/stderr"', '', 'out'),
        'edited-groups': ('id -G', '', '0 8'),
        'no-search': ('grep -c "^search\\|^domain" /etc/resolv.conf || true', 'dns_search_domains = ["."]', '0'),
        'nested-tmpfs': ('stat -c %d /run /run/lock /run/a | sort -u | wc -l', 'tmpfs = ["/run/lock:defaults", "/var/run/a", "/run"]', '3'),
        'strict-umask': ('stat -c %a / /new /etc/hosts /etc/resolv.conf | xargs', 'work_dir = "/new"', '755 755 644 644')}
    for name, (script, config, _) in cases.items():
        batch(api, name, script, config, image=f'{front.address}/tools:1')
    for name, (*_, wanted) in cases.items():
        results.equal(f'the output of {name}', outcome(api, name), wanted)
    batch(api, 'small-uplink', 'while [ ! -e /local/end ]; do sleep 1; done', image=f'{front.address}/tools:1', group='network { mode = "bridge" }')
    allocation = api.wait('small-uplink', 'running')[0]['ID']
    route = host.shell(f'nsenter --net=$(ls /run/netns/*{allocation}*) ip route show default')
    results.check('mtu 1400' in route, f'behind an uplink with the MTU 1400, the route of a task is {route}')
    (host.WORK / api.name / 'alloc' / allocation / 't/local/end').touch()
    api.wait('small-uplink', 'complete')


SCENARIOS = [Scenario('container-habits', NEEDS, habits)]
