# SPDX-License-Identifier: MPL-2.0
"""Pulls as containerd does them: forms of archives, challenges, redirects, passing errors, mirrors and client certificates."""
import bz2
import gzip
import lzma
import tarfile
import urllib.parse

from harness import host, programs, registry
from harness.fleet import Member, job, submit
from harness.registry import Proxy, Relay, entry, layer, push
from harness.scenario import Results, Scenario
from kernel.containers import NEEDS, batch, node, outcome
from kernel.images import expect, noise


def archives(results: Results, api: Member) -> None:
    host.shell(f"""cd {host.WORK}; mkdir holes; cd holes
        for i in 1 2 3 4 5 6 7; do printf $i | dd of=file bs=1 seek=${{i}}00000 2>/dev/null; done; truncate -s 1M file
        tar -cSf ../gnu.tar --format gnu --xform s/file/gnu/ file
        for form in 0.0 0.1 1.0; do cp file pax$form; tar -cSf ../$form.tar --format pax --sparse-version $form pax$form; done""")
    sparse = [(host.WORK / f'{form}.tar').read_bytes() for form in ('gnu', '0.0', '0.1', '1.0')]
    lower = layer([entry('home/', mode=0o711), entry('home/app/', mode=0o2750, uid=70, gid=8), entry('old/', mode=0o700), entry('dir/file', 'lower ')])
    upper = layer([entry('tmp/new'), entry('home/app/new'), entry('old/new'), entry('usr/lib/'), entry('lib', type=tarfile.SYMTYPE, linkname='/usr/lib'),
                   entry('lib/linked', 'linked '), entry('tmp/hard', type=tarfile.LNKTYPE, linkname='dir/file'), entry('twice/inner'), entry('twice', 'twice '), entry('x/../cafe\u0301', 'accent ')])
    cut = layer([entry('.wh.old'), entry('last', 'unpadded')]).rstrip(b'\0')
    packs = iter([gzip.compress, bz2.compress, lzma.compress, bytes, gzip.compress, *[gzip.compress] * 4])
    image = push('forms', [registry.base(), lower, upper, cut, b'', *sparse], pack=lambda data: next(packs)(data))
    batch(api, 'forms', r"""cd /; stat -c "%a %u:%g" tmp home home/app | xargs; ls old 2>/dev/null
        cat tmp/hard usr/lib/linked twice "$(printf 'cafe\314\201')" last; echo; md5sum gnu pax* | cut -c 1-32 | uniq -c | xargs""", 'network_mode = "none"', image=image)
    holes = host.shell(f'md5sum {host.WORK}/holes/file')[:32]
    results.equal('the files', outcome(api, 'forms'), f'1777 0:0 711 0:0 2750 70:8\nlower linked twice accent unpadded\n4 {holes}')


def devices(results: Results, api: Member) -> None:
    nodes = layer([entry('jail/zero', type=tarfile.CHRTYPE, devmajor=1, devminor=5, mode=0o640, uid=70), entry('jail/same', type=tarfile.LNKTYPE, linkname='jail/zero', mode=0o640, uid=70),
                   entry('jail/loop', type=tarfile.BLKTYPE, devmajor=7, devminor=250, mode=0o666)])
    batch(api, 'devices', 'cd /jail; stat -c "%F %t:%T %a %u" zero same loop; head -c 3 zero | wc -c; head -c 0 loop 2>&1; true', 'network_mode = "none"',
          image=push('devices', [registry.base(), nodes]))
    results.check(outcome(api, 'devices').startswith(2 * 'character special file 1:5 640 70\n' + 'block special file 7:fa 666 0\n3\nhead: loop: Operation not permitted'),
                  f'the devices of an image: {outcome(api, "devices")!r}')


def registries(results: Results, api: Member) -> None:
    def guarded(asked: Relay) -> bool:
        if asked.path.startswith('/token'):
            scopes = urllib.parse.parse_qs(asked.path.partition('?')[2])['scope']
            return asked.answer(200, b'{"access_token": "t"}') if 'repository:other:pull' in scopes else asked.answer(400)
        return asked.headers['Authorization'] != 'Bearer t' and asked.answer(
            401, WWW_Authenticate=f'Basic realm="r", Bearer realm="http://{asked.server.address}/token",scope="repository:other:pull"')

    behind = Proxy(guarded)
    front = Proxy(lambda asked: asked.answer(307, Location=f'http://{behind.address}{asked.path}'))
    flaky = Proxy(lambda asked: len(asked.server.asked) % 3 != 0 and asked.answer(502))
    for seed, name in enumerate(('moved', 'flaky', 'library/half')):
        push(name, [registry.base(), noise(seed)])
    expect(results, api, {'moved': (f'{front.address}/moved:1', 'auth {\nusername = "me"\npassword = "secret"\n}', '^fine$'),
                          'flaky': (f'{flaky.address}/flaky:1', '', '^fine$'), 'half': ('half:1', '', '^fine$')})
    results.equal('what the other registry got', {headers.get('Authorization') for _, headers in behind.asked}, {None, 'Bearer t'})


def unchanged_tag(results: Results, api: Member) -> None:
    methods: list[str] = []
    counting = Proxy(lambda asked: bool(methods.append(asked.command)))
    for turn, version in enumerate(('one', 'one', 'two')):
        push('tag', [registry.base(), layer([entry('tmp/version', version)])])
        methods.clear()
        expect(results, api, {f'tag-{turn}': (f'{counting.address}/tag:1', 'force_pull = true', f'^{version}$')}, 'cat /tmp/version')
        results.equal(f'whether start {turn} asks only with HEAD', methods == ['HEAD'], turn == 1)


def client_certificate(results: Results, api: Member) -> None:
    push('mutual', [registry.base()])
    place = f'{host.ADDRESS}:5556'
    host.shell(f"""cd {host.WORK}; mkdir -p certs/{place}; for name in a b; do
        openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout $name.key -out $name.cert -subj /CN=$name \
            -addext subjectAltName=IP:{host.ADDRESS} 2>/dev/null; done; cp b.cert certs/{place}/ca.crt""")
    host.start('mutual', programs.path('docker-registry'), 'serve', host.WORK / 'registry.yml', env={
        'REGISTRY_HTTP_ADDR': ':5556', 'REGISTRY_HTTP_TLS_CERTIFICATE': 'b.cert', 'REGISTRY_HTTP_TLS_KEY': 'b.key', 'REGISTRY_HTTP_TLS_CLIENTCAS': '[b.cert]'})
    host.until('it listens', lambda: ':5556 ' in host.shell('ss -ltn'))
    host.shell(f'cd {host.WORK}; cp a.cert a.key b.cert certs/{place}')
    expect(results, api, {'keyless': (f'{place}/mutual:1', '', 'b.key')})
    host.shell(f'cd {host.WORK}; cp b.key certs/{place}')
    expect(results, api, {'mutual': (f'{place}/mutual:1', '', '^fine$')})


def linked_host_files(results: Results, api: Member) -> None:
    host.shell("""mkdir -p /run/etc/upper /run/etc/work /run/manager /var/lib/authorities
        mount -t overlay -o lowerdir=/etc,upperdir=/run/etc/upper,workdir=/run/etc/work overlay /etc
        echo search linked.test >/run/manager/resolv.conf; ln -sfn /var/run/manager/resolv.conf /etc/resolv.conf
        echo authority >/var/lib/authorities/own.pem; echo other >/var/lib/authorities/other; ln -s /var/lib/authorities/own.pem /etc/ssl/certs""")
    submit(api, job('isolated', 'cat /etc/resolv.conf /etc/ssl/certs/own.pem; ls /var/lib/authorities', top='type = "batch"', driver='exec'))
    results.equal('what an exec task finds', outcome(api, 'isolated'), 'search linked.test\nauthority\nown.pem')


def pulls(results: Results) -> None:
    registry.start()
    without_layers = Proxy(lambda asked: len(asked.real()[1]) > 100_000 and asked.answer(404))
    api = node('builtin', f'registry_mirrors = ["http://{without_layers.address}", "http://{registry.ADDRESS}"]\nregistry_certs_dir = "{host.WORK}/certs"',
               'gc_disk_usage_threshold = 100')
    archives(results, api)
    devices(results, api)
    registries(results, api)
    unchanged_tag(results, api)
    client_certificate(results, api)
    linked_host_files(results, api)


SCENARIOS = [Scenario('pulls', [*NEEDS, 'openssl'], pulls)]
