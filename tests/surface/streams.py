# SPDX-License-Identifier: MPL-2.0
"""Reads one message of an HTTP answer that has many."""
import json
import time

from agents import PATIENCE


def first_value(answer):
    """The first JSON value of a stream that is not a heartbeat."""
    received, end = b'', time.monotonic() + PATIENCE
    while time.monotonic() < end and (more := answer.read1()):
        received = (received + more).lstrip()
        while received.startswith(b'{}'):
            received = received[2:].lstrip()
        try:
            text = received.decode()
            return text[:json.JSONDecoder().raw_decode(text)[1]].encode()
        except ValueError:
            continue
    return received


def last_message(answer):
    """The last message before a WebSocket is closed; the reason for closing it if there is none."""
    close, last, end = 8, b'', time.monotonic() + PATIENCE
    while time.monotonic() < end and (head := answer.fp.read(2)):
        size = head[1] if head[1] < 126 else int.from_bytes(answer.fp.read(2), 'big')
        payload = answer.fp.read(size)
        if head[0] & 15 == close:
            return last or payload[2:]
        last = payload
    return last
