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
  net::uv::Done<DiskCopy::Located> done = steps_.reply_to<DiskCopy::Replied>(call);
  const cs::FetchAllocs request{.node = node_, .secret_id = secret_, .allocs = {alloc_->id}, .waits = true};
  link_.pool().request(
      link_.servers(), cs::FetchAllocs::kMethod, core::to_compact_json(request),
      {.timeout = kLocatedWithin, .repeatable = true},
      lifetime_.guard([this, done = std::move(done)](const core::Result<core::Bytes>& body) mutable {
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
  return found;
}

void Migration::carry_out(core::CallId call, const DiskCopy::Ask& ask) {
  net::uv::Done<DiskCopy::Asked> done = steps_.reply_to<DiskCopy::Replied>(call);
  net::http::Outgoing request;
  request.target = "/v1/client/allocation/" + net::http::percent_encode(previous_.text) + "/snapshot";
  request.headers.set(copy::kPassesHeader, "1");
  if (!ask.through_servers) request.timeout = PeerPort::kAnswersWithin;  // there is another way
  loop_.defer([old = port_] {});  // it may still be executing its callback
  port_ = std::make_shared<PeerPort>(loop_, link_, peer_, ask.through_servers);
  port_->send(std::move(request),
              lifetime_.guard(
                  [this, done = std::move(done)](const core::Result<net::http::Response>& answer) mutable {
                    answer.ok() ? done(asked(*answer)) : done(answer.error());
                  }));
}

core::Result<core::client::DiskCopy::Asked> Migration::asked(const net::http::Response& answer) {
  using enum DiskCopy::Asked::Answer;
  if (answer.status == kStillRuns) return DiskCopy::Asked{running};
  if (answer.status == kUnknownAlloc) return DiskCopy::Asked{gone};
  const auto body = answer.body.text();
  if (answer.status != 200) return DiskCopy::Asked{refused, body};
  TRY(const auto offer, core::from_json<DataOffer>(body));
  if (!offer.in_passes) return DiskCopy::Asked{refused, "the other node offers no pass"};
  return DiskCopy::Asked{ready};
}

void Migration::carry_out(core::CallId call, const DiskCopy::Fetch& fetch) {
  net::uv::Done<core::Unit> done = steps_.reply_to<DiskCopy::Replied>(call);
  auto receiver = std::make_shared<copy::TreeReceiver>(copy::Tree{{dir_.path(), ""}, data_roots(*alloc_)},
                                                       peer_.token, is_open_to_users(dir_));
  pass_.emplace(loop_, link_, disk_,
                copy::TreeCopy::Pass{previous_.text, peer_, fetch.through_servers, true, std::move(receiver)},
                [done = std::move(done)](const core::Result<std::uint64_t>& bytes) mutable {
                  bytes.ok() ? done(core::Unit{}) : done(bytes.error());
                });
}

}  // namespace agent::client
