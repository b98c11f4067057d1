# SPDX-License-Identifier: MPL-2.0
"""What a task sees, and where it is placed."""
import gzip
import http.server
import io
import threading
import zipfile
from typing import Any

from comparison import compare
from harness import host
from harness.agent import SMALL_ROOT, Agent
from harness.scenario import Results, Scenario


def make_etc() -> None:
    host.shell(f"""cd {host.WORK}; mkdir -p etc/ssl certs; cp /etc/passwd /etc/group etc
        echo host > etc/ssl/openssl.cnf; echo volume > certs/key""")


class Files(http.server.BaseHTTPRequestHandler):
    def log_message(self, *_: Any) -> None:
        pass

    def do_GET(self) -> None:
        body = f'{self.path}\n'.encode()
        self.send_response(200)
        if self.path.endswith('.zip'):
            with zipfile.ZipFile(archive := io.BytesIO(), 'w') as entries:
                entries.writestr('site-1.2/www/café.html', 'accented')
            body = archive.getvalue()
        elif 'gzip' in self.headers.get('Accept-Encoding', ''):
            self.send_header('Content-Encoding', 'gzip')
            body = gzip.compress(body)
        self.send_header('Content-Length', str(len(body)))
        self.end_headers()
        self.wfile.write(body)


def processes(results: Results) -> None:
    make_etc()
    threading.Thread(target=http.server.ThreadingHTTPServer(('127.0.0.1', 8000), Files).serve_forever, daemon=True).start()

    def observe(agent: Agent) -> dict[str, Any]:
        agent.run('processes')
        attributes = agent.get('/v1/node/' + agent.get('/v1/nodes')[0]['ID'])['Attributes']
        names = ['kernel.arch', 'cpu.usablecompute', 'os.cgroups.version', 'nomad.service_discovery']
        return agent.output('processes') | {name: attributes.get(name) for name in names}
    compare(results, observe, {'.*/own_home/HOME': '`HOME` or `USER` in the `env` block of an `exec` task',
                              '.*/capabilities': 'capabilities of an `exec` task that is not root'},
                    client=f'{SMALL_ROOT}\nhost_volume "certs" {{ path = "{host.WORK}/certs" }}')


def containers(results: Results) -> None:
    host.start_docker('--dns', '172.17.0.1')

    def observe(agent: Agent) -> dict[str, Any]:
        host.until('the node has docker', lambda: agent.get('/v1/nodes')[0]['Drivers']['docker']['Healthy'])
        agent.run('containers')
        seen = agent.output('containers')
        last = seen.pop('containers/files/terminal/last_line', None)
        if agent.name == 'ours':  # HashiCorp Nomad sometimes loses it
            results.equal('a last line without a newline', last, 'kept')
        return seen
    compare(results, observe, client='bridge_network_hairpin_mode = true\nbridge_network_subnet_ipv6 = "fd00:a110:c8::/80"')


def remapped_users(results: Results) -> None:
    host.shell(f"""cp -a /etc {host.WORK}/etc; mount --bind {host.WORK}/etc /etc
        echo daemon:500000:65536 | tee /etc/subuid > /etc/subgid""")
    host.start_docker('--userns-remap', 'daemon')

    def observe(agent: Agent) -> dict[str, Any]:
        host.until('the node has docker', lambda: agent.get('/v1/nodes')[0]['Drivers']['docker']['Healthy'])
        agent.run('remapped')
        seen = agent.output('remapped')
        results.equal('the users', seen.get('remapped/bridge/task/users', seen), '0 500000 65536')
        return seen
    compare(results, observe)


def placement(results: Results) -> None:
    def observe(agent: Agent) -> dict[str, Any]:
        def update(variable: str) -> str:
            before = agent.allocations('placement')[-1]
            agent.run('placement', '-var', variable)
            host.until('the new version runs', lambda: any(
                one['JobVersion'] > before['JobVersion'] and one['ClientStatus'] == 'running' for one in agent.allocations('placement')))
            return 'in place' if agent.allocations('placement')[-1]['ID'] == before['ID'] else 'replaced'
        agent.run('placement')
        port = agent.get('/v1/allocation/' + agent.wait('placement', 'running')[0]['ID'])['AllocatedResources']['Shared']['Ports'][0]
        scaling = agent.ask('/v1/job/placement/scale', {'Count': 2, 'Target': {'Group': 'shop'}})
        return {'port': (port['HostIP'], 40000 <= port['Value'] <= 40010), 'scaling in a deployment': scaling,
                'tags': host.until('the service is there', lambda: agent.get('/v1/service/shop'))[0]['Tags'],
                'other affinity and spread': update('weight=30'), 'logs disabled': update('quiet=true')}
    compare(results, observe, client="""min_dynamic_port = 40000
        max_dynamic_port = 40010
        meta { side = "inner" }
        host_network "inner" { cidr = "127.0.0.1/32" }""")


SCENARIOS = [Scenario('processes', ['nomad'], processes), Scenario('containers', ['nomad', 'dockerd'], containers),
             Scenario('userns-remap', ['nomad', 'dockerd'], remapped_users), Scenario('placement', ['nomad'], placement)]
