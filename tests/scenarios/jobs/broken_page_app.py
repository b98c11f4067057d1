# SPDX-License-Identifier: MPL-2.0
"""A site that answers 500 at the path of its argument, and 404 at /gone if that is the argument. With /none its root is a plain page,
and else an endless stream behind a redirect that sets a cookie."""
import http.server
import sys


class Page(http.server.BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        if self.path == '/' and sys.argv[1] != '/none':
            self.stream()
            return
        status = 200 if self.path.split('?')[0] != sys.argv[1] else 404 if self.path == '/gone' else 500
        if status == 500:
            print('column "discount" does not exist', file=sys.stderr, flush=True)
        self.send_response(status)
        self.send_header('Content-Length', str(len(sys.argv[1])))
        self.end_headers()
        self.wfile.write(sys.argv[1].encode())

    def stream(self) -> None:
        self.send_response(200 if self.headers['Cookie'] == 'seen=1' else 302)
        self.send_header('Location', '/')
        self.send_header('Set-Cookie', 'seen=1; Path=/')
        self.send_header('Content-Type', 'text/event-stream; charset=utf-8')
        self.end_headers()
        if self.headers['Cookie']:
            self.rfile.read()

    def log_message(self, *_: object) -> None:
        pass


http.server.ThreadingHTTPServer(('0.0.0.0', 8080), Page).serve_forever()
