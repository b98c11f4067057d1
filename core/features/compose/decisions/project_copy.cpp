// SPDX-License-Identifier: MPL-2.0
#include "core/features/compose/decisions/project_copy.h"

#include <algorithm>
#include <format>
#include <set>

#include "core/base/text/ascii.h"
#include "core/base/text/join.h"
#include "core/container/options.h"
#include "core/features/compose/job/folders.h"
#include "core/features/compose/read/scalars.h"
#include "core/features/ingress/requested_routes.h"
#include "core/features/network/model/isolation.h"
#include "core/model/job/properties.h"

namespace core::compose {
namespace {

using Kind = container::Mount::Kind;

constexpr const char* kDataFromMeta = "compose_data_from";
constexpr const char* kForeignHostsMeta = "compose_foreign_hosts";  // of the original, in case that goes

template <class Visit>
void each_service(model::Job& job, Visit visit) {
  for (auto& group : job.groups) {
    for (auto& service : group.services) visit(group.name, service);
    for (auto& task : group.tasks)
      for (auto& service : task.services) visit(task.name, service);
  }
}

// The hosts that the job's routes name, and its TCP ports.
std::set<std::string> claims_of(const model::Job& job) {
  std::set<std::string> out;
  for (const auto& url : ingress::urls_of(job)) {
    const auto rest = url.substr(url.find("//") + 2);
    out.insert(ascii::lower(rest.substr(0, rest.find('/'))));
  }
  return out;
}

void remove_routes(model::Service& service) {
  service.ingress.clear();
  for (auto* tags : {&service.tags, &service.canary_tags})
    std::erase_if(*tags, [](const std::string& tag) { return tag.starts_with("traefik."); });
}

std::set<std::string> claims_of_service(model::Job job, const std::string& name) {
  each_service(job, [&](const std::string&, model::Service& other) {
    if (other.name != name) remove_routes(other);
  });
  return claims_of(job);
}

// The paths of the node and the volumes of its engine that the task's container mounts.
std::vector<container::Mount> outside_mounts(const model::Task& task) {
  auto options = container::read_options(container::config_text(task), true);
  if (!options.ok()) return {};  // no container
  auto& out = options->spec.mounts;
  std::erase_if(out, [](const auto& mount) { return mount.kind == Kind::tmpfs || mount.source.empty(); });
  for (auto& mount : out)
    if (mount.kind == Kind::bind) mount.source = cleaned_path(mount.source);
  return std::move(out);
}

std::vector<container::Mount> outside_mounts(const model::Job& job) {
  std::vector<container::Mount> out;
  for (const auto& group : job.groups)
    for (const auto& task : group.tasks) out.append_range(outside_mounts(task));
  return out;
}

// An agent that watches the whole node has no data there.
bool may_have_data(const container::Mount& mount) { return mount.source != "/" || !mount.has("ro"); }
bool is_of_node(const container::Mount& mount) {
  return mount.kind == Kind::bind && mount.source.starts_with('/');
}

// Volumes of the engine with two names may have one device, such as a share of an NFS server.
bool share_files(const container::Mount& a, const container::Mount& b) {
  if (a.kind != b.kind) return false;
  if (a.kind == Kind::bind)
    return drafting::is_below(a.source, b.source) || drafting::is_below(b.source, a.source);
  const bool in_memory = a.volume_options.contains("type") && a.volume_options.at("type") == "tmpfs";
  return a.source == b.source ||
         (a.volume_options.contains("device") && a.volume_options == b.volume_options && !in_memory);
}

Status check_outside_mounts(const std::string& source, const model::Job& original, const model::Job& job) {
  const auto theirs = outside_mounts(original);
  for (const auto& mount : outside_mounts(job))
    for (const auto& other : theirs)
      if (!mount.has("ro") && share_files(mount, other) && may_have_data(other))
        return Error{
            Errc::rejected,
            std::format("The project would write to {} of {} itself, and not to a copy; mount something "
                        "else at {}, or make that mount read-only",
                        quoted(mount.source), source, mount.target)};
  return ok_status();
}

// Another path may be a link to one of these.
void protect_paths(const std::string& paths, model::Job& job) {
  const auto writes_to_node = [](const auto& mount) { return is_of_node(mount) && !mount.has("ro"); };
  const auto heeds_them = model::node_level_constraint(kLevel7);
  for (auto& group : job.groups)
    for (auto& task : group.tasks) {
      if (std::ranges::none_of(outside_mounts(task), writes_to_node)) continue;
      task.meta[model::kProtectedPathsMeta] = paths;
      if (!std::ranges::contains(group.constraints, heeds_them)) group.constraints.push_back(heeds_them);
    }
}

void protect_paths_of(const model::Job& original, model::Job& job) {
  std::set<std::string> paths;
  for (const auto& mount : outside_mounts(original))
    if (is_of_node(mount) && may_have_data(mount)) paths.insert(mount.source);
  if (!paths.empty()) protect_paths(to_json(std::vector(std::from_range, paths)), job);
}

}  // namespace

void keep_protected_paths(const model::Job& registered, model::Job& job) {
  for (const auto& group : registered.groups)
    for (const auto& task : group.tasks)
      if (const auto paths = task.meta.find(model::kProtectedPathsMeta); paths != task.meta.end())
        return protect_paths(paths->second, job);
}

Status prevent_shared_writes(const model::Job& original, model::Job& job) {
  for (const auto& group : job.groups)
    for (const auto& [label, request] : group.volumes)
      for (const auto& theirs : original.groups)
        for (const auto& [other_label, other] : theirs.volumes)
          if (!request.read_only && other.source == request.source)
            return Error{Errc::rejected, "The project would write to volume " + quoted(request.source) +
                                             " of " + original.id.text +
                                             " itself, and not to a copy; remove its `name` or `external`"};
  TRY(check_outside_mounts(original.id.text, original, job));
  protect_paths_of(original, job);
  return ok_status();
}

std::string copied_project(const model::Job& job) {
  const auto found = job.meta.find(kDataFromMeta);
  return found == job.meta.end() ? "" : found->second;
}

Result<std::vector<std::string>> make_copy_of(const std::string& source, const model::Job* original,
                                              const model::Job* registered, model::Job& job) {
  if (original != nullptr) TRY(prevent_shared_writes(*original, job));
  if (original == nullptr && registered != nullptr) keep_protected_paths(*registered, job);
  // Only the volumes of the original are left. It has probably had the files of this new copy.
  if (original == nullptr && registered == nullptr) TRY(check_outside_mounts(source, job, job));
  std::set<std::string> said;
  job.meta[kDataFromMeta] = source;
  for (auto& group : job.groups)
    for (auto& [label, request] : group.volumes)
      if (request.create && std::exchange(request.create->backup, std::nullopt))
        said.insert("Volume " + request.source + " gets no backups, because the project is a copy of " +
                    source + ".");
  auto taken = original != nullptr ? claims_of(*original) : std::set<std::string>();
  if (registered != nullptr && registered->meta.contains(kForeignHostsMeta))
    for (const auto host : ascii::fields(registered->meta.at(kForeignHostsMeta), ",")) taken.emplace(host);
  else if (original == nullptr)
    taken = claims_of(job);
  job.meta[kForeignHostsMeta] = join(taken, ",");
  each_service(job, [&](const std::string& name, model::Service& service) {
    if (std::ranges::none_of(claims_of_service(job, service.name),
                             [&](const std::string& claim) { return taken.contains(claim); }))
      return;
    remove_routes(service);
    said.insert("Service " + name + " gets no visitors, because its domain belongs to " + source +
                "; give it another.");
  });
  return std::vector(said.begin(), said.end());
}

std::string name_of_copy(const std::string& volume, const std::string& source, const std::string& project) {
  return volume.starts_with(source + "_") ? project + volume.substr(source.size()) : "";
}

}  // namespace core::compose
