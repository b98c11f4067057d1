// SPDX-License-Identifier: MPL-2.0
#include "agent/acl_probe.h"

#include <utility>

#include "store/replace_file.h"

namespace agent {
namespace {

// How long requests wait for an answer, and how long they rely on one.
constexpr core::Duration kProbeTimeout = std::chrono::seconds(1), kProbeValid = std::chrono::seconds(1);
// Without requests the servers are asked only to keep the file current.
constexpr core::Duration kProbeInterval = std::chrono::minutes(1), kProbeRetry = std::chrono::seconds(2);

// The errors of core::server::check_query(). Others, such as a wrong cluster key, say nothing about ACLs.
bool is_refusal_by_acl(const core::Error& error) {
  return (error.code == core::Errc::denied && error.detail.ends_with("Permission denied")) ||
         (error.code == core::Errc::not_found && error.detail.ends_with("node not found"));
}

}  // namespace

AclProbe::AclProbe(net::uv::Loop& loop, Gateway& gateway, const std::string& directory, core::Logger logger)
    : loop_(loop),
      gateway_(gateway),
      path_(directory + "/acl-enforced"),
      log_(std::move(logger)),
      next_(loop, [this] { ask(); }),
      timeout_(loop, [this] { release_waiting(); }) {
  const auto stored = env_.exists(path_);
  enforced_ = !stored.ok() || *stored;
  next_.arm(loop_.now());
}

void AclProbe::refresh(net::uv::Done<core::Unit> done) {
  if (asking_ && !timeout_.armed()) return done(core::Unit{});  // the answer is overdue
  waiting_.push_back(std::move(done));
  ask();
}

void AclProbe::ask() {
  if (std::exchange(asking_, true)) return;
  timeout_.arm(loop_.now() + kProbeTimeout);
  // Only a server that has caught up with its leader may end the enforcement.
  core::server::Query query{.request = core::server::ListRootKeys{}, .stale = !enforced_};
  gateway_.query(
      std::move(query),
      lifetime_.guard([this](const core::Result<core::server::QueryAnswer>& answer) { on_answer(answer); }));
}

void AclProbe::on_answer(const core::Result<core::server::QueryAnswer>& answer) {
  asking_ = false;
  const bool known = answer.ok() || is_refusal_by_acl(answer.error());
  if (known) remember(!answer.ok());
  if (known) current_until_ = loop_.now() + kProbeValid;
  next_.arm(loop_.now() + (known ? kProbeInterval : kProbeRetry));
  release_waiting();
}

void AclProbe::remember(bool enforced) {
  if (std::exchange(enforced_, enforced) == enforced) return;
  LOG(log_, info, enforced ? "the cluster enforces ACLs" : "the cluster has stopped enforcing ACLs");
  const auto stored = enforced ? store::replace_file(env_, path_, "true\n") : env_.remove(path_);
  if (!stored.ok())
    LOG(log_, error, "cannot store whether the cluster enforces ACLs", {"error", stored.error()});
}

void AclProbe::release_waiting() {
  timeout_.disarm();
  for (auto& done : std::exchange(waiting_, {})) done(core::Unit{});
}

}  // namespace agent
