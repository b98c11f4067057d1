# SPDX-License-Identifier: MPL-2.0
"""The start of a client: what it reports again, and what it finds late."""
import http.server
import json
import socketserver
import threading
from typing import Any

from harness import host
from harness.client import await_state
from harness.fleet import Fleet, job, submit
from harness.scenario import Results, Scenario
from kernel import containers

BATCH = 'type = "batch"'


def dead_job(results: Results) -> None:
    cluster = Fleet(1, 1, patient=True)
    api, client = cluster.api, cluster.clients[0]

    def traces() -> Any:
        found = api.get('/v1/job/broken')
        return found['Status'], found['ModifyIndex'], sorted(one['TriggeredBy'] for one in api.get('/v1/job/broken/evaluations'))
    submit(api, job('broken', 'exit 3', top=BATCH, group=containers.ONCE))
    api.wait('broken', 'failed')
    before = await_state('the job is dead', lambda: (now := traces())[0] == 'dead' and now)
    results.equal('its evaluations', before[2], ['alloc-failure', 'job-register'])
    client.stop()
    client.start()
    # The client reports in order, so the servers have heard of the old allocation when this one has ended.
    submit(api, job('later', 'true', top=BATCH))
    api.wait('later', 'complete')
    results.equal('the dead job after a restart of its client', traces(), before)


def slow_engine(results: Results) -> None:
    """The engine answers nothing until the node is ready, and after that is slow to say how it is set up."""
    awake, informs, asked = threading.Event(), threading.Event(), []

    class Engine(http.server.BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            awake.wait()
            if self.path.endswith('/info'):
                asked.append(self.path)
                informs.wait()
            body = json.dumps({'Version': '20.10.24', 'ApiVersion': '1.41', 'Os': 'linux'} if self.path.endswith('/version') else {}).encode()
            self.send_response(200)
            self.send_header('Content-Length', str(len(body)))
            self.end_headers()
            self.wfile.write(body)

        def log_message(self, *_: Any) -> None:
            pass

    class Server(socketserver.ThreadingUnixStreamServer):
        daemon_threads = True

        def handle_error(self, *_: Any) -> None:
            pass  # the agent has hung up
    threading.Thread(target=Server(host.DOCKER.removeprefix('unix://'), Engine).serve_forever, daemon=True).start()
    api = containers.node('docker')

    def healthy() -> bool:
        return bool(api.get('/v1/nodes')[0]['Drivers']['docker']['Healthy'])
    results.check(not healthy(), 'an engine that does not answer is healthy')
    awake.set()
    host.until('the engine is asked sooner than one that was absent', lambda: asked, 25)
    host.until('it is asked again', lambda: len(asked) > 1)
    results.check(not healthy(), 'an engine is healthy before it has said whether it remaps users')
    informs.set()
    await_state('the engine is found', healthy, 25)


SCENARIOS = [Scenario('dead-job-stays-dead', [], dead_job), Scenario('slow-engine', [], slow_engine)]
