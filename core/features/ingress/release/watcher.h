// SPDX-License-Identifier: MPL-2.0
// The step function of a proxy's node during updates. It follows its orders, sends their probes in rounds,
// counts the access log twice a second, and reports both to the leader. A lost report is not repeated, since
// the next one is more current. Without orders it only waits for some.
#pragma once

#include <variant>

#include "core/base/calls.h"
#include "core/features/ingress/release/counter.h"

namespace core::ingress {

class ReleaseWatcher {
 public:
  // Blocks until the orders have changed after that index.
  struct FetchOrders {
    AllocId proxy;
    Index after;
  };
  struct Orders {
    std::vector<ReleaseWatch> watches;
    Index index;
  };
  // Answered by the requests since the last reading, or with `look_back` by the end of the log.
  struct ReadLog {
    AllocId proxy;
    bool look_back = false;
  };
  // One request, whose redirect is not followed.
  struct SendProbe {
    Probe probe;
    Duration timeout;
    std::string cookies = {};  // the value of the Cookie header
  };
  struct ProbeAnswer {
    ProbeEnd end = ProbeEnd::answered;
    std::int64_t status = 0;
    std::string location = {};
    std::vector<std::string> cookies = {};  // the values of the Set-Cookie headers
  };
  struct Report {
    std::vector<ReleaseSample> samples;
  };
  using Request = std::variant<FetchOrders, ReadLog, SendProbe, Report>;
  using Replied = Reply<std::variant<Orders, std::vector<EndedRequest>, ProbeAnswer, Unit>>;

  struct Proxy {
    AllocId alloc = {};  // empty: none runs on the node
  };
  struct Wake {};
  using Input = std::variant<Proxy, Replied, Wake>;
  using Output = Calls<Request>;
  struct Now {
    Instant at;
    WallTime wall;
  };

  [[nodiscard]] Output step(const Input& input, Now now);
  std::optional<Instant> next_deadline() const;
  const AllocId& proxy() const { return proxy_; }

 private:
  struct Round {
    std::size_t open = 0;  // probes without a result
    Instant next = {};     // the earliest start of another round
    ProbeResults results = {};
  };
  struct Watched {
    ReleaseWatch orders = {};
    ReleaseWatch first_orders = {};  // another node's probes may end the old instance before the log is read
    ReleaseCounter counter = {};
    std::optional<RequestCounts> before = {};
    std::map<AllocId, Round> rounds = {};
    std::map<AllocId, InstanceSample> unsent = {};
    bool has_news = false;
  };
  // A probe and the redirects that it has followed.
  struct Chain {
    ReleaseKey release;
    AllocId alloc;
    std::string name;
    Probe probe;
    Instant began;
    std::size_t redirects = 0;
    std::map<std::string, std::string> cookies = {};
  };

  void on_reply(const Replied& reply, Now now);
  void on_orders(Orders orders);
  void on_log(const std::vector<EndedRequest>& requests, WallTime wall);
  void on_answer(Chain chain, const ProbeAnswer& answer, Instant now);
  void send(Chain chain, Instant now);
  void begin_rounds(Instant now);
  void report();

  AllocId proxy_;
  Outbox<Request> outbox_;
  std::map<ReleaseKey, Watched> watched_;
  std::map<CallId, Chain> chains_;
  Index index_;
  CallId fetching_ = 0, reading_ = 0, reporting_ = 0;
  bool looks_back_ = false;  // the reading in flight does
  Instant fetch_at_ = {}, read_at_ = {};
};

// Whether a response of this Content-Type is meant never to end. Its head then answers a probe.
bool is_endless_stream(std::string_view content_type);

}  // namespace core::ingress
