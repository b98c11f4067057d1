# SPDX-License-Identifier: MPL-2.0
"""What each test has taken when it was last measured. The queue orders and admits tests by that."""
import dataclasses
import pathlib

TABLE = pathlib.Path(__file__).with_name('costs.txt')
MIB = 1 << 20
HEADER = """# SPDX-License-Identifier: MPL-2.0
# Seconds, processor seconds and MiB at the peak of each end-to-end test. To refresh them, run `make test-all`, and copy
# build/release/costs.txt over this file. costs.py has the figures for tests that are not listed.
"""


@dataclasses.dataclass(frozen=True)
class Cost:
    seconds: float
    processor_seconds: float
    memory: int  # bytes

    @property
    def processors(self) -> float:
        return self.processor_seconds / max(self.seconds, 1)


# By the first word of a test's name.
USUAL = {'case': Cost(5, 1, 256 * MIB), 'scenario': Cost(60, 20, 1536 * MIB), 'program': Cost(120, 60, 1024 * MIB)}


def read(path: pathlib.Path = TABLE) -> dict[str, Cost]:
    rows = (line.split(None, 3) for line in path.read_text().splitlines() if line and not line.startswith('#'))
    return {name: Cost(float(seconds), float(processor), int(memory) * MIB) for seconds, processor, memory, name in rows}


def expected(table: dict[str, Cost], name: str) -> Cost:
    return table.get(name, USUAL[name.split()[0]])


def write(path: pathlib.Path, measured: dict[str, Cost]) -> None:
    rows = sorted(measured.items(), key=lambda row: (-round(row[1].seconds), row[0]))
    path.parent.mkdir(exist_ok=True)
    path.write_text(HEADER + ''.join(f'{cost.seconds:.0f} {cost.processor_seconds:.1f} {cost.memory // MIB} {name}\n' for name, cost in rows))
