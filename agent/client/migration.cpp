// SPDX-License-Identifier: MPL-2.0
#include "agent/client/migration.h"

#include <sys/stat.h>

#include <utility>

#include "core/base/limits.h"
#include "core/server/rpc/methods.h"
#include "net/http/target.h"

namespace agent::client {
namespace {

namespace cs = core::server;
using core::Errc;
using core::Error;
using namespace std::chrono_literals;

constexpr core::Duration kLookAgain = 300ms;
constexpr core::Duration kPatience = 5s;  // for a node that gives no list; then the servers are asked again
constexpr core::Duration kPortAnswersWithin = 2s;
constexpr int kUnknownAlloc = 404, kStillRuns = 409;

}  // namespace

Migration::Migration(net::uv::Loop& loop, ServerLink& link, const core::model::Node& node,
                     net::uv::Worker& disk, core::model::AllocPtr alloc, AllocDir dir,
                     net::tls::ContextPtr other_agents, Done done)
    : loop_(loop),
      link_(link),
      disk_(disk),
      alloc_(std::move(alloc)),
      dir_(std::move(dir)),
      other_agents_(std::move(other_agents)),
      done_(std::move(done)),
      patience_(loop.now() + kPatience),
      http_(loop),
      retry_(loop, [this] { list(); }) {
  find(node);
}

void Migration::find(const core::model::Node& node) {
  const cs::FetchAllocs request{
      .node = node.id, .secret_id = node.secret_id, .allocs = {alloc_->id}, .waits = true};
  link_.pool().request(
      link_.servers(), cs::kMethodOf<cs::FetchAllocs>, core::to_compact_json(request),
      {.timeout = kPatience, .repeatable = true},
      lifetime_.guard([this](const core::Result<core::Bytes>& body) {
        if (!body.ok()) return end(body.error());
        auto fetched = core::from_json<cs::DataSources>(*body, {.bytes = core::limits::kFrameBytesMax});
        if (!fetched.ok()) return end(fetched.error());
        if (fetched->sources.empty()) {
          const auto known =
              core::from_json<cs::FetchedAllocs>(*body, {.bytes = core::limits::kFrameBytesMax});
          if (known.ok() && !known->allocs.empty())
            return end_without_data("the previous allocation's node is gone");
          return end(Error{Errc::unavailable, "the server does not know this allocation yet"});
        }
        source_ = std::move(fetched->sources.front());
        const auto url = net::http::parse_url(source_.address, 4646, net::http::Schemes::http_and_https);
        if (!url.ok()) return end(url.error());
        server_ = *url;
        if (server_.https && !other_agents_)
          return end(
              Error{Errc::unsupported,
                    "the previous allocation's node uses HTTPS, and this agent has no usable tls.ca_file"});
        list();
      }));
}

void Migration::ask(const std::string& query, net::uv::Done<net::http::Response> done) {
  net::http::Outgoing request;
  request.target =
      "/v1/client/allocation/" + net::http::percent_encode(source_.previous.text) + "/snapshot" + query;
  request.headers.set(kDataTokenHeader, source_.token);
  if (server_.https) request.tls = other_agents_;
  request.connect_anew = through_servers_ && query.empty();  // not on a connection to the port
  if (through_servers_)
    request.detour = [this](net::uv::Done<net::uv::Stream> made) {
      link_.tunnel(source_.node, std::move(made));
    };
  else if (query.empty() && !source_.node.empty())
    request.timeout = kPortAnswersWithin;
  http_.send(server_.server, std::move(request), lifetime_.guard(std::move(done)));
}

void Migration::list() {
  ask("", [this](const core::Result<net::http::Response>& answer) { on_list(answer); });
}

void Migration::again(const Error& why) {
  if (loop_.now() >= patience_) return end(why);
  retry_.arm(loop_.now() + kLookAgain);
}

// The other node's port is tried first, to spare the servers the data. At its address there may be nothing,
// or some other program.
void Migration::on_list(const core::Result<net::http::Response>& answer) {
  const bool reached = answer.ok() && (answer->status == 200 || answer->status == kStillRuns);
  if (!reached && !source_.node.empty() && !std::exchange(through_servers_, true))
    return retry_.arm(loop_.now());
  if (!answer.ok()) return again(answer.error());
  // Not for ever: after a restore it may stay, and wait for the end of the allocation that asks here.
  if (answer->status == kStillRuns) return again({Errc::unavailable, "its tasks are still running"});
  const auto body = answer->body.text();
  if (answer->status == kUnknownAlloc) return end_without_data("its node no longer has it");
  if (answer->status != 200) return end(Error{Errc::unavailable, body});
  auto listed = core::from_json<DataList>(body, {.bytes = body.size() + 1});
  if (!listed.ok()) return end(listed.error());
  entries_ = std::move(listed->entries);
  const auto roots = data_roots(*alloc_);
  for (const auto& entry : entries_)
    if (!is_data(roots, entry.path))
      return end(Error{Errc::denied, entry.path + " is outside the directories that are migrated"});
  next();
}

void Migration::next() {
  if (at_ == entries_.size()) return sync();
  offset_ = 0;
  const auto submitted =
      disk_.submit([dir = dir_, entry = entries_[at_]] { return make_data(dir, entry); },
                   lifetime_.guard([this](const core::Status& made) { made.ok() ? fetch() : end(made); }));
  if (!submitted.ok()) end(submitted);
}

void Migration::fetch() {
  const auto& entry = entries_[at_];
  if (!S_ISREG(entry.mode) || offset_ >= entry.size) {
    ++at_;
    return next();
  }
  ask("?path=" + net::http::percent_encode(entry.path) + "&offset=" + std::to_string(offset_),
      [this](core::Result<net::http::Response> answer) {
        if (!answer.ok()) return end(answer.error());
        auto piece = answer->body.text();
        if (answer->status != 200) return end(Error{Errc::unavailable, piece});
        if (piece.empty())
          return end(Error{Errc::corrupt, entries_[at_].path + " was truncated during the migration"});
        write(std::move(piece));
      });
}

void Migration::write(core::Bytes piece) {
  const auto from = std::exchange(offset_, offset_ + piece.size());
  const auto submitted = disk_.submit(
      [dir = dir_, path = entries_[at_].path, from, piece = std::move(piece)] {
        return write_data(dir, path, from, piece);
      },
      lifetime_.guard([this](const core::Status& written) { written.ok() ? fetch() : end(written); }));
  if (!submitted.ok()) end(submitted);
}

// The other node may be switched off as soon as a task has started here.
void Migration::sync() {
  const auto submitted = disk_.submit([dir = dir_] { return sync_data(dir); },
                                      lifetime_.guard([this](const core::Status& synced) { end(synced); }));
  if (!submitted.ok()) end(submitted);
}

// A missing file or connection does not show that the data is gone.
void Migration::end(core::Status brought) {
  if (!brought.ok()) brought = Error{Errc::unavailable, brought.error().detail};
  if (const auto done = std::exchange(done_, nullptr)) done(brought);
}

void Migration::end_without_data(std::string why) {
  if (const auto done = std::exchange(done_, nullptr)) done(Error{Errc::not_found, std::move(why)});
}

}  // namespace agent::client
