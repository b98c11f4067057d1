// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/features/machines/scheduled_backups.h"

#include "core/features/machines/backup/backup_duty.h"
#include "core/model/stored_record.h"
#include "core/server/cluster/backups.h"

namespace sim {
namespace {

using namespace std::chrono_literals;
namespace backup = core::server::backup;

constexpr const char* kBackupsCluster = "simulated";
// The kit of a new recovery key, from a server that has not gathered the keys of the others.
constexpr const char* kKitWithoutKeys = "without keys ";

}  // namespace

ScheduledBackups::ScheduledBackups(World& world, Cluster& cluster, core::Rng rng)
    : world_(world), cluster_(cluster), rng_(rng) {
  if (!rng_.chance(250)) return;
  for (const auto& node : cluster_.nodes()) {
    node->backup_schedule = {.every = 2s, .keep = 2, .server = node->name()};
    node->on_request<backup::Output>([this](Node& asking, const auto& out) { carry_out(asking, out); });
  }
  world_.after(1s, [this] { meddle(); });
}

void ScheduledBackups::meddle() {
  if (calm_) return;
  world_.after(rng_.jitter(3s), [this] { meddle(); });
  auto* const node = cluster_.any();
  if (node == nullptr || node->paused()) return;
  if (rng_.chance(300)) return tell_backups(*node, {backup::Asked{1}});
  const auto kit = kKitWithoutKeys + std::to_string(++kits_);
  node->submit(core::server::SealRecoveryKit{{{"key", kit}, {}}}, [](const auto&) {});
}

void ScheduledBackups::carry_out(Node& node, const backup::Output& out) {
  for (const auto& work : out.work) std::visit([&](const auto& one) { start(node, one); }, work);
  for (const auto& ended : out.ended)
    if (ended.status.ok() && ended.status->error.empty()) check_stored(*ended.status);
}

void ScheduledBackups::check_stored(const core::model::BackupStatus& status) {
  const auto file = stored_.find(status.where);
  if (file == stored_.end()) return world_.fail("I25: a backup is reported as good, and was never stored");
  if (file->second.starts_with(kKitWithoutKeys) || status.has_keys == file->second.empty())
    world_.fail("I25: backup " + status.where + " is reported as good, and lacks its keys");
  if (files_.empty()) world_.fail("I25: all backups were deleted");
}

void ScheduledBackups::later(Node& node, std::function<void()> work) {
  world_.after(rng_.jitter(400ms), [&node, life = node.life(), work = std::move(work)] {
    if (!node.alive() || node.life() != life) return;
    node.when_awake([&node, life, work] {
      if (node.alive() && node.life() == life) work();
    });
  });
}

void ScheduledBackups::call(Node& node, std::function<Done()> work) {
  later(node, [this, &node, work = std::move(work)] {
    const bool fails = !calm_ && rng_.chance(80);
    tell_backups(node, {fails ? Done{core::Error{core::Errc::io, "the call fails"}} : work()});
  });
}

// The run ends when the log rests, so the schedule must come to an end.
void ScheduledBackups::start(Node& node, const backup::GatherKeys&) {
  if (!calm_) call(node, [] { return Done{}; });
}

void ScheduledBackups::start(Node& node, const backup::SealKit&) {
  call(node, [this] { return Done{.text = "kit " + std::to_string(++kits_)}; });
}

void ScheduledBackups::start(Node& node, const backup::Submit& work) {
  later(node, [this, &node, command = work.command] {
    node.submit(command, [this, &node](const core::Result<core::server::Answer>& answer) {
      if (answer.ok()) local_[&node].written = answer->index;
      later(node, [&node, done = answer.ok() ? Done{.index = answer->index} : Done{answer.error()}] {
        tell_backups(node, {done});
      });
    });
  });
}

void ScheduledBackups::start(Node& node, const backup::SaveState&) {
  call(node, [this, &node] {
    const auto& view = *node.server().view();
    auto& local = local_[&node];
    if (view.index() < local.written) return Done{core::Error{core::Errc::no_leader, "it lags behind"}};
    const auto record = view.record(core::model::kRecoveryRecord);
    local.kit = record ? core::model::decode_record<core::model::RecoveryRecord>(*record).value().sealed : "";
    return Done{};
  });
}

void ScheduledBackups::start(Node& node, const backup::DropState&) {
  call(node, [] { return Done{}; });
}

void ScheduledBackups::start(Node& node, const backup::Store& work) {
  call(node, [this, &node, name = core::server::backup_name(kBackupsCluster, work.at)] {
    if (stored_.insert_or_assign(name, local_[&node].kit).second) files_.push_back(name);
    return Done{.text = name, .bytes = 1};
  });
}

void ScheduledBackups::start(Node& node, const backup::Prune& work) {
  call(node, [this, work] {
    const auto newest = core::server::backup_name(kBackupsCluster, work.newest);
    for (const auto& old : core::server::surplus_backups(files_, kBackupsCluster, newest, work.keep))
      std::erase(files_, old);
    return Done{};
  });
}

void ScheduledBackups::start(Node& node, const backup::ListBlobs&) {
  call(node, [] { return Done{}; });
}

void ScheduledBackups::start(Node& node, const backup::SaveBlob&) {
  call(node, [] { return Done{}; });
}

}  // namespace sim
