#!/usr/bin/env -S python3 -B
# SPDX-License-Identifier: MPL-2.0
"""The scripts that guard the build and the tests fail when they should. Ends with "N passed, N failed"."""
import contextlib
import io
import os
import pathlib
import subprocess
import sys
import tempfile
import time
import unittest
from unittest import mock

import check_all
from check_all import ROOT, Step
from soak.ledger import Ledger, Span, unannounced


class WithFolder(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))


class Skips(WithFolder):
    def run_skipping(self, reason, in_ci):
        program = self.folder / 'program'
        program.write_text(f'#!/bin/sh\necho "skipped: {reason}"\necho "1 passed, 0 failed"\n')
        program.chmod(0o755)
        done = subprocess.run([ROOT / 'tests/run.sh', program], env={**os.environ, 'REQUIRE_PROGRAMS': '1' if in_ci else ''},
                              capture_output=True, text=True)
        return done.returncode, done.stdout.splitlines()[-1]

    def test_a_skip_fails_in_ci_unless_it_is_listed(self):
        listed = (ROOT / 'tests/allowed_skips.txt').read_text().splitlines()[-1]
        self.assertEqual(self.run_skipping('any reason', in_ci=False), (0, '1 passed, 0 failed'))
        self.assertEqual(self.run_skipping('any reason', in_ci=True), (1, '1 passed, 1 failed'))
        self.assertEqual(self.run_skipping(listed, in_ci=True), (0, '1 passed, 0 failed'))
        self.assertEqual(self.run_skipping(listed + ' and more', in_ci=True), (1, '1 passed, 1 failed'))

    def test_a_program_beside_the_others_counts_like_them(self):
        self.run_skipping('any reason', in_ci=True)
        done = subprocess.run([ROOT / 'tests/run.sh', self.folder / 'program', 'false', '--beside', 'echo 2 passed, 0 failed'],
                              env={**os.environ, 'REQUIRE_PROGRAMS': '1'}, capture_output=True, text=True)
        self.assertEqual((done.returncode, done.stdout.splitlines()[-1]), (1, '3 passed, 2 failed'))


class Soak(unittest.TestCase):
    def test_a_missing_write_is_lost_unless_a_named_loss_covers_it(self):
        book = Ledger({text: Span(at, at + 1) for text, at in {'kept': 0, 'before': 10, 'covered': 20, 'after': 30, 'unread': 40}.items()})
        self.assertEqual(book.audit('rows', {'kept'}, 35, [Span(15, 25)], []), ['before', 'after'])
        self.assertEqual(book.named, {('rows', 'covered')})
        self.assertEqual(book.audit('rows', {'unread'}, 50, [], []), ['kept'])

    def test_a_write_that_has_survived_a_named_loss_or_a_full_disk_must_stay(self):
        for losses, full_disks in (([Span(0, 9)], []), ([], [Span(0, 9)])):
            book = Ledger({'gone': Span(1, 2), 'survivor': Span(3, 4)})
            self.assertEqual(book.audit('rows', {'survivor'}, 10, losses, full_disks), [])
            self.assertEqual(book.audit('rows', set(), 20, losses, full_disks), ['survivor'])

    def test_a_long_outage_needs_an_alert_that_is_open_after_two_minutes(self):
        outages = Ledger(answers=[0, 60, 400]).long_outages(1000)
        self.assertEqual(outages, [Span(60, 400), Span(400, 1000)])
        self.assertEqual(unannounced(outages, [Span(100, 430), Span(900)]), [Span(400, 1000)])


class Libraries(WithFolder):
    def check(self, *flags):
        done = subprocess.run([ROOT / '.make/check_libraries.sh', 'g++', *flags], capture_output=True, text=True)
        return done.returncode, done.stderr

    def test_a_missing_library_is_reported_with_its_package(self):
        self.assertEqual(self.check('-lz', '-lwslay'), (0, ''))
        code, said = self.check('-lz', '-l:libwslay.a')  # Debian has no such archive
        self.assertEqual(code, 1)
        self.assertIn('apt-get install --reinstall libwslay-dev\n', said)

    def test_a_library_without_a_listed_package_is_refused_although_it_links(self):
        code, said = self.check('-lm')
        self.assertEqual(code, 1)
        self.assertIn('does not name the package of the library m', said)


class Mutants(WithFolder):
    def verdict(self, mutated, unchanged):
        for name, script in {'mutated': mutated, 'sim': unchanged, 'link': f'for last; do :; done; cp {self.folder}/mutated "$last"'}.items():
            (self.folder / name).write_text(f'#!/bin/sh\n{script}\n')
            (self.folder / name).chmod(0o755)
        given = {'COMPILE': 'true', 'LINK': self.folder / 'link', 'OUT': self.folder, 'MUTANT': 'port-used-twice'}
        return subprocess.run(['tests/mutants/run.sh'], cwd=ROOT, env={**os.environ, **given}, capture_output=True).returncode

    def test_a_bug_is_found_only_by_a_seed_that_passes_without_it(self):
        fails = 'echo "seed 7: a fault"; exit 1'
        self.assertEqual(self.verdict(fails, 'echo "$*" | grep -e "--from 7 --seeds 1 "'), 0)
        self.assertEqual(self.verdict(fails, fails), 1)
        self.assertEqual(self.verdict('exit 2', 'true'), 1)
        self.assertEqual(self.verdict('true', 'true'), 1)


class Progress(unittest.TestCase):
    def test_the_time_left_follows_from_the_weight_that_is_done(self):
        began = str(int(time.time()) - 3000)
        said = subprocess.check_output([ROOT / '.make/progress.sh', 'quick', '1', 'net/', '9', '110', began, '2', '90', '20'], text=True)
        self.assertEqual(said, '  [3/9, about 5 min left] quick net/\n')


class CheckAll(WithFolder):
    def run_steps(self, commit, *names, **commands):
        """Returns the exit code, the steps that ran, and the table's state of each step."""
        ran = self.folder / 'ran'
        ran.write_text('')
        steps = [Step(name, ['sh', '-c', f'echo {name} >>{ran}; {command}']) for name, command in commands.items()]
        with (mock.patch.multiple(check_all, RECORDS=self.folder / 'records', clean_commit=lambda: commit),
              contextlib.redirect_stdout(io.StringIO()) as out):
            code = check_all.main(steps, list(names), 1 if 'hangs' in commands else 60)
        rows = out.getvalue().splitlines()[-1 - len(steps):-1]
        return code, ran.read_text().split(), [row[26:37].strip() for row in rows]

    def test_a_run_goes_on_with_the_steps_that_are_due(self):
        self.assertEqual(self.run_steps('one', a='true', b='false'), (1, ['a', 'b'], ['passed', 'failed']))
        self.assertEqual(self.run_steps('one', a='true', b='true'), (0, ['b'], ['passed', 'passed']))
        self.assertEqual(self.run_steps('two', 'b', a='true', b='true'), (0, ['b'], ['due', 'passed']))
        self.assertEqual(self.run_steps('two', a='true', b='true'), (0, ['a'], ['passed', 'passed']))

    def test_a_step_that_fails_after_it_has_passed_is_due_again(self):
        self.run_steps('one', a='true')
        self.run_steps('one', 'a', a='false')
        self.assertEqual(self.run_steps('one', a='true')[1], ['a'])

    def test_nothing_is_recorded_of_uncommitted_changes(self):
        self.run_steps(None, a='true')
        self.assertEqual(self.run_steps(None, a='true')[1], ['a'])

    def test_a_step_that_takes_too_long_fails(self):
        code, _, states = self.run_steps('one', hangs='tail -f /dev/null')
        self.assertEqual((code, states), (1, ['timed out']))

    def test_a_report_is_shown_at_the_end_and_fails_nothing(self):
        report = self.folder / 'report'
        steps = [Step('speed', ['sh', '-c', f'echo half as fast >{report}; false'], report)]
        with (mock.patch.multiple(check_all, RECORDS=self.folder / 'records', clean_commit=lambda: 'one'),
              contextlib.redirect_stdout(io.StringIO()) as out):
            self.assertEqual(check_all.main(steps, []), 0)
        self.assertIn('half as fast', out.getvalue())


if __name__ == '__main__':
    result = unittest.main(exit=False, verbosity=0).result
    failures = {test.id() for test, _ in result.failures + result.errors}
    for name in sorted(failures):
        print(f'failed: {name}')
    print(f'{result.testsRun - len(failures)} passed, {len(failures)} failed')
    sys.exit(1 if failures else 0)
