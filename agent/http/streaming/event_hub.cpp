// SPDX-License-Identifier: MPL-2.0
#include "agent/http/streaming/event_hub.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "agent/gateway_history.h"
#include "agent/http/routes.h"
#include "core/base/limits/load.h"
#include "core/base/text/integer.h"

namespace agent::http {
namespace {

using namespace std::chrono_literals;
using core::Errc;
using core::Error;
using core::server::EventBatch;
using core::server::StreamEvent;

// Clients expect a heartbeat this often, to know that the stream is alive.
constexpr core::Duration kEventHeartbeat = 30s;
// New events are gathered for kWaitForEach per stream, but at most for kWaitMost, before all streams
// are served.
constexpr core::Duration kWaitForEach = 10us, kWaitMost = 100ms;
// A burst of writes fills the connection even of a fast reader. The ring keeps its next events for so long.
constexpr core::Duration kDrainWait = 2s;

// Topics of Nomad for which there are no events here. Requests for them are accepted.
constexpr std::string_view kQuietTopics[] = {"*", "Operator"};

bool is_of_rights(const StreamEvent& event) { return event.topic.starts_with("ACL"); }

bool is_topic(std::string_view name) {
  const auto has = [&](const auto& names) {
    return std::find(std::begin(names), std::end(names), name) != std::end(names);
  };
  return has(core::server::kTopics) || has(kQuietTopics);
}

}  // namespace

core::Result<Topics> topics_in(const Request& request) {
  const auto refuse = [](const std::string& why) {
    return Error{Errc::invalid, "Invalid topic query: " + why};
  };
  Topics out;
  if (const auto ns = request.query.get("namespace"); ns && !ns->empty()) out.ns = *ns;
  for (const auto text : request.query.all("topic")) {
    const auto colon = text.find(':');
    const auto topic = text.substr(0, colon);
    const auto key = colon == text.npos ? std::string_view("*") : text.substr(colon + 1);
    if (key.find(':') != key.npos || topic.empty() || key.empty())
      return refuse("error parsing topics: Invalid key value pair for topic, topic: " + std::string(text));
    if (!is_topic(topic)) return refuse("unknown event topic " + core::quoted(topic));
    out.keys[std::string(topic)].emplace(key);
  }
  if (out.keys.empty()) out.keys["*"].emplace("*");
  return out;
}

bool Topics::want(const StreamEvent& event, const Asker& asker) const {
  if (!event.ns.empty() && ns != "*" && event.ns != ns) return false;
  if (!sees(asker, event)) return false;
  const auto has = [&](std::string_view topic) {
    const auto of = keys.find(topic);
    if (of == keys.end()) return false;
    const auto& wanted = of->second;
    return wanted.contains("*") || wanted.contains(event.key) ||
           std::any_of(event.filter_keys.begin(), event.filter_keys.end(),
                       [&](const auto& key) { return !key.empty() && wanted.contains(key); });
  };
  return has("*") || has(event.topic);
}

bool Topics::excludes(const std::unordered_set<std::string_view>& named) const {
  for (const auto& [topic, wanted] : keys)
    for (const auto& key : wanted)
      if (key == "*" || named.contains(key)) return false;
  return true;
}

class EventHub::Stream : public std::enable_shared_from_this<Stream> {
 public:
  Stream(EventHub& hub, const Call& call, Topics topics)
      : hub_(&hub), call_(call), topics_(std::move(topics)) {}

  void begin(core::Index from) {
    if (call_.responder().gone()) return leave();  // while its request waited
    call_.responder().on_gone([weak = weak_from_this()] {
      if (const auto self = weak.lock()) self->leave();
    });
    if (from.value == 0 || hub_->ring_.has_all_from(from)) return begin_in_ring(from, false);
    if (hub_->history_ == nullptr || hub_->catching_up_ == core::limits::kEventStreamsCatchingUpMax)
      return begin_in_ring(from, true);
    ++hub_->catching_up_;
    behind_ = from;
    catch_up();
  }

  // If the client has fallen behind the ring, ends the stream: events are missing, and the client must
  // start again.
  void send_from_ring() {
    if (hub_ == nullptr || full_ || behind_) return;
    auto& ring = hub_->ring_;
    if (next_ < ring.first() || expired()) return end();
    for (auto& hub = *hub_; hub_ != nullptr && !full_ && next_ < ring.end();) {
      if (hub.spent_ >= core::limits::kTurnSlice) return hub.pulse_soon();
      const auto began = hub.loop_.now();
      send(ring.at(next_++));
      hub.spent_ += hub.loop_.now() - began;
    }
  }

  bool is_draining() const { return full_ && !behind_ && hub_->loop_.now() < written_at_ + kDrainWait; }
  bool has_work() const { return hub_ != nullptr && !full_ && !behind_ && next_ < hub_->ring_.end(); }

  // `named`: the keys of all events of this pass, which began at position `from`.
  void skip_unless(const std::unordered_set<std::string_view>& named, std::uint64_t from) {
    if (hub_ != nullptr && !behind_ && next_ >= from && topics_.excludes(named))
      next_ = std::max(next_, hub_->served_);
  }

  // The identity of a task ends with its allocation, of which no ACL event tells.
  void beat() {
    if (!started_) return;
    // It keeps others from catching up.
    if (behind_ && full_ && std::exchange(quiet_, true)) return end();
    if (call_.asker().identity != nullptr) look_again();
    if (hub_ != nullptr && !full_ && std::exchange(quiet_, true)) call_.responder().write("{}\n");
  }

  void end() {
    const auto hold = shared_from_this();
    leave();
    started_ ? call_.responder().finish() : call_.fail(500, "the agent is shutting down");
  }
  void leave() {
    if (hub_ == nullptr) return;
    if (behind_) --hub_->catching_up_;
    hub_->ring_.hold(hub_->streams_.size() > 1);
    std::exchange(hub_, nullptr)->streams_.erase(shared_from_this());
  }

 private:
  // `missed`: the client wants writes that are not kept. Clients of Nomad expect a stream then too.
  void start(bool missed) {
    started_ = true;
    auto head = Response::empty(200);
    if (missed) head.headers.set("X-Nomad-Events-Missed", "true");
    head.headers.set("Content-Type", "application/json");
    head.headers.set("Cache-Control", "no-cache");
    call_.start(std::move(head));
    call_.responder().on_drained([weak = weak_from_this()] {
      const auto self = weak.lock();
      if (!self || self->hub_ == nullptr || !std::exchange(self->full_, false)) return;
      self->behind_ ? self->catch_up() : self->send_from_ring();
    });
    end_with_token();
  }
  void begin_in_ring(core::Index from, bool missed) {
    next_ = hub_->ring_.from(from);
    start(missed);
    send_from_ring();
  }

  void catch_up() {
    const auto& ring = hub_->ring_;
    if (ring.has_all_from(*behind_)) {
      for (next_ = ring.first(); next_ < ring.end() && ring.at(next_).index() < *behind_;) ++next_;
      --hub_->catching_up_;
      behind_.reset();
      return send_from_ring();
    }
    hub_->history_->events(*behind_, [weak = weak_from_this()](const core::Result<History::Events>& found) {
      if (const auto self = weak.lock(); self && self->hub_ != nullptr) self->send_past(found);
    });
  }
  void send_past(const core::Result<History::Events>& found) {
    if (!found.ok() && started_) return end();
    if (!found.ok()) {
      --hub_->catching_up_;
      return begin_in_ring(*std::exchange(behind_, std::nullopt), true);
    }
    if (!started_) start(false);
    if (call_.asker().identity != nullptr) look_again();  // changes of its rights are far ahead
    for (auto write = found->writes->first(); write < found->writes->end() && hub_ != nullptr; ++write)
      send(found->writes->at(write));
    behind_ = found->next;
    if (hub_ != nullptr && !full_) catch_up();
  }

  void send(EventBatch& batch) {
    if (changes_rights(batch)) look_again();
    auto text = line(batch);
    if (text.empty() || hub_ == nullptr) return;
    quiet_ = false;
    written_at_ = hub_->loop_.now();
    if (!call_.responder().write(std::move(text))) full_ = true;
  }

  bool expired() const {
    const auto& identity = call_.asker().identity;
    return identity != nullptr && identity->expired(hub_->loop_.wall());
  }
  void end_with_token() {
    const auto& identity = call_.asker().identity;
    if (identity == nullptr || !identity->expires.at.set()) return;
    auto& loop = hub_->loop_;
    expiry_.emplace(loop, [this] { end(); });
    expiry_->arm(loop.now() + (identity->expires.at - loop.wall()));
  }

  core::Bytes line(EventBatch& batch) const {
    core::Bytes events;
    for (const auto& event : batch.events()) {
      if (!topics_.want(event, call_.asker())) continue;
      if (!events.empty()) events += ',';
      events += event.public_json.empty() || call_.asker().free() ? event.json : event.public_json;
    }
    return events.empty() ? events
                          : "{\"Index\":" + to_string(batch.index()) + ",\"Events\":[" + events + "]}\n";
  }

  bool changes_rights(EventBatch& batch) const {
    if (call_.asker().identity == nullptr) return false;
    const auto& events = batch.events();
    return std::any_of(events.begin(), events.end(), is_of_rights);
  }
  // If the asker's rights have changed, ends the stream: the client must start again. A server answers at
  // once for every token that it knows, so no event is sent while an answer is awaited.
  void look_again() {
    const auto same = std::make_shared<bool>(false);
    call_.gateway().identify(call_.asker().token, [same, before = call_.asker().identity](
                                                      const core::Result<core::acl::IdentityPtr>& who) {
      *same = who.ok() && (*who)->stamp == before->stamp;
    });
    if (!*same) end();
  }

  EventHub* hub_;  // null once the stream has ended
  Call call_;
  Topics topics_;
  std::uint64_t next_ = 0;             // position in the ring
  std::optional<core::Index> behind_;  // set while it catches up: the next write
  bool started_ = false;               // the head is sent
  bool full_ = false;                  // the client has not taken all that was sent
  bool quiet_ = false;                 // nothing was sent since the last heartbeat
  core::Instant written_at_;
  std::optional<net::uv::Timer> expiry_;  // of the token
};

EventHub::EventHub(net::uv::Loop& loop, core::server::EventRing& ring, History* history)
    : loop_(loop),
      ring_(ring),
      history_(history),
      pulse_(loop, [this] { pulse(); }),
      heartbeat_(loop, [this] { beat(); }) {}

EventHub::~EventHub() { end_streams(); }

void EventHub::end_streams() {
  while (!streams_.empty()) (*streams_.begin())->end();
}

void EventHub::news() {
  if (streams_.empty() || pulse_.armed()) return;
  pulse_.arm(loop_.now() + std::min(kWaitMost, kWaitForEach * static_cast<std::int64_t>(streams_.size())));
}

void EventHub::pulse_soon() {
  if (!pulse_.armed()) pulse_.arm(loop_.now() + 1ms);
}

void EventHub::pulse() {
  if (due_.empty()) begin_pass();
  for (spent_ = {}; !due_.empty() && spent_ < core::limits::kTurnSlice; due_.pop_front())
    due_.front()->send_from_ring();
  if (!due_.empty() || std::ranges::any_of(streams_, &Stream::has_work)) return pulse_soon();
  served_ = ring_.end();
  if (std::ranges::none_of(streams_, &Stream::is_draining)) ring_.trim();
}

void EventHub::begin_pass() {
  // Most streams of a crowd follow single objects, and need not look at every event.
  const auto from = std::max(served_, ring_.first());
  const auto until = loop_.now() + core::limits::kTurnSlice;
  std::unordered_set<std::string_view> named;
  bool of_rights = false;
  for (served_ = from; served_ < ring_.end() && loop_.now() < until; ++served_)
    for (const auto& event : ring_.at(served_).events()) {
      named.insert(event.key);
      named.insert(event.filter_keys.begin(), event.filter_keys.end());
      of_rights |= is_of_rights(event);
    }
  due_.assign(streams_.begin(), streams_.end());
  if (!of_rights)
    for (const auto& stream : due_) stream->skip_unless(named, from);
}

void EventHub::beat() {
  const std::vector<std::shared_ptr<Stream>> all(streams_.begin(), streams_.end());
  for (const auto& stream : all) stream->beat();
  if (!streams_.empty()) heartbeat_.arm(loop_.now() + kEventHeartbeat);
}

void EventHub::listen(const Call& call, Topics topics, core::Index from) {
  const auto stream = std::make_shared<Stream>(*this, call, std::move(topics));
  ring_.hold(true);
  streams_.insert(stream);
  if (!heartbeat_.armed()) heartbeat_.arm(loop_.now() + kEventHeartbeat);
  stream->begin(from);
}

core::Status event_stream(const Call& call) {
  TRY(auto topics, topics_in(call.request()));
  core::Index from;
  if (const auto text = call.request().query.get("index"); text && !text->empty()) {
    const auto index = core::parse_integer<std::uint64_t>(*text);
    if (!index) return core::invalid("Unable to parse index: " + std::string(*text) + " is not a number");
    from.value = *index;
  }
  TRY(check_topics(call.asker(), topics));
  if (call.api().events == nullptr)
    return core::Error{core::Errc::unsupported,
                       "the event stream is disabled on this server: server.enable_event_broker is false"};
  call.api().events->listen(call, std::move(topics), from);
  return core::ok_status();
}

}  // namespace agent::http
