// SPDX-License-Identifier: MPL-2.0
#include "agent/client/migration.h"

#include <sys/stat.h>
#include <sys/statvfs.h>

#include <utility>

#include "core/base/limits.h"
#include "core/server/rpc/methods.h"
#include "net/http/target.h"

namespace agent::client {
namespace {

namespace cs = core::server;
using core::Errc;
using core::Error;

constexpr core::Duration kLocatedWithin = std::chrono::seconds(5);
constexpr int kUnknownAlloc = 404, kStillRuns = 409;

// Whether a set-user-id program of the other node could give its rights to a user of this one.
bool is_open_to_users(const AllocDir& dir) {
  struct stat info {};
  struct statvfs mount {};
  const auto root = paths::open_root(dir.path());
  if (!root.ok() || ::fstat(root->number(), &info) != 0 || ::fstatvfs(root->number(), &mount) != 0)
    return true;
  return (info.st_mode & (S_IXGRP | S_IXOTH)) != 0 && (mount.f_flag & ST_NOSUID) == 0;
}

}  // namespace

Migration::Migration(net::uv::Loop& loop, ServerLink& link, const core::model::Node& node,
                     net::uv::Worker& disk, core::model::AllocPtr alloc, AllocDir dir,
                     net::tls::ContextPtr other_agents, Done done)
    : loop_(loop),
      link_(link),
      disk_(disk),
      node_(node.id),
      secret_(node.secret_id),
      alloc_(std::move(alloc)),
      dir_(std::move(dir)),
      other_agents_(std::move(other_agents)),
      done_(std::move(done)),
      steps_(loop, [this](DiskCopy::Output& out) { carry_out(out); }) {
  steps_.tell_soon(DiskCopy::Begin{});
}

void Migration::carry_out(DiskCopy::Output& out) {
  for (const auto& call : out.calls.started)
    std::visit([&](const auto& request) { carry_out(call.id, request); }, call.request);
  if (out.end) done_(*out.end);
}

void Migration::carry_out(core::CallId call, const DiskCopy::Locate&) {
  const net::uv::Done<DiskCopy::Located> done = steps_.reply_to<DiskCopy::Replied>(call);
  const cs::FetchAllocs request{.node = node_, .secret_id = secret_, .allocs = {alloc_->id}, .waits = true};
  link_.pool().request(link_.servers(), cs::FetchAllocs::kMethod, core::to_compact_json(request),
                       {.timeout = kLocatedWithin, .repeatable = true},
                       lifetime_.guard([this, done](const core::Result<core::Bytes>& body) {
                         body.ok() ? done(located(*body)) : done(body.error());
                       }));
}

core::Result<core::client::DiskCopy::Located> Migration::located(core::ByteView body) {
  using enum DiskCopy::Located;
  TRY(const auto fetched, core::from_json<cs::DataSources>(body, {.bytes = core::limits::kFrameBytesMax}));
  if (fetched.sources.empty()) {
    const auto known = core::from_json<cs::FetchedAllocs>(body, {.bytes = core::limits::kFrameBytesMax});
    return known.ok() && !known->allocs.empty() ? gone : unknown;
  }
  const auto& source = fetched.sources.front();
  previous_ = source.previous;
  TRY(peer_, peer_at(source.node, source.address, source.token, other_agents_));
  return source.node.empty() ? port_only : with_tunnel;
}

net::http::Outgoing Migration::request_for(const std::string& query) const {
  net::http::Outgoing request;
  request.target = "/v1/client/allocation/" + net::http::percent_encode(previous_.text) + "/snapshot" + query;
  return request;
}

void Migration::carry_out(core::CallId call, const DiskCopy::Ask& ask) {
  const net::uv::Done<DiskCopy::Asked> done = steps_.reply_to<DiskCopy::Replied>(call);
  auto request = request_for("");
  request.headers.set(copy::kPassesHeader, "1");
  if (ask.briefly) request.timeout = PeerPort::kAnswersWithin;
  loop_.defer([old = port_] {});  // it may still be executing its callback
  port_ = std::make_shared<PeerPort>(loop_, link_, peer_, ask.through_servers);
  port_->send(std::move(request),
              lifetime_.guard([this, done](const core::Result<net::http::Response>& answer) {
                answer.ok() ? done(asked(*answer)) : done(answer.error());
              }));
}

core::Result<core::client::DiskCopy::Asked> Migration::asked(const net::http::Response& answer) {
  using enum DiskCopy::Asked::Answer;
  if (answer.status == kStillRuns) return DiskCopy::Asked{running};
  if (answer.status == kUnknownAlloc) return DiskCopy::Asked{gone};
  const auto body = answer.body.text();
  if (answer.status != 200) return DiskCopy::Asked{refused, body};
  TRY(list_, core::from_json<DataList>(body, {.bytes = body.size() + 1}));
  return DiskCopy::Asked{ready};
}

void Migration::carry_out(core::CallId call, const DiskCopy::Fetch& fetch) {
  fetched_ = steps_.reply_to<DiskCopy::Replied>(call);
  const auto roots = data_roots(*alloc_);
  for (const auto& entry : list_.entries)
    if (!is_data(roots, entry.path))
      return fetched_(Error{Errc::denied, entry.path + " is outside the directories that are migrated"});
  if (!list_.in_passes) return next_entry();
  auto receiver = std::make_shared<copy::TreeReceiver>(copy::Tree{{dir_.path(), ""}, roots}, peer_.token,
                                                       is_open_to_users(dir_));
  pass_.emplace(loop_, link_, disk_,
                copy::TreeCopy::Pass{previous_.text, peer_, fetch.through_servers, true, std::move(receiver)},
                [this](const core::Result<std::uint64_t>& bytes) {
                  bytes.ok() ? fetched_(core::Unit{}) : fetched_(bytes.error());
                });
}

void Migration::on_disk(std::function<core::Status()> work, std::function<void()> then) {
  const auto submitted =
      disk_.submit(std::move(work), lifetime_.guard([this, then = std::move(then)](const core::Status& done) {
        done.ok() ? then() : fetched_(done);
      }));
  if (!submitted.ok()) fetched_(submitted);
}

// The other node may be switched off as soon as a task has started here.
void Migration::next_entry() {
  if (at_ == list_.entries.size())
    return on_disk([dir = dir_, list = list_] { return finish_data(dir, list); },
                   [this] { fetched_(core::Unit{}); });
  offset_ = 0;
  on_disk([dir = dir_, entry = list_.entries[at_]] { return make_data(dir, entry); },
          [this] { fetch_piece(); });
}

void Migration::fetch_piece() {
  const auto& entry = list_.entries[at_];
  if (!S_ISREG(entry.mode) || offset_ >= entry.size) {
    ++at_;
    return next_entry();
  }
  port_->send(
      request_for("?path=" + net::http::percent_encode(entry.path) + "&offset=" + std::to_string(offset_)),
      lifetime_.guard([this](core::Result<net::http::Response> answer) {
        if (!answer.ok()) return fetched_(answer.error());
        auto piece = answer->body.text();
        if (answer->status != 200) return fetched_(Error{Errc::unavailable, piece});
        if (piece.empty())
          return fetched_(
              Error{Errc::corrupt, list_.entries[at_].path + " was truncated during the migration"});
        write_piece(std::move(piece));
      }));
}

void Migration::write_piece(core::Bytes piece) {
  const auto from = std::exchange(offset_, offset_ + piece.size());
  on_disk([dir = dir_, path = list_.entries[at_].path, from,
           piece = std::move(piece)] { return write_data(dir, path, from, piece); },
          [this] { fetch_piece(); });
}

}  // namespace agent::client
