# SPDX-License-Identifier: MPL-2.0
"""The same containers with Docker and without an engine."""
import difflib
import glob
import json
import os
import pathlib
import pty
import random
import re
import select
import signal
import socket
import subprocess
import termios
from typing import Any

from harness import host, programs, registry
from harness.client import await_state
from harness.fleet import Member, health, job, running, submit
from harness.registry import entry, layer
from harness.scenario import Results, Scenario

NEEDS = ['runc', 'seccomp.json', 'tini-static', 'docker-registry']
IMAGE = f'{registry.ADDRESS}/tools:1'
NODE = """server {{
  enabled          = true
  bootstrap_expect = 1
}}
client {{
  enabled           = true
  network_interface = "eth0"
  cpu_total_compute = 20000
  memory_total_mb   = 16000
  options           = {{ "driver.denylist" = "podman" }}
  {client}
}}
plugin "docker" {{
  config {{
    engine   = "{engine}"
    endpoint = "{docker}"
    {settings}
  }}
}}"""
ONCE = 'restart { attempts = 0 }\nreschedule {\nattempts = 0\nunlimited = false\n}\n'
PATIENT = 'kill_timeout = "30s"'


def node(engine: str, settings: str = '', client: str = '', name: str = '') -> Member:
    api = Member(name or engine, 5000, NODE.format(engine=engine, docker=host.DOCKER, settings=settings, client=client), '')
    host.until('the node is ready', lambda: [one for one in api.get('/v1/nodes') or [] if one['Status'] == 'ready'])
    return api


def use_crun() -> None:
    """crun refuses controllers in both versions of control groups, so the scenario does not see those of the second."""
    if os.path.ismount('/sys/fs/cgroup/unified'):
        host.shell('umount /sys/fs/cgroup/unified')
    os.environ['PATH'] += ':' + os.path.dirname(programs.path('crun'))


def container(name: str, script: str, config: str = '', image: str = IMAGE, driver: str = 'docker', **more: Any) -> str:
    command = f'command = "sh"\nargs = ["-c", {json.dumps(script)}]\n' if script else ''
    return job(name, driver=driver, config=f'image = "{image}"\n{command}{config}', **more)


def batch(api: Member, name: str, script: str, config: str = '', group: str = '', **more: Any) -> None:
    submit(api, container(name, script, config, top='type = "batch"', group=ONCE + group, **more))


def events(api: Member, name: str) -> str:
    return '\n'.join(event['DisplayMessage'] for one in api.allocations(name) for state in (one['TaskStates'] or {}).values()
                     for event in state['Events'] or [])


def outcome(api: Member, name: str) -> str:
    """What the task has printed, and its events if it has failed."""
    ended = api.wait(name, 'complete', 'failed')[0]
    printed = api.ask(f'/v1/client/fs/logs/{ended["ID"]}?task=t&type=stdout&plain=true')
    text = str(printed[1]).strip() if printed[0] == 200 else ''
    return text if ended['ClientStatus'] == 'complete' else f'{text}\nfailed: {events(api, name)}'


def port_of(api: Member, name: str) -> int:
    return int(api.get(f'/v1/allocation/{api.wait(name, "running")[0]["ID"]}')['AllocatedResources']['Shared']['Ports'][0]['Value'])


def stop(api: Member, name: str) -> None:
    api.ask(f'/v1/job/{name}', method='DELETE')
    await_state(f'{name} has ended', lambda: all(one['ClientStatus'] in ('complete', 'failed') for one in api.allocations(name)))


def push_tools() -> None:
    registry.start()
    registry.push('tools', [registry.base()])
    registry.push('app', [registry.base(), layer([entry('data/', uid=70, gid=70), entry('data/seed', 'seed', uid=70), entry('srv/')])],
                  User='app', WorkingDir='/srv', Env=['FROM=image', 'PATH=/bin'], Entrypoint=['env', 'BY=entrypoint'],
                  Cmd=['sh', '-c', 'trap "echo quit; exit" QUIT; echo $BY; sleep 1000 & wait'], Volumes={'/data': {}}, StopSignal='SIGQUIT')


def on_terminal(api: Member, *words: str) -> str:
    ours, theirs = pty.openpty()
    done = subprocess.run([api.program, *words], env={**os.environ, 'NOMAD_ADDR': api.url}, stdin=theirs, stdout=theirs, stderr=theirs, timeout=60)
    return f'{os.read(ours, 4096).decode()} {done.returncode}'


def terminals(results: Results, api: Member, alloc: str) -> None:
    def with_input(typed: bytes, *words: str) -> tuple[int, bytes]:
        done = subprocess.run([api.program, 'alloc', 'exec', '-t', alloc, *words], env={'NOMAD_ADDR': api.url}, input=typed,
                              capture_output=True, timeout=60)
        return done.returncode, done.stdout
    said = on_terminal(api, 'alloc', 'exec', alloc, 'tty')
    results.check(bool(re.search(r'/dev/pts/\d\s+0$', said)), f'alloc exec on a terminal says {said!r}')
    results.equal('input and its end before the terminal is there', with_input(b'a\nb\n', 'wc', '-l')[1].split(), [b'a', b'b', b'2'])
    code, printed = with_input(b'', 'sh', '-c', 'seq 20000; exit 5')
    results.check((code, printed) == (5, b''.join(b'%d\r\n' % line for line in range(1, 20001))),
                  f'output on a terminal up to the last moment ends with {code} and {printed[-200:]!r}')
    code, printed = with_input(b'', '/nope')
    results.check(code != 0 and b'/nope' in printed, f'a missing command on a terminal ends with {code} and {printed!r}')

    ours, theirs = pty.openpty()
    termios.tcsetwinsize(ours, (30, 90))
    script = 'for size in "30 90" "31 91"; do until [ "$(stty size)" = "$size" ]; do sleep 0.1; done; echo ok; done 2>/dev/null; exit 6'
    with subprocess.Popen([api.program, 'alloc', 'exec', alloc, 'sh', '-c', script], env={'NOMAD_ADDR': api.url},
                          stdin=theirs, stdout=theirs, stderr=theirs) as session:
        try:
            results.check(bool(select.select([ours], [], [], 60)[0]), 'a command does not get the size of its terminal')
            termios.tcsetwinsize(ours, (31, 91))
            session.send_signal(signal.SIGWINCH)
            results.equal('the end of a command that waits for a new size of its terminal', session.wait(60), 6)
        finally:
            session.kill()


def serving(results: Results, api: Member) -> None:
    submit(api, container('web', 'trap "echo hup" HUP; trap exit TERM; echo page >/local/index.html; httpd -f -h /local & while :; do wait; done',
                          'ports = ["http"]', group='network {\nport "http" { to = 80 }\n}'))
    url = f'http://{host.ADDRESS}:{port_of(api, "web")}/'
    host.until('the page is served', lambda: host.http(url) == (200, 'page\n'))
    web = running(api, 'web')[0]
    batch(api, 'visitor', f'wget -qO- {url}')
    results.equal('what another container gets', outcome(api, 'visitor'), 'page')
    code, said = api.command('alloc', 'exec', '-i=false', web['ID'], 'sh', '-c', 'echo $NOMAD_JOB_NAME; grep -c Seccomp:.2 /proc/self/status; exit 3')
    results.equal('alloc exec', (code, said), (3, 'web\n1\n'))
    terminals(results, api, web['ID'])
    api.command('alloc', 'signal', '-s', 'HUP', web['ID'])
    host.until('the signal has arrived', lambda: 'hup' in api.logs(web, 't'))
    await_state('it uses memory', lambda: api.get(f'/v1/client/allocation/{web["ID"]}/stats')['ResourceUsage']['MemoryStats']['Usage'] > 0)
    api.command('alloc', 'restart', web['ID'])
    host.until('it has restarted', lambda: [one['TaskStates']['t']['Restarts'] for one in running(api, 'web')] == [1] and host.http(url)[0] == 200)
    stop(api, 'web')
    results.equal('the port of a stopped job', host.http(url)[0], 0)


RIGHTS = """id; pwd; grep -E '^(Cap|NoNewPrivs|Seccomp:)' /proc/self/status; ulimit -Hn; cat /proc/self/oom_score_adj; echo $HOME $A; echo end"""
SLOW_CHECK = """service {
  name     = "closed"
  provider = "nomad"
  check {
    type     = "script"
    command  = "sh"
    args     = ["-c", "echo >>/tmp/runs; exec sleep 4713"]
    interval = "1s"
    timeout  = "1s"
  }
}"""


def commands(results: Results, api: Member) -> None:
    """Nothing reaps orphans in a scenario, and a container with a zombie could not end."""
    submit(api, container('closed', f'trap exit TERM; {RIGHTS}; sleep 1000 & wait', task=f'user = "app"\nenv {{ A = "b" }}\n{SLOW_CHECK}', config="""
        cap_drop = ["all"]\ncap_add = ["chown"]\nsecurity_opt = ["no-new-privileges"]\nwork_dir = "/tmp"\ngroup_add = ["33"]
        ulimit { nofile = "100:200" }"""))
    closed = api.wait('closed', 'running')[0]

    def inside(*words: str) -> tuple[int, str]:
        return api.command('alloc', 'exec', '-i=false', closed['ID'], *words)

    def checks() -> set[str]:
        code, listed = inside('ps')
        assert code == 0, listed
        return {line.split()[0] for line in listed.splitlines() if 'sleep 4713' in line}
    own = host.until('it has printed', lambda: (text := api.logs(closed, 't')).endswith('end\n') and text)
    results.equal('the rights of a command', inside('sh', '-c', RIGHTS), (0, own))
    results.check(inside('--user=0', 'id')[0] != 0, 'a command is taken for an option')
    host.until('checks have timed out', lambda: inside('cat', '/tmp/runs')[1].startswith('\n' * 3))
    seen = checks()
    host.until('no check outlives its timeout', lambda: not seen & checks(), 30)
    stop(api, 'closed')
    host.until('the agent has no zombie', lambda: 'Z' not in host.shell(f'ps -o stat= --ppid {api.process.pid} || true'))


def endings(results: Results, api: Member) -> None:
    holder = socket.create_server((host.ADDRESS, 7777))
    cases = {'code': ('echo out; exit 7', '', '', r'(?s)out\n.*Exit Code: 7'), 'greedy': ('tail /dev/zero', '', '', 'OOM Killed'),
             'missing': ('', 'command = "/nope"', '', 'program cannot be started'), 'root': ('id', 'privileged = true', '', 'privileged mode is disabled'),
             'outside': ('id', 'volumes = ["/etc:/x"]', '', 'volumes are not enabled'),
             'taken': ('id', 'ports = ["p"]', 'network {\nport "p" { static = 7777 }\n}', '7777 is taken on this node')}
    for name, (script, config, group, _) in cases.items():
        batch(api, name, script, config, group)
    for name, (*_, wanted) in cases.items():
        results.check(bool(re.search(wanted, said := outcome(api, name))), f'{name}: {said}')
    holder.close()
    submit(api, container('app', '', image=f'{registry.ADDRESS}/app:1', task=PATIENT))
    app = api.wait('app', 'running')[0]
    host.until('it has printed', lambda: 'entrypoint' in api.logs(app, 't'))
    stop(api, 'app')
    results.equal("the output with the image's stop signal", api.logs(app, 't'), 'entrypoint\nquit\n')


def update(results: Results, api: Member) -> None:
    def version(image: str) -> tuple[int, str]:
        return submit(api, container('site', 'trap exit TERM; sleep 1000 & wait', image=image, top='update { min_healthy_time = "0s" }'), '-verbose=false')
    version(IMAGE)
    code, said = version(f'{registry.ADDRESS}/absent:1')
    results.check(code != 0 and 'absent:1' in said, f'an update to an image that is not there: {code} {said}')
    results.equal('the allocations after it', [one['ClientStatus'] for one in api.allocations('site')], ['running'])
    results.equal('an update to one that is', version(f'{registry.ADDRESS}/app:1')[0], 0)
    stop(api, 'site')


def agent_kills(results: Results, api: Member) -> None:
    """Each line once, each batch task once, whenever the agent dies."""
    chance = random.Random(47)
    submit(api, container('counter', 'i=0; while [ ! -e /local/end ]; do i=$((i+1)); echo $i; usleep 20000; done; echo end; exec sleep 1000', task='kill_timeout = "1s"'))
    counter = api.wait('counter', 'running')[0]
    for round_ in range(6):
        batch(api, f'once-{round_}', 'echo ran >>/alloc/runs; cat /alloc/runs')
        for _ in range(chance.randrange(40)):
            api.get('/v1/nodes')
        api.stop()
        api.start()
        host.until('the agent is back', lambda: api.get('/v1/status/leader'))
    batch(api, 'unseen', 'while [ ! -e /local/end ]; do usleep 20000; done; echo unseen')
    unseen = api.wait('unseen', 'running')[0]['ID']
    api.stop()
    (host.WORK / api.name / 'alloc' / unseen / 't/local/end').touch()
    host.until('it has ended', lambda: subprocess.call(['pgrep', '-f', 'echo unseen'], stdout=subprocess.DEVNULL) == 1)
    api.start()
    host.until('the agent is back', lambda: api.get('/v1/status/leader'))
    results.equal('the output of a task that has ended without an agent', outcome(api, 'unseen'), 'unseen')
    for round_ in range(6):
        results.equal(f'the output of once-{round_}', outcome(api, f'once-{round_}'), 'ran')
    host.until('a command runs in it', lambda: api.command('alloc', 'exec', '-i=false', counter['ID'], 'touch', '/local/end')[0] == 0)
    *numbers, _ = host.until('it has ended its output', lambda: (text := api.logs(counter, 't')).endswith('end\n') and text.split())
    results.check(numbers == [str(i + 1) for i in range(len(numbers))], 'lines are lost or doubled')
    results.equal('its restarts', running(api, 'counter')[0]['TaskStates']['t']['Restarts'], 0)
    stop(api, 'counter')


def life(results: Results, api: Member) -> None:
    serving(results, api)
    commands(results, api)
    update(results, api)
    endings(results, api)
    agent_kills(results, api)


def without_engine(results: Results, crun: bool = False) -> None:
    if crun:
        use_crun()
    push_tools()
    api = node('builtin')
    life(results, api)
    results.check(f'without a container engine, with {"crun" * crun}' in events(api, 'code'), 'no event says that there is no engine')
    attributes = api.get(f'/v1/node/{api.get("/v1/nodes")[0]["ID"]}')['Attributes']
    results.equal('the engines', [attributes.get(f'driver.{name}.engine') for name in ('docker', 'oci')], ['builtin'] * 2)
    batch(api, 'own', 'echo $$', driver='oci')
    results.equal('the driver oci', outcome(api, 'own'), '1')
    submit(api, container('fluent', 'id', 'logging { type = "fluentd" }'))
    host.until('the reason is told', lambda: 'logging type "fluentd" needs a container engine' in api.command('job', 'status', 'fluent')[1])
    batch(api, 'named', 'id', 'network_mode = "${NOMAD_JOB_NAME}"')
    results.check('"named" needs a container engine' in outcome(api, 'named'), events(api, 'named'))
    submit(api, container('torn', 'trap exit TERM; sleep 1000 & wait'))
    api.wait('torn', 'running')
    host.shell('umount /run/netns/*')  # as after a crash between making the file of a namespace and mounting it
    stop(api, 'torn')
    left = [*glob.glob(f'{host.WORK}/builtin/client/containers/*'), *glob.glob('/run/nomad-oci/*/[!f]*/*'), *glob.glob('/run/netns/*')]
    results.equal('what ended containers have left, besides compiled filters', left, [])
    host.until('no rules for their ports are left', lambda: 'dnat ip to' not in host.shell('nft list ruleset'))


def allowed_more(results: Results) -> None:
    push_tools()
    podman = 'plugin "podman" {\nconfig { engine = "builtin" }\n}\n'
    config = NODE.format(engine='builtin', docker=host.DOCKER, settings='allow_privileged = true\nvolumes { enabled = true }', client='')
    api = Member('builtin', 5000, podman + config.replace('"podman"', '"java"'), '')
    host.until('the node is ready', lambda: api.get('/v1/nodes'))
    batch(api, 'podman', 'echo $$', driver='podman')
    results.equal('the driver podman', outcome(api, 'podman'), '1')
    batch(api, 'privileged', 'mount -t tmpfs none /tmp && grep -c Seccomp:.0 /proc/self/status', 'privileged = true')
    results.equal('a privileged container', outcome(api, 'privileged'), '1')
    for name, wanted in (('first', 'seed+'), ('second', 'seed++')):
        batch(api, name, 'printf + >>/data/seed; cat /data/seed', 'mount {\nsource = "kept"\ntarget = "/data"\n}', image=f'{registry.ADDRESS}/app:1')
        results.equal(f'a named volume for its {name} user', outcome(api, name), wanted)


PROBE = r"""echo id=$(id) home=$HOME dir=$PWD umask=$(umask) first=$(($$ == 1)) name=$(hostname | sed 's/[0-9a-f]\{12\}/ID/')
grep -E '^(Cap|NoNewPrivs|Seccomp:)' /proc/self/status; cat /proc/self/oom_score_adj /proc/sys/net/ipv4/ip_unprivileged_port_start
env | grep -v '^NOMAD_\|^HOSTNAME' | sort; ls /dev | grep -v core | xargs; ulimit -Sn; ulimit -Hn; tty; cat /data/seed; stat -c %u /data
awk '$2 !~ /^.sys.fs.cgroup.|^.proc.interrupts|powercap/ { print $2, $2 ~ /keys|timer_|kcore|_stats|_debug/ ? "masked" : substr($4, 1, 2) }' /proc/mounts | sort; df -k /dev/shm | awk '{ print $2 }'
cd /sys/fs/cgroup; cat memory.max memory/memory.limit_in_bytes pids.max pids/pids.max cpu/cpu.shares cpu/cpu.cfs_quota_us 2>/dev/null
for file in /x /data/x /local/x /etc/hosts; do touch $file 2>/dev/null && echo writes $file; done
unshare -U true 2>/dev/null && echo unshares; mknod /tmp/disk b 7 0 2>/dev/null && head -c1 /tmp/disk 2>&1
grep -c "$(hostname)" /etc/hosts; grep -w db /etc/hosts | xargs; grep 10.1.1.1 /etc/resolv.conf; ls /sys/class/net | grep -x 'lo\|eth0'; cat /proc/sys/net/core/somaxconn"""
PROBES: dict[str, dict[str, Any]] = {
    'plain': {}, 'image': {'image': f'{registry.ADDRESS}/app:1'}, 'bridge': {'group': 'network { mode = "bridge" }'},
    'host': {'config': 'network_mode = "host"'}, 'none': {'config': 'network_mode = "none"\ntty = true'},
    'user': {'task': 'user = "1234:8"\nenv { A = "b c" }', 'config': 'group_add = ["app"]\ninit = true\nwork_dir = "/new"'},
    'closed': {'image': f'{registry.ADDRESS}/app:1', 'config': """readonly_rootfs = true\ncap_drop = ["all"]\ncap_add = ["chown"]
        security_opt = ["no-new-privileges"]\npids_limit = 50\nshm_size = 1048576\ncpu_hard_limit = true\nulimit { nofile = "100:200" }"""},
    'options': {'config': """hostname = "own"\nextra_hosts = ["db:10.0.0.5"]\ndns_servers = ["10.1.1.1"]\noom_score_adj = 500
        sysctl = { "net.core.somaxconn" = "77" }\nvolumes = ["local/in:/in:ro"]\ndevices = [{ host_path = "/dev/null", container_path = "/dev/other" }]
        mount {\ntype = "tmpfs"\ntarget = "/scratch"\n}"""}}


def probed(api: Member) -> dict[str, list[str]]:
    for name, more in PROBES.items():
        batch(api, f'probe-{name}', PROBE, memory=64, **more)
    return {name: outcome(api, f'probe-{name}').splitlines() for name in PROBES}


def with_engine(results: Results, crun: bool = False) -> None:
    push_tools()
    host.start_docker()
    api = node('docker')
    life(results, api)
    theirs = probed(api)
    submit(api, container('stays', 'trap exit TERM; sleep 1000 & wait'))
    api.wait('stays', 'running')
    api.stop()
    if crun:
        use_crun()
    api = node('builtin', name='docker')
    for name in PROBES:
        api.ask(f'/v1/job/probe-{name}?purge=true', method='DELETE')
    api.ask('/v1/system/gc', method='PUT')
    await_state('the probes are forgotten', lambda: not any(api.allocations(f'probe-{name}') for name in PROBES))
    for name, ours in probed(api).items():
        results.check('without a container engine' in events(api, f'probe-{name}'), f'{name} has run with the engine')
        results.check(ours == theirs[name] and len(ours) > 30,
                      f'{name}: from Docker to our {len(ours)} lines: {list(difflib.unified_diff(theirs[name], ours, n=2, lineterm=""))[2:]}')
    results.equal("the engine's containers", len(host.shell(f'docker -H {host.DOCKER} ps -q').split()), 1)
    stop(api, 'stays')
    results.equal("the engine's containers after the stop", host.shell(f'docker -H {host.DOCKER} ps -q'), '')


def beside_remapped_users(results: Results) -> None:
    def oci(api: Member) -> str:
        return str(api.get('/v1/nodes')[0]['Drivers']['oci']['HealthDescription'])
    host.shell(f"""cp -a /etc {host.WORK}/etc; mount --bind {host.WORK}/etc /etc; mkdir -p /etc/docker; rm -f /etc/docker/daemon.json
        echo daemon:500000:65536 | tee /etc/subuid > /etc/subgid""")
    api = node('docker')
    results.equal('oci while the engine is unknown', oci(api), 'Healthy')
    engine = host.start_docker('--userns-remap', 'daemon')
    await_state('oci is withdrawn', lambda: 'userns-remap' in oci(api))
    results.equal('the exit code of a job for oci', submit(api, container('root', 'id', driver='oci', top='type = "batch"'), '-verbose=false')[0], 2)
    api.stop()
    engine.terminate()
    engine.wait()
    pathlib.Path('/etc/docker/daemon.json').write_text('{"userns-remap": "daemon"}')
    api = node('docker', name='early')
    results.check('userns-remap' in oci(api), f'before the engine has started, oci is {oci(api)}')
    api.stop()
    api = Member('allowed', 5000, NODE.format(engine='docker', docker=host.DOCKER, settings='', client='').replace('denylist" = "podman', 'allowlist" = "docker,oci'), '')
    host.until('oci is there by name', lambda: api.get('/v1/nodes') and oci(api) == 'Healthy')


def servers(results: Results) -> None:
    registry.start()
    postgres = pathlib.Path(max(glob.glob('/usr/lib/postgresql/*/bin')))
    images = {'nginx': registry.push('nginx', [registry.base(), *registry.installed(programs.path('nginx')), layer([
                  entry('var/lib/nginx/'), entry('var/log/nginx/'), entry('run/'),
                  entry('etc/nginx/nginx.conf', 'daemon off; events {} http { access_log /dev/stdout; server { listen 80; return 200 nginx; } }')])],
                  Cmd=['nginx'], StopSignal='SIGQUIT'),
              'redis': registry.push('redis', [registry.base(), *registry.installed(programs.path('redis-server'))],
                                     Cmd=['redis-server', '--port', '80', '--protected-mode', 'no'], User='app', WorkingDir='/tmp'),
              'postgres': registry.push('postgres', [registry.base(), *registry.installed(str(postgres.parent), '/usr/share/postgresql'), layer([
                  entry('data/', uid=70, mode=0o700), entry('var/run/postgresql/', uid=70)])], User='app', Volumes={'/data': {}}, StopSignal='SIGINT',
                  Env=[f'PATH={postgres}:/bin', 'PGDATA=/data'], Cmd=['sh', '-c', 'initdb -N && exec postgres -p 80'])}
    api = node('builtin')
    for name, image in images.items():
        submit(api, container(name, '', 'ports = ["p"]', image, memory=256, task=PATIENT, group='network {\nport "p" { to = 80 }\n}'))
    url = f'http://{host.ADDRESS}:{port_of(api, "nginx")}/'
    host.until('nginx answers', lambda: host.http(url) == (200, 'nginx'))
    host.until('it has logged that', lambda: 'GET /' in api.logs(running(api, 'nginx')[0], 't'))
    port = port_of(api, 'redis')
    host.until('Redis answers', lambda: 'PONG' in host.shell(f'redis-cli -h {host.ADDRESS} -p {port} ping 2>&1 || true'))
    api.wait('postgres', 'running')
    host.until('PostgreSQL answers', lambda: api.command('alloc', 'exec', '-i=false', '-job', 'postgres', 'psql', '-p', '80', '-Atc', 'select 6*7', 'postgres') == (0, '42\n'))
    for name in images:
        results.check(health(api, name) in ('healthy', 'deploying'), f'{name} is {health(api, name)}')
        stop(api, name)
        results.check('Exit Code: 0' in events(api, name), f'{name} has not ended by itself: {events(api, name)}')


SCENARIOS = [Scenario('no-engine', NEEDS, without_engine), Scenario('both-engines', [*NEEDS, 'dockerd'], with_engine),
             Scenario('crun', [*NEEDS, 'crun'], lambda results: without_engine(results, True)),
             Scenario('crun-and-docker', [*NEEDS, 'crun', 'dockerd'], lambda results: with_engine(results, True)),
             Scenario('oci-and-userns-remap', [*NEEDS, 'dockerd'], beside_remapped_users),
             Scenario('container-rights', NEEDS, allowed_more),
             Scenario('container-servers', [*NEEDS, 'nginx', 'redis-server', 'postgres'], servers)]
