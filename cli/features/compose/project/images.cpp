// SPDX-License-Identifier: MPL-2.0
#include "cli/features/compose/project/images.h"

#include <algorithm>
#include <format>

#include "cli/common/progress.h"
#include "cli/features/compose/project/requests.h"
#include "cli/features/images/build.h"
#include "core/base/text/join.h"
#include "core/features/compose/decisions/image_search.h"
#include "core/features/compose/job/progress.h"
#include "core/features/compose/job/schedule.h"
#include "core/features/images/model/lookup.h"
#include "core/oci/manifest.h"
#include "net/secure/keys.h"

namespace cli::project {
namespace {

using core::compose::ServiceImage;
using core::compose::ServiceImages;
using core::compose::Translation;
using core::model::ImageLookupState;

constexpr core::Duration kLookupInterval = std::chrono::milliseconds(100);
constexpr core::Duration kSilentLookup = std::chrono::seconds(5);

struct PlannedUpdates {
  std::map<std::string, core::model::DesiredUpdates> groups;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("DesiredTGUpdates", &PlannedUpdates::groups);
  }
};

std::string pins_path(const std::string& project) { return "compose/" + project + "/images"; }

// Empty if the token may not read variables. Only the images that the job records are known then.
core::Result<ServiceImages> read_pins(const Call& call, const std::string& project) {
  TRY(const auto items, read_variable(call, "Error reading the project's images", pins_path(project)));
  ServiceImages out;
  for (const auto& [service, text] : items)
    if (auto image = core::from_json<ServiceImage>(text);
        image.ok() && (image->digest.empty() || core::oci::is_digest(image->digest)))
      out[service] = std::move(*image);
  return out;
}

// REQUIRES: the job has the service.
std::pair<const core::model::TaskGroup*, const core::model::Task*> find_service(const core::model::Job& job,
                                                                                const std::string& service) {
  for (const auto& group : job.groups)
    for (const auto& task : group.tasks)
      if (task.name == service) return {&group, &task};
  UNREACHABLE();
}

// Polls one lookup until it is done.
core::Result<ImageLookupState> look_up_once(const Call& call, core::model::ImageLookup asked, bool quiet) {
  constexpr auto kFailing = "cannot look up the image";
  asked.id = net::secure::random_uuid();
  ImageLookupState state;
  std::string said;
  const auto began = call.context.now();
  const auto awaited = "the lookup of image " + asked.image;
  const auto poll = [&]() -> core::Result<bool> {
    TRY(const auto reply, ask_aloud(call, awaited, [&](const Call& one) {
          return one.put(kFailing, "/v1/images/lookup", core::to_json(asked));
        }));
    TRY(state, call.shown<ImageLookupState>(kFailing, reply.body.root()));
    asked.nodes = {state.node};
    if (!quiet && !state.progress.empty() && std::exchange(said, state.progress) != state.progress)
      call.err("==> " + state.node_name + ": " + said);
    if (!state.done && said.empty() && call.context.now() - began > kSilentLookup) {
      said = "Waiting for " + awaited + " on node " + state.node_name;
      call.err("==> " + said);
    }
    return state.done;
  };
  TRY(poll_eagerly(kLookupInterval, poll));
  if (!state.facts.digest.empty() && !core::oci::is_digest(state.facts.digest))
    state.error = "its digest is not valid";
  return state;
}

core::Result<ImageLookupState> look_up(const Call& call, core::model::ImageLookup asked, bool quiet) {
  for (core::compose::ImageSearch search(std::move(asked));;)
    if (auto found = search.take(look_up_once(call, search.request(), quiet))) return std::move(*found);
}

// A service may run the image that another one builds.
bool is_built(const core::compose::Project& project, const std::string& image) {
  return std::ranges::any_of(project.root["services"].children, [&](const core::compose::Node& service) {
    return !service["build"].is_null() && image_of(project, service) == image &&
           (service["pull_policy"].text != "always" || service["image"].is_null());
  });
}

// The groups that get new containers.
core::Result<std::set<std::string>> replaced_groups(const Call& call, const Translation& draft) {
  TRY(const auto reply, plan_of(call, as_job_file(call, draft)));
  TRY(const auto plan,
      call.shown<PlannedUpdates>("Error during plan", reply.body.root().find("Annotations").value));
  std::set<std::string> out;
  for (const auto& [group, updates] : plan.groups)
    if (updates.destructive + updates.canary > 0) out.insert(group);
  return out;
}

}  // namespace

Pinning::Pinning(const Call& call, const core::compose::Project& project,
                 const std::optional<core::model::Job>& registered, Options options)
    : call_(call),
      project_(project),
      registered_(registered && is_from_compose(*registered) ? &*registered : nullptr),
      options_(std::move(options)),
      images_(core::compose::images_in(registered_)),
      stored_(read_pins(call, project.name)),
      pins_(stored_.ok() ? *stored_ : ServiceImages()) {}

core::Result<Translation> Pinning::translate() const {
  if (!stored_.ok()) return stored_.error();
  return job_of(call_, project_, true, options_.one_off, images_);
}

core::Result<ServiceImage> Pinning::find(const Translation& draft, const std::string& service, bool refresh) {
  const auto& written = project_.root["services"][service];
  const auto fault = [&](const std::string& why) {
    return core::Error{core::Errc::rejected,
                       core::compose::fault_at(written.place, "services." + service + ".image", why).detail};
  };
  ServiceImage image{image_of(project_, written)};
  if (!pushed_.contains(image.name)) {
    TRY(auto digest, image::pushed_digest(call_, image.name));
    pushed_[image.name] = std::move(digest);
  }
  image.pushed = pushed_.at(image.name);
  refresh = refresh && image.pushed.empty();
  if (!refresh || refreshed_.contains(image.name))
    if (auto known = choose_image(service, image, refresh ? ServiceImages() : images_.known, pins_))
      return std::move(*known);
  if (options_.dry_run && options_.builds && image.pushed.empty() && is_built(project_, image.name))
    return image;

  const auto [group, task] = find_service(draft.job, service);
  const auto state = look_up(call_,
                             {.id = "",
                              .image = image.name,
                              .driver = task->driver,
                              .refresh = refresh,
                              .nodes = draft.nodes.at(group->name)},
                             options_.quiet);
  // A token that may only plan cannot look images up, which says nothing about the real run.
  if (!state.ok() && state.error().code == core::Errc::denied) options_.foresees = false;
  if (!state.ok()) return fault(state.error().detail);
  if (state->node.empty()) return fault("no node can look it up");
  image.digest = state->facts.digest;
  image.volumes = state->facts.volumes;
  // Podman would not fill a host volume from the image.
  if (task->driver == "podman") {
    for (const auto& path : unsaved_paths(*task, image))
      call_.err("Warning: " + fault("with Podman its VOLUME " + path +
                                    " ends when the container is replaced; mount a named volume there")
                                  .detail);
    image.volumes.clear();
  }
  pins_[service] = image;
  if (refresh) note_pull(image, pins_), refreshed_.insert(image.name);
  return image;
}

core::Status Pinning::settle_one(const Translation& draft, const std::string& service) {
  const auto found = find(draft, service, project_.root["services"][service]["pull_policy"].text == "always");
  const auto& group = *find_service(draft.job, service).first;
  if (!found.ok() && (!options_.dry_run || options_.foresees) &&
      (group.count != 0 || core::compose::is_scheduled(group)))
    return found.error();
  if (!found.ok()) {
    call_.err("Warning: " + found.error().detail);
  } else {
    pins_[service] = images_.known[service] = *found;
    images_.legacy.erase(service);
  }
  return core::ok_status();
}

core::Result<bool> Pinning::settle(const Translation& draft, const Services& services) {
  const auto legacy = images_.legacy;
  std::set<std::string> replaced;
  if (!legacy.empty() && !options_.one_off) {
    TRY(replaced, replaced_groups(call_, draft));
  }
  for (const auto& group : draft.job.groups) {
    if (!core::compose::has_service(group, services)) continue;
    for (const auto& task : group.tasks) {
      const bool pulled = !options_.one_off && pins_.contains(task.name) && pins_.at(task.name).pending;
      if (!legacy.contains(task.name) || replaced.contains(group.name) || pulled)
        TRY(settle_one(draft, task.name));
    }
  }
  return !images_.legacy.empty() && images_.legacy.size() < legacy.size();
}

core::Status Pinning::confirm_losses(const Services& services) const {
  auto unpinned = images_.legacy;
  std::erase_if(unpinned, [&](const std::string& name) { return !services.contains(name); });
  if (!unpinned.empty())
    call_.err(
        fitted(std::format("Warning: as in release 0.4, these services have no pinned image, and lose what "
                           "they write to its VOLUMEs: {}. Save such files with 'nomad compose cp'. To pin "
                           "them, run 'nomad compose up --force-recreate'.",
                           core::join(unpinned, ", ")),
               call_.context.columns));
  std::string commands;
  if (registered_ == nullptr || registered_->stop) return core::ok_status();
  for (const auto& group : registered_->groups)
    for (const auto& task : group.tasks) {
      if (group.count == 0 || core::compose::recorded_image(task) || !images_.known.contains(task.name))
        continue;
      for (const auto& path : unsaved_paths(task, images_.known.at(task.name)))
        commands += std::format("\n  nomad compose cp -a {}:{} FOLDER", task.name, path);
    }
  if (commands.empty()) return core::ok_status();
  call_.err(
      "Warning: containers are replaced that have no volume at these paths yet, and lose what they have "
      "written there. To save it beforehand:" +
      commands);
  if (options_.asks && !options_.dry_run && unless_confirmed(call_.context, "Replace them now?", "Cancelled"))
    return core::Error{core::Errc::rejected, "Nothing was changed."};
  return core::ok_status();
}

core::Status Pinning::pull(const Translation& draft, const std::string& service) {
  TRY(const auto image, find(draft, service, true));
  if (image.pushed.empty()) (pins_[service] = image).pending = true;
  return core::ok_status();
}

// Reads the variable again before writing, since other users may have changed the pins of other services
// meanwhile.
core::Status Pinning::store() const {
  ServiceImages current;
  for (const auto& [service, pin] : pins_) {
    const auto before = stored_->find(service);
    if (!pin.pushed.empty() || (before != stored_->end() && core::same_fields(before->second, pin))) continue;
    current[service] = pin;
  }
  if (current.empty()) return core::ok_status();
  TRY(auto others, read_pins(call_, project_.name));
  current.merge(others);
  VariableItems items;
  for (const auto& [service, pin] : current) items[service] = core::to_compact_json(pin);
  return store_variable(call_, "Error storing the project's images", pins_path(project_.name),
                        std::move(items));
}

}  // namespace cli::project
