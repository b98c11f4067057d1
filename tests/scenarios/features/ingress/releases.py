# SPDX-License-Identifier: MPL-2.0
"""The check of a release, for a job file: a warning from a named path, and a failure that only visitors show."""
import shutil

from features.ingress.visitors import NEEDS, block, curl, route_problems, start
from features.network import tunnels
from harness import acme, host, programs
from harness.client import await_state
from harness.machines import Machine
from harness.scenario import Results, Scenario


def release(admin: Machine, broken_path: str) -> tuple[int, str]:
    group = f"""count = 2
      shutdown_delay = "0s"
      service {{
        name = "shop"
        port = "8080"
        tags = ["nomad.release.paths=/gone"]
        {block(host='shop', https=False)}
      }}
      update {{
        max_parallel = 2
        min_healthy_time = "1s"
        auto_revert = true
      }}
    """
    admin.write('job.hcl', f'job "shop" {{\n{tunnels.group("g", f"exec python3 {acme.TOOLS}/broken_page_app.py {broken_path}", group)}}}')
    return admin.run('nomad job run job.hcl 2>&1')


def releases(results: Results) -> None:
    one, _ = start()
    shutil.copy(programs.ROOT / 'tests/scenarios/jobs/broken_page_app.py', one.home / 'etc/tools')
    results.equal('the first release', release(one, '/none')[0], 0)
    await_state('the proxy is ready', lambda: one.get('/v1/ingress')['ProxiesReady'] == 1)

    code, said = release(one, '/gone')
    results.check(code == 0 and 'answers worse: GET shop/gone gets 404' in said, f'a new 404 ends with {code}: {said}')
    results.check('GET shop/ ' not in said, f'the stream behind a cookie is a fault: {said}')
    await_state('the new 404 is a problem', lambda: 'shop' in route_problems(one))
    results.equal('its cause', route_problems(one)['shop']['Cause'], 'requests_not_found')

    host.start('visitor', 'sh', '-c',
               f"while sleep 0.1; do curl --noproxy '*' -so /dev/null --connect-to ::{one.ip}: 'http://shop/cart?token=hunter2'; done")
    host.until('the site has visitors', lambda: one.ok('nomad ingress logs shop').count('/cart 200') >= 30)
    code, said = release(one, '/cart')
    results.equal('the exit code of a release that fails visitors', code, 1)
    for text in ('rolling back to job version 1', 'GET shop/cart got 500', 'column "discount" does not exist'):
        results.check(text in said, f'{text} is not in {said}')
    results.check('cart' not in one.ok('nomad operator api /v1/job/shop/ingress'), "a visitor's path is stored")
    host.until('the old release serves', lambda: all(curl(one.ip, 'http://shop/cart') == '200 /gone' for _ in range(4)))
    results.equal('the stable versions', [job['Version'] for job in one.get('/v1/job/shop/versions')['Versions']
                                          if job['Stable'] and job['Version'] <= 2], [1, 0])


SCENARIOS = [Scenario('visitors-releases', NEEDS, releases)]
