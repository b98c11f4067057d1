// SPDX-License-Identifier: MPL-2.0
#include "core/features/ingress/client/proxy_care.h"

namespace core::client {
namespace {

constexpr Duration kSilenceTimeout = 50s, kSilenceSweepsApart = 10s;
// `docker image prune` may remove an image that is held.
constexpr Duration kProxyImageLooksApart = 10min;
// For the replacement of a proxy, and for settings that are tried and reverted.
constexpr Duration kProxyImageLingers = 1h;
constexpr std::string_view kShortestRequest = "A / HTTP/1.0\n\n";

}  // namespace

// The proxy answers a whole TLS greeting at once. Beyond that, and beyond the shortest request, the counters
// of an unfinished head look like those of a slow upload or a slow answer.
bool is_silent(const TcpCounters& connection, const ProxyListener& proxy, WallTime now) {
  if (connection.data_segments_sent > 0 || connection.since_last_sent < kSilenceTimeout) return false;
  if (connection.since_last_sent > now - proxy.since) return false;  // another program has accepted it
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
  if (sweeps_.empty() && sweep_at_ <= now_) {
    for (const auto& [alloc, listener] : listeners_) sweeps_.insert(call(CloseSilent{listener}));
    sweep_at_ = now_ + kSilenceSweepsApart;
  }
  return std::exchange(out_, {});
}

std::optional<Instant> ProxyCare::next_deadline() const {
  std::optional<Instant> next;
  if (!listeners_.empty() && sweeps_.empty()) next = sweep_at_;
  for (const auto& [name, image] : images_)
    if (image.asking == 0) next = earlier(next, image.due);
  return next;
}

void ProxyCare::on(const Seen& in) {
  listeners_.erase(in.alloc);
  if (in.listener) listeners_.emplace(in.alloc, *in.listener);
  for (const auto& name : in.images)
    if (auto& image = images_[name]; image.users.insert(in.alloc).second) image.due = now_;
  for (auto& [name, image] : images_) {
    if (in.images.contains(name) || image.users.erase(in.alloc) == 0 || !image.users.empty()) continue;
    drop(std::exchange(image.asking, 0));
    image.due = now_ + kProxyImageLingers;
  }
}

// An earlier hold outlasts a failure, which may be that of the engine.
void ProxyCare::on(const Replied& in) {
  sweeps_.erase(in.call);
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

CallId ProxyCare::call(Request request) {
  out_.started.push_back({++last_call_, std::move(request)});
  return last_call_;
}

void ProxyCare::drop(CallId id) {
  if (id != 0) out_.dropped.push_back(id);
}

}  // namespace core::client
