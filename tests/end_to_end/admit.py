#!/usr/bin/env -S python3 -B
# SPDX-License-Identifier: MPL-2.0
"""admit.py PROCESSORS COMMAND...: runs a command that is no entry of a queue, once it fits beside the tests in $TEST_QUEUE."""
import subprocess
import sys

import pool


def main(processors: str, *command: str) -> int:
    def run() -> pool.Outcome:
        return pool.Outcome('', 0, subprocess.call(command))
    with pool.shared_board() as board:
        test = pool.Test(command[0], run, pool.Claim(processors=float(processors)))
        (_, outcome, _), = pool.run([test], pool.limits(None), lambda: True, board)
    print(outcome.output, end='')
    return outcome.failed


if __name__ == '__main__':
    sys.exit(main(*sys.argv[1:]))
