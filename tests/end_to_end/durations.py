# SPDX-License-Identifier: MPL-2.0
"""How long tests roughly take. A wrong or missing entry only changes their order."""
import pathlib

TABLE = pathlib.Path(__file__).with_name('durations.txt')
# For a test without an entry, by the first word of its name.
USUAL_SECONDS = {'case': 5, 'scenario': 60, 'program': 120}
STEP_SECONDS = 5
HEADER = """# SPDX-License-Identifier: MPL-2.0
# Rough seconds of the end-to-end tests, which start in this order. To refresh them, run `make test-all`, and copy
# build/durations.txt over this file. durations.py has the times of tests that are not listed.
"""


def read(path: pathlib.Path = TABLE) -> dict[str, float]:
    rows = (line.split(None, 1) for line in path.read_text().splitlines() if line and not line.startswith('#'))
    return {name: float(seconds) for seconds, name in rows}


def usual(name: str) -> int:
    return USUAL_SECONDS[name.split()[0]]


def expected(table: dict[str, float], name: str) -> float:
    return table.get(name, usual(name))


def write(path: pathlib.Path, measured: dict[str, float]) -> None:
    rounded = {name: max(1, round(seconds / STEP_SECONDS)) * STEP_SECONDS for name, seconds in measured.items()}
    rows = sorted((-seconds, name) for name, seconds in rounded.items() if seconds != usual(name))
    path.parent.mkdir(exist_ok=True)
    path.write_text(HEADER + ''.join(f'{-seconds} {name}\n' for seconds, name in rows))
