# SPDX-License-Identifier: MPL-2.0
"""A site whose instances break as the file /etc/tools/JOB says. It answers with its job, the URL and the visitor's address.

As a login service it admits everybody as "guest". At /headers it answers with the headers whose value is "guest" or "forged".
At /poll it never answers.
"""
import asyncio
import contextlib
import os
import pathlib
import resource

JOB = os.environ['NOMAD_JOB_NAME']
FAULT = pathlib.Path('/etc/tools') / JOB


async def answer(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    with contextlib.closing(writer), contextlib.suppress(OSError, asyncio.IncompleteReadError):
        request, *lines = (await reader.readuntil(b'\r\n\r\n')).decode().strip().split('\r\n')
        headers = dict(line.lower().split(': ', 1) for line in lines)
        fault = FAULT.read_text() if FAULT.exists() else ''
        if fault == 'ends':
            os._exit(0)
        if 'upgrade' in headers:
            writer.write(b'HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n\r\n')
        if 'upgrade' in headers or fault == 'hangs' or ' /poll ' in request:
            while data := await reader.read(100):
                writer.write(data)
            return
        status = 500 if fault in ('fails', os.environ['NOMAD_ALLOC_INDEX']) else 503 if fault == 'starts' else 404 if '.php' in request else 200
        if fault == 'slow':
            await asyncio.sleep(7)
        status = {'missing': 404, 'loops': 302, 'checkout': 500 if '/checkout' in request else status}.get(fault, status)
        body = f'{JOB} {request.split()[1]} {headers.get("x-forwarded-for", "").split(",")[0]}'
        if request.split()[1] == '/headers':
            body = ' '.join(sorted(f'{name}={value}' for name, value in headers.items() if value in ('guest', 'forged')))
        more = 'Location: /\r\n' if fault == 'loops' else ''
        length = 90000 if fault == 'cut' else len(body)
        writer.write(f'HTTP/1.1 {status} X\r\n{more}Remote-User: guest\r\nConnection: close\r\nContent-Length: {length}\r\n\r\n{body}'.encode())


async def serve() -> None:
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    await (await asyncio.start_server(answer, '0.0.0.0', 8080, backlog=1024)).serve_forever()

asyncio.run(serve())
