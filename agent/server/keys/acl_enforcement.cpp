// SPDX-License-Identifier: MPL-2.0
#include "agent/server/keys/acl_enforcement.h"

#include <utility>

#include "core/model/access/acl_enforcement.h"

namespace agent::server {
namespace {

// How often the state is checked: while the record is still to be written, and afterwards.
constexpr core::Duration kAclCheckSoon = std::chrono::milliseconds(100),
                         kAclCheckLater = std::chrono::seconds(1);

}  // namespace

AclEnforcement::AclEnforcement(net::uv::Loop& loop, ServerDriver& driver, Forwarder& forwarder,
                               Queries& queries, bool configured, core::Logger logger)
    : loop_(loop),
      driver_(driver),
      forwarder_(forwarder),
      queries_(queries),
      configured_(configured),
      log_(std::move(logger)),
      timer_(loop, [this] { reconcile(); }) {
  timer_.arm(loop_.now());
}

bool AclEnforcement::recorded() const {
  return driver_.view()->record(core::model::kAclEnforcedRecord) != nullptr;
}

void AclEnforcement::refresh(net::uv::Done<core::Unit> done) {
  queries_.confirm(lifetime_.guard(
      [this, done = std::move(done)](const core::Result<core::server::QueryAnswer>& current) mutable {
        if (!current.ok()) return done(current.error());
        if (!std::exchange(caught_up_, true) && !configured_ && recorded())
          LOG(log_, warn,
              "the cluster enforces ACLs, so this server does although its configuration lacks acl.enabled");
        done(core::Unit{});
      }));
}

void AclEnforcement::reconcile() {
  if (!configured_ && caught_up_) return;
  if (!driver_.has_leader()) return timer_.arm(loop_.now() + kAclCheckSoon);
  if (!configured_) return refresh([this](const core::Status&) { timer_.arm(loop_.now() + kAclCheckSoon); });
  if (!recorded()) return record();
  timer_.arm(loop_.now() + kAclCheckLater);
}

// Fails if another server was faster. Other failures are tried again.
void AclEnforcement::record() {
  core::server::ChangeRecords command;
  command.change.only_if.push_back({core::model::kAclEnforcedRecord, {}});
  command.change.records.push_back(core::model::acl_enforced_record());
  forwarder_.submit(std::move(command),
                    lifetime_.guard([this](const core::Result<core::server::Answer>& written) {
                      if (written.ok()) LOG(log_, info, "ACLs are enforced by all agents of the cluster");
                      timer_.arm(loop_.now() + kAclCheckLater);
                    }));
}

}  // namespace agent::server
