# SPDX-License-Identifier: MPL-2.0
"""A provider of identities (OpenID Connect) on loopback. Whoever visits it is signed in at once, as "ann"."""
import base64
import http.client
import http.server
import json
import subprocess
import threading
import time
import urllib.parse

from agents import free_ports


def url_base64(data):
    return base64.urlsafe_b64encode(data).rstrip(b'=').decode()


def openssl(*arguments, data=b''):
    return subprocess.run(['openssl', *arguments], input=data, capture_output=True, check=True).stdout


def parameters(query):
    return dict(urllib.parse.parse_qsl(query))


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        path, _, query = self.path.partition('?')
        url = self.server.url
        if path == '/.well-known/openid-configuration':
            self.answer({'issuer': url, 'authorization_endpoint': url + '/authorize', 'token_endpoint': url + '/token',
                         'jwks_uri': url + '/keys'})
        elif path == '/keys':
            self.answer({'keys': [{'kty': 'RSA', 'alg': 'RS256', 'kid': 'one', 'e': 'AQAB', 'n': self.server.modulus}]})
        elif path == '/authorize':
            # The code is the nonce, so nothing needs to be remembered.
            asked = parameters(query)
            back = urllib.parse.urlencode({'code': asked['nonce'], 'state': asked['state']})
            self.send_response(302)
            self.send_header('Location', f'{asked["redirect_uri"]}?{back}')
            self.end_headers()
        else:
            self.send_error(404)

    def do_POST(self):
        asked = parameters(self.rfile.read(int(self.headers['Content-Length'])).decode())
        self.answer({'access_token': 'a', 'token_type': 'Bearer', 'id_token': self.server.token(nonce=asked['code'])})

    def answer(self, document):
        body = json.dumps(document).encode()
        self.send_response(200)
        self.send_header('Content-Type', 'application/json')
        self.send_header('Content-Length', str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *arguments):
        pass


class Provider(http.server.ThreadingHTTPServer):
    """Serves until the process ends."""

    def __init__(self, directory):
        super().__init__(('127.0.0.1', free_ports()[0]), Handler)
        self.url, self.key = f'http://127.0.0.1:{self.server_port}', directory + '/provider.pem'
        openssl('genrsa', '-out', self.key, '2048')
        self.modulus = url_base64(bytes.fromhex(openssl('rsa', '-in', self.key, '-noout', '-modulus').decode().partition('=')[2]))
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def token(self, **more):
        now = int(time.time())
        claims = {'iss': self.url, 'aud': 'nomad', 'sub': 'ann', 'iat': now, 'exp': now + 3600, **more}
        signed = '.'.join(url_base64(json.dumps(part).encode()) for part in ({'alg': 'RS256', 'kid': 'one'}, claims))
        return signed + '.' + url_base64(openssl('dgst', '-sha256', '-sign', self.key, data=signed.encode()))

    def visit(self, url):
        """Returns the parameters with which a browser is sent back."""
        connection = http.client.HTTPConnection('127.0.0.1', self.server_port)
        connection.request('GET', url.removeprefix(self.url))
        return parameters(connection.getresponse().headers.get('Location', '').partition('?')[2])
