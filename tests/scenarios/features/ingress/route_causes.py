# SPDX-License-Identifier: MPL-2.0
"""`why` follows a failing route to the output of its instance."""
from features.ingress import visitors
from harness import acme, host
from harness.client import await_state
from harness.scenario import Results, Scenario

APP = """import http.server, sys
class Page(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        print("password authentication failed", file=sys.stderr, flush=True)
        self.send_error(500)
http.server.HTTPServer(("", 8080), Page).serve_forever()"""


def changed_password(results: Results) -> None:
    one, _ = visitors.start()
    one.write(f'{acme.TOOLS}/refused.py', APP)
    visitors.run(one, 'shop', script=f'exec python3 {acme.TOOLS}/refused.py')
    host.start('visitor', 'sh', '-c', f"while sleep 0.5; do curl --noproxy '*' -so /dev/null --connect-to ::{one.ip}: http://shop; done")
    problem = await_state('the route has a problem', lambda: visitors.route_problems(one).get('shop'), 150)
    for command in ('why', 'why shop'):
        said = one.ok(f'nomad {command}')
        results.check('| password authentication failed' in said and problem['Remedy'] in said, f'{command} says: {said}')
    results.check('authentication' not in str(one.get('/v1/problems')) + str(one.get('/v1/job/shop/health')), 'the servers have the output')


SCENARIOS = [Scenario('route-causes', visitors.NEEDS, changed_password)]
