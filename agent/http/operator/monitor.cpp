// SPDX-License-Identifier: MPL-2.0
// /v1/agent/monitor: streams what this agent logs from now on, at the level that the client wants.
#include <utility>

#include "agent/http/own_node.h"
#include "agent/http/routes.h"
#include "agent/http/streams.h"
#include "core/base/text/base64.h"
#include "net/uv/timer.h"

namespace agent::http {
namespace {

constexpr core::Duration kMonitorHeartbeat = std::chrono::seconds(1);

// Kept alive by the connection's on_gone.
class Monitoring : public std::enable_shared_from_this<Monitoring> {
 public:
  Monitoring(const Call& call, bool plain)
      : call_(call), plain_(plain), timer_(call.api().streams.loop, [this] { beat(); }) {}

  void begin(core::Level level, bool json) {
    auto head = Response::empty(200);
    head.headers.set("Content-Type", plain_ ? "text/plain" : "application/json");
    call_.start(std::move(head));
    call_.responder().on_gone([self = shared_from_this()] { self->stop(); });
    call_.responder().on_drained([weak = weak_from_this()] {
      if (const auto self = weak.lock()) self->full_ = false;
    });
    listening_ = call_.api().self.monitor(level, json, [this](std::string_view line) { tell(line); });
    beat();
  }

 private:
  void stop() {
    listening_.reset();
    timer_.disarm();
  }
  // A client that reads too slowly misses lines, and is told how many.
  void tell(std::string_view line) {
    if (full_) {
      ++missed_;
      return;
    }
    if (const auto missed = std::exchange(missed_, 0); missed > 0)
      write("[" + std::to_string(missed) + " lines were left out: they came faster than they were read]");
    write(line);
  }
  void write(std::string_view line) {
    const auto text = std::string(line) + "\n";
    full_ = !call_.responder().write(plain_ ? text : "{\"Data\":\"" + core::to_base64(text) + "\"}");
  }
  void beat() {
    if (!plain_ && !full_) full_ = !call_.responder().write("{}");
    timer_.arm(call_.api().streams.loop.now() + kMonitorHeartbeat);
  }

  Call call_;
  bool plain_, full_ = false;
  std::size_t missed_ = 0;
  net::uv::Timer timer_;
  std::shared_ptr<void> listening_;
};

}  // namespace

void agent_monitor(const Call& call) {
  const auto& query = call.request().query;
  const auto& self = call.api().self;
  const std::string word(query.get("log_level").value_or("info"));
  const auto level = core::parse_level(word.empty() ? "info" : word);
  if (!level.ok()) return call.fail(400, "Unknown log level: " + word);
  if (asks_another(call)) return;
  if (!self.monitor) return call.fail(501, "this agent's log cannot be monitored");
  const auto plain = bool_parameter(call.request(), "plain", false),
             json = bool_parameter(call.request(), "log_json", false);
  if (!plain.ok()) return call.fail(400, plain.error().detail);
  if (!json.ok()) return call.fail(400, json.error().detail);
  std::make_shared<Monitoring>(call, *plain)->begin(*level, *json);
}

}  // namespace agent::http
