# SPDX-License-Identifier: MPL-2.0
"""The cluster follows the repository of one project, which its owner also goes on deploying by hand."""
import re
from typing import Any

from features.git import forge
from features.network.five_hosts import until
from harness import host
from premises import Premises
from tenants import Tenant

RUN_SECONDS_MAX = 600


class Repository:
    def __init__(self, premises: Premises, tenant: Tenant) -> None:
        self.premises, self.tenant = premises, tenant
        forge.start_servers()
        self.git('init -q -b main')
        self.git(f'remote add origin {forge.SSH_URL}')
        commit = self.push('main')
        said = premises.insist(f"nomad git follow {forge.SSH_URL} -namespace default -poll 5s -previews '*.{forge.PREVIEWS}' -data-from {tenant.name}")
        (host.WORK / 'forge/authorized_keys').write_text(re.findall(r'^ecdsa-.*\n', said, re.M)[0])
        self.await_deployment('main', commit)

    def git(self, words: str) -> str:
        return host.shell(f'git -C {self.tenant.owner.folder} -c user.name=Ann -c user.email=ann@example.com {words}').strip()

    def push(self, branch: str) -> str:
        """Commits the project's files as they are. Returns the commit."""
        with self.tenant.editing:
            self.git('add -A')
            self.git('commit -q --allow-empty -m Update')
            self.git(f'push -q {host.WORK}/forge/shop.git HEAD:refs/heads/{branch}')
            return self.git('rev-parse HEAD')

    def branch(self, name: str) -> Any:
        return next((one for one in self.premises.ask(f'/v1/git/repository/{self.tenant.name}')['Branches'] if one['Branch'] == name), None)

    def await_deployment(self, branch: str, commit: str) -> None:
        """A run that a fault or another command has made fail is repeated, as its problem advises."""
        def outcome() -> str:
            one = self.branch(branch)
            return str(one['State']) if one and one['Commit']['ID'] == commit and not one['State'].startswith(forge.UNFINISHED) else ''
        if until(f'the run of {commit[:8]} ends', outcome, RUN_SECONDS_MAX) != 'deployed':
            self.premises.type(f'nomad git logs {self.tenant.name} -branch {branch}')
            confirm = f' -confirm {commit}' if branch == 'main' else ''  # the owner also deploys by hand
            self.premises.insist(f'nomad git deploy {self.tenant.name} -branch {branch}{confirm}')

    def delete(self, branch: str) -> None:
        self.git(f'push -q {host.WORK}/forge/shop.git :{branch}')
        until(f'the preview of {branch} has ended', lambda: not self.branch(branch), RUN_SECONDS_MAX)
