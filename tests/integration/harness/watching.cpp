// SPDX-License-Identifier: MPL-2.0
#include "tests/integration/harness/watching.h"

#include <catch2/catch.hpp>

#include "net/uv/timer.h"
#include "net/uv/udp.h"
#include "tests/integration/harness/jobs.h"
#include "tests/support/dns_text.h"

namespace integration::watching {

std::string client_block(const std::string& more) {
  return "client {\n  enabled = true\n" + more +
         "  options = { \"driver.raw_exec.enable\" = \"true\", \"driver.allowlist\" = \"raw_exec\" }\n}\n";
}

std::string absent_consul() {
  return "consul {\n  address = \"127.0.0.1:" + std::to_string(free_ports().http) + "\"\n}\n";
}

std::string Job::text() const {
  return "job \"" + id + "\" {\n group \"g\" {\n restart { attempts = 0 }\n" + in_group +
         "\n task \"main\" {\n driver = \"raw_exec\"\n resources {\n cpu = 20\n memory = 16\n }\n" + in_task +
         "\n config {\n command = \"/bin/sh\"\n args = [\"-c\", \"" + command + "\"]\n }\n }\n }\n}\n";
}

std::string file(const std::string& destination, const std::string& data, const std::string& more) {
  return "template {\n destination = \"" + destination + "\"\n data = <<EOT\n" + data +
         "\nEOT\n change_mode = \"noop\"\n wait { min = \"0s\" }\n" + more + "\n}\n";
}

std::string native(const std::string& name, const std::string& address, const std::string& more) {
  return "service {\n provider = \"nomad\"\n name = \"" + name + "\"\n address = \"" + address + "\"\n" +
         more + "\n}\n";
}

void submit(const Agent& agent, const Job& job) {
  const auto ran = agent.cli({"job", "run", "-detach", "-"}, job.text());
  INFO(ran.out << ran.err);
  REQUIRE(ran.code == 0);
}

bool has(const Agent& agent, const std::string& target, const std::string& part) {
  return await([&] { return agent.get(target).body.find(part) != std::string::npos; });
}

std::string line_in(const Agent& agent, const std::string& job, const std::string& path,
                    const std::string& line) {
  std::string text;
  await([&] {
    text = agent.get("/v1/client/fs/cat/" + newest_alloc(agent, job) + "?path=main/" + path).body;
    if (text.ends_with('\n')) text.pop_back();
    return text == line;
  });
  return text;
}

std::string resolved(int port, const std::string& name, int type) {
  net::uv::Loop loop;
  core::Bytes reply;
  auto socket = net::uv::UdpSocket::bind(loop, {"127.0.0.1", 0}, [&](core::ByteView bytes, const auto&) {
    reply = bytes;
    loop.stop();
  });
  REQUIRE(socket.ok());
  REQUIRE(socket->send({"127.0.0.1", static_cast<std::uint16_t>(port)}, test::dns_question(name, type)).ok());
  net::uv::Timer limit(loop, [&] { loop.stop(); });
  limit.arm(loop.now() + std::chrono::seconds(5));
  loop.run();
  return test::dns_text(reply).answers;
}

}  // namespace integration::watching
