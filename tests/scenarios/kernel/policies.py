# SPDX-License-Identifier: MPL-2.0
"""The operator's guards and a few options, as tables over all drivers."""
import os
import re
import shutil
import subprocess
from typing import Any, NamedTuple

from harness import host, programs, registry
from harness.client import await_state
from harness.fleet import Member, job, submit
from harness.scenario import Results, Scenario
from kernel.containers import IMAGE, NEEDS, ONCE, PATIENT, container, events, outcome, push_tools, stop

PODMAN = 'unix:///run/podman.sock'
NODE = """server {
  enabled          = true
  bootstrap_expect = 1
}
client {
  enabled           = true
  network_interface = "eth0"
  cpu_total_compute = 20000
  memory_total_mb   = 16000
  options           = { "fingerprint.denylist" = "env_aws,env_gce,env_azure,env_digitalocean", "user.denylist" = "root", "user.checked_drivers" = "podman" }
}
"""
PIDS = 'cat /sys/fs/cgroup/pids.max /sys/fs/cgroup/pids/pids.max 2>/dev/null; true'


class Case(NamedTuple):
    wanted: str  # all that the task prints or, after "!", a part of the reason why it fails
    config: str = ''
    user: str = ''
    script: str = 'echo ran'
    image: str = IMAGE


GUARDS = [Case('40', 'pids_limit = -1', script=PIDS), Case('!limit of 40', 'pids_limit = 41'),
          Case('!allowed_devices', 'devices = ["/dev/zero:/dev/disk"]'), Case('!CHOWN', 'cap_add = ["chown"]'),
          Case('0000000000000020', script="awk '/CapBnd/ { print $2 }' /proc/self/status"),
          Case('!privileged mode is disabled', 'privileged = true'), Case('!allowed_modes', 'pid_mode = "host"'),
          Case('!volumes are not enabled', 'volumes = ["/etc:/x"]'), Case('!is disallowed', user='+0:5'),
          Case('by=', 'entrypoint = []', script='echo by=$BY', image=f'{registry.ADDRESS}/app:1')]
IDS = [Case('!denied_host_uids', user='7:2000'), Case('!denied_host_gids', 'group_add = ["6"]', '2000:2000'), Case('!UID:GID', user='app'),
       Case('2000 1', user='2000:2000', script="echo $(id -G) $(awk '/NoNewPrivs/ { print $2 }' /proc/self/status)")]


def plugin(name: str, settings: str) -> str:
    return f'plugin "{name}" {{\nconfig {{\n{settings}\n}}\n}}\n'


def node(name: str, plugins: str, client: str = '') -> Member:
    api = Member(name, 5000, NODE.replace('client {', 'client {\n' + client) + plugins, '')
    host.until('the node is ready', lambda: [one for one in api.get('/v1/nodes') or [] if one['Status'] == 'ready'])
    return api


def start_podman() -> None:
    start_podman_with(host.write('registries.conf', f'[[registry]]\nlocation = "{registry.ADDRESS}"\ninsecure = true\n'))


def start_podman_with(registries: os.PathLike[str]) -> None:
    """Some machines do not allow Podman's default ulimits, and crun refuses hybrid control groups."""
    settings = host.write('containers.conf', '[containers]\ndefault_ulimits = ["nofile=1024:1024", "nproc=1024:1024"]\n[engine]\nruntime = "runc"\n')
    host.start('podman', 'podman', '--root', host.WORK / 'podman', '--storage-driver', 'vfs', '--cgroup-manager', 'cgroupfs', 'system', 'service',
               '--time=0', PODMAN, env={**os.environ, 'CONTAINERS_CONF': str(settings), 'CONTAINERS_REGISTRIES_CONF': str(registries)})
    host.until('Podman answers', lambda: subprocess.call(f'docker -H {PODMAN} version >/dev/null 2>&1', shell=True) == 0)


def judge(results: Results, api: Member, jobs: dict[str, tuple[str, Case]]) -> None:
    for text, _ in jobs.values():
        submit(api, text)
    for name, (_, case) in jobs.items():
        said = outcome(api, name)
        right = 'failed: ' in said and case.wanted[1:] in said if case.wanted.startswith('!') else said == case.wanted
        results.check(right, f'{name} with {case.config or case.user}: wanted {case.wanted!r}, got {said!r}')


def in_containers(drivers: list[str], cases: list[Case]) -> dict[str, tuple[str, Case]]:
    return {f'{driver}-{i}': (container(f'{driver}-{i}', case.script, f'network_mode = "none"\n{case.config}', case.image, driver,
                                        top='type = "batch"', group=ONCE, task=f'user = "{case.user}"'), case)
            for driver in drivers for i, case in enumerate(cases)}


def stop_signal(results: Results, api: Member, driver: str, number: int, image: str) -> None:
    name = f'{driver}-stop-{number}'
    submit(api, container(name, f'trap "echo stopped; exit" {number}; echo up; sleep 1000 & wait', 'network_mode = "none"', image, driver, task=PATIENT))
    started = api.wait(name, 'running')[0]
    host.until('it has printed', lambda: 'up' in api.logs(started, 't'))
    stop(api, name)
    results.equal(f'the output of {name}', api.logs(started, 't'), 'up\nstopped\n')


def container_guards(results: Results, drivers: list[str]) -> None:
    """Only Podman's plugin states the restrictions."""
    push_tools()
    docker = ''
    if 'docker' in drivers:
        host.start_docker()
        start_podman()
        docker = plugin('docker', f'endpoint = "{host.DOCKER}"')
    podman = f'endpoint = "{PODMAN}"\n'
    api = node('limits', docker + plugin('podman', podman + 'pids_limit = 40\nallowed_devices = []\nallow_caps = ["kill"]'))
    judge(results, api, in_containers(drivers, GUARDS))
    for number, signal in ((37, 'SIGRTMIN+3'), (30, 'PWR')):
        image = registry.push(f'stops-{number}', [registry.base()], StopSignal=signal)
        for driver in drivers:
            stop_signal(results, api, driver, number, image)
    api.stop()
    api = node('ids', docker + plugin('podman', podman + 'denied_host_uids = "0-999"\ndenied_host_gids = "0,6"'))
    judge(results, api, in_containers(drivers, IDS))


def run_shutdown_unit(engines: dict[str, str]) -> None:
    """The last command of nomad-tasks.service, with a systemctl that says that the machine shuts down."""
    stand_ins = {'systemctl': 'echo stopping', **{name: f'exec {shutil.which("docker")} -H {address} "$@"' for name, address in engines.items()}}
    for name, script in stand_ins.items():
        host.write(f'{name}.sh', f'#!/bin/sh\n{script}\n').chmod(0o755)
        host.shell(f'mkdir -p {host.WORK}/path; ln -s ../{name}.sh {host.WORK}/path/{name}')
    unit = (programs.ROOT / 'agent/package/nomad-tasks.service').read_text().replace('\\\n', ' ').replace('$$', '$')
    host.shell(f'PATH={host.WORK}/path:$PATH ' + re.findall('^ExecStop=(.*)', unit, re.M)[-1])


def engine_shutdown(results: Results) -> None:
    """The exit code tells which signal a task has got: 7 for SIGUSR1, and 0 for SIGTERM."""
    push_tools()
    host.start_docker()
    start_podman()
    engines = {'docker': host.DOCKER, 'podman': PODMAN}
    api = node('shutdown', ''.join(plugin(name, f'endpoint = "{address}"') for name, address in engines.items()), 'max_kill_timeout = "90s"')
    own = 'kill_signal = "SIGUSR1"\nkill_timeout = "2m"'
    drivers = [*engines, 'oci']
    first = {**{f'{engine}-{what}': own for engine in engines for what in ('created', 'loses')},
             **{f'{engine}-{what}': '' for engine in engines for what in ('interrupted', 'finished')},
             **{f'{driver}-{what}': '' for driver in drivers for what in ('gains', 'stopped')}}

    def run(name: str, task: str) -> None:
        submit(api, container(name, 'trap "exit 7" USR1; trap "exit 0" TERM; echo up; sleep 1000 & wait', 'network_mode = "none"',
                              driver=name.split('-')[0], task=task, top='type = "batch"' if name.endswith(('interrupted', 'finished')) else ''))

    def events_of(name: str, kind: str) -> list[Any]:
        return [event for event in api.allocations(name)[0]['TaskStates']['t']['Events'] if event['Type'] == kind]

    def exit_code(name: str) -> int:
        return int(await_state(f'{name} has ended', lambda: events_of(name, 'Terminated'))[0]['Details']['exit_code'])

    def docker(name: str, words: str) -> str:
        return host.shell(f'docker -H {engines[name.split("-")[0]]} {words} t-{started[name]["ID"]}').strip()

    for name, task in first.items():
        run(name, task)
    started = {name: api.wait(name, 'running')[0] for name in first}
    for one in started.values():
        host.until('it has printed', lambda one=one: 'up' in api.logs(one, 't'))
    for name in [name for name in first if name.endswith(('gains', 'loses', 'stopped'))]:
        run(name, '' if first[name] else own)
        await_state('it is updated in place', lambda name=name: api.allocations(name)[0]['JobVersion'] == 1)
    run('oci-later', '')  # once it runs, the node knows of the updates
    api.wait('oci-later', 'running')
    for driver in drivers:
        api.ask(f'/v1/job/{driver}-stopped', method='DELETE')
    results.equal('a stop sends a signal that was added in place', [exit_code(f'{driver}-stopped') for driver in drivers], [7, 7, 7])

    api.stop()
    for engine in engines:
        docker(f'{engine}-finished', 'stop')
        results.equal(f'max_kill_timeout limits the timeout with {engine}', docker(f'{engine}-created', "inspect -f '{{json .Config.StopTimeout}}'"), '90')
    executors = host.shell('pgrep -x nomad-executor').split()
    host.shell(f'kill {" ".join(executors)}')
    host.until('the executors have ended', lambda: not any(is_alive(pid) for pid in executors))
    run_shutdown_unit(engines)
    host.shell('cat /proc/sys/kernel/random/uuid >/run/boot_id; mount --bind /run/boot_id /proc/sys/kernel/random/boot_id')
    api.start()
    host.until('the agent answers', lambda: api.allocations('oci-gains'))
    results.equal('a shutdown sends a signal that was added in place', [exit_code(f'{driver}-gains') for driver in drivers], [7, 7, 7])
    for engine in engines:
        results.equal(f'the exit codes with {engine}', [exit_code(f'{engine}-{what}') for what in ('created', 'loses', 'interrupted', 'finished')], [7, 0, 0, 0])
        results.equal(f'only what the shutdown has ended runs again with {engine}',
                      [len(events_of(f'{engine}-{what}', 'Restarting')) for what in ('interrupted', 'finished')], [1, 0])


def is_alive(pid: str) -> bool:
    return subprocess.run(['ps', '-o', 'stat=', '-p', pid], capture_output=True, check=False).stdout[:1] not in (b'', b'Z')


def process_guards(results: Results) -> None:
    denied = 'denied_host_uids = "0,2-9"\ndenied_host_gids = "1"\n'
    api = node('processes', plugin('exec', denied) + plugin('raw_exec', denied + 'enabled = true'))
    cases = [Case('!uid 2 is disallowed', user='bin'), Case('!uid 5 is disallowed', user='5'), Case('!gid 1 is disallowed', user='daemon')]
    rows = [(driver, case) for driver in ('exec', 'raw_exec', 'java') for case in cases]
    rows += [('exec', Case('ran')), ('raw_exec', Case('!uid 0 is disallowed')), ('raw_exec', Case('ran', user='nobody'))]
    await_state('the node has java', lambda: api.get('/v1/nodes')[0]['Drivers']['java']['Healthy'])
    judge(results, api, {f'{driver}-{i}': (job(f'{driver}-{i}', case.script, driver=driver, config='class = "Main"' * (driver == 'java'),
                                               top='type = "batch"', group=ONCE, task=f'user = "{case.user}"'), case)
                         for i, (driver, case) in enumerate(rows)})


def docker_habits(results: Results) -> None:
    """Jobs that expect Docker, on a node without it."""
    push_tools()
    host.shell('for engine in $(which -a dockerd podman); do mount --bind /dev/null $engine; done; mkdir -p /run/podman/podman.sock')
    api = node('habits', plugin('docker', 'volumes { enabled = true }'))
    case = Case('empty', 'volumes = ["/var/run/docker.sock:/s"]', script='echo empty $(ls /s) # 172.17.0.1')
    judge(results, api, in_containers(['docker'], [case]))
    results.check(not os.path.lexists('/run/docker.sock'), "the path of Docker's socket was created")
    for words in ('no container engine at /var/run/docker.sock', 'docker0, which this node does not have'):
        results.check(words in events(api, 'docker-0'), f'no event says "{words}"')


SCENARIOS = [Scenario('oci-guards', NEEDS, lambda results: container_guards(results, ['oci'])),
             Scenario('engine-guards', [*NEEDS, 'dockerd', 'podman'], lambda results: container_guards(results, ['docker', 'podman', 'oci'])),
             Scenario('process-guards', ['javac'], process_guards), Scenario('docker-habits', NEEDS, docker_habits),
             Scenario('engine-shutdown', [*NEEDS, 'dockerd', 'podman'], engine_shutdown)]
