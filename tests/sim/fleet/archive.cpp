// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/fleet/archive.h"

#include <format>

#include "core/features/machines/backup/backup_duty.h"
#include "core/model/stored_record.h"
#include "core/server/cluster/backups.h"
#include "tests/sim/features/machines/scheduled_backups.h"

namespace sim::fleet {
namespace {

using namespace std::chrono_literals;
namespace backup = core::server::backup;

// Long, so that restores and elections come between the steps.
constexpr core::Duration kArchiveStepMost = 2s, kBackupsApart = 20s;
constexpr const char* kArchiveCluster = "00000000-0000-4000-8000-000000000000";

// In base64, as the state has it.
std::string kit_text(std::uint64_t number) { return std::format("{:08}", number); }

std::string kit_in(const core::model::StateView& state) {
  const auto record = state.record(core::model::kRecoveryRecord);
  return record ? core::model::decode_record<core::model::RecoveryRecord>(*record)->sealed : "";
}

}  // namespace

Archive::Archive(Fleet& fleet) : fleet_(fleet), rng_(fleet.world.rng().fork()) {
  if (!rng_.chance(400)) return;
  for (const auto& server : fleet.cluster.nodes()) {
    server->backup_schedule = {.every = kBackupsApart, .keep = 2, .server = server->name()};
    server->on_request<backup::Output>([this](Node& asking, const auto& out) { carry_out(asking, out); });
  }
}

void Archive::carry_out(Node& server, const backup::Output& out) {
  for (const auto& ended : out.ended) {
    if (!ended.status.ok() || !ended.status->error.empty()) continue;
    const auto& name = ended.status->where;
    fleet_.require(check_good(name));
    if (files_.contains(name) && files_.at(name).whole) good_.push_back(files_.at(name).database);
  }
  for (const auto& work : out.work)
    fleet_.world.after(rng_.jitter(kArchiveStepMost), [this, &server, work, life = server.life()] {
      if (server.life() == life && server.alive())
        server.when_awake([=, this, &server] { carry_out(server, work); });
    });
}

void Archive::set_up() {
  fleet_.await([this] { return fleet_.observed.founded(); },
               [this] {
                 fleet_.insist(core::server::SealRecoveryKit{{{"AAAA", kit_text(0)}, {}}});
               });
}

void Archive::save() {
  auto* const server = fleet_.cluster.leader();
  if (server == nullptr || server->paused() || !server->stored_all()) return;
  auto saved = server->save_backup();
  if (!saved.ok()) return;
  fleet_.world.say("the operator saves backup " + std::to_string(good_.size()));
  good_.push_back(std::make_shared<const core::Bytes>(std::move(*saved)));
}

void Archive::answer(Node& server, std::uint64_t life, backup::Done done) {
  if (server.life() == life && server.alive())
    server.when_awake([&server, done = std::move(done)] { tell_backups(server, {done}); });
}

void Archive::carry_out(Node& server, const backup::Work& work) {
  auto& attempt = attempts_[server.name()];
  const auto life = server.life();
  backup::Done done;
  if (std::holds_alternative<backup::SaveState>(work)) return save_state(server);
  if (const auto* submit = std::get_if<backup::Submit>(&work))
    return fleet_.submit(
        &server, submit->command, [this, &server, life](const core::Result<Answer>& written) {
          answer(server, life,
                 written.ok() ? backup::Done{.index = written->index} : backup::Done{written.error()});
        });
  if (std::holds_alternative<backup::GatherKeys>(work)) attempt = {};
  if (std::holds_alternative<backup::SealKit>(work)) done.text = kit_text(attempt.kit = ++kits_);
  if (const auto* store = std::get_if<backup::Store>(&work)) {
    done.text = core::server::backup_name(kArchiveCluster, store->at);
    if (troubled_ && rng_.chance(200))
      done.status = core::Error{core::Errc::io, "the place does not answer"};
    else
      files_[done.text] = attempt.saved;
  }
  if (const auto* prune = std::get_if<backup::Prune>(&work)) {
    std::vector<std::string> names;
    for (const auto& [name, file] : files_) names.push_back(name);
    const auto newest = core::server::backup_name(kArchiveCluster, prune->newest);
    fleet_.require(check_good(newest));
    for (const auto& name : core::server::surplus_backups(names, kArchiveCluster, newest, prune->keep))
      files_.erase(name);
  }
  answer(server, life, std::move(done));
}

void Archive::save_state(Node& server) {
  const auto gone = [&server, life = server.life()] { return server.life() != life || !server.alive(); };
  fleet_.await([gone, &server] { return gone() || (!server.paused() && server.stored_all()); },
               [this, gone, &server] {
                 if (gone()) return;
                 auto saved = server.save_backup();
                 if (!saved.ok()) return answer(server, server.life(), {saved.error()});
                 auto& attempt = attempts_[server.name()];
                 attempt.saved = {std::make_shared<const core::Bytes>(std::move(*saved)),
                                  kit_in(*server.server().view()) >= kit_text(attempt.kit), collects_};
                 answer(server, server.life(), {});
               });
}

std::string Archive::check_good(const std::string& name) const {
  const auto file = files_.find(name);
  if (file == files_.end()) return "I25: a backup counts as good, but was not stored";
  return file->second.has_keys ? "" : "I25: a backup counts as good, but has an outdated recovery kit";
}

}  // namespace sim::fleet
