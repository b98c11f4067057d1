// SPDX-License-Identifier: MPL-2.0
#include "cli/features/compose/project/seeds.h"

#include <filesystem>

#include "cli/features/compose/project/covered_files.h"
#include "cli/features/compose/project/docker_data.h"
#include "cli/features/compose/project/local_folder.h"
#include "cli/features/compose/project/seed_report.h"
#include "cli/features/compose/project/uploads.h"
#include "core/features/compose/decisions/folder_uploads.h"
#include "core/model/job/properties.h"

namespace cli::project {
namespace {

using core::compose::FolderState;
using core::compose::FolderUpload;
using core::model::Seed;
using core::model::SeedPlan;

// What registered_job() leaves out, since it cannot be submitted.
struct SeededJob {
  bool stable = false;
  core::Index job_modify_index;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Stable", &SeededJob::stable);
    visit("JobModifyIndex", &SeededJob::job_modify_index);
  }
};

// Only the revisions that are current for both stay.
void merge_seed_plan(SeedPlan& all, const SeedPlan& more) {
  for (const auto list :
       {&SeedPlan::write, &SeedPlan::set_mode, &SeedPlan::remove, &SeedPlan::conflicts, &SeedPlan::databases,
        &SeedPlan::data, &SeedPlan::changed_data, &SeedPlan::moving_in, &SeedPlan::kept}) {
    std::vector<std::string> both;
    std::ranges::set_union(all.*list, more.*list, std::back_inserter(both));
    all.*list = std::move(both);
  }
  std::erase_if(all.revisions, [&](const auto& one) { return std::ranges::count(more.revisions, one) == 0; });
  all.changes_source = all.changes_source || more.changes_source;
}

class SeedCheck {
 public:
  SeedCheck(const Call& call, core::compose::Translation& next, SeedOptions options)
      : call_(call), next_(next), options_(options), report_(call, project_of(next.job), options.is_silent) {}

  core::Result<std::set<std::string>> run() && {
    TRY(registered_, registered_job(call_, next_.job.id.text));
    const auto places = seeded_places();
    if (places.empty() && !lacks_registered_seed()) return outdated_;
    auto volumes = host_volumes(call_);
    // A token that may only plan sees every attachment as changed anyway.
    if (!volumes.ok() && volumes.error().code == core::Errc::denied && (places.empty() || !options_.refuses))
      return outdated_;
    TRY(volumes_, std::move(volumes));
    if (registered_) {
      TRY(const auto state,
          call_.read<SeededJob>("Error querying job", "/v1/job/" + path_id(next_.job.id.text)));
      is_stable_ = state.stable && state.job_modify_index == registered_->job_modify_index;
    }
    const auto before = next_.job;
    restore_absent_folders();
    for (const auto& [name, place] : places) TRY(settle(name, place));
    if (options_.refuses) TRY(report_.refusal());
    report_.print();
    for (const auto& path : moving_in_)
      if (!options_.is_silent && is_first_mention("writers of " + path))
        TRY(notice_local_writers(call_, path, options_.asks));
    if (core::to_json(before) != core::to_json(next_.job)) next_.text.clear();
    return outdated_;
  }

 private:
  static std::string project_of(const core::model::Job& job) {
    const auto found = job.meta.find(core::model::kProjectMeta);
    return found != job.meta.end() ? found->second : job.id.text;
  }

  // By the name of the attachment.
  std::map<std::string, SeededPlace> seeded_places() const {
    std::map<std::string, SeededPlace> out;
    for (const auto& group : next_.job.groups)
      for (const auto& task : group.tasks)
        for (const auto& use : task.attachments)
          if (const auto* mount = seeded_mount(task, use);
              mount != nullptr && next_.attachments.contains(use.name) && next_.folders.contains(use.name))
            out.try_emplace(use.name, SeededPlace{task.name, *mount, next_.folders.at(use.name)});
    return out;
  }

  template <class Matches>
  bool any_use(const core::model::Job& job, const std::string& name, const Matches& matches) const {
    for (const auto& group : job.groups)
      for (const auto& task : group.tasks)
        for (const auto& use : task.attachments)
          if (use.name == name && matches(group, task, use)) return true;
    return false;
  }

  std::vector<ProjectVolume> volumes_named(const std::string& name) const {
    auto out = volumes_;
    std::erase_if(out, [&](const ProjectVolume& volume) { return volume.name != name; });
    return out;
  }

  // ---- asking the nodes

  core::Result<Reply> ask_node(const std::string& failing, const std::string& node, const Seed& part) const {
    return ask_aloud(
        call_, "node " + call_.id(node) + " to compare the files of volume " + part.volume,
        [&](const Call& one) {
          return one.put(failing, "/v1/client/volume/seed", core::to_compact_json(part), {{"node_id", node}});
        });
  }

  // Unset if no node has the volume yet.
  core::Result<std::optional<SeedPlan>> preview(const Seed& seed) const {
    const auto failing = "cannot compare the files of volume " + seed.volume;
    std::optional<SeedPlan> all;
    for (const auto& volume : volumes_named(seed.volume))
      for (const auto& part : core::model::split_seed(seed)) {
        const auto reply = ask_node(failing, volume.node, part);
        if (!reply.ok() && reply.error().code == core::Errc::not_found) break;
        if (!reply.ok()) return reply.error();
        TRY(auto plan, call_.shown<SeedPlan>(failing, reply->body.root()));
        if (all)
          merge_seed_plan(*all, plan);
        else
          all = std::move(plan);
      }
    return all;
  }

  // Whether all files are as an earlier release has seeded them.
  bool matches_base(const std::string& name, const SeededPlace& place) const {
    const auto files = files_of(next_.attachments.at(name));
    if (!files.ok()) return false;
    const auto plan = preview(core::model::seed_of(place.mount.volume, place.mount.subpath, *files));
    return plan.ok() && *plan && !(*plan)->changes_source && (*plan)->conflicts.empty();
  }

  FolderState state_of(const std::string& name, const SeededPlace& place, SeedPlan plan) const {
    FolderState out{.plan = std::move(plan), .is_file = place.is_file};
    out.is_one_off = properties_of(next_.job).runs_at_most_once && !next_.job.periodic;
    if (!registered_) return out;
    any_use(*registered_, name, [&](const auto&, const auto& task, const auto& use) {
      const auto* mount = seeded_mount(task, use);
      if (mount != nullptr && mount->volume == place.mount.volume && mount->subpath == place.mount.subpath)
        out.revision = use.revision;
      return !out.revision.empty();
    });
    out.is_stable = is_stable_;
    out.runs_without_it = out.revision.empty() && !registered_->stop &&
                          core::compose::task_named(*registered_, place.service) != nullptr;
    return out;
  }

  // ---- folders that this checkout has

  core::Status settle(const std::string& name, SeededPlace place) {
    TRY(auto local,
        LocalFolder::read(place.folder, next_.directory, next_.attachments.at(name), place.mount));
    if (!local.git_problem().empty())
      report_.warn("cannot tell which files git ignores, so they do not count as data: " +
                   local.git_problem());
    place.is_file = local.is_file();
    place.volumes = volumes_named(place.mount.volume);
    const auto seed = local.seed();
    auto plan = preview(seed);
    if (!plan.ok()) return settle_unanswered(name, place, local, plan.error());
    if (!*plan) return settle_new(name, place, local);
    core::compose::accept_deletions(local.note_deleted((*plan)->kept), **plan);

    auto state = state_of(name, place, std::move(**plan));
    state.has_source = std::ranges::any_of(seed.entries, [&](const auto& entry) {
      return entry.second.content != core::model::SeedEntry::kFolder &&
             !std::ranges::binary_search(state.plan.data, entry.first);
    });
    // The volume has a copy in place of a link that release 0.5 has uploaded.
    std::erase_if(state.plan.changed_data,
                  [&](const std::string& path) { return local.has_followed_link_at(path); });
    if (std::ranges::count(state.plan.revisions, "") > 0 && state.plan.changed_data.empty())
      state.matches_base = matches_base(name, place);
    // What the plan still has to do then comes from links of which the volume has copies.
    if (state.matches_base)
      state.plan.write = state.plan.remove = state.plan.conflicts = state.plan.kept = {};
    if (is_deployed(name)) report(place, state);
    return carry_out(name, choose_upload(state), local, state.plan.data);
  }

  bool is_deployed(const std::string& name) const {
    return any_use(next_.job, name,
                   [](const auto& group, const auto&, const auto&) { return group.count != 0; });
  }

  void report(const SeededPlace& place, const FolderState& state) {
    const auto& plan = state.plan;
    report_.add(place, plan, state.is_one_off);
    if (!plan.write.empty() || !plan.remove.empty()) outdated_.insert(place.service);
    if (!plan.moving_in.empty()) moving_in_.insert(place.folder.path);
  }

  core::Status settle_new(const std::string& name, const SeededPlace& place, const LocalFolder& local) {
    if (local.may_have_data() && is_deployed(name)) moving_in_.insert(place.folder.path);
    return carry_out(name, place.is_file ? FolderUpload::all : FolderUpload::source, local, {});
  }

  // The node keeps the seed of a folder away from its data, once it is back.
  core::Status settle_unanswered(const std::string& name, const SeededPlace& place, const LocalFolder& local,
                                 const core::Error& error) {
    if (error.code == core::Errc::denied && !options_.refuses) return core::ok_status();
    if (!place.is_file || !local.may_have_data()) {
      report_.warn(error.detail + ". Data, and files that a service has changed, stay as they are");
      return carry_out(name, place.is_file ? FolderUpload::all : FolderUpload::source, local, {});
    }
    if (state_of(name, place, {}).revision.empty()) return error;
    report_.warn(error.detail + ". " + place.folder.path +
                 " is not uploaded; run 'up' again when the node answers");
    return carry_out(name, FolderUpload::stored, local, {});
  }

  core::Status carry_out(const std::string& name, FolderUpload upload, const LocalFolder& local,
                         const std::vector<std::string>& data) {
    // A secret or a config of the same path needs all of it.
    const bool is_copied = any_use(next_.job, name, [](const auto&, const auto& task, const auto& use) {
      return seeded_mount(task, use) == nullptr;
    });
    if (is_copied || upload == FolderUpload::all) return core::ok_status();
    if (upload == FolderUpload::source) {
      // The data moves into the volume of each node that joins later.
      const bool is_global = any_use(
          next_.job, name, [](const auto& group, const auto&, const auto&) { return group.every_node; });
      // `compose sync` cannot turn a large attachment into a small one, as leaving out its data would.
      const auto is_large = [](const auto&, const auto&, const auto& use) {
        return !core::model::image_of_revision(use.revision).empty();
      };
      if (registered_ && any_use(*registered_, name, is_large))
        next_.attachments.at(name).front().mode |= core::model::kLargeMark;
      const auto attached =
          attach_tree(call_, next_.job, name, local.upload(is_global ? std::vector<std::string>() : data),
                      next_.attachments);
      return attached.ok() ? attached : core::within("attachment " + core::quoted(name), attached.error());
    }
    next_.attachments.erase(name);
    if (upload == FolderUpload::stored) {
      core::compose::keep_attach_blocks(*registered_, name, next_.job);
      return core::ok_status();
    }
    for (auto& group : next_.job.groups)
      for (auto& task : group.tasks)
        std::erase_if(task.attachments, [&](const core::model::Attach& use) { return use.name == name; });
    if (registered_) core::compose::keep_volume_parameters(*registered_, local.seed().volume, next_.job);
    return core::ok_status();
  }

  // ---- folders that this checkout lacks

  // Calls `visit` for each registered block that seeds a volume which the task still mounts there without
  // one.
  template <class Visit>
  void each_absent_folder(const Visit& visit) {
    if (!registered_ || registered_->stop) return;
    for (auto& group : next_.job.groups)
      for (auto& task : group.tasks) {
        const auto* old = core::compose::task_named(*registered_, task.name);
        if (old == nullptr) continue;
        for (const auto& use : old->attachments) {
          const auto *before = seeded_mount(*old, use), *now = seeded_mount(task, use);
          if (before != nullptr && now != nullptr && before->volume == now->volume &&
              before->subpath == now->subpath && !next_.attachments.contains(use.name) &&
              std::ranges::count(task.attachments, use.destination, &core::model::Attach::destination) == 0)
            visit(*old, use, task, SeededPlace{task.name, *now, {}});
        }
      }
  }

  bool lacks_registered_seed() {
    bool found = false;
    each_absent_folder([&](const auto&...) { found = true; });
    return found;
  }

  // Without its block the task would be replaced. But an old content must not meet a volume that was
  // replaced.
  void restore_absent_folders() {
    each_absent_folder([&](const auto& old, const auto& use, auto& task, const SeededPlace& place) {
      const auto top = core::model::seed_path(place.mount.subpath, "");
      auto plan = preview({.volume = place.mount.volume,
                           .subpath = place.mount.subpath,
                           .from = top,
                           .to = top,
                           .checkout = "none"});
      if (!plan.ok() || !*plan) return;
      if (!is_seeded_with_registered(state_of(use.name, place, std::move(**plan)))) return;
      core::compose::restore_attach_block(old, use, task);
      core::compose::keep_volume_parameters(*registered_, place.mount.volume, next_.job);
    });
  }

  const Call& call_;
  core::compose::Translation& next_;
  SeedOptions options_;
  SeedReport report_;
  std::optional<core::model::Job> registered_;
  bool is_stable_ = false;
  std::vector<ProjectVolume> volumes_;
  std::set<std::string> outdated_;   // services
  std::set<std::string> moving_in_;  // local paths
};

}  // namespace

core::Result<std::set<std::string>> settle_seeds(const Call& call, core::compose::Translation& next,
                                                 SeedOptions options) {
  const auto has_volumes = [](const core::model::TaskGroup& group) { return !group.volumes.empty(); };
  if (std::ranges::none_of(next.job.groups, has_volumes)) return std::set<std::string>();
  TRY(auto outdated, SeedCheck(call, next, options).run());
  TRY(leave_out_covered(call, next));
  return outdated;
}

core::Status settle_converted(const Call& call, ReadJob& file, const std::string& folder) {
  core::compose::Translation next;
  next.job = file.job;
  next.attachments = std::move(file.attached);
  next.directory = folder.empty() ? "." : folder;
  for (const auto& source : file.attachments)
    if (source.kind == core::jobspec::AttachmentSource::Kind::path)
      next.folders[source.name].path = (std::filesystem::path(folder) / source.text).string();
  TRY(settle_seeds(call, next, {.refuses = false}));
  file.job = std::move(next.job);
  file.attached = std::move(next.attachments);
  return core::ok_status();
}

}  // namespace cli::project
