# SPDX-License-Identifier: MPL-2.0
"""Runs the examples of docs/guides/job-files.md, as they are printed, on one machine from `nomad cluster init`.

An example is an `hcl` block whose first line names its file, followed by `console` blocks. The second-level sections of the
page run at the same time, so an example may depend only on earlier examples of its own section.
"""
import re
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from harness import host, programs, registry
from harness.client import await_state
from harness.machines import SWITCH, Machine, plug_in_switch
from harness.scenario import Results, Scenario

MIRROR = f'{SWITCH}:5555'
# All examples run at once, and must fit on a small machine too.
SETTINGS = f"""client {{
  cpu_total_compute = 20000
  memory_total_mb   = 32000
}}
plugin "docker" {{
  config {{
    engine           = "builtin"
    registry_mirrors = ["http://{MIRROR}"]
  }}
}}
"""
# The page has no example for the file that `nomad job init` writes.
EXAMPLE_JOB = """```console
$ nomad job init
$ nomad job run example.nomad.hcl
$ curl -s $(nomad service info -t '{{ with index . 0 }}{{ .Address }}:{{ .Port }}{{ end }}' example)
Hello from example.web[0]
```"""
# Commands that change nothing. A reader repeats them until they print what the page shows.
REPEATABLE = ('curl ', 'nomad job status ', 'nomad job logs ')
# The parts of an output that differ from run to run: dates, Unix times, ids, and the index of an instance.
VARYING = re.compile(r'\w{3} \w{3} \d+ \d\d:\d\d:\d\d \w+ \d{4}|\d{4}-\d\d-\d\d(T\S+)?|\b\d{10}\b|\b[0-9a-f]{8}\b|(?<=\[)\d(?=\])')
PATIENCE = 90  # seconds


def general(output: str) -> list[str]:
    return [VARYING.sub('*', ' '.join(line.split())) for line in output.splitlines()]


def shows(output: str, shown: str) -> bool:
    """The page shortens outputs: its lines must occur in the output, in their order."""
    lines = iter(general(output))
    return all(line in lines for line in general(shown))


def settled(look: Callable[[], Any], is_right: Callable[[Any], bool]) -> Any:
    """Returns the first result of `look` that is right, or else the last one."""
    deadline = time.monotonic() + PATIENCE
    while not is_right(seen := look()) and time.monotonic() < deadline:
        time.sleep(0.3)
    return seen


def pages(one: Machine, service: str) -> list[str]:
    return [str(host.http(f'http://{at["Address"]}:{at["Port"]}/')[1]).strip() for at in one.get(f'/v1/service/{service}') or []]


def statuses(one: Machine, job: str) -> list[str]:
    return [allocation['ClientStatus'] for allocation in one.get(f'/v1/job/{job}/allocations') or []]


def runs_of_tasks(one: Machine, job: str) -> list[int]:
    return [task['Restarts'] + 1 for allocation in one.get(f'/v1/job/{job}/allocations') or []
            for task in allocation['TaskStates'].values()]


# What the page says in words about a command: how to observe it, and the expected observation.
OUTCOMES: dict[str, tuple[Callable[[Machine], Any], Any]] = {
    'nomad job run web.nomad': (lambda one: sorted(pages(one, 'web')), ['Hello from web.site[0]', 'Hello from web.site[1]']),
    'nomad job logs load': (lambda one: bool(re.search(r'\bone \d+\.\d\d ', one.run('nomad job logs load')[1])), True),
    'nomad job run placed.nomad': (lambda one: statuses(one, 'placed'), ['running'] * 3),
    'nomad job run bridged.nomad': (lambda one: host.http(f'http://{one.ip}:8080/')[0], 200),
    'nomad job run shop.nomad': (lambda one: pages(one, 'shop'), ['Release 1'] * 3),
    'nomad job run -detach -var release=2 shop.nomad': (lambda one: sorted(pages(one, 'shop')), ['Release 1'] * 3 + ['Release 2']),
    'nomad job promote shop': (lambda one: pages(one, 'shop'), ['Release 2'] * 3),
    'nomad job revert -now shop 0': (lambda one: pages(one, 'shop'), ['Release 1'] * 3),
    'nomad job run -wait once.nomad || echo "exit code $?"': (lambda one: runs_of_tasks(one, 'once'), [1]),
}


def files(text: str) -> list[tuple[str, str]]:
    """The name and the content of each `hcl` block. The name is empty if the block does not begin with it."""
    return [(name, content) for content, name in re.findall(r'^```hcl\n((?:# (\S+)\n)?.*?)^```', text, re.M | re.S)]


def steps(text: str) -> list[tuple[str, str]]:
    """Each command, with the output that the page shows below it."""
    typed = ''.join(re.findall(r'^```console\n(.*?)^```', text, re.M | re.S))
    return re.findall(r'^\$ ([^\n]*)\n(.*?)(?=^\$ |\Z)', typed, re.M | re.S)


def type_command(one: Machine, command: str, shown: str, results: Results) -> None:
    def is_right(ended: tuple[int, str]) -> bool:
        return ended[0] == 0 and shows(ended[1], shown)
    ended = settled(lambda: one.run(command), is_right) if command.startswith(REPEATABLE) else one.run(command)
    results.check(is_right(ended), f'$ {command} exits with {ended[0]} and prints:\n{ended[1]}')
    if command in OUTCOMES and not results.failures:
        look, wanted = OUTCOMES[command]
        results.equal(f'the outcome of `{command}`', settled(lambda: look(one), lambda seen: bool(seen == wanted)), wanted)


def follow(one: Machine, section: str) -> Results:
    """Stops at the first failure, because the later commands build on the earlier ones."""
    results = Results()
    for name, content in files(section):
        one.write(name, content)
    for command, shown in steps(section):
        type_command(one, command, shown, results)
        if results.failures:
            break
    return results


def serve_busybox() -> None:
    registry.ADDRESS = MIRROR  # the machine has a loopback address of its own
    registry.start()
    name, kind = 'library/busybox', f'{registry.OCI}.manifest.v1+json'
    registry.push(name, [registry.base()], Env=['PATH=/bin'])
    manifest = host.http(f'http://{MIRROR}/v2/{name}/manifests/plain', headers={'Accept': kind})[1]
    registry.put_manifest(name, '1.36', kind, config=manifest['config'], layers=manifest['layers'])


def start_cluster() -> Machine:
    one = Machine('one', 1)
    one.set_up('nomad cluster init')
    one.write('/etc/nomad.d/guide.hcl', SETTINGS)
    one.crash()
    one.set_up('nomad cluster init')  # on a machine that is set up, this only starts the agent
    host.until('the node has the new settings', lambda: re.search(r'driver\.docker\.engine += builtin', one.run(
        'nomad node status -self -verbose')[1]))
    return one


def stop_jobs(one: Machine) -> None:
    """The cgroups of tasks that still run would outlive the scenario's namespaces."""
    one.ok('; '.join(f'nomad job stop -detach {job["ID"]}' for job in one.get('/v1/jobs') if job['Status'] != 'dead') or 'true')
    await_state('the tasks have ended', lambda: all(
        allocation['ClientStatus'] in ('complete', 'failed') for allocation in one.get('/v1/allocations')))


def job_files(results: Results) -> None:
    page = (programs.ROOT / 'docs/guides/job-files.md').read_text()
    commands = [command for command, _ in steps(page)]
    results.equal('the outcomes without a command on the page', sorted(OUTCOMES.keys() - set(commands)), [])
    for name, content in files(page):
        assert name, f'the first line of this example is not its file name:\n{content}'
        results.check(any(re.match(rf'nomad job run.* {re.escape(name)}', command) for command in commands), f'no command runs {name}')

    plug_in_switch()
    serve_busybox()
    one = start_cluster()
    sections = [section for section in (*page.split('\n## '), EXAMPLE_JOB) if steps(section)]
    with ThreadPoolExecutor(len(sections)) as readers:
        for part in readers.map(lambda section: follow(one, section), sections):
            results.passed += part.passed
            results.failures += part.failures
    stop_jobs(one)


SCENARIOS = [Scenario('guide', ['docker-registry', 'runc', 'tini-static', 'seccomp.json'], job_files)]
