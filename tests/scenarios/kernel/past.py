# SPDX-License-Identifier: MPL-2.0
"""An earlier state answers as the server did at that time, from its memory and from its rows."""
from typing import Any

from harness import host
from harness.fleet import Fleet, job, submit
from harness.scenario import Results, Scenario


def answers(results: Results) -> None:
    api = Fleet(1, 1).api
    submit(api, job('once', 'true', top='type = "batch"'))
    alloc = api.wait('once', 'complete')[0]
    paths = ['/v1/jobs', '/v1/nodes', '/v1/allocations', '/v1/evaluations', '/v1/deployments', '/v1/job/never',
             *(f'/v1/job/once{part}' for part in ('', '/summary', '/allocations', '/evaluations', '/deployment', '/versions')),
             f'/v1/allocation/{alloc["ID"]}', f'/v1/node/{alloc["NodeID"]}', f'/v1/evaluation/{alloc["EvalID"]}']

    def read(query: str = '') -> dict[str, Any]:
        found = {path: api.ask(path + query) for path in paths}
        del found[f'/v1/allocation/{alloc["ID"]}'][1]['Job']  # from rows, it has the status of its registration
        return found

    def steady() -> tuple[int, dict[str, Any]] | None:
        """An entry of the log, and what the server answered both before and after it."""
        before = read()
        api.ask('/v1/var/mark', method='DELETE')
        index = api.ask('/v1/var/mark', {'Items': {'a': 'b'}})[1]['ModifyIndex']
        return (index, before) if read() == before else None

    index, then = host.until('nothing changes', steady)
    api.ask('/v1/job/once?purge=true', method='DELETE')
    submit(api, job('later', 'true', top='type = "batch"'))
    api.wait('later', 'complete')
    results.equal('the job now', api.ask('/v1/job/once')[0], 404)
    for path, answer in read(f'?at={index}').items():
        results.equal(f'{path} at entry {index}', answer, then[path])

    api.stop()
    api.start()
    host.until('the server has read its rows', lambda: [one['ClientStatus'] for one in api.allocations('later')] == ['complete'])
    code, said = api.command('operator', 'replay', '-verify')
    results.check(code == 0, f'the rows differ from a replay: {said}')
    results.check(not list(host.WORK.glob('s0/server/*.damaged')), 'the database was set aside')


SCENARIOS = [Scenario('past-answers', [], answers)]
