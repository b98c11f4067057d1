// SPDX-License-Identifier: MPL-2.0
#include "tests/integration/stand_ins/fake_keys.h"

#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <map>
#include <vector>

#include "core/base/json_text.h"
#include "core/base/text/base64.h"
#include "core/base/text/integer.h"
#include "net/http/client/client.h"
#include "net/http/server/server.h"
#include "tests/integration/harness/cluster.h"

namespace integration {
namespace {

using net::http::Request;
using net::http::Responder;
using net::http::Response;

class Keys {
 public:
  void answer(const Request& request, const Responder& responder) {
    if (request.path == "/waiting")
      return responder.send(
          Response::text(200, std::to_string(waiting(std::string(request.query.get("path").value_or(""))))));
    if (request.method == net::http::Method::put) {
      keys_[request.path] = {request.body, ++index_};
      responder.send(Response::text(200, "true"));
      for (const auto& [path, asker] : std::exchange(waiting_, {}))
        path == request.path ? asker.send(shown(path)) : void(waiting_.emplace_back(path, asker));
      return;
    }
    const auto seen =
        core::parse_integer<std::uint64_t>(request.query.get("index").value_or("0")).value_or(0);
    if (seen == 0 || seen != index_of(request.path)) return responder.send(shown(request.path));
    waiting_.emplace_back(request.path, responder);
  }

 private:
  struct Entry {
    std::string value;
    std::uint64_t index = 1;
  };
  std::uint64_t index_of(const std::string& path) const {
    const auto found = keys_.find(path);
    return found == keys_.end() ? 1 : found->second.index;
  }
  std::ptrdiff_t waiting(const std::string& path) const {
    return std::count_if(waiting_.begin(), waiting_.end(),
                         [&](const auto& one) { return one.first == path && !one.second.gone(); });
  }
  Response shown(const std::string& path) const {
    const auto found = keys_.find(path);
    auto out = found == keys_.end() ? Response::empty(404)
                                    : Response::json(core::Bytes(body_of(path, found->second)));
    out.headers.add("X-Consul-Index", std::to_string(index_of(path)));
    return out;
  }
  // For other paths than keys, the stored value is the whole response.
  static std::string body_of(const std::string& path, const Entry& entry) {
    if (!path.starts_with("/v1/kv/")) return entry.value;
    return "[{\"Key\":" + core::json::quoted(path.substr(7)) + ",\"Value\":\"" +
           core::to_base64(entry.value) + "\"}]";
  }

  std::map<std::string, Entry> keys_;
  std::uint64_t index_ = 1;
  std::vector<std::pair<std::string, Responder>> waiting_;
};

[[noreturn]] void serve_keys(int port) {
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  net::uv::Loop loop;
  Keys keys;
  net::http::Server server(
      loop, [&](const Request& request, const Responder& responder) { keys.answer(request, responder); });
  if (!server.listen({"127.0.0.1", static_cast<std::uint16_t>(port)}).ok()) ::_exit(1);
  loop.run();
  ::_exit(0);
}

std::string ask_keys(int port, net::http::Method method, const std::string& target,
                     const std::string& body = "") {
  const auto answer =
      net::http::fetch({.server = {"127.0.0.1", static_cast<std::uint16_t>(port)}, .base_path = ""},
                       {.method = method, .target = target, .body = core::Bytes(body)});
  return answer.ok() ? answer->body.text() : "";
}

}  // namespace

FakeKeys::FakeKeys() : port_(free_ports().http) {}

void FakeKeys::start() {
  stop();
  pid_ = ::fork();
  if (pid_ == 0) serve_keys(port_);
  await([this] { return !ask_keys(port_, net::http::Method::get, "/waiting").empty(); });
}

void FakeKeys::stop() {
  if (pid_ < 0) return;
  ::kill(pid_, SIGKILL);
  ::waitpid(std::exchange(pid_, -1), nullptr, 0);
}

std::string FakeKeys::config() const {
  return "consul {\n  address = \"127.0.0.1:" + std::to_string(port_) + "\"\n}\n";
}
void FakeKeys::put(const std::string& key, const std::string& value) const {
  ask_keys(port_, net::http::Method::put, key.starts_with('/') ? key : "/v1/kv/" + key, value);
}
int FakeKeys::waiting(const std::string& path) const {
  return core::parse_integer<int>(ask_keys(port_, net::http::Method::get, "/waiting?path=" + path))
      .value_or(-1);
}

}  // namespace integration
