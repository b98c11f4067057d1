# SPDX-License-Identifier: MPL-2.0
"""docs/start/moving-from-compose.md as it is printed: by a user without root, with a limited token, through a server."""
import os
import re
import shutil
import subprocess

from features.compose.compose_commands import shop_on
from harness import host, programs, registry
from harness.client import await_state
from harness.fleet import Fleet
from harness.scenario import Results, Scenario
from kernel.containers import NEEDS

TOKEN = '11111111-2222-3333-4444-555555555555'
PROJECT = """
services:
  db: {{image: {image}, x-image-volumes: false, stop_signal: SIGKILL, command: [sleep, '1000'], volumes: ['data:/data', /anonymous]}}
  web: {{image: {image}, stop_signal: SIGKILL, command: [sleep, '1000'], volumes: ['data:/data:ro']}}
volumes: {{data: {{}}}}
"""
FILL = ('cd /data; mkdir -m 2750 d; seq 900000 >d/rows; ln d/rows same; ln -s d/rows link; truncate -s 20M holes; '
        'chown -hR 70:71 .; chmod 700 .; touch -d 2020-02-02 d/rows; echo anonymous >/anonymous/file')
SHOW = 'cd /data; stat -c "%N %u:%g %a %h %Y" . d d/rows same link holes; md5sum same holes'
POLICY = '''node { policy = "read" }
namespace "default" { capabilities = ["submit-job", "host-volume-write"] }
host_volume "shop_*" { policy = "read" }
host_volume "own" { policy = "write" }'''


def typed(line: str, token: str = TOKEN) -> tuple[int, str]:
    done = subprocess.run(line, shell=True, cwd=host.WORK / 'shop', user=65534, group=65534, extra_groups=[], env={**os.environ, 'NOMAD_TOKEN': token},
                          stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=240)
    return done.returncode, done.stdout


def good(line: str) -> str:
    code, said = typed(line)
    assert code == 0, f'{line}: {said}'
    return said


def moving_in(results: Results) -> None:
    def refused(line: str, why: str, token: str = TOKEN) -> None:
        code, said = typed(line, token)
        results.check(code == 1 and why in said, f'{line} ends with {code}, and does not say {why!r}: {said}')

    registry.start()
    host.start_docker()
    image = registry.push('shop', [registry.base()], Volumes={'/uploads': {}})
    api = Fleet(1, 1, token=TOKEN, patient=True).api
    shop_on(results, api, {'compose.yaml': PROJECT.format(image=image)})
    (tools := host.WORK / 'bin').mkdir()
    for name, path in {'nomad': programs.OURS, 'docker-compose': programs.path('docker-compose')}.items():
        shutil.copy(path, tools / name)
    os.environ.update(DOCKER_HOST=host.DOCKER, NOMAD_ADDR=api.url, HOME=str(host.WORK / 'shop'), TMPDIR='/dev/shm', PATH=f'{tools}:{os.environ["PATH"]}')
    host.shell(f'chown 65534 {host.WORK}/shop {host.DOCKER.removeprefix("unix://")}')
    good(f"docker-compose up -d && docker exec shop-db-1 sh -ec '{FILL}' && docker exec shop-web-1 sh -c 'echo picture >/uploads/file'")
    good('mkdir reports; echo report >reports/file; tar -C reports -czf reports.tar.gz .')
    packed = bytearray((host.WORK / 'shop/reports.tar.gz').read_bytes())
    packed[-8] ^= 1  # of the checksum
    (host.WORK / 'shop/damaged.tar.gz').write_bytes(packed)
    refused('nomad volume import damaged damaged.tar.gz', 'it is damaged')
    files = good(f"docker exec shop-db-1 sh -c '{SHOW}'")
    page = iter(re.findall(r'^    \$ (.*)', (programs.ROOT / 'docs/start/moving-from-compose.md').read_text(), re.M))

    def follow(last: str) -> str:
        """Runs the page up to the command that has this text."""
        while last not in (line := next(page)):
            good(line)
        return good(line)

    said = follow('--dry-run')
    results.check(f'  db: {good("docker exec shop-db-1 hostname")}' in said, f'up does not name the old host name: {said}')
    printed = re.findall(r'^  ((?:docker stop|nomad volume import) .*)', said, re.M)
    results.equal('the volumes that up names', sorted(re.findall("'(.*?)'", '\n'.join(printed))), ['shop_data', 'shop_db_anonymous[0]', 'shop_web.image_uploads[0]'])
    refused('nomad volume import shop_data docker:shop_data', 'docker stop shop-db-1')
    refused('nomad volume import shop_data docker:missing', 'no such volume')
    results.equal('the volumes so far', api.get('/v1/volumes?type=host') or [], [])
    for line in printed:
        results.equal(f'the warnings about ACLs of {line}', good(line).count('no ACLs'), 1 if 'docker:' in line else 0)
    results.check('volume import' not in follow('compose up'), 'up still names an import')
    results.equal('the files', good(f"nomad compose exec -T web sh -c '{SHOW}'"), files)
    results.equal('the unnamed volumes', good('nomad compose exec -T db cat /anonymous/file; nomad compose exec -T web cat /uploads/file'), 'anonymous\npicture\n')
    results.equal('the owners', {one.get('CreatedByJob') for one in api.get('/v1/volumes?type=host')}, {'shop'})
    refused('nomad volume import -replace shop_data reports', 'in use')
    refused('nomad volume export shop_data early.tar', 'in use')
    good('nomad compose exec -T db touch /data/new && nomad volume export -live shop_data live.tar && tar -tf live.tar ./new')

    follow('compose down')
    refused('nomad volume import shop_data reports', '-replace')
    follow('-replace')
    replaced = await_state('the old data is listed', lambda: [one for one in api.get('/v1/volumes/trash') if one['Reason'] == 'replaced'])
    results.check(os.path.exists(f'{replaced[0]["Path"]}/new'), 'the trash lacks the old data')
    follow('docker:shop_data_new')
    results.equal('the rest of the page', list(page), [])
    results.equal('the files back in Docker', good(f"docker run --rm --network none -v shop_data_new:/data {host.IMAGE} sh -c '{SHOW}; ls new 2>/dev/null; true'"), files)
    refused('nomad volume export shop_data data.tar', 'exists already')
    refused('nomad volume export shop_data docker:shop_data', 'already')
    refused('nomad volume export shop_data -', 'standard output')
    good('mkdir -p cut/half.nomad-partial/data')
    refused('nomad volume import half cut/half.nomad-partial/data', 'has not finished')
    refused('nomad volume export shop_data folder', 'FILE.tar')
    results.equal('what is left behind', good('ls /dev/shm . | grep partial; docker ps -a | grep transfer; docker images | grep transfer; true'), '')

    api.ask('/v1/acl/policy/limited', {'Name': 'limited', 'Rules': POLICY})
    limited = api.ask('/v1/acl/token', {'Type': 'client', 'Policies': ['limited']})[1]['SecretID']
    refused('nomad volume import -replace shop_data reports', '403', limited)
    refused('nomad volume import -setuid own reports', '403', limited)
    results.equal('what the token may do', typed('nomad volume import own reports && nomad volume export shop_reports r && cat r/file', limited)[1][-7:], 'report\n')
    results.check('trash' not in good('nomad volume import -replace other reports'), 'a new volume is said to have had data')
    refused('nomad volume export other other.tar', '403', limited)

    said = good('nomad compose down -v && nomad compose up -d')
    for line in re.findall(r'^  (nomad (?:compose|volume import) .*)', said, re.M):
        good(line)
    results.equal('the files after a start without them', good(f"nomad compose up >/dev/null 2>&1; nomad compose exec -T db sh -c '{SHOW}'"), files)


SCENARIOS = [Scenario('compose-moving', [*NEEDS, 'dockerd', 'docker-compose'], moving_in)]
