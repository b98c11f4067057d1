// SPDX-License-Identifier: MPL-2.0
// /v1/event/stream: sends the servers' writes to clients that listen. All streams read from one ring
// (core/server/events/event_ring.h) and are served together. The more streams there are, the longer events
// are gathered before each pass. A stream that begins before the ring first catches up from the log.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <unordered_set>
#include <vector>

#include "agent/http/api.h"
#include "core/server/events/event_ring.h"
#include "net/uv/loop.h"
#include "net/uv/timer.h"

namespace agent::http {

// The events that a client wants.
struct Topics {
  std::map<std::string, std::set<std::string, std::less<>>, std::less<>> keys;  // of each topic; "*": all
  std::string ns = "default";                                                   // "*": all
  // False also for events that the asker may not see.
  bool want(const core::server::StreamEvent& event, const Asker& asker) const;
  // Whether it wants only objects that it names by a key, and none of these.
  bool excludes(const std::unordered_set<std::string_view>& named) const;
  bool all() const { return keys.contains("*"); }
};
// Errc::invalid in Nomad's words.
core::Result<Topics> topics_in(const Request& request);

// Whether the asker may see the event, and which right it lacks for these topics (agent/http/rights.cpp).
bool sees(const Asker& asker, const core::server::StreamEvent& event);
core::Status check_topics(const Asker& asker, const Topics& topics);

class EventHub {
 public:
  // `ring` and `history` outlive it. Without `history` streams begin in the ring.
  EventHub(net::uv::Loop& loop, core::server::EventRing& ring, History* history = nullptr);
  ~EventHub();

  // Call when there are new events in the ring.
  void news();
  void listen(const Call& call, Topics topics, core::Index from);
  // Ends all streams in good order, so that listeners can tell a stop of the agent from a broken connection.
  void end_streams();
  std::size_t listeners() const { return streams_.size(); }

 private:
  class Stream;
  void pulse();
  void begin_pass();
  void pulse_soon();
  void beat();

  net::uv::Loop& loop_;
  core::server::EventRing& ring_;
  History* history_;
  std::size_t catching_up_ = 0;                // streams that read from the log
  std::uint64_t served_ = 0;                   // how far the last pass has read the ring
  std::set<std::shared_ptr<Stream>> streams_;  // shared with their connections
  std::deque<std::shared_ptr<Stream>> due_;    // those that have still to be served in this pass
  core::Duration spent_{};  // on events since the last pulse; streams wait for the next when it is too much
  net::uv::Timer pulse_, heartbeat_;
};

}  // namespace agent::http
