// SPDX-License-Identifier: MPL-2.0
#include "tests/integration/stand_ins/fake_consul.h"

#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <map>
#include <utility>
#include <vector>

#include "core/base/fields.h"
#include "core/base/json_text.h"
#include "net/http/client/client.h"
#include "net/http/server/server.h"
#include "tests/integration/harness/cluster.h"

namespace integration {
namespace {

using net::http::Method;
using net::http::Request;
using net::http::Responder;
using net::http::Response;

struct Check {
  std::string id, name, interval, ttl;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("CheckID", &Check::id);
    visit("Name", &Check::name);
    visit("Interval", &Check::interval);
    visit("TTL", &Check::ttl);
  }
};

// The result of a check that an agent runs.
struct Report {
  std::string status, output;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Status", &Report::status);
    visit("Output", &Report::output);
  }
};

struct Service {
  std::string id, name, address;
  std::uint16_t port = 0;
  std::vector<std::string> tags;
  std::map<std::string, std::string> meta;
  std::vector<Check> checks;
  core::json::Raw connect;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &Service::id);
    visit("Name", &Service::name);
    visit("Address", &Service::address);
    visit("Port", &Service::port);
    visit("Tags", &Service::tags);
    visit("Meta", &Service::meta);
    visit("Checks", &Service::checks);
    visit("Connect", &Service::connect);
  }
};

class Consul {
 public:
  Consul(std::string token, FakeConsul::Mood mood) : token_(std::move(token)), mood_(mood) {}

  Response answer(const Request& request) {
    if (request.path.starts_with("/asked"))
      return text(std::to_string(asked(std::string(request.query.get("target").value_or("")))));
    if (request.path == "/fail-checks") return status_ = "critical", Response::empty(200);
    asked_.push_back(request.target);
    if (request.headers.find("X-Consul-Token") != token_) return Response::text(403, "Permission denied");
    if (mood_ == FakeConsul::Mood::babbling)
      return text(asked_.size() % 2 == 0 ? R"([{"Address":{"a":1}}])" : "<html>\xff{{{{");
    return sound(request);
  }

 private:
  static Response text(std::string body) { return Response::json(core::Bytes(std::move(body))); }

  std::size_t asked(const std::string& target) const {
    return static_cast<std::size_t>(std::count_if(
        asked_.begin(), asked_.end(), [&](const std::string& one) { return one.starts_with(target); }));
  }

  Response sound(const Request& request) {
    const std::string deregister = "/v1/agent/service/deregister/", catalog = "/v1/catalog/service/";
    const std::string update = "/v1/agent/check/update/";
    if (request.path == "/v1/agent/self")
      return text(
          R"({"Config":{"Datacenter":"dc7","NodeName":"here","Revision":"c2f1","Server":true,"Version":"1.9.5"},"Member":{"Tags":{}},)"
          R"("DebugConfig":{"GRPCPort":8502,"ConnectEnabled":true},"xDS":{"SupportedProxies":{"envoy":["1.16.2"]}}})");
    if (request.path == "/v1/agent/services") return text(services());
    if (request.path == "/v1/agent/checks") return text(checks());
    if (request.path == "/v1/catalog/datacenters") return text(R"(["dc7"])");
    if (request.path.starts_with(catalog))
      return text(
          instances(request.path.substr(catalog.size()), std::string(request.query.get("tag").value_or(""))));
    if (request.path.starts_with("/v1/acl/token"))
      return text(R"({"AccessorID":"a-1","SecretID":"of-a-service"})");
    if (request.method != Method::put) return Response::empty(404);
    if (request.path == "/v1/agent/service/register") {
      auto service = core::from_json<Service>(request.body);
      if (!service.ok()) return Response::text(400, service.error().detail);
      if (service->name.empty()) return Response::text(400, "Missing service name");
      for (const auto& check : service->checks)
        if (check.interval.empty() && check.ttl.empty()) return Response::text(400, "Invalid check");
      services_.insert_or_assign(service->id, *service);
      return Response::empty(200);
    }
    if (request.path.starts_with(update)) {
      const auto report = core::from_json<Report>(request.body);
      if (!report.ok()) return Response::text(400, report.error().detail);
      if (checks().find('"' + request.path.substr(update.size()) + "\":") == std::string::npos)
        return Response::text(500, "the check does not have associated TTL");
      reports_.insert_or_assign(request.path.substr(update.size()), *report);
      return Response::empty(200);
    }
    if (!request.path.starts_with(deregister)) return Response::empty(404);
    services_.erase(request.path.substr(deregister.size()));
    return Response::empty(200);
  }

  std::string services() const {
    std::string out;
    for (const auto& [id, service] : services_)
      out += (out.empty() ? "\"" : ",\"") + id + R"(":{"ID":")" + id + R"(","Service":")" + service.name +
             R"(","Address":")" + service.address + R"(","Port":)" + std::to_string(service.port) +
             R"(,"Tags":)" + core::to_json(service.tags) + R"(,"Meta":)" + core::to_json(service.meta) +
             R"(,"Connect":)" + core::to_json(service.connect) + "}";
    return "{" + out + "}";
  }

  std::string checks() const {
    std::string out;
    for (const auto& [id, service] : services_)
      for (const auto& check : service.checks) {
        const auto report = reports_.contains(check.id) ? reports_.at(check.id) : Report{status_, ""};
        out += (out.empty() ? "\"" : ",\"") + check.id + R"(":{"ServiceID":")" + id + R"(","Status":")" +
               report.status + R"(","Output":)" + core::json::quoted(report.output) + "}";
      }
    return "{" + out + "}";
  }

  std::string instances(const std::string& name, const std::string& tag) const {
    std::string out;
    for (const auto& [id, service] : services_)
      if (service.name == name &&
          std::find(service.tags.begin(), service.tags.end(), tag) != service.tags.end())
        out += std::string(out.empty() ? "" : ",") +
               R"({"Node":"here","Address":"192.0.2.1","ServiceAddress":")" + service.address +
               R"(","ServicePort":)" + std::to_string(service.port) + "}";
    return "[" + out + "]";
  }

  std::string token_;
  FakeConsul::Mood mood_;
  std::string status_ = "passing";  // of all checks without a report
  std::map<std::string, Report> reports_;
  std::map<std::string, Service> services_;
  std::vector<std::string> asked_;
};

[[noreturn]] void serve(int port, const std::string& token, FakeConsul::Mood mood) {
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  net::uv::Loop loop;
  Consul consul(token, mood);
  net::http::Server server(loop, [&](const Request& request, const Responder& responder) {
    responder.send(consul.answer(request));
  });
  if (!server.listen({"127.0.0.1", static_cast<std::uint16_t>(port)}).ok()) ::_exit(1);
  loop.run();
  ::_exit(0);
}

}  // namespace

FakeConsul::FakeConsul(std::string token) : token_(std::move(token)), port_(free_ports().http) {}
FakeConsul::~FakeConsul() { stop(); }

void FakeConsul::start(Mood mood) {
  stop();
  pid_ = ::fork();
  if (pid_ == 0) serve(port_, token_, mood);
  await([this] { return !get("/asked").empty(); });
}

void FakeConsul::stop() {
  if (pid_ < 0) return;
  ::kill(pid_, SIGKILL);
  ::waitpid(std::exchange(pid_, -1), nullptr, 0);
}

std::string FakeConsul::address() const { return "127.0.0.1:" + std::to_string(port_); }

std::string FakeConsul::config(const std::string& more) const {
  return "consul {\n  address = \"" + address() + "\"\n  token = \"" + token_ + "\"\n" + more + "}\n";
}

std::string FakeConsul::get(const std::string& target) const {
  const auto url = net::http::parse_url(address(), 0);
  net::http::Outgoing request{.target = target};
  request.headers.add("X-Consul-Token", token_);
  const auto answer = net::http::fetch(*url, std::move(request));
  return answer.ok() ? answer->body.text() : "";
}

std::string FakeConsul::services() const { return get("/v1/agent/services"); }

std::string FakeConsul::checks() const { return get("/v1/agent/checks"); }

std::size_t FakeConsul::registered(const std::string& name) const {
  const auto all = services();
  const auto wanted = "\"Service\":\"" + name + "\"";
  std::size_t count = 0;
  for (auto at = all.find(wanted); at != std::string::npos; at = all.find(wanted, at + 1)) ++count;
  return count;
}

std::size_t FakeConsul::asked(const std::string& target) const {
  const auto count = get("/asked?target=" + target);
  return count.empty() ? 0 : std::stoul(count);
}

}  // namespace integration
