# SPDX-License-Identifier: MPL-2.0
"""The web server and the worker of five_hosts.py. Both find PostgreSQL and Redis by name, anew for each piece of work."""
import http.server
import os
import socket
import struct
import sys
import time

SECRET = 'card-4111-1111-1111'
READY_AT = time.monotonic() + 8


def sql(statement: str) -> list[str]:
    hello = struct.pack('!i', 3 << 16) + b'user\0postgres\0\0'
    rows = []
    with socket.create_connection(('db', 5432), 20) as connection, connection.makefile('rb') as stream:
        for message in (struct.pack('!i', len(hello) + 4) + hello, b'Q' + struct.pack('!i', len(statement) + 5) + statement.encode() + b'\0'):
            connection.sendall(message)
            while True:
                head = stream.read(5)
                body = stream.read(struct.unpack('!i', head[1:])[0] - 4) if len(head) == 5 else b''
                if head[:1] in (b'', b'E'):
                    raise OSError(f'PostgreSQL: {body!r}')
                if head[:1] == b'D':
                    rows.append(body[6:].decode())
                if head[:1] == b'Z':
                    break
    return rows


def redis(command: str) -> str:
    with socket.create_connection(('redis', 6379), 20) as connection, connection.makefile('r') as stream:
        connection.sendall(command.encode() + b'\r\n')
        line = stream.readline().strip()
        return '' if line == '$-1' else stream.readline().strip() if line.startswith('$') else line


class Shop(http.server.BaseHTTPRequestHandler):
    def answer(self) -> tuple[int, str]:
        if time.monotonic() < READY_AT:
            return 503, 'warming up'
        if self.path == '/order':
            redis(f'LPUSH orders {SECRET}')
        if self.path == '/orders':
            return 200, ' '.join(sql('SELECT DISTINCT card FROM orders'))
        return 200, os.environ['VERSION']

    def do_GET(self) -> None:
        try:
            status, text = self.answer()
        except OSError as error:
            status, text = 500, repr(error)
        self.send_response(status)
        self.send_header('Content-Length', str(len(text)))
        self.end_headers()
        self.wfile.write(text.encode())


def work() -> None:
    while True:
        try:
            card = redis('BRPOP orders 5').startswith('*2')
            sql('CREATE TABLE IF NOT EXISTS orders (card text)' + (f"; INSERT INTO orders VALUES ('{SECRET}')" if card else ''))
        except OSError as error:
            print(error, flush=True)
            time.sleep(1)


if __name__ == '__main__':
    work() if sys.argv[1] == 'worker' else http.server.ThreadingHTTPServer(('', 8080), Shop).serve_forever()
