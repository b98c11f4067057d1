// SPDX-License-Identifier: MPL-2.0
#include "core/features/git/server/removal.h"

#include "core/features/git/jobs.h"
#include "core/features/git/model/names.h"
#include "core/features/images/server/image_commands.h"
#include "core/features/volumes/copies/trash.h"
#include "core/features/volumes/copies/volume_copy_api.h"
#include "core/features/volumes/host_volumes/host_volume_api.h"

namespace core::server {
namespace {

// Each function returns whether something was left.
class GitRemover {
 public:
  explicit GitRemover(Setting& s) : s_(s) {}
  std::vector<model::Event> events;

  bool job(const model::JobKey& key) {
    if (!s_.view.job(key)) return !s_.view.pick_of(key, model::holds_room).empty();
    add_prepared(prepare(DeregisterJob{.job = key, .purge = true}, s_), events);
    return true;
  }

  bool jobs_in(const git::Target& preview) {
    bool left = false;
    s_.view.each_job(
        [&](const model::JobPtr& one) { left |= one->ns == preview.ns && job(model::key(*one)); });
    return left || job({preview.ns, {preview.project}});
  }

  // The data may be a copy of production's, so the removal waits for a node that is down.
  bool volumes_in(const std::string& ns, bool repeats_failed) {
    bool left = false;
    s_.view.each<model::DynamicHostVolume>([&](model::DynamicHostVolume volume) {
      if (volume.ns != ns) return;
      left = true;
      const bool is_gone = !s_.view.node(volume.node);
      if (!volume.failure.empty() && !repeats_failed) return;
      volume.purge = !is_gone;
      if (is_gone || volume.state != model::DynamicHostVolumeState::deleting)
        add_prepared(prepare(ChangeHostVolume{HostVolumeOperation::remove, std::move(volume), is_gone}, s_),
                     events);
    });
    for (const auto& entry : listed_trash(s_.view)) {
      if (entry.volume.ns != ns || entry.reason == model::TrashReason::forgotten) continue;
      left = true;
      if (!entry.erasing && (entry.error.empty() || repeats_failed))
        add_prepared(prepare(EraseTrash{ns, entry.id}, s_), events);
    }
    return left;
  }

  // One name at a time, since several names share the record of an image.
  bool images_in(const std::string& ns) {
    for (const auto& image : model::images_of(s_.view, ns))
      if (!image.names.empty())
        return add_prepared(prepare(DeleteImage{ns, image.names.front(), true}, s_), events), true;
    return false;
  }

  template <class Chosen>
  bool variables(Chosen chosen) {
    s_.view.each_variable([&](const model::VariablePtr& one) {
      if (chosen(one->key)) events.emplace_back(model::VariableDeleted{one->key, std::nullopt});
    });
    return !events.empty();
  }

  bool records(std::vector<model::RecordKey> keys) {
    std::erase_if(keys, [&](const model::RecordKey& key) { return !s_.view.record(key); });
    if (keys.empty()) return false;
    ChangeRecords command;
    command.change.removed = std::move(keys);
    return add_prepared(prepare(std::move(command), s_), events), true;
  }

 private:
  Setting& s_;
};

model::RecordKey git_policy_key(std::string name) { return {model::RecordKind::acl_policy, std::move(name)}; }

}  // namespace

void add_prepared(Result<Prepared> prepared, std::vector<model::Event>& out) {
  if (auto* write = prepared.ok() ? std::get_if<Write>(&*prepared) : nullptr)
    out.push_back(std::move(write->event));
}

// The policy goes first, so that a run that still goes on cannot bring anything back.
RemovalStep next_in_removal(const git::Source& source, const git::Target& preview, bool repeats_failed,
                            Setting& s) {
  GitRemover remove(s);
  const bool left = remove.records({git_policy_key(git::run_policy_name(preview.project))}) ||
                    remove.job(git::job_key(git::run_job_id(source.name, preview))) ||
                    remove.jobs_in(preview) || remove.volumes_in(preview.ns, repeats_failed) ||
                    remove.images_in(preview.ns) ||
                    remove.variables([&](const model::VariableKey& key) { return key.ns == preview.ns; }) ||
                    remove.records({{model::RecordKind::name_space, preview.ns}});
  return {std::move(remove.events), !left};
}

RemovalStep next_in_removal(const git::Source& source, Setting& s) {
  ASSERT(source.previews.empty());
  GitRemover remove(s);
  const auto is_login = [&](const model::VariableKey& key) {
    return key == git::key_variable(source.name) || key == git::token_variable(source.name);
  };
  const bool left = remove.job(git::job_key(git::poll_job_id(source.name))) ||
                    remove.job(git::job_key(git::run_job_id(source.name, source.production))) ||
                    remove.records({git_policy_key(git::poll_policy_name(source.name)),
                                    git_policy_key(git::run_policy_name(source.name))}) ||
                    remove.variables(is_login);
  return {std::move(remove.events), !left};
}

}  // namespace core::server
