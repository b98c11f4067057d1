# SPDX-License-Identifier: MPL-2.0
"""A restore does not trust the snapshot over the nodes."""
import shutil
import signal

from harness import host
from harness.fleet import Fleet, job, running, submit
from harness.scenario import Results, Scenario

DIARY = host.WORK / 'diary'
AT_ONCE = 'update {\nmax_parallel = 0\n}'


def on(node: str) -> str:
    return f'constraint {{\nattribute = "${{node.unique.name}}"\nvalue = "{node}"\n}}\n'


def diary() -> list[str]:
    return DIARY.read_text().splitlines() if DIARY.exists() else []


def mover(node: str) -> str:
    poststop = (f'task "after" {{\ndriver = "raw_exec"\nlifecycle {{ hook = "poststop" }}\n'
                f'config {{\ncommand = "/bin/sh"\nargs = ["-c", "echo down {node} >>{DIARY}"]\n}}\n}}')
    return job('mover', f'echo up {node} >>{DIARY}; exec sleep 1000', top=on(node) + AT_ONCE, group=poststop)


def wiki(version: int, node: str = 'c0') -> str:
    return job('wiki', f'cd $NOMAD_ALLOC_DIR/data; echo {version} >>pages; xargs <pages >{host.WORK}/pages; exec sleep 1000',
               top=on(node) + AT_ONCE, group='ephemeral_disk { sticky = true }')


def pages() -> str:
    return (host.WORK / 'pages').read_text().strip() if (host.WORK / 'pages').exists() else ''


def restore(results: Results) -> None:
    fleet = Fleet(1, 2)
    api, late = fleet.api, fleet.clients[1]
    results.equal('var put', api.command('var', 'put', 'kept', 'word=hush')[0], 0)
    submit(api, mover('c0'))
    submit(api, wiki(1))
    host.until('both jobs run', lambda: running(api, 'mover') and running(api, 'wiki') and diary() == ['up c0'] and pages() == '1')
    results.equal('save', api.command('operator', 'snapshot', 'save', 'backup')[0], 0)
    old = running(api, 'mover')[0]['ID']
    submit(api, mover('c1'))
    submit(api, wiki(2))
    host.until('both jobs have changed', lambda: diary() == ['up c0', 'down c0', 'up c1'] and pages() == '1 2')
    new = api.allocations('mover')[-1]['ID']

    stop, start = api.command('operator', 'snapshot', 'restore', '-plan', 'backup')[1].split('to start')
    results.check(new[:8] in stop and old[:8] in start and new[:8] not in start, f'the plan is: {stop}{start}')
    results.equal('the version after the plan', api.get('/v1/job/mover')['Version'], 1)

    late.process.send_signal(signal.SIGSTOP)
    api.stop()
    shutil.move(host.WORK / 's0', host.WORK / 'lost')
    api.start()
    host.until('there is a leader', lambda: api.get('/v1/status/leader'))
    code, said = api.command('operator', 'snapshot', 'restore', 'backup')
    results.check(code == 1 and 'secrets.keyring' in said, f'a restore without the key says: {said}')
    results.equal('the jobs after the refusal', api.get('/v1/jobs'), [])
    shutil.copy(host.WORK / 'lost/server/secrets.keyring', host.WORK / 's0/server')
    results.equal('the restore', api.command('operator', 'snapshot', 'restore', 'backup'), (0, 'Snapshot Restored\n'))
    results.equal('the variable', api.get('/v1/var/kept')['Items'], {'word': 'hush'})

    host.until('why names the node', lambda: 'Waiting for node c1' in api.command('why', 'mover')[1])
    api.stop()
    api.start()
    host.until('there is a leader again', lambda: api.get('/v1/status/leader'))
    results.equal('the diary while c1 is silent', diary(), ['up c0', 'down c0', 'up c1'])
    late.process.send_signal(signal.SIGCONT)
    host.until('the old allocations run', lambda: diary().count('up c0') == 2 and pages() != '1 2' and pages())
    results.equal('the diary', diary(), ['up c0', 'down c0', 'up c1', 'down c1', 'up c0'])
    results.equal('the sticky disk', pages(), '1 2 1')
    results.check((host.WORK / 'c1/alloc' / new).is_dir(), 'the directory of the newer allocation is deleted')

    submit(api, wiki(3, 'c1'))
    host.until('the job has moved', lambda: pages() == '3')
    said = api.command('operator', 'snapshot', 'restore', 'backup')[1]
    results.check('Its newest sticky disk stays on node c1' in said, f'a restore that separates a job from its disk says: {said}')


SCENARIOS = [Scenario('restore', [], restore)]
