# SPDX-License-Identifier: MPL-2.0
"""Working on a project from afar: forwarded ports, detached commands, schedules, and a node's permissions."""
import concurrent.futures
import errno
import functools
import json
import os
import re
import socket
import subprocess
from typing import Any

from features.compose.compose_commands import Shop, shop_on
from harness import host, programs, registry
from harness.client import await_state
from harness.fleet import CLIENT, Fleet, Member, job, submit
from harness.scenario import Results, Scenario
from kernel.containers import IMAGE, NEEDS, container, node, push_tools

IDLE = {'image': IMAGE, 'command': ['sleep', '1000'], 'stop_signal': 'SIGKILL', 'restart': 'always'}
# Port 7 says everything again, and port 8 counts it when it has ended.
LISTENERS = ('mkdir /tmp/www; echo $$EDITION >/tmp/www/edition; busybox nc -ll -p 7 -e cat & busybox nc -ll -p 8 -e wc -c &'
             ' httpd -p $$(hostname -i):81 -h /tmp/www; exec httpd -f -p 127.0.0.1:80 -h /tmp/www')


def project(volumes: tuple[str, ...] = (), **services: dict[str, Any]) -> None:
    host.write('shop/compose.yaml', json.dumps({'services': {name: {**IDLE, **own} for name, own in services.items()},
                                                'volumes': dict.fromkeys(volumes)}, indent=1))


def begin(results: Results, engine: str, settings: str = '') -> Shop:
    push_tools()
    if engine == 'docker':
        host.start_docker()
    return shop_on(results, node(engine, settings, name='node'), {})


def forward(api: Member, *words: str) -> list[int]:
    """Returns the local ports. The command ends with the scenario."""
    name = f'forward-{len(list(host.WORK.glob("forward-*")))}'
    process = host.start(name, programs.OURS, 'port-forward', *words, env={**os.environ, 'NOMAD_ADDR': api.url, 'NOMAD_TOKEN': api.token})

    def ports() -> list[int]:
        said = (host.WORK / f'{name}.log').read_text()
        assert process.poll() is None, said
        found = re.findall(r'Forwarding 127\.0\.0\.1:(\d+)', said)
        return [int(port) for port in found] if len(found) == sum(':' in word for word in words) else []
    return list(host.until('port-forward listens', ports))


def exchange(port: int, sent: bytes) -> bytes:
    """Closes its half when it has sent everything, and reads up to the end."""
    with socket.create_connection(('127.0.0.1', port), timeout=90) as link, concurrent.futures.ThreadPoolExecutor(1) as pool:
        reading = pool.submit(link.makefile('rb').read)
        link.sendall(sent)
        try:
            link.shutdown(socket.SHUT_WR)
        except OSError as error:
            if error.errno != errno.ENOTCONN:  # already reset: the result is what was read until then
                raise
        return reading.result()


def edition(port: int) -> str:
    try:
        return exchange(port, b'GET /edition HTTP/1.0\r\n\r\n').decode().rpartition('\r\n')[2].strip()
    except ConnectionError:
        return ''


def sent_without_reading(port: int, most: int) -> int:
    with socket.create_connection(('127.0.0.1', port), timeout=3) as link:
        for sent in range(most):
            try:
                link.sendall(bytes(1 << 20))
            except TimeoutError:
                return sent
    return most


def forwarding(results: Results, shop: Shop) -> None:
    loopback, own, echo, count, closed = forward(shop.api, 'db', '18080:80', ':81', ':7', ':8', ':5000', '-f', 'shop/compose.yaml')
    host.until('the server on loopback answers', lambda: edition(loopback) == 'one')
    results.equal('the server on the address of the container', (loopback, edition(own)), (18080, 'one'))
    results.equal('the answer after the end of the input', exchange(count, bytes(100_000)).strip(), b'100000')
    data = os.urandom(3 << 20)
    results.check(exchange(echo, data) == data, 'the bytes have changed')
    results.check(sent_without_reading(echo, 200) < 200, 'a client that does not read is not slowed down')
    results.equal('the port of the agent', edition(closed), '')
    links = [socket.create_connection(('127.0.0.1', echo), timeout=90) for _ in range(3)]
    with concurrent.futures.ThreadPoolExecutor(4) as pool:
        results.equal('beside idle connections', set(pool.map(edition, [loopback] * 20)), {'one'})
    for link in links:
        link.close()
    code, said = shop.api.command('port-forward', '-p', 'shop', 'db', '18080:80')
    results.check(code == 1 and 'LOCAL:80' in said, f'a local port that is taken: {said}')
    host.write('shop/.env', 'EDITION=two\n')
    shop.out('up', '-d')
    host.until('the new instance answers', lambda: edition(loopback) == 'two')

    submit(shop.api, container('plain', 'echo plain >/tmp/edition; exec httpd -f -p 127.0.0.1:80 -h /tmp'))
    shop.api.wait('plain', 'running')
    plain, = forward(shop.api, '-job', 'plain', 't', ':80')
    host.until('a container without a network of its group answers', lambda: edition(plain) == 'plain')

    shop.out('exec', '-d', '-u', 'nobody', '-e', 'A=b', 'db', 'sh', '-c',
             'until [ -e /tmp/go ]; do sleep 0.1; done; seq 50000 >&2 && seq 50000 && echo $A $(id -u) >/tmp/went; exec sleep 1000')
    done = shop.run('exec', '-d', 'db', 'nowhere')
    results.check(done.returncode == 1 and 'not found' in done.stderr, f'exec -d of a missing program: {done}')
    shop.api.stop()
    shop.api.start()
    host.until('the agent is back', lambda: shop.run('exec', 'db', 'touch', '/tmp/go').returncode == 0)
    host.until('the detached command has gone on', lambda: shop.run('exec', 'db', 'cat', '/tmp/went').stdout == 'b 65534\n')
    results.equal('after a restart of the agent', edition(loopback), 'two')


def grants(results: Results, shop: Shop, db: dict[str, Any]) -> None:
    def started() -> Any:
        return shop.api.get(f'/v1/allocation/{shop.ids()["shop-db-1"]}')['TaskStates']['db']['StartedAt']
    before, node_path = started(), f'/v1/node/{shop.api.get("/v1/nodes")[0]["ID"]}'
    host.write('media')
    tool: dict[str, Any] = {'cap_add': ['SYS_TIME']}  # the operator allows that
    for more, words in (({'cap_add': ['SYS_TIME', 'NET_ADMIN'], 'pid': 'host'}, 'cap:NET_ADMIN pid:host'), ({'volumes': [f'{host.WORK}/media:/media']}, 'volumes')):
        tool.update(more)
        project(db=db, tool=tool)
        line = shop.run('up', '-d').stderr.splitlines()[-1]
        results.equal('the command in the refusal', line, f'  nomad node allow {words}')
        attributes = shop.api.get(node_path)['Attributes']
        host.shell(f'nomad() {{ {shop.api.program} "$@"; }}; {line}')
        await_state('the servers know', lambda old=attributes: shop.api.get(node_path)['Attributes'] != old)  # type: ignore[misc]
        shop.out('up', '-d')
    shop.out('exec', 'tool', 'test', '-f', '/media')
    results.equal('the start of the other service', started(), before)
    results.check('driver.docker.privileged.enabled' not in shop.api.get(node_path)['Attributes'], 'more is allowed than was asked for')
    host.shell(f'{shop.api.program} node allow -revoke volumes')
    host.until('paths are refused again', lambda: 'allow volumes' in shop.run('up', '--dry-run').stderr)


def from_afar(engine: str, results: Results) -> None:
    shop = begin(results, engine, 'allow_caps = ["sys_time", "setuid", "setgid", "net_bind_service", "dac_override"]')
    db = {'command': ['sh', '-c', LISTENERS], 'environment': ['EDITION']}
    project(db=db)
    host.write('shop/.env', 'EDITION=one\n')
    shop.out('up', '-d')
    forwarding(results, shop)
    grants(results, shop, db)
    shop.out('down')


def through_a_server(results: Results) -> None:
    fleet = Fleet(1, 0, token='11111111-2222-3333-4444-555555555555', patient=True)
    api, binaries = fleet.api, os.path.dirname(os.path.realpath(programs.path('postgres')))
    # This client leaves access control to the server's word.
    Member('node', 6000, CLIENT.format(servers=json.dumps([f'{host.ADDRESS}:5001']), docker=host.DOCKER, first=20000, last=20999, no_docker=',docker'), '')
    await_state('the node is ready', lambda: [one['Status'] for one in api.get('/v1/nodes') or []] == ['ready'])
    postgres = (f'cd /dev/shm; exec setpriv --reuid nobody sh -c "{binaries}/initdb -N -A trust -U postgres --locale=C --wal-segsize=1 pg$$ && exec {binaries}/postgres'
                f' -D pg$$ -h 127.0.0.1 -k \'\' -c max_connections=150 -c shared_buffers=2MB"')
    for name, script, network in (('db', postgres, 'network { mode = "none" }'), ('open', 'exec sleep 1000', '')):
        submit(api, job(name, script, memory=1000, group=network))
        api.wait(name, 'running')

    def use_token(*capabilities: str) -> None:
        name = '-'.join(capabilities)
        api.token = root
        api.ask(f'/v1/acl/policy/{name}', {'Name': name, 'Rules': f'namespace "default" {{ capabilities = {json.dumps(["list-jobs", *capabilities])} }}'})
        api.token = api.ask('/v1/acl/token', {'Type': 'client', 'Policies': [name]})[1]['SecretID']
    root = api.token
    use_token('read-job', 'submit-job')
    results.check('Permission denied' in (said := api.command('port-forward', '-job', 'db', 't', '5432')[1]), f'without alloc-exec: {said}')
    use_token('read-job', 'alloc-exec')
    results.check('alloc-node-exec' in (said := api.command('port-forward', '-job', 'open', 't', '80')[1]), f'the network of the node: {said}')
    port, = forward(api, '-job', 'db', 'g', ':5432')

    def client(program: str, *words: str) -> str:
        done = subprocess.run([f'{binaries}/{program}', '-h', '127.0.0.1', '-p', str(port), '-U', 'postgres', *words], capture_output=True, text=True, timeout=120)
        return done.stdout + done.stderr
    host.until('PostgreSQL answers', lambda: client('psql', '-Atc', 'select inet_client_addr()') == '127.0.0.1\n')
    results.equal('the rows of a long answer', len(client('psql', '-Atc', 'select generate_series(1, 200000)').split()), 200000)
    said = client('pgbench', '-n', '-c', '120', '-t', '2', '-f', str(host.write('one.sql', 'select 1')), 'postgres')
    results.check('processed: 240/240' in said, f'120 connections at once: {said}')


def schedules(results: Results) -> None:
    shop = begin(results, 'builtin')
    api = shop.api
    db = {'command': ['httpd', '-f', '-p', '80', '-h', '/etc']}
    backup = {'x-schedule': {'cron': '0 3 1 1 * 2099', 'time_zone': 'Europe/Paris'}, 'restart': 'no', 'depends_on': ['db'], 'environment': ['EDITION'],
              'volumes': ['dumps:/dumps'], 'command': ['sh', '-c', 'wget -qO/dev/null http://db/passwd && echo $$EDITION $$RELEASE | tee -a /dumps/all']}

    def jobs() -> list[str]:
        return [one['ID'] for one in api.get('/v1/jobs')]

    def states() -> list[str]:
        return shop.out('ps', '-a', '--format', '{{.Service}}:{{.State}}').split()
    host.write('shop/.env', 'EDITION=one\n')
    project(('dumps',), db=db, backup={**backup, 'x-schedule': '0 25 * * *'})
    results.check(bool(re.match(r'.*compose.yaml:\d+: services.backup.x-schedule: ', shop.run('up').stderr)) and not jobs(), 'a bad expression')
    project(('dumps',), db=db, backup=backup)
    results.check('compose up' in api.command('job', 'run', 'shop/compose.yaml')[1] and not jobs(), 'job run drops the schedule')
    results.check('--schedule backup' in shop.run('convert').stderr and 'periodic {' in shop.out('convert', '--schedule', 'backup'), 'convert')
    shop.out('up')
    results.equal('after up', (jobs(), states()), (['shop', 'shop.schedule.backup'], ['db:running', 'backup:scheduled']))
    results.check('nothing to do' in shop.out('up'), 'a second up does something')

    registry.push('tools', [registry.base()], Env=['RELEASE=moved'])
    host.write('shop/.env', 'EDITION=two\n')
    host.start('followed', api.program, 'compose', '-address', api.url, '-p', 'shop', 'logs', '-f')
    project(('dumps',), db=db, backup={**backup, 'x-schedule': '@every 3s'})
    shop.out('up', 'backup')
    host.until('a run has printed', lambda: 'backup-1  | two\n' in (host.WORK / 'followed.log').read_text())
    shop.out('stop', 'backup')
    results.equal('after stop', (states(), api.get('/v1/job/shop.schedule.backup')['Periodic']['Enabled']), (['db:running', 'backup:exited'], False))
    results.check('backup-1  | two\n' in shop.out('logs'), 'logs lacks the runs')
    results.equal('what run finds in the volume', set(shop.out('run', '--rm', 'backup', 'cat', '/dumps/all').split()), {'two'})
    shop.out('start')
    results.equal('after start', api.get('/v1/job/shop.schedule.backup')['Periodic']['Enabled'], True)

    project(('dumps',), db=db, backup={**backup, 'x-schedule': '@every 1s', 'command': IDLE['command']}, other={'x-schedule': '@yearly'})
    shop.out('up', '-d')
    host.until('a run is under way', lambda: 'backup:running' in states())
    project(db=db, other={'x-schedule': '@yearly'})
    shop.out('up', '--remove-orphans=false')
    results.check('shop.schedule.backup' in jobs(), 'the orphan is removed')
    project(('dumps',), db=db, backup={**backup, 'x-schedule': None, 'command': IDLE['command']})
    shop.out('up', '-d')
    results.equal('without the key, and without the service', (jobs(), states()), (['shop'], ['backup:running', 'db:running']))
    project(('dumps',), backup={**backup, 'depends_on': []}, other={'x-schedule': '@yearly'}, third={'x-schedule': '@yearly'})
    shop.out('up')
    shop.out('down', 'other')
    shop.out('rm', '-sf', 'third')
    results.equal('after down and rm of one each', jobs(), ['shop', 'shop.schedule.backup'])
    shop.out('down', '-v')
    results.equal('what down -v leaves', (jobs(), shop.volumes()), ([], []))


def large_project(results: Results) -> None:
    shop = begin(results, 'builtin')
    names = [f'SHARED_SETTING_OF_THE_SHOP_{number}' for number in range(100)]
    host.write('shop/.env', ''.join(f'{name}={name * 2}\n' for name in names))
    shared = {**IDLE, 'scale': 0, 'mac_address': '02:00:00:00:00:01', 'labels': {'a': '$UNSET'}}
    for use in ({'env_file': '.env'}, {'environment': {name: f'${{{name}}}' for name in names}}):
        services = ''.join(f'  consumer-of-events-{number}: *shared\n' for number in range(44))
        host.write('shop/compose.yaml', f'x-shared: &shared {json.dumps({**shared, **use})}\nservices:\n{services}  web: {{<<: *shared, scale: 1}}\n')
        done = shop.run('up', '-d')
        results.equal(f'up, which says {done.stderr[:500]}, and its warnings', (done.returncode, done.stderr.count('Warning:')), (0, 2))
        groups = shop.api.get('/v1/job/shop')['TaskGroups']
        results.equal('the variables of the job', sum(len(group['Tasks'][0]['Attachments']) for group in groups), 4500)
    results.equal('a variable', shop.out('exec', 'web', 'sh', '-c', f'echo ${names[99]}').strip(), names[99] * 2)


SCENARIOS = [Scenario('compose-afar', NEEDS, functools.partial(from_afar, 'builtin')),
             Scenario('compose-afar-docker', [*NEEDS, 'dockerd'], functools.partial(from_afar, 'docker')),
             Scenario('port-forward', ['postgres'], through_a_server),
             Scenario('compose-schedules', NEEDS, schedules),
             Scenario('compose-variables', NEEDS, large_project)]
