// SPDX-License-Identifier: MPL-2.0
#include "agent/server/cluster/replication.h"

#include <utility>

#include "core/base/limits.h"
#include "core/server/rpc/methods.h"

namespace agent::server {
namespace {

using namespace std::chrono_literals;
using core::server::FetchReplicated;
using core::server::Replicated;

constexpr core::Duration kReplicationWait = 1min;
// Between two rounds; the longer one after a fault, and while another server leads.
constexpr core::Duration kReplicationPause = 100ms, kReplicationRetry = 1s;

// The records are read after the index, so they are at least as new.
void if_manages(Identities& identities, const std::string& token, const net::rpc::Reply& reply,
                std::function<void()> then) {
  identities.identify(
      token, [reply, then = std::move(then)](const core::Result<core::acl::IdentityPtr>& who) {
        if (!who.ok()) return reply.fail(core::within("acl.replication_token", who.error()));
        if (!(*who)->rights.manages())
          return reply.fail(
              {core::Errc::denied, "acl.replication_token is not a management token of that region"});
        then();
      });
}

// The token is checked again after the wait, which its own deletion ends.
void answer_with_records(const FetchReplicated& asked, const net::rpc::Reply& reply, ServerDriver& driver,
                         Queries& queries, Identities& identities) {
  // The shortest list with the index of all records.
  core::server::Query changed{.request = core::server::ListRecords{core::model::kBootstrapRecord.kind},
                              .min_index = asked.seen.value,
                              .wait = asked.wait};
  queries.ask(std::move(changed), [&driver, &identities, reply,
                                   asked](const core::Result<core::server::QueryAnswer>& found) {
    if (!found.ok()) return reply.fail(found.error());
    if_manages(identities, asked.token, reply, [&driver, reply, digest = asked.digest, index = found->index] {
      Replicated out{.index = index, .records = core::server::replicated_records(*driver.view())};
      out.differs = core::server::digest_of_records(out.records) != digest;
      if (!out.differs) out.records.clear();
      reply.ok(core::to_json(out));
    });
  });
}

}  // namespace

void serve_replication(net::rpc::Dispatcher& dispatcher, ServerDriver& driver, Queries& queries,
                       Identities& identities) {
  dispatcher.on_request(
      FetchReplicated::kMethod, net::rpc::kNeighbours, [&](const net::rpc::Inbound& inbound) {
        const auto asked = core::from_json<FetchReplicated>(inbound.body);
        if (!asked.ok()) return inbound.reply.fail(asked.error());
        if_manages(identities, asked->token, inbound.reply, [&, asked = *asked, reply = inbound.reply] {
          answer_with_records(asked, reply, driver, queries, identities);
        });
      });
}

Replicator::Replicator(net::uv::Loop& loop, ServerDriver& driver, Forwarder& forwarder, Regions& regions,
                       Options options, core::Logger logger)
    : loop_(loop),
      driver_(driver),
      forwarder_(forwarder),
      regions_(regions),
      options_(std::move(options)),
      log_(std::move(logger)),
      timer_(loop, [this] { ask(); }) {
  timer_.arm(loop_.now() + kReplicationPause);
}

void Replicator::ask() {
  if (!driver_.leads()) {
    seen_ = {};
    return timer_.arm(loop_.now() + kReplicationRetry);
  }
  const FetchReplicated question{
      .token = options_.token,
      .seen = seen_,
      .wait = kReplicationWait,
      .digest = core::server::digest_of_records(core::server::replicated_records(*driver_.view()))};
  regions_.request(options_.authority, FetchReplicated::kMethod, core::to_json(question),
                   2 * kReplicationWait,
                   lifetime_.guard([this](const core::Result<core::Bytes>& body) { heard(body); }));
}

// A server that lost the lead meanwhile writes nothing: its answer may be older than what the new leader has
// copied.
void Replicator::heard(const core::Result<core::Bytes>& body) {
  auto answer = body.ok() ? core::from_json<Replicated>(*body, {.bytes = core::limits::kFrameBytesMax})
                          : core::Result<Replicated>(body.error());
  seen_ = answer.ok() ? answer->index : core::Index{};
  if (!answer.ok()) fault_ = answer.error().detail;
  if (answer.ok() && answer->differs)
    for (auto& change : core::server::changes_towards(core::server::replicated_records(*driver_.view()),
                                                      std::move(answer->records)))
      changes_.push_back(std::move(change));
  apply_next();
}

void Replicator::apply_next() {
  if (!driver_.leads() && !changes_.empty()) changes_.clear(), seen_ = {};
  if (changes_.empty()) return end_round();
  auto change = std::move(changes_.front());
  changes_.pop_front();
  forwarder_.submit(std::move(change),
                    lifetime_.guard([this](const core::Result<core::server::Answer>& written) {
                      if (!written.ok()) fault_ = written.error().detail;
                      // Removing an object that is in use here is retried when the authority next answers;
                      // anything else at once.
                      if (!written.ok() && written.error().code != core::Errc::rejected) seen_ = {};
                      apply_next();
                    }));
}

void Replicator::end_round() {
  if (fault_ != told_ && fault_.empty())
    LOG(log_, info, "replication from the authoritative region is up to date",
        {"region", options_.authority});
  if (fault_ != told_ && !fault_.empty())
    LOG(log_, warn, "replication from the authoritative region failed", {"region", options_.authority},
        {"error", fault_});
  told_ = std::exchange(fault_, {});
  timer_.arm(loop_.now() + (told_.empty() ? kReplicationPause : kReplicationRetry));
}

}  // namespace agent::server
