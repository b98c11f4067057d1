#!/usr/bin/env python3
# SPDX-License-Identifier: MPL-2.0
"""The time from a push until it is served, and until a preview with 1 GB of data answers. Needs root."""
import os
import pathlib
import re
import statistics
import subprocess
import sys
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / 'scenarios'))
from features.git import forge  # noqa: E402
from features.volumes import failover  # noqa: E402
from harness import host, programs, runner  # noqa: E402

ROUNDS = int(os.environ.get('BENCH_ROUNDS', '3'))


class Shop(forge.Site):
    """One machine, which also builds. Each push is followed by the webhook."""

    def __init__(self) -> None:
        failover.Host.disk_gb = 16  # production, its snapshots and the previews
        super().__init__(['one'], with_database=True)
        admin = self.admin
        said = admin.ok(f"""nomad node allow builds; nomad git follow {forge.SSH_URL} -previews '*.{forge.PREVIEWS}' -data-from shop
            for previews in '' -previews; do nomad compose env -namespace shop -p shop set $previews DB_PASSWORD=secret STAGE=bench; done""")
        (host.WORK / 'forge/authorized_keys').write_text(re.findall(r'^ecdsa-.*\n', said, re.M)[0])
        self.password, self.secret = re.findall(r'^Password *= (\S+)', said, re.M)[0], self.report()['Source']['WebhookSecret']
        self.seconds_until_served('first', 'main', {'Dockerfile': forge.DOCKERFILE, 'compose.yaml': forge.COMPOSE, 'schema.sql': forge.SCHEMA})
        admin.ok("""nomad compose -namespace shop -p shop exec -T db psql -U postgres -c "CREATE TABLE bulk (text text); ALTER TABLE bulk ALTER text SET STORAGE PLAIN" \
            -c "ALTER SYSTEM SET max_wal_size = '64MB'" -c "SELECT pg_reload_conf()" -c "INSERT INTO bulk SELECT repeat('x', 1000) FROM generate_series(1, 920000)" -c CHECKPOINT""")

    def seconds_until_served(self, version: str, branch: str, files: dict[str, str]) -> float:
        domain = forge.SHOP if branch == 'main' else f'{branch}.{forge.PREVIEWS}'
        commit = self.commit(version, {**files, 'index.cgi': forge.page(version)}, branch)
        began = time.monotonic()
        self.admin.ok(f"curl -fsk -d '' -H 'X-Gitlab-Token: {self.secret}' https://{self.admin.ip}:4646/v1/git/webhook/shop")
        try:
            host.until(f'{version} is served', lambda: self.visit(domain, self.password)[1].startswith(version), 120)
        except TimeoutError as error:
            raise TimeoutError(f'{error}: {self.visit(domain, self.password)}\n{self.admin.run("nomad git status shop; nomad why")[1]}{self.log(branch)}') from None
        took = time.monotonic() - began
        assert self.outcome(commit, branch) == 'deployed', self.log(branch)
        return took


def measure() -> None:
    host.prepare()
    shop = Shop()
    for what, branch in (('a push of one file is served', lambda _: 'main'), ('a preview with 1 GB answers', 'try-{}'.format)):
        times = [shop.seconds_until_served(f'round-{number}', branch(number), {}) for number in range(ROUNDS)]
        print(f'{what} after {statistics.median(times):.1f} s ({min(times):.1f} to {max(times):.1f})', flush=True)


if __name__ == '__main__':
    if sys.argv[1:] == ['--inside']:
        measure()
    elif missing := programs.install(forge.NEEDS) if os.geteuid() == 0 else 'it needs root':
        print(f'skipped: pushes: {missing}')
    else:
        sys.exit(subprocess.call([*runner.NAMESPACES, sys.executable, '-B', __file__, '--inside']))
