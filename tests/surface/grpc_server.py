# SPDX-License-Identifier: MPL-2.0
"""Just enough gRPC to answer an agent: one short call on each connection. libnghttp2, which the program needs too,
unpacks the headers."""
import ctypes
import socketserver

NGHTTP2 = ctypes.CDLL('libnghttp2.so.14')
NGHTTP2.nghttp2_hd_inflate_hd2.restype = ctypes.c_ssize_t
PREFACE_BYTES, PREFIX_BYTES = 24, 5
DATA, HEADERS, SETTINGS = 0, 1, 4
END_STREAM, END_HEADERS = 1, 4


def varint(number):
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)


def encoded(message):
    """A message maps the numbers of fields to a number, bytes, a message, or a list of these."""
    out = b''
    for field, values in message.items():
        for value in values if isinstance(values, list) else [values]:
            if isinstance(value, int):
                out += varint(field << 3) + varint(value)
            else:
                data = encoded(value) if isinstance(value, dict) else value
                out += varint(field << 3 | 2) + varint(len(data)) + data
    return out


def decoded(data):
    """Maps the numbers of fields to a number or bytes: the last one, if a field is repeated."""
    rest, message = iter(data), {}

    def number(first):
        return first if first < 128 else first & 127 | number(next(rest)) << 7

    for byte in rest:
        key, value = number(byte), number(next(rest))
        message[key >> 3] = bytes(next(rest) for _ in range(value)) if key & 7 == 2 else value
    return message


class Header(ctypes.Structure):
    _fields_ = [('name', ctypes.c_char_p), ('value', ctypes.c_char_p), ('name_size', ctypes.c_size_t),
                ('value_size', ctypes.c_size_t), ('flags', ctypes.c_uint8)]


def path_in(block):
    inflater, header, flags = ctypes.c_void_p(), Header(), ctypes.c_int()
    NGHTTP2.nghttp2_hd_inflate_new(ctypes.byref(inflater))
    while header.name != b':path':
        used = NGHTTP2.nghttp2_hd_inflate_hd2(inflater, ctypes.byref(header), ctypes.byref(flags), block, ctypes.c_size_t(len(block)), 1)
        assert used > 0
        block = block[used:]
    path = header.value.decode()
    NGHTTP2.nghttp2_hd_inflate_del(inflater)
    return path


def frame(kind, flags, payload, stream=1):
    return len(payload).to_bytes(3, 'big') + bytes([kind, flags]) + stream.to_bytes(4, 'big') + payload


def packed(headers):
    return b''.join(b'\0' + bytes([len(name)]) + name + bytes([len(value)]) + value for name, value in headers.items())


class Handler(socketserver.StreamRequestHandler):
    def handle(self):
        self.rfile.read(PREFACE_BYTES)
        self.wfile.write(frame(SETTINGS, 0, b'', stream=0))
        received, ended = {}, False
        while not ended:
            if not (head := self.rfile.read(9)):
                return
            kind, ended = head[3], head[3] == DATA and head[4] & END_STREAM
            received[kind] = received.get(kind, b'') + self.rfile.read(int.from_bytes(head[:3], 'big'))
        method = self.server.methods[path_in(received[HEADERS]).rpartition('/')[2]]
        answer = encoded(method(decoded(received[DATA][PREFIX_BYTES:])) or {})
        self.wfile.write(frame(HEADERS, END_HEADERS, packed({b':status': b'200', b'content-type': b'application/grpc'})) +
                         frame(DATA, 0, len(answer).to_bytes(PREFIX_BYTES, 'big') + answer) +
                         frame(HEADERS, END_HEADERS | END_STREAM, packed({b'grpc-status': b'0'})))
        self.rfile.read()  # to close with unread bytes would reset the connection


def serve(path, methods):
    """`methods` maps names to functions from a message to a message."""
    server = socketserver.ThreadingUnixStreamServer(path, Handler)
    server.methods = methods
    server.serve_forever()
