// SPDX-License-Identifier: MPL-2.0
// The step function for a node's upkeep of its proxies: it keeps the images of the ingress available, and
// closes connections that never send a request. Traefik cannot close those early: it has a single timeout for
// a whole request, which must be long for uploads. It also answers 404 between opening its ports and reading
// its routes, so the ports stay closed until then.
//
// Guarantees: an image is held without a gap from its arrival until an hour after the last proxy that needs
// it has ended. No task waits for any of this.
#pragma once

#include <set>
#include <string>

#include "core/base/backoff.h"
#include "core/base/calls.h"
#include "core/client/io.h"

namespace core::client {

// The running process of the proxy for HTTP and HTTPS.
struct ProxyListener {
  std::int64_t http_port = 0, https_port = 0;
  WallTime since = {};
  bool has_health_route = false;
};
// The kernel's counters of a TCP connection.
struct TcpCounters {
  std::int64_t local_port = 0;
  std::uint64_t bytes_received = 0, data_segments_sent = 0;
  Duration since_last_sent{};  // counted from the connection's start if nothing was sent
};
// True only for a connection of this proxy that cannot have carried a request.
bool is_silent(const TcpCounters& connection, const ProxyListener& proxy, WallTime now);

class ProxyCare {
 public:
  struct Seen {  // an allocation of a proxy
    AllocId alloc;
    std::set<std::string> images = {};  // the images it needs; empty once it has ended
    std::optional<ProxyListener> listener = {};
  };
  // Pulls the image if the node lacks it, and holds it until the call is dropped.
  struct HoldImage {
    AllocId alloc;
    std::string image;
  };
  struct CloseSilent {  // closes all connections for which is_silent() holds
    ProxyListener proxy;
  };
  // Refuses connections from other machines to the proxy's ports for this time; zero ends that. Unless the
  // proxy is about to end, it fails if a program listens there already.
  struct ClosePorts {
    ProxyListener proxy;
    Duration time = {};
    bool proxy_ends = false;
  };
  struct ProbeRoutes {  // fails unless the proxy has read its routes
    ProxyListener proxy;
  };
  using Request = std::variant<HoldImage, CloseSilent, ClosePorts, ProbeRoutes>;
  using Replied = Reply<std::variant<Unit>>;
  using Input = std::variant<Seen, Replied, Woke>;
  using Wake = Woke;
  struct Output {
    std::vector<Call<Request>> started;
    std::vector<CallId> dropped;
    std::set<std::string> present;  // all images that the node is known to have
  };

  [[nodiscard]] Output step(const Input& input, Now now);
  std::optional<Instant> next_deadline() const;

 private:
  struct Image {
    std::set<AllocId> users;
    CallId holding = 0, asking = 0;  // the HoldImage that has succeeded, and the one in flight; 0: none
    Instant due = {};                // time of the next HoldImage; without users, time of the release
    Backoff retry{5s, 5min};
  };

  struct Start {
    AllocId alloc;
    ProxyListener proxy;
    Instant until;
    CallId call = 0;  // in flight
    bool is_closed = false;
    Instant probe_at = {};
  };

  void on(const Seen& in);
  void on(const Replied& in);
  void on(const Woke&) {}
  void follow_start(const Replied& in);
  CallId call(Request request);
  void drop(CallId id);

  Instant now_ = {};
  Output out_;
  CallId last_call_ = 0;
  std::map<std::string, Image> images_;
  std::map<AllocId, ProxyListener> listeners_;
  std::set<CallId> sweeps_;
  Instant sweep_at_ = {};
  std::optional<Start> start_;  // of the proxy that has not read its routes yet
};

}  // namespace core::client
