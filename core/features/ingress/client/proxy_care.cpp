// SPDX-License-Identifier: MPL-2.0
#include "core/features/ingress/client/proxy_care.h"

namespace core::client {
namespace {

constexpr Duration kSilenceTimeout = 50s, kSilenceSweepsApart = 10s;
// A held image is checked again at this interval, because `docker image prune` may remove it.
constexpr Duration kProxyImageLooksApart = 10min;
// How long an unused image is kept. This covers the replacement of a proxy, and settings that are tried and
// reverted.
constexpr Duration kProxyImageLingers = 1h;
constexpr Duration kPortsClosedFor = 15s, kStartProbesApart = 20ms;
constexpr std::string_view kShortestRequest = "A / HTTP/1.0\n\n";

}  // namespace

// The proxy answers a complete TLS ClientHello at once, so an HTTPS connection on which it has sent nothing
// has carried no request. An HTTP connection counts only if it has received less than the shortest request.
// Beyond these cases, the counters cannot tell unfinished headers from a slow upload or a slow response.
bool is_silent(const TcpCounters& connection, const ProxyListener& proxy, WallTime now) {
  if (connection.data_segments_sent > 0 || connection.since_last_sent < kSilenceTimeout) return false;
  if (connection.since_last_sent > now - proxy.since) return false;  // older than the proxy's process
  return connection.local_port == proxy.https_port ||
         (connection.local_port == proxy.http_port && connection.bytes_received < kShortestRequest.size());
}

ProxyCare::Output ProxyCare::step(const Input& input, Now now) {
  now_ = now.at;
  std::visit([this](const auto& in) { on(in); }, input);
  for (auto it = images_.begin(); it != images_.end();) {
    auto& [name, image] = *it;
    if (image.users.empty() && image.due <= now_) {
      drop(image.holding);
      it = images_.erase(it);
      continue;
    }
    if (image.asking == 0 && image.due <= now_) image.asking = call(HoldImage{*image.users.begin(), name});
    if (image.holding != 0 && image.retry.failures() == 0) out_.present.insert(name);
    ++it;
  }
  if (start_ && start_->call == 0 && start_->probe_at <= now_)
    start_->call = call(start_->is_closed ? Request(ProbeRoutes{start_->proxy})
                                          : ClosePorts{start_->proxy, kPortsClosedFor});
  if (sweeps_.empty() && sweep_at_ <= now_) {
    for (const auto& [alloc, listener] : listeners_) sweeps_.insert(call(CloseSilent{listener}));
    sweep_at_ = now_ + kSilenceSweepsApart;
  }
  return std::exchange(out_, {});
}

std::optional<Instant> ProxyCare::next_deadline() const {
  std::optional<Instant> next;
  if (!listeners_.empty() && sweeps_.empty()) next = sweep_at_;
  if (start_ && start_->call == 0) next = earlier(next, start_->probe_at);
  for (const auto& [name, image] : images_)
    if (image.asking == 0) next = earlier(next, image.due);
  return next;
}

void ProxyCare::on(const Seen& in) {
  const auto before = listeners_.extract(in.alloc);
  if (in.listener && in.listener->has_health_route &&
      (!before || before.mapped().since != in.listener->since))
    start_ = Start{in.alloc, *in.listener, now_ + kPortsClosedFor};
  if (in.listener) listeners_.emplace(in.alloc, *in.listener);
  for (const auto& name : in.images)
    if (auto& image = images_[name]; image.users.insert(in.alloc).second) image.due = now_;
  for (auto& [name, image] : images_) {
    if (in.images.contains(name) || image.users.erase(in.alloc) == 0 || !image.users.empty()) continue;
    drop(std::exchange(image.asking, 0));
    image.due = now_ + kProxyImageLingers;
  }
}

// After a failure the earlier hold is kept, since the failure may be a temporary one of the engine.
void ProxyCare::on(const Replied& in) {
  sweeps_.erase(in.call);
  if (start_ && start_->call == in.call) follow_start(in);
  for (auto& [name, image] : images_) {
    if (image.asking != in.call) continue;
    if (in.result.ok()) {
      std::swap(image.holding, image.asking);
      image.retry.reset();
    }
    drop(std::exchange(image.asking, 0));
    image.due = now_ + (in.result.ok() ? kProxyImageLooksApart : image.retry.next());
  }
}

void ProxyCare::follow_start(const Replied& in) {
  const bool waits = start_->is_closed
                         ? !in.result.ok() && listeners_.contains(start_->alloc) && now_ < start_->until
                         : in.result.ok();
  if (!waits) return void(call(ClosePorts{std::exchange(start_, std::nullopt)->proxy}));
  start_->call = 0;
  start_->is_closed = true;
  start_->probe_at = now_ + kStartProbesApart;
}

CallId ProxyCare::call(Request request) {
  out_.started.push_back({++last_call_, std::move(request)});
  return last_call_;
}

void ProxyCare::drop(CallId id) {
  if (id != 0) out_.dropped.push_back(id);
}

}  // namespace core::client
