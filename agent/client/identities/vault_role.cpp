// SPDX-License-Identifier: MPL-2.0
#include "agent/client/identities/vault_role.h"

#include <algorithm>
#include <utility>

#include "agent/client/identities/token_file.h"
#include "core/client/task_events.h"
#include "store/env_posix.h"
#include "store/replace_file.h"

namespace agent::client {
namespace {

namespace cc = core::client;
namespace cs = core::server;
using core::Errc;
using core::Error;
using core::model::VaultAccess;

constexpr const char* kVaultEvent = "Vault";
constexpr core::Duration kObtainAgain = std::chrono::seconds(5), kObtainAgainMax = std::chrono::minutes(3);
constexpr core::Duration kRenewTokenMin = std::chrono::seconds(1);

core::Duration pause_after(unsigned failures) {
  return std::min(kObtainAgain * (std::int64_t{1} << std::min(2 * failures, 10U)), kObtainAgainMax);
}

std::string kept_token_path(const TaskDirs& dirs) { return dirs.control + "/vault_token"; }

core::Result<std::string> read_kept_token(const std::string& path) {
  store::PosixEnv env;
  TRY(auto file, env.open(path, store::Open::read));
  TRY(const auto size, file->size());
  return file->read_exactly(0, static_cast<std::size_t>(std::min<std::uint64_t>(size, 64 * 1024)));
}

}  // namespace

class VaultRole::Obtaining final : public SetupStep {
 public:
  Obtaining(VaultRole& role, TaskSpec& spec, VaultAccess access, SetupOutlets outlets)
      : role_(role),
        spec_(spec),
        access_(std::move(access)),
        outlets_(std::move(outlets)),
        again_(role.loop_, [this] { ask(); }) {
    // A restarted task keeps its token.
    const auto held = role_.held_.find(spec_.id);
    if (held != role_.held_.end())
      role_.loop_.defer(lifetime_.guard([this, token = held->second.token] { finish(token); }));
    else
      role_.recover(spec_.id, access_, lifetime_.guard([this](const core::Result<cs::VaultGrant>& grant) {
        grant.ok() ? hear(grant) : ask();
      }));
  }

 private:
  void ask() {
    role_.obtain(spec_.id, access_,
                 lifetime_.guard([this](const core::Result<cs::VaultGrant>& grant) { hear(grant); }));
  }
  void hear(const core::Result<cs::VaultGrant>& grant) {
    if (!grant.ok() && grant.error().code == Errc::unavailable) {
      if (failures_ == 1) outlets_.tell(kVaultEvent, "Waits for a token of Vault: " + grant.error().detail);
      return again_.arm(role_.loop_.now() + pause_after(failures_++));
    }
    if (!grant.ok()) return fail(grant.error());
    role_.hand_over(spec_.id, access_, *grant,
                    lifetime_.guard([this, token = grant->token](const core::Status& done) {
                      done.ok() ? finish(token) : fail(done.error());
                    }));
  }
  void finish(const std::string& token) {
    if (access_.env) {
      spec_.env.set("VAULT_TOKEN", token);
      const auto& ns = access_.ns.empty() ? role_.api_->config().ns : access_.ns;
      if (!ns.empty()) spec_.env.set("VAULT_NAMESPACE", ns);
    }
    outlets_.done(std::nullopt);
  }
  void fail(const Error& error) {
    const auto why = "Vault: failed to derive vault token: " + error.detail;
    outlets_.done(SetupFailure{.error = {error.code, why},
                               .recoverable = false,
                               .event = cc::events::remark(kVaultEvent, why, role_.loop_.wall())});
  }

  VaultRole& role_;
  TaskSpec& spec_;
  VaultAccess access_;
  SetupOutlets outlets_;
  unsigned failures_ = 0;
  net::uv::Timer again_;
  net::uv::Lifetime lifetime_;
};

VaultRole::VaultRole(net::uv::Loop& loop, std::unique_ptr<vault::Api> api, ServerLink& link,
                     const core::Logger& logger)
    : loop_(loop),
      api_(std::move(api)),
      link_(link),
      log_(logger.named("vault")),
      secrets_(loop, api_.get(), [this](const TaskId& task) { return ask_as(task); }),
      timer_(loop, [this] { renew_due(); }) {}
VaultRole::~VaultRole() = default;

MakeStep VaultRole::step() {
  return [this](TaskSpec& spec, SetupOutlets outlets) -> std::unique_ptr<SetupStep> {
    const auto access = core::model::vault_access(*spec.task);
    if (!access.ok() || !*access) return nullptr;
    if (!api_) {
      loop_.defer([outlets] {
        outlets.done(SetupFailure{.error = {Errc::unsupported, "this node has no Vault (vault.enabled)"}});
      });
      return std::make_unique<SetupStep>();
    }
    return std::make_unique<Obtaining>(*this, spec, **access, std::move(outlets));
  };
}

void VaultRole::serve(NodeDriver& node) {
  node_ = &node;
  if (!api_) return;
  node.follow([this](const std::vector<core::AllocId>& allocs) {
    for (const auto& alloc : allocs) look_at(alloc);
  });
  health_.emplace(loop_, *api_, node, log_);
}

std::optional<vault::Ask> VaultRole::ask_as(const TaskId& task) const {
  const auto held = held_.find(task);
  if (held == held_.end() || held->second.token.empty()) return std::nullopt;
  return vault::Ask{.path = {}, .token = held->second.token, .ns = held->second.access.ns};
}

void VaultRole::look_at(const core::AllocId& id) {
  const auto runner = node_->runners().find(id);
  const auto task_of = [&](const std::string& name) {
    return runner == node_->runners().end() ? nullptr : runner->second.task(name);
  };
  for (auto it = held_.lower_bound({id, ""}); it != held_.end() && it->first.alloc == id;) {
    const auto* task = task_of(it->first.task);
    if (task != nullptr && !task->dead()) {
      ++it;
      continue;
    }
    // Revoke the token of an ended task. If Vault does not get the request, the token expires by itself.
    api_->ask({.method = "POST",
               .path = "auth/token/revoke-self",
               .token = it->second.token,
               .body = "{}",
               .ns = it->second.access.ns},
              [](const core::Result<std::string>&) {});
    secrets_.forget(it->first);
    it = held_.erase(it);
  }
  if (runner == node_->runners().end()) return;
  const auto& alloc = runner->second.alloc();
  const auto* group = alloc->job == nullptr ? nullptr : alloc->job->group(alloc->task_group);
  if (group == nullptr) return;
  // Tasks that an earlier agent started.
  for (const auto& task : group->tasks) {
    const auto* found = task_of(task.name);
    const auto access = core::model::vault_access(task);
    const TaskId who{id, task.name};
    if (found == nullptr || !found->has_process() || !access.ok() || !*access || held_.contains(who))
      continue;
    held_[who] = Held{.access = **access, .token = {}, .earlier = true, .asked = true};
    take_over(who);
  }
}

void VaultRole::take_over(const TaskId& task) {
  const auto access = held_.at(task).access;
  recover(task, access, lifetime_.guard([this, task, access](const core::Result<cs::VaultGrant>& grant) {
    if (!held_.contains(task)) return;
    if (grant.ok()) return keep(task, access, *grant);
    if (grant.error().code == Errc::unavailable) return later(task);
    held_.at(task).earlier = false;
    replace(task);
  }));
}

void VaultRole::obtain(const TaskId& task, const VaultAccess& access, net::uv::Done<cs::VaultGrant> done) {
  link_.sign({{task.alloc, task.task, std::string(core::model::kVaultIdentity)}},
             lifetime_.guard([this, task, access,
                              done = std::move(done)](const core::Result<cs::SignedIdentities>& answer) {
               if (!answer.ok()) return done(Error{Errc::unavailable, answer.error().detail});
               const auto& one =
                   answer->identities.empty() ? cs::SignedIdentity{} : answer->identities.front();
               if (!one.token.empty()) return log_in(access, one.token, done);
               if (one.refused != "identity not found") return done(Error{Errc::unavailable, one.refused});
               link_.derive(task, done);
             }));
}

void VaultRole::log_in(const VaultAccess& access, const std::string& identity,
                       net::uv::Done<cs::VaultGrant> done) {
  const auto& config = api_->config();
  const auto& role = access.role.empty() ? config.create_from_role : access.role;
  core::json::Writer w;
  w.begin_object();
  if (!role.empty()) {
    w.key("role");
    w.string(role);
  }
  w.key("jwt");
  w.string(identity);
  w.end_object();
  api_->ask({.method = "POST",
             .path = "auth/" + config.jwt_auth_backend_path + "/login",
             .token = {},
             .body = w.take(),
             .ns = access.ns},
            [done = std::move(done)](const core::Result<std::string>& answer) {
              answer.ok() ? done(cs::vault_grant(*answer)) : done(answer.error());
            });
}

void VaultRole::recover(const TaskId& task, const VaultAccess& access, net::uv::Done<cs::VaultGrant> done) {
  if (!worker_)
    worker_ = std::make_unique<net::uv::Worker>(loop_, net::uv::Worker::Options{.name = "vault-tokens"});
  const auto on_read = lifetime_.guard([this, ns = access.ns, done](const core::Result<std::string>& token) {
    if (!token.ok()) return done(token.error());
    api_->ask({.method = "GET", .path = "auth/token/lookup-self", .token = *token, .body = {}, .ns = ns},
              [done, token = *token](const core::Result<std::string>& answer) {
                answer.ok() ? done(known_token(token, *answer)) : done(answer.error());
              });
  });
  const auto submitted = worker_->submit(
      [path = kept_token_path(node_->directory(task.alloc).dirs_of(task.task))] {
        return read_kept_token(path);
      },
      on_read);
  if (!submitted.ok()) loop_.defer([done, submitted] { done(submitted.error()); });
}

void VaultRole::hand_over(const TaskId& task, const VaultAccess& access, const cs::VaultGrant& grant,
                          net::uv::Done<core::Unit> done) {
  const auto alloc = node_->alloc(task.alloc);
  const auto* group = alloc == nullptr ? nullptr : alloc->job->group(alloc->task_group);
  const core::model::Task* described = nullptr;
  if (group != nullptr)
    for (const auto& one : group->tasks)
      if (one.name == task.task) described = &one;
  if (described == nullptr) return loop_.defer([done] { done(Error{Errc::not_found, "the task is gone"}); });
  if (!worker_)
    worker_ = std::make_unique<net::uv::Worker>(loop_, net::uv::Worker::Options{.name = "vault-tokens"});
  const auto told = lifetime_.guard([this, task, access, grant, done](const core::Status& status) {
    if (status.ok()) keep(task, access, grant);
    done(status);
  });
  const auto submitted = worker_->submit(
      [dirs = node_->directory(task.alloc).dirs_of(task.task), token = grant.token,
       shown = !access.disable_file, alloc, described]() -> core::Status {
        store::PosixEnv env;
        TRY(env.make_directories(dirs.control));
        TRY(store::replace_file(env, kept_token_path(dirs), token));
        return shown ? write_token(dirs, "secrets/vault_token", token, *described) : core::ok_status();
      },
      told);
  if (!submitted.ok()) loop_.defer([done, submitted] { done(submitted); });
}

void VaultRole::keep(const TaskId& task, const VaultAccess& access, const cs::VaultGrant& grant) {
  Held held{.access = access, .token = grant.token, .lease = grant.lease, .renewable = grant.renewable};
  if (const auto before = held_.find(task); before != held_.end() && before->second.token == grant.token)
    held.lease = std::max(held.lease, before->second.lease);
  // Near its maximum lifetime a token is renewed for ever shorter times: better replaced while it is valid.
  held.renewable = held.renewable && grant.lease >= held.lease / 4;
  const bool expires = grant.renewable || grant.lease > core::Duration::zero();
  if (expires && !access.allow_token_expiration)
    held.due = loop_.now() + std::max(grant.lease / 2, kRenewTokenMin);
  held_.insert_or_assign(task, std::move(held));
  arm();
}

void VaultRole::arm() {
  auto next = core::Instant::max();
  for (const auto& [_, held] : held_)
    if (!held.asked) next = std::min(next, held.due);
  if (next != core::Instant::max())
    timer_.arm(next);
  else
    timer_.disarm();
}

void VaultRole::renew_due() {
  for (auto& [task, held] : held_) {
    if (held.asked || held.due > loop_.now()) continue;
    held.asked = true;
    if (held.earlier || held.token.empty() || !held.renewable) {
      held.earlier ? take_over(task) : replace(task);
      continue;
    }
    api_->ask({.method = "POST",
               .path = "auth/token/renew-self",
               .token = held.token,
               .body = "{}",
               .ns = held.access.ns},
              lifetime_.guard([this, task = task](const core::Result<std::string>& answer) {
                renewed(task, answer.ok() ? cs::vault_grant(*answer)
                                          : core::Result<cs::VaultGrant>(answer.error()));
              }));
  }
  arm();
}

void VaultRole::renewed(const TaskId& task, const core::Result<cs::VaultGrant>& answer) {
  const auto found = held_.find(task);
  if (found == held_.end()) return;
  auto& held = found->second;
  if (answer.ok()) return keep(task, held.access, *answer);
  if (answer.error().code == Errc::unavailable) return later(task);
  // The token has expired, was revoked, or has reached its maximum lifetime.
  LOG(log_, warn, "cannot renew a task's Vault token; requesting a new one", {"task", task.task},
      {"error", answer.error()});
  replace(task);
}

void VaultRole::later(const TaskId& task) {
  auto& held = held_.at(task);
  held.asked = false;
  held.due = loop_.now() + pause_after(held.failures++);
  arm();
}

void VaultRole::replace(const TaskId& task) {
  const auto found = held_.find(task);
  if (found == held_.end()) return;
  found->second.asked = true;
  const auto access = found->second.access;
  const auto failed = [this, task](const Error& error) {
    const auto held = held_.find(task);
    if (held == held_.end()) return;
    if (held->second.failures == 0)
      node_->tell(cc::TaskRemark{
          .task = task, .type = kVaultEvent, .text = "Vault: failed to renew vault token: " + error.detail});
    held->second.token.clear();
    later(task);
  };
  obtain(task, access,
         lifetime_.guard([this, task, access, failed](const core::Result<cs::VaultGrant>& grant) {
           if (!held_.contains(task)) return;
           if (!grant.ok()) return failed(grant.error());
           hand_over(task, access, *grant,
                     lifetime_.guard([this, task, access, failed](const core::Status& done) {
                       if (!done.ok()) return failed(done.error());
                       secrets_.forget(task);
                       react(task, access);
                     }));
         }));
}

void VaultRole::react(const TaskId& task, const VaultAccess& access) {
  const std::string reason = "Vault: new Vault token acquired";
  if (access.change_mode == "restart")
    return node_->tell(cc::RestartAsked{.alloc = task.alloc, .task = task.task, .reason = reason});
  node_->tell(cc::TaskRemark{.task = task, .type = kVaultEvent, .text = reason});
  if (access.change_mode == "signal")
    node_->tell(cc::SignalAsked{.alloc = task.alloc, .task = task.task, .signal = access.change_signal});
}

}  // namespace agent::client
