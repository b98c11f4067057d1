#!/usr/bin/env -S python3 -B
# SPDX-License-Identifier: MPL-2.0
"""The end-to-end scenarios. `run.py --help` lists them."""
import dataclasses
import importlib
import os
import pathlib
import sys

from harness import runner
from harness.scenario import Scenario

HERE = pathlib.Path(__file__).resolve().parent


def scenarios_of(module: str) -> list[Scenario]:
    return [dataclasses.replace(one, module=module) for one in importlib.import_module(module).SCENARIOS]


def scenarios_in(*folders: str) -> list[Scenario]:
    """The SCENARIOS of every module in these folders and below."""
    paths = [path.relative_to(HERE) for folder in folders for path in sorted((HERE / folder).rglob('*.py'))]
    return [one for path in paths for one in scenarios_of('.'.join(path.with_suffix('').parts))]


if __name__ == '__main__':
    only = os.environ.pop(runner.MODULE_VARIABLE, '')
    sys.exit(runner.main(scenarios_of(only) if only else scenarios_in('features', 'kernel')))
