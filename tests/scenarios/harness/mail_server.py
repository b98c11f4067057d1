#!/usr/bin/python3
# SPDX-License-Identifier: MPL-2.0
"""Debian's aiosmtpd: with STARTTLS on port 587, with TLS and only AUTH LOGIN on 465, and without TLS on 25.

It takes the password as its argument, reads mail.pem and mail.key, and prints a line of JSON for each login and each delivery.
It knows no recipient "nobody", and greylists "grey".
"""
import json
import signal
import ssl
import sys
from typing import Any

from aiosmtpd.controller import Controller
from aiosmtpd.smtp import AuthResult


def log_in(*arguments: Any) -> Any:
    print(json.dumps({'login': True}), flush=True)
    return AuthResult(success=tuple(arguments[-1]) == (b'nomad@example.com', sys.argv[1].encode()), handled=False)


class Handler:
    def __init__(self) -> None:
        self.greylisted = False

    async def handle_RCPT(self, _server: Any, _session: Any, envelope: Any, address: str, _options: Any) -> str:
        if address.startswith('nobody@'):
            return '550 5.1.1 no such user'
        if address.startswith('grey@') and not self.greylisted:
            self.greylisted = True
            return '451 4.7.1 try again later'
        envelope.rcpt_tos.append(address)
        return '250 OK'

    async def handle_DATA(self, _server: Any, _session: Any, envelope: Any) -> str:
        print(json.dumps({'to': envelope.rcpt_tos, 'mail': envelope.content.decode('ascii')}), flush=True)
        return '250 OK'


def main() -> None:
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain('mail.pem', 'mail.key')
    anyhow = {'auth_require_tls': False}  # aiosmtpd counts only STARTTLS as encryption
    secure = {'tls_context': tls, 'require_starttls': True, 'auth_required': True}
    for address, port, options in (('127.0.0.1', 587, secure), ('127.0.0.2', 587, secure), ('127.0.0.1', 25, anyhow),
                                   ('127.0.0.1', 465, {'ssl_context': tls, 'auth_exclude_mechanism': ['PLAIN'], **anyhow})):
        Controller(Handler(), address, port, server_hostname='mail', ready_timeout=60, authenticator=log_in, **options).start()
    print(json.dumps({'ready': True}), flush=True)
    signal.pause()


if __name__ == '__main__':
    main()
