# SPDX-License-Identifier: MPL-2.0
"""One release of a shop. The first argument names its fault; any other word is a good release.

All releases share two faults: /legacy always fails, and so does one of a hundred searches.
"""
import http.server
import random
import sys
import threading
from typing import Any

FAULT = sys.argv[1]


class Shop(http.server.BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        if FAULT == 'root-hangs':
            threading.Event().wait()
        if FAULT == 'root-breaks-off' or (FAULT == 'pages-break-off' and self.path != '/'):
            return
        shared = self.path == '/legacy' or (self.path == '/search' and random.random() < 0.01)
        fails = FAULT == 'root-500' or (FAULT == 'checkout-500' and self.path == '/checkout')
        self.send_response(500 if fails or shared else 200)
        self.send_header('X-Shared-Fault', str(shared))
        self.send_header('Content-Length', str(len(FAULT)))
        self.end_headers()
        self.wfile.write(FAULT.encode())

    def log_message(self, *_: Any) -> None:
        pass


http.server.ThreadingHTTPServer(('0.0.0.0', 8080), Shop).serve_forever()
