# SPDX-License-Identifier: MPL-2.0
"""Serves a directory on loopback for artifacts: fake_files.py DIRECTORY PORT [CERTIFICATE KEY].

Requests below /bucket/ must be signed as S3 requires (Signature Version 4). Those below /silent/ get no answer.
"""
import functools
import hashlib
import hmac
import http.server
import re
import ssl
import sys
import threading

KEY_ID, SECRET, REGION = "crane", "stork", "eu-west-1"


def sha256(text):
    return hashlib.sha256(text.encode()).hexdigest()


class Files(http.server.SimpleHTTPRequestHandler):
    def is_signed(self):
        given = re.fullmatch(
            r"AWS4-HMAC-SHA256 Credential=([^/]+)/(\S+), ?SignedHeaders=(\S+), ?Signature=(\w+)",
            self.headers.get("Authorization", ""))
        payload = self.headers.get("x-amz-content-sha256")
        if not given or payload != sha256(""):
            return False
        key_id, scope, names, signature = given.groups()
        names = names.split(";")
        if any(name.lower().startswith("x-amz-") and name.lower() not in names for name in self.headers):
            return False
        date = self.headers["x-amz-date"]
        path, _, query = self.path.partition("?")
        headers = "".join(f"{name}:{self.headers[name]}\n" for name in names)
        request = "\n".join(["GET", path, query, headers, ";".join(names), payload])
        key = ("AWS4" + SECRET).encode()
        for part in [date[:8], REGION, "s3", "aws4_request", "\n".join(["AWS4-HMAC-SHA256", date, scope, sha256(request)])]:
            key = hmac.digest(key, part.encode(), "sha256")
        return key_id == KEY_ID and signature == key.hex()

    def do_GET(self):
        if self.path.startswith("/silent/"):
            threading.Event().wait()
        if self.path.startswith("/bucket/") and not self.is_signed():
            return self.send_error(403)
        super().do_GET()


server = http.server.ThreadingHTTPServer(("127.0.0.1", int(sys.argv[2])), functools.partial(Files, directory=sys.argv[1]))
if len(sys.argv) > 3:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(sys.argv[3], sys.argv[4])
    server.socket = context.wrap_socket(server.socket, server_side=True)
print("listening", flush=True)
server.serve_forever()
