#!/usr/bin/env python3
# SPDX-License-Identifier: MPL-2.0
"""Each design rule passes on a small tree, and fails with the right message when that tree violates it."""

import contextlib
import dataclasses
import io
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Callable

import design
import features
import limits
import links
import sizes
import steps
import texts
import timers
import words

MACHINE = 'class {} {{\n public:\n  Output step(const Input& input, Now now);\n  Instant next_deadline() const;\n}};\n'
LIST = 'tests/lint/lists/{}.txt'.format
TREE = {
    'core/base/limits.h': '/// # Jobs\n\n/// Name\ninline constexpr size_t kNameBytesMax = 2 * 1024;\n',
    'docs/reference/limits.md': f'{limits.BEGIN}\n## Jobs\n\n| What | Limit |\n|---|---|\n| Name | 2 KiB |\n\n{limits.END}',
    'core/a/retry.h': MACHINE.format('Retry'),
    'core/a/errors.cpp': 'Error silent() { return {Errc::timeout, "the node does not respond"}; }\n',
    'tests/sim/host.h': '#include "core/a/retry.h"\nRetry retry_;\n',
    'tests/mutants/a/1.patch': '+++ b/core/a/retry.h\n',
    'agent/driver.h': 'core::Retry retry_;\nnet::uv::Timer wake_;\n',
    'agent/driver.cpp': '#include "agent/driver.h"\nDriver() : wake_(loop, [this] { feed(Woke{}); }) {}\n'
    'void arm() {\n  if (const auto at = retry_.next_deadline()) wake_.arm(*at);\n}\n',
    'agent/old.h': 'net::uv::Timer poll_;\n',
    'cli/wait.cpp': 'auto status = poll_progress(1s, is_done);  // not sleep(1)\n',
    **{LIST(name): '' for name in ('cli_sleeps', 'unsimulated', 'unmutated', 'own_texts', 'foreign_texts')},
    LIST('agent_timers'): 'agent/old.h poll_ | polls\n',
    LIST('internal_limits'): '',
    'core/features/list.cpp': 'extern const Feature kIngressFeature;\n',
    'core/features/ingress/README.md': 'Needs: `network`.\n',
    'core/features/ingress/table.cpp': '#include "core/features/network/peer.h"\nextern const Feature kIngressFeature{};\n',
    'core/features/network/README.md': 'Needs: nothing.\n',
    'core/features/network/peer.h': '',
    LIST('feature_includes'): '',
    'core/a/old.h': 'Wish wish;\n',
    LIST('private_words'): 'core/a/old.h wish 2\n',
}


@dataclasses.dataclass(frozen=True)
class Case:
    rule: Callable[[], int]
    message: str  # a part of the output if the rule must fail; empty if it must pass
    files: dict[str, str]  # written over TREE
    commit: bool = False


def code(rule: Callable[[], int], path: str, message: str, *variants: str) -> list[Case]:
    return [Case(rule, f'{path}:1: {message}', {path: variant + '\n'}) for variant in variants]


GROWN = {'agent/new.h': 'Timer late_;\n', LIST('agent_timers'): 'agent/old.h poll_ | polls\nagent/new.h late_ | new\n'}
REPLACED = {**GROWN, 'agent/old.h': ''}
INCLUDING = {'core/a/new.h': '#include "core/features/network/peer.h"\n'}
DUTY = {
    'core/server/server.h': MACHINE.format('Server'),
    'core/features/network/subnets.h': MACHINE.format('Subnets'),
    'tests/sim/server.h': '#include "core/server/server.h"\nServer server_;\n',
    'tests/mutants/a/2.patch': '+++ b/core/features/network/subnets.h\n',
}
DUTY_ROW = '#include "core/features/network/subnets.h"\nDuty row = FeatureDuty<Subnets>::duty();\n'
CASES = [
    *(Case(rule.main, '', {}) for rule in (features, limits, links, sizes, steps, texts, timers, words)),
    Case(features.main, 'core/a/new.h:1: the kernel includes', INCLUDING),
    Case(features.main, 'may only shrink', {
        **INCLUDING, LIST('feature_includes'): 'core/a/new.h core/features/network/peer.h | new\n',
    }),
    *code(features.main, 'cli/features/network/new.cpp', 'network includes ingress', '#include "cli/features/ingress/a.h"'),
    *(
        Case(features.main, message, {'core/features/network/README.md': text})
        for message, text in (('in a circle', 'Needs: `ingress`.'), ('no line "Needs:"', ''), ('no feature', 'Needs: `a`'))
    ),
    *(
        Case(features.main, 'kIngressFeature is a table of ingress', {path: 'extern const Feature kIngressFeature;\n'})
        for path in ('core/a/new.cpp', 'core/features/network/new.cpp')
    ),
    *(
        Case(features.main, message, {path: ''})
        for message, path in (
            ('no feature has this name', 'cli/features/mesh/a.h'), ('no feature has this name', 'tests/a/features/mesh/a.h'),
            ('only list.cpp', 'core/features/shared.h'), ('directly below', 'net/features/network/a.h'),
        )
    ),
    *code(
        words.main, 'core/a/new.h', '"',
        'model::MadeVolume volume;', 'auto key = made_volume_key(id);', 'LeaseKeeper lease;', 'struct Pouring {};',
        '// The wishes of a job.', 'return invalid("an unknown wish");',
    ),
    *code(words.main, 'docs/new.md', '"wish"', 'A job wishes for a host.'),
    Case(words.main, '', {'core/a/new.h': '#include "core/a/wishes.h"\nvisit("Wish", request);  // ZooKeeper, swish\n'}),
    Case(words.main, 'has it 3 times', {'core/a/old.h': 'Wish wish, other_wish;\n'}),
    Case(words.main, 'stale entry', {'core/a/old.h': 'Wish request;\n'}),
    Case(words.write, '', {'core/a/old.h': '', 'core/a/moved.h': 'Wish wish;\n'}),
    Case(words.write, 'may only shrink', {'core/a/new.h': 'Wish one;\n'}),
    Case(words.main, 'may only shrink', {'core/a/old.h': 'Wish wish, wish;\n', LIST('private_words'): 'core/a/old.h wish 3\n'}),
    Case(steps.main, 'no simulator drives Subnets', DUTY),
    Case(steps.main, '', {**DUTY, 'core/features/network/server_table.cpp': DUTY_ROW}),
    Case(steps.main, '', {
        **DUTY, 'core/features/network/subnets.h': MACHINE.format('Subnets') + 'struct Held {\n  Subnets duty;\n};\n',
        'core/features/network/server_table.cpp': DUTY_ROW.replace('<Subnets>', '<Held>'),
    }),
    *code(
        timers.main, 'agent/new.h', 'the timer',
        'net::uv::Timer again_;', 'std::optional<Timer> again_;', 'std::map<Id, uv::Timer> all_;',
        'using Alarm = net::uv::Timer;', 'auto one = std::make_unique<net::uv::Timer>(loop, fire);',
    ),
    Case(timers.main, 'the timer second_', {'agent/old.h': 'net::uv::Timer poll_, second_;\n'}),
    *(
        Case(timers.main, 'the timer wake_', {'agent/driver.cpp': TREE['agent/driver.cpp'].replace(*change)})
        for change in (('arm(*at)', 'arm(*at + 1s)'), ('{ feed(', '{ if (late()) feed('), ('retry_.', 'own_.'))
    ),
    *code(
        timers.main, 'cli/new.cpp', '',
        'pause_for(1s);', 'std::this_thread::sleep_for(1s);', '::poll(nullptr, 0, 5);', '::usleep(5);',
        'net::uv::Timer timer(loop, stop);',
    ),
    Case(steps.main, 'no simulator drives Retry', {'tests/sim/host.h': '#include "core/a/retry.h"\n// Retry one;\n'}),
    Case(steps.main, 'Retry has no mutant', {'tests/mutants/a/1.patch': '+++ b/core/a/errors.cpp\n'}),
    *code(
        steps.main, 'core/a/new.h', 'no simulator drives',
        MACHINE.format('Renewal'), 'struct Duty { Step advance(const View& view, Instant now); };',
        'class Lease final { std::optional<Instant> next_wake() const; };', 'Output step(State& state, Input input);',
    ),
    *code(
        texts.main, 'core/a/new.cpp', 'a decision is taken from',
        'if (event.display_message.find("stuck") != npos) retry();', 'return reply.error().detail.ends_with(kGone);',
        'const auto& said = error.detail; return said == "gone";', 'return "gone" != alloc->client_description;',
        'return find_text(line, "does not respond") != npos;', 'return RE2::PartialMatch(error.detail, pattern);',
        'auto says = [&](auto part) { return error.detail.contains(part); }; return says("gone");',
    ),
    Case(texts.main, '', {'core/a/new.cpp': 'return event.type == "Not Restarting" && error.detail.empty();\n'}),
    Case(texts.main, 'the product writes it', {
        'core/a/new.cpp': 'return error.detail.contains("does not respond");\n',
        LIST('foreign_texts'): 'core/a/new.cpp "does not respond" | Docker\n',
    }),
    Case(sizes.main, '', {'agent/ui/app.js': '\n' * 500, **{f'net/a/{number}.h': '' for number in range(40)}}),
    Case(sizes.main, 'agent/ui/app.js:501: the file has 501 lines', {'agent/ui/app.js': '\n' * 501}),
    Case(sizes.main, 'net/a: the folder has 41 files', {f'net/a/{number}.h': '' for number in range(41)}),
    *code(
        limits.main, 'agent/new.cpp', '',
        'constexpr std::size_t kTicketsMax = 100;', 'constexpr auto kOther = 1, kMaxAge{5min};', '#define MAX_JOBS 12',
        'std::size_t waiting_max = 60;', 'Pool pool({.name = "a", .queue_max = 64});',
        'if (name.size() > 128) return invalid("the name is too long");',
        'if (jobs >= kRoom) return Error{Errc::busy, "full"};',
    ),
    *(
        Case(limits.main, message, {'core/base/limits.h': TREE['core/base/limits.h'] + more})
        for message, more in (
            ('the table differs', '/// Tags\ninline constexpr int kTagsMax = 3;\n'),
            ('kTagsMax has no row', '\ninline constexpr int kTagsMax = 3;\n'),
        )
    ),
    Case(limits.main, 'the table differs', {'core/base/limits/a.h': '/// # A\n\n/// B\nconstexpr int kBMax = 3;\n'}),
    *code(
        links.main, 'docs/start/new.md', 'docs/start/gone.md does not exist',
        'See [it](gone.md).', '![it](../start/gone.md#top)', 'See `docs/start/gone.md`.',
    ),
    *code(
        links.main, 'cli/new.cpp', 'docs/reference/gone.md does not exist',
        '// docs/reference/gone.md has the format.', 'auto help = "See [it](gone.md).";', '.Pa @DOC@/reference/gone.md',
    ),
    *code(links.main, 'cli/new.cpp', 'cli/limits.md does not exist', '// See limits.md.'),
    *code(links.main, 'README.md', 'docs/reference/limits.md has no heading #job', '[a](docs/reference/limits.md#job)'),
    Case(links.main, 'has no heading #comment', {'README.md': '[a](#comment)\n```\n# comment\n```\n'}),
    Case(links.main, '', {
        'README.md': '# A `b`, c\n# A `b`, c\n[a](#a-b-c-1) [b](docs/reference/) [c](https://example.com/a.md) `[d](e)`\n',
        'cli/new.cpp': 'auto help = "[Jobs](limits.md#jobs)";  // docs/reference/limits.md\n',
    }),
    Case(timers.main, 'stale entry', {'agent/old.h': ''}),
    Case(timers.main, 'has no reason', {LIST('agent_timers'): 'agent/old.h poll_\n'}),
    Case(timers.main, 'may only shrink', GROWN),
    Case(timers.main, 'may only shrink', GROWN, commit=True),
    Case(timers.main, 'may only shrink', {**REPLACED, LIST('agent_timers'): 'agent/new.h late_ | new\n'}),
    Case(timers.main, '', {**REPLACED, LIST('agent_timers'): 'agent/new.h late_ | polls\n'}, commit=True),
]  # fmt: skip


def write(files: dict[str, str], commit: bool) -> None:
    for name, text in files.items():
        pathlib.Path(name).parent.mkdir(parents=True, exist_ok=True)
        pathlib.Path(name).write_text(text)
    if commit:
        for command in (['init', '-q'], ['add', '.'], ['commit', '-qm', 'test']):
            subprocess.run(['git', '-c', 'user.name=a', '-c', 'user.email=a@example.com', *command], check=True)


def passes(case: Case) -> bool:
    """Runs the rule in a child process, because the rules cache what they read."""
    sys.stdout.flush()
    if child := os.fork():
        return os.waitpid(child, 0)[1] == 0
    good = False
    try:
        write(case.files, case.commit)
        with contextlib.redirect_stdout(io.StringIO()) as output:
            status = case.rule()
        good = status == bool(case.message) and case.message in output.getvalue()
        if not good:
            expected = f'fail with "{case.message}"' if case.message else 'pass'
            print(f'{case.rule.__module__}.py should {expected} on {case.files}. Its output:\n{output.getvalue()}')
    except Exception as error:
        print(f'{case.rule.__module__}.py raised {error!r} on {case.files}')
    finally:
        sys.stdout.flush()
        os._exit(0 if good else 1)


def main() -> int:
    # A git hook's variables would lead git to the real repository, and a user's settings may sign commits.
    for name in [name for name in os.environ if name.startswith('GIT_')]:
        del os.environ[name]
    os.environ['GIT_CONFIG_GLOBAL'] = os.devnull
    if design.git('--version') is None:
        print('skipped: git is not installed')
        return 0
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        pathlib.Path('clean').mkdir()
        os.chdir('clean')
        write(TREE, commit=True)
        failed = 0
        for number, case in enumerate(CASES):
            os.chdir(shutil.copytree(f'{folder}/clean', f'{folder}/{number}'))
            failed += not passes(case)
    return 1 if failed else 0


if __name__ == '__main__':
    sys.exit(main())
