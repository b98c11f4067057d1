# SPDX-License-Identifier: MPL-2.0
"""The check of a release, for canaries that their canary_tags keep from the visitors of the old instances."""
import json

from features.ingress.visitors import NEEDS, curl, start, tags
from features.network import tunnels
from harness import acme, host
from harness.client import await_state
from harness.machines import Machine
from harness.scenario import Results, Scenario

ROUTER = 'routers.${NOMAD_JOB_NAME}.rule=Host(`shop`)'
APP = """import http.server, sys
class Page(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(int(sys.argv[1]))
        self.end_headers()
        self.wfile.write(sys.argv[2].encode())
http.server.ThreadingHTTPServer(('0.0.0.0', 8080), Page).serve_forever()"""


def release(admin: Machine, answer: str, canary_tags: list[str]) -> tuple[int, str]:
    group = f"""shutdown_delay = "0s"
      service {{
        name = "shop"
        port = "8080"
        {tags(ROUTER)}
        canary_tags = {json.dumps(canary_tags)}
      }}
      update {{
        canary = 1
        auto_promote = true
        auto_revert = true
        min_healthy_time = "1s"
      }}
    """
    admin.write('job.hcl', f'job "shop" {{\n{tunnels.group("g", f"exec python3 {acme.TOOLS}/status_app.py {answer}", group)}}}')
    return admin.run('nomad job run job.hcl 2>&1')


def canaries(results: Results) -> None:
    one, _ = start()
    one.write(f'{acme.TOOLS}/status_app.py', APP)
    results.equal('the first release', release(one, '200 first', ['canary'])[0], 0)
    await_state('the proxy is ready', lambda: one.get('/v1/ingress')['ProxiesReady'] == 1)
    code, said = release(one, '200 second', ['canary'])
    results.equal(f'a good canary without a route: {said}', (code, one.get('/v1/job/shop/ingress')['Releases'][0]['Warnings']), (0, None))
    host.until('the second release serves', lambda: curl(one.ip, 'https://shop/') == '200 second')
    code, said = release(one, '500 third', ['traefik.enable=true', 'traefik.http.routers.preview.rule=Host(`preview`)'])
    results.check(code == 1 and 'GET shop/ gets 500' in said, f'a bad canary with a host of its own ends with {code}: {said}')


SCENARIOS = [Scenario('visitors-canaries', NEEDS, canaries)]
