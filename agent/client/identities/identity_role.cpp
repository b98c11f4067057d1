// SPDX-License-Identifier: MPL-2.0
#include "agent/client/identities/identity_role.h"

#include <algorithm>
#include <utility>

#include "agent/client/identities/token_file.h"
#include "core/client/task_events.h"

namespace agent::client {
namespace {

namespace cc = core::client;
namespace cs = core::server;
using core::model::WorkloadIdentity;

constexpr const char* kIdentityEvent = "Identity";
constexpr core::Duration kSignAgain = std::chrono::seconds(1), kSignAgainMax = std::chrono::minutes(1);
// A follower may not know a new allocation yet, so some refusals are retried.
constexpr unsigned kRefusalsMax = 8;
// A token is renewed after half of its lifetime, but not more often than this.
constexpr core::Duration kRenewMin = std::chrono::seconds(10), kRenewAgainMax = std::chrono::hours(1);

core::Duration after_failure(unsigned failures, core::Duration first, core::Duration most) {
  return std::min(first * (std::int64_t{1} << std::min(failures, 12U)), most);
}

}  // namespace

// Asks the servers until they have signed the tokens, and then delivers them.
class IdentityRole::Delivery final : public SetupStep {
 public:
  Delivery(IdentityRole& role, TaskSpec& spec, std::vector<WorkloadIdentity> identities, SetupOutlets outlets)
      : role_(role),
        spec_(spec),
        identities_(std::move(identities)),
        outlets_(std::move(outlets)),
        again_(role.loop_, [this] { ask(); }) {
    ask();
  }

 private:
  void ask() {
    std::vector<cs::IdentityWanted> wanted;
    for (const auto& identity : identities_) wanted.push_back({spec_.id.alloc, spec_.id.task, identity.name});
    role_.link_.sign(
        std::move(wanted),
        lifetime_.guard([this](const core::Result<cs::SignedIdentities>& answer) { hear(answer); }));
  }

  void hear(const core::Result<cs::SignedIdentities>& answer) {
    std::string refused = answer.ok() && answer->identities.size() != identities_.size()
                              ? "the servers are of another release"
                              : "";
    if (answer.ok())
      for (const auto& one : answer->identities) refused = one.refused.empty() ? refused : one.refused;
    if (!refused.empty() && ++refusals_ >= kRefusalsMax)
      return fail(core::Error{core::Errc::denied, refused});
    if (!answer.ok() && failures_ == 2)
      outlets_.tell(kIdentityEvent, "Waits for a server to sign its identity: " + answer.error().detail);
    if (!answer.ok() || !refused.empty())
      return again_.arm(role_.loop_.now() + after_failure(failures_++, kSignAgain, kSignAgainMax));
    std::vector<std::pair<std::string, std::string>> files;
    for (std::size_t i = 0; i < identities_.size(); ++i) {
      const auto& token = answer->identities[i].token;
      if (identities_[i].env) spec_.env.set(identities_[i].variable(), token);
      if (identities_[i].file) files.emplace_back(identities_[i].path(), token);
    }
    role_.write(spec_.id, std::move(files),
                lifetime_.guard([this, signed_ones = *answer](const core::Status& written) {
                  if (!written.ok()) return fail(written.error());
                  for (std::size_t i = 0; i < identities_.size(); ++i)
                    role_.keep(spec_.id, identities_[i], signed_ones.identities[i].expires);
                  outlets_.done(std::nullopt);
                }));
  }

  void fail(const core::Error& error) {
    const auto why = "Its identity cannot be had: " + error.detail;
    outlets_.done(SetupFailure{.error = {error.code, why},
                               .recoverable = true,
                               .event = cc::events::remark(kIdentityEvent, why, role_.loop_.wall())});
  }

  IdentityRole& role_;
  TaskSpec& spec_;
  std::vector<WorkloadIdentity> identities_;
  SetupOutlets outlets_;
  unsigned failures_ = 0, refusals_ = 0;
  net::uv::Timer again_;
  net::uv::Lifetime lifetime_;
};

namespace {

std::vector<WorkloadIdentity> delivered_to(const core::model::Task& task) {
  auto out = core::model::identities_of(task);
  std::erase_if(out, [](const auto& identity) { return !identity.is_delivered(); });
  return out;
}

const core::model::Task* task_in(const core::model::AllocPtr& alloc, const std::string& name) {
  const auto* group =
      alloc == nullptr || alloc->job == nullptr ? nullptr : alloc->job->group(alloc->task_group);
  if (group == nullptr) return nullptr;
  const auto found = std::find_if(group->tasks.begin(), group->tasks.end(),
                                  [&](const auto& task) { return task.name == name; });
  return found == group->tasks.end() ? nullptr : &*found;
}

}  // namespace

IdentityRole::IdentityRole(net::uv::Loop& loop, ServerLink& link, core::Rng rng, const core::Logger& logger)
    : loop_(loop), link_(link), rng_(rng), log_(logger.named("identity")), timer_(loop, [this] {
        renew_due();
      }) {}
IdentityRole::~IdentityRole() = default;

MakeStep IdentityRole::step() {
  return [this](TaskSpec& spec, SetupOutlets outlets) -> std::unique_ptr<SetupStep> {
    auto wanted = delivered_to(*spec.task);
    if (wanted.empty()) return nullptr;
    return std::make_unique<Delivery>(*this, spec, std::move(wanted), std::move(outlets));
  };
}

void IdentityRole::serve(NodeDriver& node) {
  node_ = &node;
  node.follow([this](const std::vector<core::AllocId>& allocs) {
    for (const auto& alloc : allocs) look_at(alloc);
  });
}

// Stops renewing tokens of tasks that have ended, and starts it for tasks of an earlier agent.
void IdentityRole::look_at(const core::AllocId& id) {
  const auto runner = node_->runners().find(id);
  const auto running = [&](const std::string& name) {
    const auto* task = runner == node_->runners().end() ? nullptr : runner->second.task(name);
    return task != nullptr && !task->dead();
  };
  std::erase_if(kept_, [&](const auto& entry) {
    return entry.first.first.alloc == id && !running(entry.first.first.task);
  });
  if (runner == node_->runners().end()) return;
  const auto& alloc = runner->second.alloc();
  const auto* group = alloc->job == nullptr ? nullptr : alloc->job->group(alloc->task_group);
  if (group == nullptr) return;
  for (const auto& task : group->tasks) {
    const auto* found = runner->second.task(task.name);
    if (found == nullptr || !found->has_process()) continue;
    for (const auto& identity : delivered_to(task))
      if (identity.ttl > core::Duration::zero() && !kept_.contains({{id, task.name}, identity.name}))
        keep({id, task.name}, identity, {});
  }
}

void IdentityRole::keep(const cc::TaskId& task, const WorkloadIdentity& identity, core::WallTime expires) {
  if (identity.ttl <= core::Duration::zero()) return;
  const auto left =
      expires.set() ? std::max(expires - loop_.wall(), core::Duration::zero()) : core::Duration::zero();
  const auto wait =
      expires.set() ? std::max(left / 2 + rng_.jitter(left / 10), kRenewMin) : core::Duration::zero();
  kept_.insert_or_assign({task, identity.name},
                         Renewed{.identity = identity, .expires = expires, .due = loop_.now() + wait});
  arm();
}

void IdentityRole::arm() {
  std::optional<core::Instant> next;
  for (const auto& [_, one] : kept_)
    if (!one.asked && (!next || one.due < *next)) next = one.due;
  if (next)
    timer_.arm(*next);
  else
    timer_.disarm();
}

void IdentityRole::renew_due() {
  for (auto& [key, one] : kept_) {
    if (one.asked || one.due > loop_.now()) continue;
    one.asked = true;
    link_.sign({{key.first.alloc, key.first.task, key.second}},
               lifetime_.guard([this, key = key](const core::Result<cs::SignedIdentities>& answer) {
                 renewed(key, answer);
               }));
  }
  arm();
}

void IdentityRole::renewed(const Key& key, const core::Result<cs::SignedIdentities>& answer) {
  const auto found = kept_.find(key);
  if (found == kept_.end()) return;  // the task has ended meanwhile
  auto& one = found->second;
  one.asked = false;
  const auto why = !answer.ok()                     ? answer.error().detail
                   : answer->identities.size() != 1 ? "no answer"
                                                    : answer->identities.front().refused;
  if (!why.empty()) {
    if (one.failures == 0)
      LOG(log_, warn, "cannot renew an identity yet", {"task", key.first.task}, {"identity", key.second},
          {"error", why});
    one.due = loop_.now() + after_failure(one.failures++, kRenewMin, kRenewAgainMax);
    return arm();
  }
  const bool is_first = !one.expires.set();
  const auto identity = one.identity;
  const auto& token = answer->identities.front();
  keep(key.first, identity, token.expires);
  const net::uv::Done<core::Unit> told =
      lifetime_.guard([this, key, identity, is_first](const core::Status& written) {
        if (!written.ok())
          LOG(log_, warn, "cannot write a task's token", {"task", key.first.task}, {"identity", key.second},
              {"error", written.error()});
        if (!written.ok() || is_first) return;
        const auto reason = "Identity[" + identity.name + "]: new token acquired";
        if (identity.change_mode == "restart")
          return node_->tell(
              cc::RestartAsked{.alloc = key.first.alloc, .task = key.first.task, .reason = reason});
        if (identity.change_mode != "signal") return;
        node_->tell(cc::TaskRemark{.task = key.first, .type = kIdentityEvent, .text = reason});
        node_->tell(cc::SignalAsked{
            .alloc = key.first.alloc, .task = key.first.task, .signal = identity.change_signal});
      });
  if (identity.file)
    write(key.first, {{identity.path(), token.token}}, told);
  else
    told(core::ok_status());
}

void IdentityRole::write(const cc::TaskId& task, std::vector<std::pair<std::string, std::string>> files,
                         net::uv::Done<core::Unit> done) {
  const auto alloc = node_->alloc(task.alloc);
  const auto* described = task_in(alloc, task.task);
  if (files.empty() || described == nullptr) return loop_.defer([done] { done(core::Unit{}); });
  if (!worker_)
    worker_ = std::make_unique<net::uv::Worker>(loop_, net::uv::Worker::Options{.name = "identities"});
  const auto submitted = worker_->submit(
      [dirs = node_->directory(task.alloc).dirs_of(task.task), files = std::move(files), alloc,
       described]() -> core::Status {
        for (const auto& [path, token] : files) TRY(write_token(dirs, path, token, *described));
        return core::ok_status();
      },
      done);
  if (!submitted.ok()) loop_.defer([done, submitted] { done(submitted); });
}

}  // namespace agent::client
