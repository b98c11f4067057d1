#!/usr/bin/env -S python3 -B
# SPDX-License-Identifier: MPL-2.0
"""Real applications on three machines, under commands and faults that a seed chooses. See README.md."""
import importlib
import pathlib
import sys

if __name__ == '__main__':
    sys.path += [str(pathlib.Path(__file__).resolve().parents[1] / folder) for folder in ('scenarios', 'real')]
    sys.exit(importlib.import_module('harness.runner').main([importlib.import_module('rounds').SCENARIO]))
