// SPDX-License-Identifier: MPL-2.0
// /v1/job/:job/logs: opens a stream to each node that has had an allocation of the job, and merges them.
//
// A node's lines are awaited until it has caught up, so that older output comes in order. A silent node is
// reported, and no longer awaited. With `follow` new nodes are looked for, and broken streams opened again.
//
// The servers forget where removed allocations have run, so the other nodes are asked once for the logs that
// they have kept.
#include "agent/http/logs/log_request.h"
#include "agent/http/other_node.h"
#include "agent/http/routes.h"
#include "agent/http/streams.h"
#include "core/base/limits.h"
#include "core/base/text/url.h"
#include "net/uv/timer.h"

namespace agent::http {
namespace {

using namespace std::chrono_literals;

constexpr core::Duration kFeedTick = 250ms, kFindNodesEvery = 500ms;
// A node is no longer awaited after the first of these times without a byte, and given up after the second.
constexpr core::Duration kFeedLate = 1s, kFeedDead = 6s, kFeedRetry = 3s;
constexpr std::size_t kFeedBytesMax = 64 << 10, kFeedLineBytesMax = 256 << 10;

class JobLogs : public std::enable_shared_from_this<JobLogs> {
 public:
  JobLogs(const Call& call, LogRequest request)
      : call_(call),
        request_(std::move(request)),
        loop_(call.api().streams.loop),
        client_(loop_),
        timer_(loop_, [this] { tick(); }) {}

  void begin() {
    if (request_.follow)
      call_.responder().on_gone([weak = weak_from_this()] {
        if (const auto self = weak.lock()) self->close();
      });
    find_first_nodes();
  }

 private:
  struct Feed {
    std::string node, name;
    enum class State { opening, open, closed } state = State::closed;
    net::http::Client::CallId call = 0;
    std::string unread = {};
    core::Instant received_at = {};
    core::WallTime newest = {};  // of its lines
    bool paused = false, named = false;
    bool other = false;  // the servers know no allocation of the job there
    bool late = false;   // it was found after the request had begun
    std::uint64_t attempt = 0;
    std::shared_ptr<const void> proof = {};
  };

  using Nodes = std::map<std::string, std::string>;  // names by id

  void list_nodes(bool others, std::function<void(const core::Result<std::optional<Nodes>>&)> then) {
    call_.gateway().query(
        {.request = cs::ListJobNodes{request_.job.id.text, request_.from_index, others},
         .ns = request_.job.ns,
         .stale = ticked_ || call_.request().query.has("stale")},
        lifetime_.guard([then = std::move(then)](const core::Result<cs::QueryAnswer>& answer) {
          if (!answer.ok()) return then(answer.error());
          if (!answer->json) return then(std::optional<Nodes>());
          then(std::optional(core::from_json<Nodes>(*answer->json, {.bytes = answer->json->size()}).value()));
        }));
  }

  void find_first_nodes() {
    list_nodes(false, [this](const core::Result<std::optional<Nodes>>& nodes) {
      if (!nodes.ok()) {
        call_.fail(nodes.error());
        return close();
      }
      if (request_.kept == LogRequest::Kept::without || request_.from_index > 0)
        return open_first(*nodes, {});
      list_nodes(true, [this, own = *nodes](const core::Result<std::optional<Nodes>>& others) {
        open_first(own, others.ok() ? others->value_or(Nodes{}) : Nodes{});
      });
    });
  }

  // `nodes` is unset if the servers know nothing of the job. Then the answer begins when a node does.
  void open_first(const std::optional<Nodes>& nodes, Nodes others) {
    if (nodes) start();
    find_at_ = loop_.now() + kFindNodesEvery;
    timer_.arm(loop_.now() + kFeedTick);
    add_feeds(nodes.value_or(Nodes{}), false);
    std::erase_if(others, [&](const auto& one) { return known_.contains(one.first); });
    const auto away = std::erase_if(others, [](const auto& one) { return one.second.empty(); });
    add_feeds(others, true);
    if (away > 0 && (!call_.request().query.has("node") || feeds_.empty()))
      send({.text = (away == 1 ? std::string("1 node is") : std::to_string(away) + " nodes are") +
                    " down, so logs of removed allocations may be missing",
            .event = core::logs::kGone});
    open_from(0);
  }

  void find_nodes() {
    finding_ = true;
    list_nodes(false, [this](const core::Result<std::optional<Nodes>>& nodes) {
      finding_ = false;
      find_at_ = loop_.now() + kFindNodesEvery;
      const auto before = feeds_.size();
      if (nodes.ok() && *nodes) add_feeds(**nodes, false);
      open_from(before);
    });
  }

  void add_feeds(const Nodes& nodes, bool others) {
    const auto only = call_.request().query.get("node").value_or("");
    const auto limit =
        "only " + std::to_string(core::limits::kLogNodesMax) + " nodes are queried for the logs of one job";
    for (const auto& [id, name] : nodes) {
      if ((!only.empty() && name != only && !id.starts_with(only)) || (!others && !known_.insert(id).second))
        continue;
      if (others && feeds_.size() >= core::limits::kLogNodesMax)
        return send(
            {.text = limit + ", so logs of removed allocations may be missing; -node asks a certain node",
             .event = core::logs::kGone});
      if (others || known_.size() <= core::limits::kLogNodesMax)
        feeds_.push_back({.node = id, .name = name, .other = others, .late = ticked_});
      else
        send({.text = limit, .event = core::logs::kNoAnswer, .node = name});
    }
  }

  void open_from(std::size_t first) {
    // Only the first nodes have older output that is worth waiting for.
    for (auto i = first; i < feeds_.size(); ++i) merge_.set_awaited(i, !ticked_);
    for (auto i = first; i < feeds_.size(); ++i) feeds_[i].state = Feed::State::opening;
    for (auto i = first; i < feeds_.size(); ++i) open(i);
    flush();
  }

  void start() {
    if (std::exchange(started_, true)) return;
    call_.start(log_stream_head());
    if (!held_.empty()) write(std::exchange(held_, {}));
  }

  std::string target_for(const Feed& feed) const {
    auto request =
        with_parameter(with_parameter(call_.request(), "node", std::nullopt), "node_id", feed.node);
    if (feed.other)
      request = with_parameter(with_parameter(std::move(request), "follow", std::nullopt), "kept", "only");
    const bool later = feed.late || feed.attempt > 1;
    // The logs that a node had kept when the request began have been asked for.
    if (!feed.other && later && !feed.newest.set() && request_.from_index == 0)
      request = with_parameter(std::move(request), "kept", "false");
    if (later)
      request = with_parameter(
          std::move(request), "tail",
          feed.attempt > 1 && !feed.newest.set() ? call_.request().query.get("tail") : std::nullopt);
    if (feed.newest.set())
      request = with_parameter(std::move(request), "since", core::format_rfc3339(feed.newest + 1ns));
    return "/v1/client/job/" + core::percent_encode(request_.job.id.text) + "/logs" +
           request.target.substr(request.target.find('?'));
  }

  void open(std::size_t i) {
    auto& feed = feeds_[i];
    feed.state = Feed::State::opening;
    feed.received_at = loop_.now();
    find_agent(call_, cs::ObjectKind::node, feed.node,
               lifetime_.guard([this, i, attempt = ++feed.attempt](const core::Result<OtherAgent>& agent) {
                 if (feeds_[i].attempt != attempt || feeds_[i].state != Feed::State::opening) return;
                 agent.ok() ? connect(i, *agent) : end(i, agent.error().detail);
               }));
  }

  void connect(std::size_t i, const OtherAgent& agent) {
    auto [request, proof] = for_other_agent(call_, agent, target_for(feeds_[i]));
    feeds_[i].proof = std::move(proof);
    for (const auto name : {"Connection", "Accept-Encoding"}) request.headers.remove(name);
    request.timeout = core::Duration::zero();
    feeds_[i].state = Feed::State::open;
    feeds_[i].call = client_.stream(
        agent.address, std::move(request), [](const Response&) {},
        [this, i](core::ByteView bytes) { on_bytes(i, bytes); },
        [this, i](const core::Result<Response>& answer) {
          feeds_[i].call = 0;
          if (!answer.ok()) return end(i, answer.error().detail);
          end(i, answer->status != 200
                     ? "status " + std::to_string(answer->status) + ": " + answer->body.text().substr(0, 200)
                     : "");
        });
  }

  void on_bytes(std::size_t i, core::ByteView bytes) {
    auto& feed = feeds_[i];
    feed.received_at = loop_.now();
    feed.named = false;
    feed.unread += bytes;
    std::string_view rest = feed.unread;
    for (auto newline = rest.find('\n'); newline != rest.npos;
         rest.remove_prefix(newline + 1), newline = rest.find('\n')) {
      auto line = core::from_json<core::logs::Line>(rest.substr(0, newline));
      if (line.ok() && line->event == core::logs::kCaughtUp) merge_.set_awaited(i, false);
      if (line.ok() && (!line->alloc.empty() ||
                        (line->event == core::logs::kCaughtUp && line->text != core::logs::kNoAllocations))) {
        found_ = true;
        start();
      }
      if (!line.ok() || line->alloc.empty()) continue;
      feed.newest = std::max(feed.newest, line->time.at);
      line->node = feed.name;
      merge_.push(i, std::move(*line));
    }
    feed.unread = rest.size() > kFeedLineBytesMax ? std::string() : std::string(rest);
    if (merge_.bytes(i) > kFeedBytesMax && !std::exchange(feed.paused, true)) client_.pause(feed.call);
    flush();
  }

  void end(std::size_t i, const std::string& error) {
    auto& feed = feeds_[i];
    if (feed.call != 0) client_.cancel(std::exchange(feed.call, 0));
    feed.state = Feed::State::closed;
    feed.proof.reset();
    feed.received_at = loop_.now();
    feed.paused = false;
    feed.unread.clear();
    merge_.set_awaited(i, false);
    if (!error.empty()) name(feed, error);
    flush();
  }

  void name(Feed& feed, const std::string& why) {
    if (std::exchange(feed.named, true)) return;
    found_ = found_ || !feed.other;
    // Those who may read a job see the nodes of its allocations. An error may contain a node's address.
    if (feed.other && !may(call_.asker(), Right::node_read, "")) {
      if (!std::exchange(told_of_unnamed_, true))
        send({.text = "a node does not answer, so logs of removed allocations may be missing",
              .event = core::logs::kGone});
      return;
    }
    send({.text = feed.other ? "it cannot be asked for the logs of removed allocations: " + why : why,
          .event = feed.other ? core::logs::kGone : core::logs::kNoAnswer,
          .node = feed.name});
  }

  void tick() {
    ticked_ = true;
    const auto now = loop_.now();
    timer_.arm(now + kFeedTick);
    for (std::size_t i = 0; i < feeds_.size() && !closed_; ++i) {
      const auto silence = feeds_[i].paused ? core::Duration::zero() : now - feeds_[i].received_at;
      if (feeds_[i].state == Feed::State::closed) {
        if (request_.follow && !feeds_[i].other && silence >= kFeedRetry) open(i);
      } else if (silence >= kFeedDead) {
        end(i, "the node has sent nothing for " + core::format_duration(kFeedDead));
      } else if (silence >= kFeedLate) {
        merge_.set_awaited(i, false);
      }
    }
    if (request_.follow && started_ && !finding_ && now >= find_at_ && !closed_) {
      if (room_) send({});
      find_nodes();
    }
    flush();
  }

  void send(const core::logs::Line& line) { write(encode_line(line)); }

  void write(std::string bytes) {
    if (!started_) return void(held_ += bytes);
    if (closed_ || call_.responder().write(std::move(bytes)) || !std::exchange(room_, false)) return;
    call_.responder().on_drained([weak = weak_from_this()] {
      if (const auto self = weak.lock()) {
        self->room_ = true;
        self->flush();
      }
    });
  }

  void flush() {
    if (call_.responder().gone() && !room_) return close();
    for (bool more = true; more && room_ && !closed_;) {
      std::string out;
      while (more && out.size() < kFeedBytesMax) {
        const auto next = merge_.pop();
        more = next.has_value();
        if (next) {
          out += encode_line(next->second);
          resume(next->first);
        }
      }
      if (!out.empty()) write(std::move(out));
    }
    const auto is_closed = [](const Feed& feed) { return feed.state == Feed::State::closed; };
    if (closed_ || (request_.follow && started_) || !merge_.empty() ||
        !std::ranges::all_of(feeds_, is_closed))
      return;
    const auto only = call_.request().query.get("node").value_or("");
    if (!found_ && request_.group.empty() && request_.from_index == 0)
      send({.text = only.empty()
                        ? "no node has logs of this job: it has written none, or they are gone"
                        : "no node with the name or ID " + core::quoted(only) + " has logs of this job",
            .event = core::logs::kGone});
    started_ ? call_.responder().finish() : call_.fail(404, "job not found");
    close();
  }

  void resume(std::size_t i) {
    if (merge_.bytes(i) > kFeedBytesMax / 2 || !std::exchange(feeds_[i].paused, false)) return;
    feeds_[i].received_at = loop_.now();
    client_.resume(feeds_[i].call);
  }

  void close() {
    closed_ = true;
    timer_.disarm();
    call_.api().streams.drop(this);
  }

  Call call_;
  LogRequest request_;
  net::uv::Loop& loop_;
  net::http::Client client_;
  std::set<std::string> known_;
  std::deque<Feed> feeds_;  // by their source in merge_
  core::logs::Merge merge_;
  core::Instant find_at_;
  std::string held_;    // until the answer begins
  bool found_ = false;  // a node has, or may have, an allocation of the job
  bool told_of_unnamed_ = false;
  bool started_ = false, ticked_ = false, finding_ = false, room_ = true, closed_ = false;
  net::uv::Timer timer_;
  net::uv::Lifetime lifetime_;
};

}  // namespace

core::Status job_logs(const Call& call) {
  TRY(auto request, log_request(call));
  if (call.request().query.has("at"))
    return core::invalid(
        "the query parameter \"at\" cannot be used with logs: they are not part of the cluster's history");
  if (call.api().streams.crowded())
    return core::Error{core::Errc::busy,
                       "this agent has reached its limit of open streaming connections; try again later"};
  const auto stream = std::make_shared<JobLogs>(call, std::move(request));
  call.api().streams.keep(stream);
  stream->begin();
  return core::ok_status();
}

}  // namespace agent::http
