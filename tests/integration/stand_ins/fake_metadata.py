# SPDX-License-Identifier: MPL-2.0
"""The metadata services of four clouds on loopback, each with the headers that it requires: fake_metadata.py PORT."""
import http.server
import json
import sys

# The beginning of the paths: the required header, the required query, and the values.
SERVICES = {
    "/latest/meta-data/": (("X-aws-ec2-metadata-token", "t0ken"), "", {
        "instance-id": "i-0a1", "ami-id": "ami-7", "instance-type": "m5.large", "local-ipv4": "10.0.0.7",
        "placement/availability-zone": "eu-west-1b"}),
    "/metadata/instance/": (("Metadata", "true"), "api-version=", {
        "compute/vmId": "13f5", "compute/vmSize": "Standard_A1", "compute/zone": "",
        "network/interface/0/ipv4/ipAddress/0/privateIpAddress": "10.1.0.4",
        "compute/tagsList": json.dumps([{"name": "team", "value": "web"}, {"name": "unique.rack", "value": "r7"}])}),
    "/metadata/v1/": (None, "", {
        "id": "2756294\n", "region": "ams3", "interfaces/public/0/ipv4/address": "192.0.2.9"}),
    "/computeMetadata/v1/instance/": (("Metadata-Flavor", "Google"), "", {
        "id": "4520", "zone": "projects/5/zones/europe-west1-b", "scheduling/automatic-restart": "TRUE",
        "tags": json.dumps(["web"]), "attributes/": json.dumps({"role": "edge"}),
        "network-interfaces/": json.dumps([{"network": "projects/5/networks/default", "ip": "10.2.0.5", "mtu": 1460,
                                            "accessConfigs": [{"externalIp": "192.0.2.5"}]}])}),
}


class Metadata(http.server.BaseHTTPRequestHandler):
    def answer(self, status, text=""):
        self.send_response(status)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text.encode())

    def do_PUT(self):
        wanted = self.path == "/latest/api/token" and "X-aws-ec2-metadata-token-ttl-seconds" in self.headers
        self.answer(200, "t0ken") if wanted else self.answer(400)

    def do_GET(self):
        path, _, query = self.path.partition("?")
        for base, (header, parameter, values) in SERVICES.items():
            if not path.startswith(base):
                continue
            if (header and self.headers[header[0]] != header[1]) or parameter not in query:
                return self.answer(401)
            if path[len(base):] in values:
                return self.answer(200, values[path[len(base):]])
        self.answer(404, "not found")


server = http.server.HTTPServer(("127.0.0.1", int(sys.argv[1])), Metadata)
print("listening", flush=True)
server.serve_forever()
