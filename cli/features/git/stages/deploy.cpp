// SPDX-License-Identifier: MPL-2.0
// Does what `compose up` does, with the images that were built. A new preview first gets its copies of
// production's volumes.

#include <format>

#include "cli/features/compose/follower.h"
#include "cli/features/compose/release_check.h"
#include "cli/features/compose/up.h"
#include "cli/features/git/stages/builds.h"
#include "cli/features/git/stages/checkout.h"
#include "cli/features/git/stages/stages.h"
#include "cli/features/ingress/job_urls.h"
#include "cli/features/volumes/copies.h"
#include "cli/features/volumes/trash.h"
#include "core/base/text/join.h"
#include "core/features/compose/decisions/shared_routes.h"
#include "core/features/git/confirmation.h"
#include "core/features/git/model/names.h"
#include "core/features/git/previews/project.h"

namespace cli::git {
namespace {

using core::git::Order;
using core::git::Outcome;

core::Result<std::string> stage_for_preview(const Call& call, const Order& order,
                                            const HostVolumeStub& volume, const std::string& name) {
  call.out("==> Copying volume " + volume.name + " to " + name);
  if (!volume.snapshots && !volume.standby)
    call.err("Warning: volume " + volume.name +
             " has no x-snapshots, so files that were written during its copy may not fit together");
  TRY(auto staged,
      ask_node_to_copy(call, "/v1/client/git/copy", volume, volume.node_id,
                       {.kind = core::model::CopyKind::live, .target = {name, {order.project}}, .live = true},
                       {{"into", order.ns}}));
  return std::move(staged.entry);
}

// Only those that production's project has created and the preview mounts, and each only once.
core::Status copy_production_volumes(Call& call, const Order& order, const core::model::Job& job) {
  TRY(const auto own, host_volumes(call, ""));
  call.api.use_namespace(order.preview->production_ns);
  const auto originals = host_volumes(call, "");
  call.api.use_namespace(order.ns);
  if (!originals.ok()) return originals.error();
  std::vector<std::string> entries;
  for (const auto& volume : *originals) {
    const auto name = core::git::preview_volume(volume.name, order.source, order.project);
    if (volume.created_by != order.source || core::model::creation_of(job, name) == nullptr ||
        std::ranges::count(own, name, &HostVolumeStub::name) > 0)
      continue;
    TRY(entries.emplace_back(), stage_for_preview(call, order, volume, name));
  }
  return undelete_new_entries(call, entries, false);
}

// The servers would refuse this too, but name neither the volume nor the way out.
core::Status check_volume_names(const Order& order, const core::model::Job& job) {
  const auto patterns = std::format("{}_*,{}", order.project, core::join(order.volumes, ","));
  for (const auto& group : job.groups)
    for (const auto& [label, volume] : group.volumes)
      if (!core::git::matches_patterns(patterns, volume.source))
        return core::invalid(
            std::format("The project may not mount the volume {0}. To allow it, repeat `nomad git follow` "
                        "with -volume {0}",
                        volume.source));
  return core::ok_status();
}

// A project that was deployed by hand may have another name than its repository. A second one beside it would
// take half of its visitors to an empty database.
core::Status check_is_first(const Call& call, const Order& order, const core::model::Job& job) {
  TRY(const auto listed, call.get("Error querying jobs", "/v1/jobs"));
  const auto jobs = listed.body.root();
  for (std::size_t i = 0; jobs.kind() == core::json::Kind::array && i < jobs.size(); ++i) {
    const std::string id(jobs.element(i).find("ID").value.string());
    TRY(const auto other, project::registered_job(call, id));
    if (other && !core::compose::sharing_warnings(nullptr, job, *other).empty())
      return core::invalid(
          std::format("The project {0} serves the same domain. To deploy that one with its data, run `nomad "
                      "git unfollow {1}`, "
                      "and follow the repository with -name {0}",
                      id, order.source));
  }
  return core::ok_status();
}

core::Status prepare_target(Call& call, const Order& order, bool is_new, const core::model::Job& job) {
  TRY(check_volume_names(order, job));
  if (order.preview)
    return order.preview->copies_data ? copy_production_volumes(call, order, job) : core::ok_status();
  return is_new ? check_is_first(call, order, job) : core::ok_status();
}

// A second `up` would run the migrations again, and so an attempt only follows what an earlier one has
// registered.
core::Result<compose::RolledOut> follow_registered(const Call& call, const core::model::Job& job,
                                                   const compose::Rollout& how) {
  call.out("==> The commit is registered already; following its deployment");
  compose::RolledOut out{.project = job.id.text, .services = {}, .index = job.job_modify_index};
  for (const auto& group : job.groups)
    for (const auto& task : group.tasks)
      if (group.count.value_or(1) > 0) out.services.insert(task.name);
  TRY(out.code, compose::follow_services(call, out.project, out.services, how, ""));
  return out;
}

bool may_pass(const core::Error& error) {
  using enum core::Errc;
  return error.code == unavailable || error.code == busy || error.code == timeout || error.code == io;
}

core::Result<int> roll_out_commit(Call& call, const Order& order) {
  TRY(const auto options, checkout_options(call, order));
  // check_confirmed() takes the place of the guard against other checkouts.
  compose::Rollout how{.take_over = true, .provide_images = [&] { return push_built_images(call); }};
  how.checks_checkout = !order.preview;
  TRY(const auto read, read_within_checkout(options));
  how.check_change = std::bind_front(core::git::check_confirmed, std::cref(order),
                                     core::git::inputs_of(read, !options.stored.empty()));
  how.adapt = [&](core::model::Job& job) {
    if (!job.ui) job.ui.emplace();
    job.ui->description = describe(order.commit);
    if (order.preview) core::git::make_preview(job);
  };
  TRY(const auto before, project::registered_job(call, order.project));
  how.provide_volumes = [&](const core::model::Job& job) {
    return prepare_target(call, order, !before, job);
  };
  const bool is_registered = before && !before->stop && before->ui &&
                             before->ui->description == describe(order.commit) &&
                             order.began < before->job_modify_index;
  TRY(const auto done, is_registered ? follow_registered(call, *before, how)
                                     : compose::roll_out(call, options, project::LocalFiles(), how));
  TRY(const int code, compose::conclude_release(call, done, how));
  if (const auto job = project::registered_job(call, order.project); code == 0 && job.ok() && *job)
    for (const auto& url : job_urls(call, **job)) call.out("URL: " + url);
  return code;
}

}  // namespace

// The servers' refusal of a job and their lack of a leader are the same kind of error, but only the refusal
// is repeated. The exit code 2 of `up` says that a container has no room yet, which a preview may be about to
// give up.
StageResult deploy_stage(Call& call, const Order& order) {
  auto code = roll_out_commit(call, order);
  if (!code.ok() && code.error().code == core::Errc::rejected) {
    const auto first = std::exchange(code, roll_out_commit(call, order)).error();
    if (!code.ok() && code.error().detail != first.detail) return code.error();
  }
  if (!code.ok() || *code != 0) TRY(call.get("Error asking the servers", "/v1/jobs"));
  if (!code.ok() && may_pass(code.error())) return code.error();
  if (!code.ok()) return call.err(code.error().detail), Outcome::refused;
  return *code == 0 ? Outcome::deployed : *code == 2 ? Outcome::interrupted : Outcome::deploy_failed;
}

}  // namespace cli::git
