#!/usr/bin/env -S python3 -B
# SPDX-License-Identifier: MPL-2.0
"""The scripts that guard the build and the tests fail when they should. Ends with "N passed, N failed"."""
import contextlib
import io
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import threading
import time
import unittest
from unittest import mock

import check_all
from check_all import ROOT, Step
from soak.ledger import Ledger, Span, unannounced

sys.path.append(str(ROOT / 'tests/end_to_end'))
import costs
import pool


class WithFolder(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def script(self, name: str, text: str) -> pathlib.Path:
        path = self.folder / name
        path.write_text(f'#!/bin/sh\n{text}\n')
        path.chmod(0o755)
        return path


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


class Steps(WithFolder):
    def run_steps(self, steps: str) -> tuple[int, list[str]]:
        done = subprocess.run(['sh', '-c', f'. tests/steps.sh\n{steps}\nsummary'], cwd=ROOT, capture_output=True, text=True)
        return done.returncode, done.stdout.splitlines()

    def test_steps_in_the_background_count_and_are_in_the_table(self) -> None:
        os.mkfifo(meeting := self.folder / 'meeting')
        code, lines = self.run_steps(f"""beside counted 'the reader' low_priority cat {meeting}
            plain 'the writer' sh -c 'echo 2 passed, 0 failed >{meeting}'""")
        self.assertEqual((code, lines[-1]), (0, '3 passed, 0 failed'))
        self.assertRegex('\n'.join(lines), r'\nthe reader +\d+:\d\d +\d+:\d\d +2 +0\n')

    def test_each_kind_of_failure_counts(self) -> None:
        for step in ('plain a false', 'beside plain a false', 'counted a true', 'counted a echo 0 passed, 1 failed',
                     'counted a sh -c "echo 0 passed, 0 failed; false"', 'beside plain a exit 0', 'beside exit 1'):
            code, lines = self.run_steps(step)
            self.assertEqual((code, lines[-1]), (1, '0 passed, 1 failed'), step)


class Queue(WithFolder):
    def run_queue(self, *arguments: str | pathlib.Path) -> tuple[int, list[str]]:
        done = subprocess.run([ROOT / 'tests/end_to_end/main.py', '--costs', self.folder / 'costs', *arguments], capture_output=True, text=True)
        return done.returncode, done.stdout.splitlines()

    def test_a_program_passes_only_if_it_says_so_and_succeeds(self) -> None:
        for text, wanted in {'echo 2 passed, 0 failed': (0, '2 passed, 0 failed'), 'echo 2 passed, 3 failed': (1, '2 passed, 3 failed'),
                             'echo 2 passed, 0 failed; false': (1, '2 passed, 1 failed'), 'true': (1, '0 passed, 1 failed'),
                             'echo 0 passed, 0 failed': (1, '0 passed, 1 failed')}.items():
            code, lines = self.run_queue('--programs', self.script('program', text))
            self.assertEqual((code, lines[-1]), wanted, text)
        self.assertEqual(self.run_queue('--programs', self.folder / 'missing')[0], 1)

    def test_a_skip_reaches_the_caller(self) -> None:
        code, lines = self.run_queue('--programs', self.script('program', 'echo skipped: a: no root; echo 0 passed, 0 failed'))
        self.assertEqual((code, 'skipped: a: no root' in lines), (0, True))

    def test_each_case_runs_once_and_a_program_without_cases_fails(self) -> None:
        catch = self.script('catch', f"""[ "$1" = --input-file ] || exec printf 'one, [two]\\nthree\\n0 passed, 0 failed\\n'
            cat "$2" >>{self.folder}/ran; echo 1 passed, 0 failed""")
        self.assertEqual(self.run_queue('--cases', catch)[1][-1], '2 passed, 0 failed')
        self.assertEqual(sorted((self.folder / 'ran').read_text().splitlines()), [r'one\, \[two\]', 'three'])
        self.assertEqual(self.run_queue('--cases', self.script('catch', 'echo 0 passed, 0 failed'))[0], 1)

    def test_measured_costs_are_read_back_roughly(self) -> None:
        costs.write(self.folder / 'costs', {'case a b': costs.Cost(31.2, 0.26, 5 * costs.MIB + 1)})
        self.assertEqual(costs.read(self.folder / 'costs'), {'case a b': costs.Cost(31, 0.3, 5 * costs.MIB)})

    def test_the_committed_costs_can_be_read(self) -> None:
        self.assertLessEqual({name.split()[0] for name in costs.read()}, costs.USUAL.keys())

    def test_stress_pauses_an_agent_for_each_seed(self) -> None:
        (self.folder / 'agent').write_text('while sleep 0.1; do :; done')
        (self.folder / 'nomad').symlink_to('/bin/sh')
        program = self.script('program', f"""cd {self.folder}; ./nomad agent & agent=$!
            timeout 60 sh -c "until grep -q 'State:.t' /proc/$agent/status; do sleep 0.01; done"; paused=$?
            kill -9 $agent; wait $agent; echo 1 passed, $paused failed""")
        self.assertEqual(self.run_queue('--stress', '1-2', '--programs', program)[1][-1], '2 passed, 0 failed')

    def test_tests_that_do_not_fit_together_take_turns_and_let_others_pass(self) -> None:
        self.check_turns(resource='ports', memory=1)
        self.check_turns(resource='', memory=6)
        self.check_turns(resource='', memory=1, processors=0.6)

    def check_turns(self, resource: str, memory: int, processors: float = 0) -> None:
        started, third_runs = [], threading.Event()

        def test(name: str, resource: str, memory: int) -> pool.Test:
            def run() -> pool.Outcome:
                started.append(name)
                if name == 'third':
                    third_runs.set()
                return pool.Outcome('', int(third_runs.wait(60)), 0)
            return pool.Test(name, run, pool.Claim(resource, memory, 0 if name == 'third' else processors))
        tests = [test('first', resource, memory), test('second', resource, memory), test('third', '', 1), test('too large', '', 11)]
        ended = list(pool.run(tests, pool.Limits(1, 3, 10, 1), lambda: True, pool.Board(self.folder)))
        self.assertEqual((started[2:], [outcome.passed for _, outcome, _ in ended]), (['second', 'too large'], [1] * 4))

    def test_a_test_that_must_be_alone_runs_at_the_end(self) -> None:
        events, both = [], threading.Barrier(2, timeout=60)

        def test(name: str, alone: bool) -> pool.Test:
            def run() -> pool.Outcome:
                events.append(f'{name} starts')
                if not alone:
                    both.wait()
                events.append(f'{name} ends')
                return pool.Outcome('', 1, 0)
            return pool.Test(name, run, pool.Claim(alone=alone))
        list(pool.run([test('a', True), test('b', False), test('c', False), test('d', True)], pool.Limits(4, 4, 4 << 30), lambda: True,
                      pool.Board(self.folder)))
        self.assertEqual(events[4:], ['a starts', 'a ends', 'd starts', 'd ends'])

    def test_queues_on_one_board_share_the_budget_and_a_large_test_is_not_kept_out(self) -> None:
        board, limits, events = pool.Board(self.folder), pool.Limits(1, 8, 8 << 30, 1), []
        small = board.add(pool.Claim(processors=0.3))

        def queue(name: str, processors: float, asks: threading.Event) -> threading.Thread:
            test = pool.Test(name, lambda: events.append(name) or pool.Outcome('', 1, 0), pool.Claim(processors=processors))
            thread = threading.Thread(target=lambda: list(pool.run([test], limits, lambda: asks.set() or True, pool.Board(self.folder))), daemon=True)
            thread.start()
            return thread
        large_asks = threading.Event()
        large = queue('large', 0.9, large_asks)
        self.assertTrue(large_asks.wait(60))
        later = queue('later', 0.3, threading.Event())
        self.assertFalse(board.take_turn())
        events.append('the small one ends')
        small.unlink()
        large.join(60)
        later.join(60)
        self.assertEqual(events, ['the small one ends', 'large', 'later'])

    def test_an_admitted_command_keeps_its_status_and_a_dead_queue_claims_nothing(self) -> None:
        (self.folder / f'{subprocess.getoutput("echo $$")}.1.claim').write_text('{"alone": true}')
        done = subprocess.run([ROOT / 'tests/end_to_end/admit.py', '1', 'sh', '-c', 'echo "said$TEST_QUEUE"; exit 3'], capture_output=True,
                              text=True, timeout=60, env={**os.environ, 'TEST_QUEUE': str(self.folder)})
        self.assertEqual((done.returncode, done.stdout), (3, 'said\n'))

    def test_more_than_the_least_number_run_only_while_there_is_room(self) -> None:
        def meet(has_room: bool, seconds: int) -> bool:
            both = threading.Barrier(2, timeout=seconds)

            def run() -> pool.Outcome:
                with contextlib.suppress(threading.BrokenBarrierError):
                    both.wait()
                return pool.Outcome('', 1, 0)
            list(pool.run([pool.Test('a', run), pool.Test('b', run)], pool.Limits(1, 2, 2 << 30), lambda: has_room, pool.Board(self.folder)))
            return not both.broken
        self.assertEqual((meet(True, 60), meet(False, 1)), (True, False))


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

    def test_each_named_seed_runs_once_without_its_patch(self) -> None:
        sim = self.script('sim', f'echo "$*" >>{self.folder}/ran; [ "$*" != "$(head -n 1 {self.folder}/ran)" ]')
        done = subprocess.run(['tests/mutants/seeds.sh', sim], cwd=ROOT, capture_output=True, text=True)
        ran = (self.folder / 'ran').read_text().splitlines()
        self.assertEqual((done.returncode, done.stdout.splitlines()[-1]), (1, f'{len(set(ran)) - 1} passed, 1 failed'))
        named = {seed for patch in ROOT.glob('tests/mutants/*/*.patch') for seed in re.findall(r'(?m)^Seed: (\d+)$', patch.read_text())}
        self.assertEqual(set(re.findall(r'--from (\d+) --seeds 1 ', '\n'.join(ran))), named)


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
