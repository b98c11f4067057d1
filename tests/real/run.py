#!/usr/bin/env -S python3 -B
# SPDX-License-Identifier: MPL-2.0
"""The comparisons with other programs, on the harness of tests/scenarios. `run.py --help` lists them."""
import importlib
import pathlib
import sys

MODULES = ['applications', 'tasks', 'templates', 'logins', 'mesh', 'tools', 'neighbours']

if __name__ == '__main__':
    sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / 'scenarios'))
    scenarios = [one for name in MODULES for one in importlib.import_module(name).SCENARIOS]
    sys.exit(importlib.import_module('harness.runner').main(scenarios))
