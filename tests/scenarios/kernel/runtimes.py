# SPDX-License-Identifier: MPL-2.0
"""What Docker does around the OCI runtime, done without an engine."""
import glob
import pathlib
import shutil
import tarfile

from harness import host, registry
from harness.fleet import Member, submit
from harness.registry import entry, layer
from harness.scenario import Results, Scenario
from kernel.containers import NEEDS, PATIENT, batch, container, events, node, outcome, stop, use_crun

ODD = f'{registry.ADDRESS}/odd:1'
KEPT = 'mount {{\nsource = "{}"\ntarget = "/data"\nvolume_options {{ no_copy = {} }}\n}}'
FLAGS = """for at in /secrets /in; do awk -v at=$at '$2 == at { print $4 }' /proc/mounts | tr , '\\n' | grep -x 'ro\\|nosuid\\|nodev\\|noexec' | xargs; done"""


def push() -> None:
    def link(name: str, to: str) -> registry.Entry:
        return entry(name, type=tarfile.SYMTYPE, linkname=to)
    registry.start()
    registry.push('tools', [registry.base()])
    registry.push('odd', [registry.base(), layer([
        entry('etc/'), link('etc/resolv.conf', '../run/systemd/resolve/stub-resolv.conf'), link('etc/hosts', '/nowhere'), entry('etc/mtab', 'stale'),
        entry('data/', uid=70, gid=70, mode=0o750), entry('data/old/', uid=70), entry('data/old/seed', 'seed', uid=70)])],
        Entrypoint=['echo', 'entrypoint'], Cmd=['echo', 'command'], Volumes={'/data': {}}, StopSignal='SIGRTMIN+3')


def files(results: Results, api: Member) -> None:
    plain = 'entrypoint = []\n'
    cases = {
        'etc': ('stat -c %F /etc/resolv.conf /etc/hosts; readlink /etc/mtab; ls /.dockerenv; grep -w db /etc/hosts | cut -f 2',
                'hostname = "db.example.test"', 'regular file\nregular file\n/proc/mounts\n/.dockerenv\ndb.example.test db'),
        'volume': ('stat -c %u:%a /data; cat /data/old/seed; echo; stat -f -c %t /data | grep -cv 794c7630', '', '70:750\nseed\n1'),
        'flags': (FLAGS, 'volumes = ["secrets:/in:ro"]', 'nosuid nodev noexec\nro nosuid nodev noexec'),
        'command': ('', '', 'command'),
        'bare': ('ls /data | wc -l; stat -c %u /data', KEPT.format('kept', 'true'), '0\n0')}
    for name, (script, config, _) in cases.items():
        batch(api, name, script, plain + 'dns_servers = ["10.1.1.1"]\n' + config, image=ODD)
    for name, (*_, wanted) in cases.items():
        results.equal(f'what {name} prints', outcome(api, name), wanted)
    for name, wanted in (('fills', '70:750\nseed+'), ('finds', '70:750\nseed++')):
        batch(api, name, 'stat -c %u:%a /data; printf + >>/data/old/seed; cat /data/old/seed', plain + KEPT.format('kept', 'false'), image=ODD)
        results.equal(f'a container that {name} a volume that was empty', outcome(api, name), wanted)


def ends(results: Results, api: Member) -> None:
    batch(api, 'hungry', 'tail /dev/zero; echo after')
    batch(api, 'profile', 'id', 'security_opt = ["apparmor=absent"]')
    submit(api, container('init', 'trap "echo halt; exit" 37; echo ready; sleep 1000 & wait', 'entrypoint = []', image=ODD, task=PATIENT))
    init = api.wait('init', 'running')[0]
    host.until('it is ready', lambda: 'ready' in api.logs(init, 't'))
    stop(api, 'init')
    results.equal('the output with a real-time stop signal', api.logs(init, 't'), 'ready\nhalt\n')
    said = outcome(api, 'hungry')
    results.check(said.startswith('after\nfailed') and 'OOM Killed' in said, f'after an OOM kill and exit code 0: {said}')
    results.check('AppArmor profile "absent" cannot be applied' in outcome(api, 'profile'), events(api, 'profile'))


def cached_filter(results: Results, api: Member) -> None:
    submit(api, container('cached', 'trap exit TERM; unshare -U true 2>/dev/null; echo code $?; sleep 1000 & wait'))
    cached = api.wait('cached', 'running')[0]
    configs = [pathlib.Path(path).read_text() for path in glob.glob('/run/nomad-oci/*/bundles/*/config.json')]
    results.equal('containers with a compiled filter', ['seccomp_bpf_data' in text for text in configs], [True])
    results.equal('the exit code of unshare', host.until('it has printed', lambda: api.logs(cached, 't')), 'code 1\n')
    results.equal('that of unshare in a command', api.command('alloc', 'exec', '-i=false', cached['ID'], 'unshare', '-U', 'true')[0], 1)
    stop(api, 'cached')


def around(results: Results, crun: bool) -> None:
    if crun:
        use_crun()
    elif installed := shutil.which('crun'):
        host.shell(f'mount --bind /dev/null {installed}')
    push()
    api = node('builtin', 'volumes { enabled = true }')
    files(results, api)
    ends(results, api)
    if crun:
        cached_filter(results, api)


SCENARIOS = [Scenario('around-runc', NEEDS, lambda results: around(results, False)),
             Scenario('around-crun', [*NEEDS, 'crun'], lambda results: around(results, True))]
