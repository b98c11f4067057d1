# SPDX-License-Identifier: MPL-2.0
"""A CA and a name server in the scenario's own network, and a visitor who trusts that CA."""
import http.client
import json
import os
import shutil
import socket
import ssl
from typing import Any

from harness import host, programs
from harness.machines import SWITCH, Machine

NEEDS = ['pebble', 'lego', 'traefik', 'openssl']
DIRECTORY = f'https://{SWITCH}:14000/dir'
NAMES = f'http://{SWITCH}:8055'
# Tasks of `exec` see /etc, and each machine has its own.
TOOLS = '/etc/tools'
LOCAL_PROGRAMS = f'-traefik-path {TOOLS}/traefik -lego-path {TOOLS}/lego'


def self_signed(name: str, *alternatives: str) -> None:
    """Writes NAME.crt and NAME.key."""
    host.shell(f"""cd {host.WORK}; openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 30 -subj /CN={name} \
        -addext 'subjectAltName={','.join(alternatives)}' -keyout {name}.key -out {name}.crt 2>/dev/null""")


def equip(machine: Machine) -> None:
    """Gives it Traefik, lego and the name server."""
    machine.ok(f'mkdir {TOOLS}; rm -f /etc/resolv.conf; echo nameserver {SWITCH} >/etc/resolv.conf')
    for name in ('traefik', 'lego'):
        if not (host.WORK / name).exists():
            shutil.copy(programs.path(name), host.WORK / name)
        os.link(host.WORK / name, machine.home / 'etc/tools' / name)


def point(name: str, address: str) -> None:
    host.http(f'{NAMES}/clear-a', {'host': f'{name}.'}, 'POST')
    assert host.http(f'{NAMES}/add-a', {'host': f'{name}.', 'addresses': [address]}, 'POST')[0] == 200


class Authority:
    """pebble, whose certificates last for `seconds`. Each order has its challenge checked."""

    def __init__(self, seconds: int = 86400) -> None:
        self_signed('directory', f'IP:{SWITCH}')
        host.start('names', programs.path('pebble-challtestsrv'), '-dns01', f'{SWITCH}:53', '-management', f'{SWITCH}:8055',
                   '-http01', '', '-https01', '', '-tlsalpn01', '', '-defaultIPv4', '', '-defaultIPv6', '')
        config = host.write('pebble.json', json.dumps({'pebble': {
            'listenAddress': f'{SWITCH}:14000', 'managementListenAddress': f'{SWITCH}:15000', 'certificate': 'directory.crt',
            'privateKey': 'directory.key', 'httpPort': 80, 'tlsPort': 443, 'certificateValidityPeriod': seconds}}))
        host.start('pebble', programs.path('pebble'), '-config', config, '-dnsserver', f'{SWITCH}:53',
                   env={'PEBBLE_VA_NOSLEEP': '1', 'PEBBLE_WFE_NONCEREJECT': '0', 'PEBBLE_AUTHZREUSE': '0'})
        root = host.until('the CA has a root', lambda: host.shell(
            f'curl --noproxy "*" -s --cacert {host.WORK}/directory.crt https://{SWITCH}:15000/roots/0 || true'))
        host.until('the name server answers', lambda: host.http(f'{NAMES}/clear-a', {'host': 'none.'}, 'POST')[0] == 200)
        self.trust = ssl.create_default_context(cadata=root)
        self.flags = f'-email ops@example.com -acme-directory {DIRECTORY} -acme-ca {host.WORK}/directory.crt'

    def issued(self) -> int:
        return (host.WORK / 'pebble.log').read_text().count('Issued certificate serial')

    def serial(self, address: str, name: str) -> str:
        """Of the certificate that the proxy there serves; empty if it is not valid."""
        try:
            with socket.create_connection((address, 443), 30) as plain, self.trust.wrap_socket(plain, server_hostname=name) as tls:
                return str((tls.getpeercert() or {})['serialNumber'])
        except OSError:
            return ''

    def get(self, address: str, url: str, headers: dict[str, str] | None = None) -> tuple[int, str]:
        """Asks the proxy there. The status, 0 without an answer, and the body or the place of a redirect."""
        scheme, _, name, path = url.split('/', 3)
        connection = http.client.HTTPConnection(name)
        try:
            connection.sock = socket.create_connection((address, 443 if scheme == 'https:' else 80), 30)
            if scheme == 'https:':
                connection.sock = self.trust.wrap_socket(connection.sock, server_hostname=name)
            connection.request('GET', f'/{path}', headers=headers or {})
            answer = connection.getresponse()
            return answer.status, answer.getheader('Location') or answer.read().decode()
        except (OSError, http.client.HTTPException) as error:
            return 0, repr(error)
        finally:
            connection.close()


def certificates(admin: Machine) -> dict[str, Any]:
    return {one['Name']: one for one in (admin.get('/v1/ingress') or {}).get('Certificates') or []}
