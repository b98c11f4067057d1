# SPDX-License-Identifier: MPL-2.0
"""Files that are slow to make, such as the layers of images. The scenarios of one run of the queue share them."""
import fcntl
import hashlib
import os
import pathlib
from collections.abc import Callable

VARIABLE = 'TEST_SHARED'  # names the folder; without it each scenario makes its own


def once(key: str, make: Callable[[], bytes]) -> bytes:
    if not (folder := os.environ.get(VARIABLE)):
        return make()
    path = pathlib.Path(folder, hashlib.sha256(key.encode()).hexdigest())
    with open(path.with_suffix('.lock'), 'w') as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not path.exists():
            path.with_suffix('.part').write_bytes(make())
            path.with_suffix('.part').rename(path)
    return path.read_bytes()
