// SPDX-License-Identifier: MPL-2.0
#include "agent/http/event_hub.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "agent/http/routes.h"
#include "core/base/integer.h"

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

// Topics of Nomad for which there are no events here. Requests for them are accepted.
constexpr std::string_view kQuietTopics[] = {"*", "Operator"};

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
    if (!is_topic(topic)) return refuse("there is no topic " + core::quoted(topic));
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

class EventHub::Stream : public std::enable_shared_from_this<Stream> {
 public:
  Stream(EventHub& hub, const Call& call, Topics topics, std::uint64_t next)
      : hub_(&hub), call_(call), topics_(std::move(topics)), next_(next) {}

  // `missed`: the client wants writes that the ring no longer has. Clients of Nomad expect a stream then too.
  void begin(bool missed) {
    auto head = Response::empty(200);
    if (missed) head.headers.set("X-Nomad-Events-Missed", "true");
    head.headers.set("Content-Type", "application/json");
    head.headers.set("Cache-Control", "no-cache");
    call_.start(std::move(head));
    call_.responder().on_gone([weak = weak_from_this()] {
      if (const auto self = weak.lock()) self->leave();
    });
    call_.responder().on_drained([weak = weak_from_this()] {
      const auto self = weak.lock();
      if (!self) return;
      self->full_ = false;
      self->pour();
    });
    end_with_token();
    pour();
  }

  // If the client has fallen behind the ring, ends the stream: events are missing, and the client must
  // start again.
  void pour() {
    if (hub_ == nullptr || full_) return;
    auto& ring = hub_->ring_;
    if (next_ < ring.first() || expired()) return end();
    while (hub_ != nullptr && next_ < ring.end()) {
      auto& batch = ring.at(next_++);
      if (changes_rights(batch)) look_again();
      auto text = line(batch);
      if (text.empty()) continue;
      if (hub_ == nullptr) return;
      quiet_ = false;
      if (!call_.responder().write(std::move(text))) {
        full_ = true;
        return;
      }
    }
  }

  // The identity of a task ends with its allocation, of which no ACL event tells.
  void beat() {
    if (call_.asker().identity != nullptr) look_again();
    if (hub_ != nullptr && !full_ && std::exchange(quiet_, true)) call_.responder().write("{}\n");
  }

  void end() {
    const auto hold = shared_from_this();
    leave();
    call_.responder().finish();
  }
  void leave() {
    if (hub_ != nullptr) std::exchange(hub_, nullptr)->streams_.erase(shared_from_this());
  }
  const Call& call() const { return call_; }

 private:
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
      events += event.json;
    }
    return events.empty() ? events
                          : "{\"Index\":" + to_string(batch.index()) + ",\"Events\":[" + events + "]}\n";
  }

  bool changes_rights(EventBatch& batch) const {
    if (call_.asker().identity == nullptr) return false;
    const auto& events = batch.events();
    return std::any_of(events.begin(), events.end(),
                       [](const StreamEvent& event) { return event.topic.starts_with("ACL"); });
  }
  // If the asker's rights have changed, ends the stream: the client must start again.
  void look_again() {
    call_.gateway().identify(
        call_.asker().token, [weak = weak_from_this()](const core::Result<core::acl::IdentityPtr>& who) {
          const auto self = weak.lock();
          if (self && (!who.ok() || (*who)->stamp != self->call_.asker().identity->stamp)) self->end();
        });
  }

  EventHub* hub_;  // null once the stream has ended
  Call call_;
  Topics topics_;
  std::uint64_t next_;                    // position in the ring
  bool full_ = false;                     // the client has not taken all that was sent
  bool quiet_ = false;                    // nothing was sent since the last heartbeat
  std::optional<net::uv::Timer> expiry_;  // of the token
};

EventHub::EventHub(net::uv::Loop& loop, core::server::EventRing& ring)
    : loop_(loop), ring_(ring), pulse_(loop, [this] { pulse(); }), heartbeat_(loop, [this] { beat(); }) {}

EventHub::~EventHub() {
  while (!streams_.empty()) (*streams_.begin())->end();
}

void EventHub::news() {
  if (streams_.empty() || pulse_.armed()) return;
  pulse_.arm(loop_.now() + std::min(kWaitMost, kWaitForEach * static_cast<std::int64_t>(streams_.size())));
}

void EventHub::pulse() {
  const std::vector<std::shared_ptr<Stream>> all(streams_.begin(), streams_.end());
  for (const auto& stream : all) stream->pour();
}

void EventHub::beat() {
  const std::vector<std::shared_ptr<Stream>> all(streams_.begin(), streams_.end());
  for (const auto& stream : all) stream->beat();
  if (!streams_.empty()) heartbeat_.arm(loop_.now() + kEventHeartbeat);
}

void EventHub::listen(const Call& call, Topics topics, core::Index from) {
  const auto stream = std::make_shared<Stream>(*this, call, std::move(topics), ring_.from(from));
  streams_.insert(stream);
  if (!heartbeat_.armed()) heartbeat_.arm(loop_.now() + kEventHeartbeat);
  stream->begin(from.value > 0 && !ring_.has_all_from(from));
}

void event_stream(const Call& call) {
  auto topics = topics_in(call.request());
  if (!topics.ok()) return call.fail(topics.error());
  core::Index from;
  if (const auto text = call.request().query.get("index"); text && !text->empty()) {
    const auto index = core::parse_integer<std::uint64_t>(*text);
    if (!index) return call.fail(400, "Unable to parse index: " + std::string(*text) + " is not a number");
    from.value = *index;
  }
  if (!may_listen(call.asker(), *topics)) return call.fail(403, "Permission denied");
  if (call.api().events == nullptr)
    return call.fail(501, "this server tells no events: server.enable_event_broker is false");
  call.api().events->listen(call, std::move(*topics), from);
}

}  // namespace agent::http
