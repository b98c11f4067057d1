# SPDX-License-Identifier: MPL-2.0
"""Commands that the agent runs inside containers: an image's HEALTHCHECK, and scripts that are under way when the agent ends."""
import os

from harness import host, registry
from harness.client import await_state
from harness.fleet import Member, running, submit
from harness.scenario import Results, Scenario
from kernel.containers import NEEDS, container, node

FROM_IMAGE = """service {
  name     = "app"
  provider = "nomad"
  check {
    type       = "script"
    from_image = true
    interval   = "1s"
    timeout    = "5s"
  }
}"""
ON_CHANGE = """template {
  data        = "{{ with nomadVar \\"nomad/jobs\\" }}{{ .value }}{{ end }}"
  destination = "local/value"
  splay       = "0s"
  change_mode = "script"
  change_script {
    command = "/bin/sh"
    args    = ["-c", "touch /local/began; sleep 100"]
    timeout = "100s"
  }
}"""
IDLE = 'trap exit TERM; sleep 1000 & wait'


def result_of(api: Member, name: str) -> tuple[str, str]:
    checks = api.get(f'/v1/client/allocation/{api.wait(name, "running")[0]["ID"]}/checks') or {}
    return next(((one['Status'], one['Output']) for one in checks.values()), ('pending', ''))


def healthchecks(results: Results, api: Member) -> None:
    images = {'shell': registry.push('shell', [registry.base()], Healthcheck={'Test': ['CMD-SHELL', 'test -e /local/ready || exit 1']}),
              'direct': registry.push('direct', [registry.base()], Healthcheck={'Test': ['CMD', '/bin/sh', '-c', 'echo fine']}),
              'without': registry.push('without', [registry.base()])}
    for name, image in images.items():
        submit(api, container(name, IDLE, 'network_mode = "none"', image, task=FROM_IMAGE))
    await_state('the command passes', lambda: result_of(api, 'direct') == ('success', 'fine\n'))
    await_state('exit code 1 is a failure', lambda: result_of(api, 'shell')[0] == 'failure')
    api.command('alloc', 'exec', '-i=false', '-job', 'shell', 'touch', '/local/ready')
    await_state('the script passes', lambda: result_of(api, 'shell')[0] == 'success')
    await_state('an image without a check fails', lambda: result_of(api, 'without')[0] == 'failure')
    results.check('has no HEALTHCHECK' in result_of(api, 'without')[1], f'the check says: {result_of(api, "without")}')


def ending_during_a_script(results: Results, api: Member) -> None:
    api.command('var', 'put', '-force', 'nomad/jobs', 'value=1')
    submit(api, container('changed', IDLE, 'network_mode = "none"', f'{registry.ADDRESS}/without:1', task=ON_CHANGE))
    api.wait('changed', 'running')
    api.command('var', 'put', '-force', 'nomad/jobs', 'value=2')
    began = f'/v1/client/fs/stat/{running(api, "changed")[0]["ID"]}?path=t/local/began'
    host.until('the script has begun', lambda: api.ask(began)[0] == 200)
    api.process.terminate()
    results.equal('the exit code of the agent', api.process.wait(60), 0)


def scripts(results: Results, engine: str) -> None:
    os.environ['MALLOC_PERTURB_'] = '47'  # overwrites freed memory, so that using it shows
    registry.start()
    if engine == 'docker':
        host.start_docker()
    api = node(engine)
    healthchecks(results, api)
    ending_during_a_script(results, api)


SCENARIOS = [Scenario('scripts-without-engine', NEEDS, lambda results: scripts(results, 'builtin')),
             Scenario('scripts-with-docker', [*NEEDS, 'dockerd'], lambda results: scripts(results, 'docker'))]
