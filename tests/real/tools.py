# SPDX-License-Identifier: MPL-2.0
"""Requests as other tools make them, and HashiCorp's command line against either agent."""
import urllib.parse
from typing import Any

from comparison import compare
from harness import programs
from harness.agent import JOBS, Agent
from harness.scenario import Results, Scenario

TOKEN = '2b778dd9-f5f1-6f29-b4b4-9a5fa948757a'
FILTERS = ['ParameterizedJob is not nil', 'Periodic is nil', 'Meta["pack.name"] == "shop"', 'Meta.team != "a"', 'Meta.team is empty']


def clients(results: Results) -> None:
    def observe(agent: Agent) -> dict[str, Any]:
        agent.run('dispatched')
        agent.run('periodic')
        seen: dict[str, Any] = {}
        for text in FILTERS:
            status, jobs = agent.ask('/v1/jobs?filter=' + urllib.parse.quote(text))
            assert status == 200, f'{agent.name} answers {text} with {status}: {jobs}'
            seen[text] = [job['ID'] for job in jobs]
        for words in (['job', 'dispatch', '-detach', 'dispatched'], ['job', 'periodic', 'force', '-detach', 'periodic']):
            seen[' '.join(words)] = agent.command(*words, program=programs.path('nomad'))[0]
        seen['validate'] = agent.command('job', 'validate', '-address=http://127.0.0.1:4646', JOBS / 'periodic.nomad')[0]
        for name, more in (('lasting', {}), ('expiring', {'ExpirationTTL': '1h'})):
            made = agent.ask('/v1/acl/token', {'Name': name, 'Type': 'client', 'Policies': ['none'], **more})[1]
            seen[f'{name} token read back'] = agent.get('/v1/acl/token/' + made['AccessorID'])['SecretID'] == made['SecretID']
        return seen | {'variables': agent.get('/v1/vars')}
    compare(results, observe, more='acl { enabled = true }', token=TOKEN)


SCENARIOS = [Scenario('clients', ['nomad'], clients)]
