// SPDX-License-Identifier: MPL-2.0
#include "cli/features/compose/project/project.h"

#include <sys/stat.h>

#include <algorithm>
#include <filesystem>

#include "cli/features/compose/project/checkout_guard.h"
#include "cli/features/compose/project/docker_data.h"
#include "cli/features/compose/project/images.h"
#include "cli/features/compose/project/requests.h"
#include "cli/features/compose/project/seeds.h"
#include "cli/features/compose/project/stored_env.h"
#include "cli/features/compose/project/uploads.h"
#include "cli/features/images/push.h"
#include "core/features/compose/decisions/doubtful_orphans.h"
#include "core/features/compose/decisions/platform.h"
#include "core/features/compose/job/kept_meta.h"
#include "core/features/compose/job/schedule.h"
#include "core/features/compose/job_notes.h"
#include "core/features/compose/read/print.h"
#include "core/features/compose/read/scalars.h"
#include "core/model/node/node.h"

extern char** environ;

namespace cli::project {
namespace {

using core::compose::Node;
using core::compose::Project;

// The most nodes whose details are read, at one request each. In a larger cluster, only the job's plan shows
// that no node can run a service.
constexpr std::size_t kNodesAsked = 50;

struct KnownNode {
  std::string id, name, status, eligibility;
  std::map<std::string, std::string> attributes, meta;
  core::model::Drivers drivers;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &KnownNode::id);
    visit("Name", &KnownNode::name);
    visit("Status", &KnownNode::status);
    visit("SchedulingEligibility", &KnownNode::eligibility);
    visit("Attributes", &KnownNode::attributes);
    visit("Meta", &KnownNode::meta);
    visit("Drivers", &KnownNode::drivers);
  }
};

// Adds the cluster's nodes and volumes. Either stays unset if the token may not read it.
core::Status add_cluster_facts(const Call& call, core::compose::Facts& facts) {
  auto nodes = read_aloud<std::vector<KnownNode>>(call, "Error querying nodes", "/v1/nodes");
  if (!nodes.ok() && nodes.error().code == core::Errc::unavailable) return nodes.error();
  if (nodes.ok())
    std::erase_if(*nodes, [](const KnownNode& node) {
      return node.status != "ready" || node.eligibility != "eligible";
    });
  if (nodes.ok() && nodes->size() <= kNodesAsked) {
    facts.nodes.emplace();
    for (const auto& stub : *nodes) {
      TRY(auto node, call.read<KnownNode>("Error querying node", "/v1/node/" + path_id(stub.id)));
      facts.nodes->push_back({node.name, std::move(node.attributes), std::move(node.meta), node.id,
                              node.drivers["oci"].health_description});
    }
  }
  // Errors other than a denial are fatal: a volume that is wrongly assumed absent could be replaced by an
  // empty one.
  const auto volumes = host_volumes(call);
  if (!volumes.ok() && volumes.error().code != core::Errc::denied) return volumes.error();
  if (volumes.ok()) {
    facts.volumes.emplace();
    for (const auto& volume : *volumes) facts.volumes->insert(volume.name);
  }
  return core::ok_status();
}

image::Build build_of(const Project& project, const Node& service, const Builds& builds,
                      const core::compose::Facts& facts) {
  image::Build out{
      .name = image_of(project, service),
      .json = core::compose::node_json(service["build"]),
      .platform = build_platform(service, facts.nodes.value_or(std::vector<core::compose::NodeFacts>()),
                                 image::this_architecture())};
  for (const auto& use : service["build"]["secrets"].children) {
    const auto& secret = project.root["secrets"][use["source"].text];
    if (!secret["file"].is_null()) out.secret_files[secret.key] = secret["file"].text;
    if (!secret["content"].is_null()) out.secret_values[secret.key] = secret["content"].text;
  }
  out.pull = builds.pull;
  out.no_cache = builds.no_cache;
  out.quiet = builds.quiet;
  return out;
}

core::Status check_builds(const Call& call, const Project& project, const std::vector<const Node*>& services,
                          const Builds& builds, const core::compose::Facts& facts) {
  std::string refusals;
  std::set<std::string> warned;
  for (const auto* service : services) {
    const auto& written = (*service)["build"];
    const auto path = "services." + service->key + ".build";
    const auto build = build_of(project, *service, builds, facts);
    if (builds.what == Builds::Do::expect_pushed) {
      // A service with an `image` of its own may have it in a registry.
      TRY(const auto pushed, image::pushed_digest(call, build.name));
      if (pushed.empty() && (*service)["image"].is_null())
        return core::compose::fault_at(
            written.place, path,
            "the cluster has no image " + build.name + "; leave out --no-build, or use 'nomad image push'");
      continue;
    }
    for (const auto& fault : image::check_build(call, build)) {
      const auto& at = written[fault.key].is_null() ? written : written[fault.key];
      const auto text =
          core::compose::fault_at(at.place, fault.key.empty() ? path : path + "." + fault.key, fault.text)
              .detail;
      if (fault.refuses)
        refusals += text + "\n";
      else if (warned.insert(fault.text).second)
        call.err("Warning: " + text);
    }
  }
  return refusals.empty() ? core::ok_status() : core::invalid(refusals);
}

std::vector<const Node*> services_to_build(const Project& project, const Builds& builds) {
  std::vector<const Node*> services;
  for (const auto& service : project.root["services"].children)
    if (!service["build"].is_null() &&
        (service["pull_policy"].text != "always" || service["image"].is_null()) &&
        (builds.services.empty() ||
         std::count(builds.services.begin(), builds.services.end(), service.key) > 0))
      services.push_back(&service);
  return services;
}

// Each with the first service that has it. Services with the same `build` share one, also if their images
// have different names.
std::vector<std::pair<const Node*, image::Build>> distinct_builds(const Call& call, const Project& project,
                                                                  const std::vector<const Node*>& services,
                                                                  const Builds& builds,
                                                                  const core::compose::Facts& facts) {
  std::vector<std::pair<const Node*, image::Build>> out;
  std::map<std::string, std::size_t> by_name;
  for (const auto* service : services) {
    auto build = build_of(project, *service, builds, facts);
    const auto same = std::ranges::find_if(out, [&](const auto& one) {
      return one.second.json == build.json && one.second.platform == build.platform;
    });
    const auto at = static_cast<std::size_t>(same - out.begin());
    const auto [named, is_new] = by_name.emplace(build.name, at);
    if (named->second != at)
      call.err(fitted("Warning: the services " + out[named->second].first->key + " and " + service->key +
                          " build the image " + build.name +
                          " in different ways, and both get the last build; give each its own `image`",
                      call.context.columns));
    if (same == out.end())
      out.emplace_back(service, std::move(build));
    else if (is_new)
      same->second.further_names.push_back(build.name);
  }
  return out;
}

core::Result<core::compose::Translation> whole_job(Call& call, const Project& project, Purpose purpose) {
  TRY(const auto registered, registered_job(call, project.name));
  if (registered && !core::compose::scheduled_services(*registered).empty())
    return core::invalid(
        "The project has scheduled services, which are jobs of their own; use `nomad compose up`");
  Pinning pinning(call, project, registered, {.dry_run = purpose == Purpose::plan});
  TRY(const auto draft, pinning.translate());
  TRY(auto guard, CheckoutGuard::read(call, project, registered));
  const auto verdict = guard.check({&draft.job});
  if (!verdict.ok() && purpose == Purpose::run) return verdict.error();
  const auto orphans = verdict.ok() ? verdict->doubtful_orphans : core::compose::ServiceNames();
  // Check for errors before the build, because a push changes which image a name refers to.
  if (auto trial = draft; !orphans.empty()) TRY(keep_doubtful_orphans(*registered, orphans, trial));
  if (purpose == Purpose::run) {
    guard.remember(true);
    TRY(provide_images(call, project, {}));
  }
  TRY(pinning.settle(draft, selected_services(project)));
  TRY(pinning.confirm_losses(selected_services(project)));
  TRY(auto out, pinning.translate());
  if (registered) core::compose::carry_notes(*registered, out.job);
  if (purpose == Purpose::run) guard.note_origin(out.job);
  if (registered && !registered->stop) {
    for (auto& group : out.job.groups)
      if (const auto* old = registered->group(group.name)) core::compose::copy_kept_meta(*old, group);
    core::compose::print_kept_meta(out.job, out.text);
  }
  if (!verdict.ok())
    out.warnings.emplace_back(
        "'job run' refuses this file, because the cluster seems to have another project of the same name");
  if (!orphans.empty()) {
    TRY(keep_doubtful_orphans(*registered, orphans, out));
    out.warnings.push_back(core::compose::orphans_warning(project.name, orphans));
  }
  TRY(notice_docker_data(call, out, registered && !registered->stop ? &*registered : nullptr,
                         purpose == Purpose::run ? OnDockerData::warn : OnDockerData::tell));
  return out;
}

}  // namespace

LocalFiles::Entry LocalFiles::entry(const std::string& path) const {
  std::error_code problem;
  const auto status = std::filesystem::status(path, problem);
  return !std::filesystem::exists(status)        ? Entry::absent
         : std::filesystem::is_directory(status) ? Entry::directory
                                                 : Entry::file;
}

core::Result<std::string> LocalFiles::read(const std::string& path) const {
  if (const auto known = read_.find(path); known != read_.end()) return known->second;
  auto text = read_file(path);
  // The error of read_file() begins with the path.
  if (!text.ok()) return core::Error{text.error().code, text.error().detail.substr(path.size() + 2)};
  return read_[path] = std::move(*text);
}

core::Result<core::compose::ReadOptions> process_options() {
  std::error_code problem;
  core::compose::ReadOptions out{std::filesystem::current_path(problem).string()};
  if (problem) return core::Error{core::Errc::io, "cannot find the working directory: " + problem.message()};
  for (char** entry = environ; *entry != nullptr; ++entry)
    if (const std::string_view text(*entry); text.find('=') != std::string_view::npos)
      out.environment.emplace(text.substr(0, text.find('=')), text.substr(text.find('=') + 1));
  // The project is named after the folder as the user sees it, which may be a link.
  if (const auto seen = out.environment.find("PWD"); seen != out.environment.end() &&
                                                     seen->second.starts_with('/') &&
                                                     std::filesystem::equivalent(seen->second, ".", problem))
    out.working_directory = core::compose::cleaned_path(seen->second);
  return out;
}

std::set<std::string> selected_services(const Project& project) {
  std::set<std::string> out;
  for (const auto& service : project.root["services"].children) out.insert(service.key);
  return out;
}

std::string image_of(const Project& project, const Node& service) {
  return service["image"].text.empty() ? project.name + "-" + service.key : service["image"].text;
}

core::Result<core::compose::Translation> job_of(const Call& call, const Project& project, bool asks_cluster,
                                                std::optional<core::compose::OneOff> one_off,
                                                core::compose::ProjectImages images) {
  core::compose::Facts facts;
  facts.ns = call.api.names_namespace() ? call.api.name_space() : call.text("namespace");
  facts.one_off = std::move(one_off);
  facts.images = std::move(images);
  if (asks_cluster) TRY(add_cluster_facts(call, facts));
  for (const auto& path : core::compose::local_paths(project)) {
    facts.paths.emplace(path, read_local(path));
    if (struct stat file{}; ::stat(path.c_str(), &file) == 0) facts.owners[path] = {file.st_uid, file.st_gid};
  }
  TRY(auto out, core::compose::translate(project, facts));
  if (asks_cluster && !facts.paths.empty()) {
    TRY(const auto file, core::jobspec::parse_job_file(out.text, project.name));
    TRY(refer_to_large(call, file, "", out.attachments));
  }
  out.warnings.insert(out.warnings.begin(), project.warnings.begin(), project.warnings.end());
  return out;
}

core::Status provide_images(Call& call, const Project& project, const Builds& builds) {
  const auto services = services_to_build(project, builds);
  core::compose::Facts facts;
  if (!services.empty() && builds.what != Builds::Do::expect_pushed) TRY(add_cluster_facts(call, facts));
  TRY(check_builds(call, project, services, builds, facts));
  if (builds.what != Builds::Do::build) return core::ok_status();
  for (const auto& [service, build] : distinct_builds(call, project, services, builds, facts))
    if (const auto built = image::build_and_push(call, build); !built.ok())
      return core::compose::fault_at((*service)["build"].place, "services." + service->key + ".build",
                                     built.error().detail);
  return core::ok_status();
}

core::Result<std::vector<image::Build>> builds_of(const Call& call, const Project& project) {
  core::compose::Facts facts;
  TRY(add_cluster_facts(call, facts));
  std::vector<image::Build> out;
  for (auto& [service, build] : distinct_builds(call, project, services_to_build(project, {}), {}, facts))
    out.push_back(std::move(build));
  return out;
}

ReadJob as_job_file(const Call& call, core::compose::Translation translation) {
  ReadJob out;
  out.job = std::move(translation.job);
  out.warnings = std::move(translation.warnings);
  out.submission.source = std::move(translation.text);
  out.submission.format = "hcl2";
  out.columns = call.context.columns;
  out.attached = std::move(translation.attachments);
  return out;
}

core::Result<ReadJob> read_job_or_project(Call& call, Purpose purpose, Style style) {
  const auto path = call.word(0);
  auto given = file_options(call);
  if (auto text = read_file(path); text.ok()) given.text = std::move(*text);
  if (!given.text || !core::compose::looks_like_compose(*given.text)) {
    TRY(auto plain, read_job(path, given, style));
    if (purpose != Purpose::check) TRY(attach_files(call, plain, path));
    return plain;
  }
  if (!given.variables.empty() || !given.variable_files.empty() || given.hcl1)
    return call.misused(
        "-var, -var-file and -hcl1 are for job files; a Compose file takes its variables from the "
        "environment and from .env");
  TRY(auto options, process_options());
  options.files = {path};
  LocalFiles files;
  files.remember(path == "-" ? path : core::compose::joined_path(options.working_directory, path),
                 std::move(*given.text));
  TRY(const auto env,
      add_stored_env(call, options, files, purpose == Purpose::check ? EnvUse::offline : EnvUse::deploy));
  TRY(const auto project, core::compose::read_project(options, files));
  for (const auto& service : project.root["services"].children) {
    if (!core::compose::has_schedule(service)) continue;
    const auto fault = core::compose::fault_at(
        service["x-schedule"].place, "services." + service.key + ".x-schedule",
        "needs a periodic job beside the project's, which only `nomad compose up` registers");
    if (purpose != Purpose::check) return fault;
    call.err("Warning: " + fault.detail);
  }
  TRY(auto translation,
      purpose == Purpose::check ? job_of(call, project, false) : whole_job(call, project, purpose));
  if (env == EnvAccess::read) core::compose::note_stored_env(translation.job, !options.stored.empty());
  for (const char* ending : {".override.yml", ".override.yaml"}) {
    const auto other = std::filesystem::path(path).replace_extension().string() + ending;
    if (struct stat found{}; ::stat(other.c_str(), &found) == 0)
      translation.warnings.push_back(other + " is not read; `nomad compose up` reads it");
  }
  if (purpose != Purpose::check) TRY(settle_seeds(call, translation, {.refuses = purpose == Purpose::run}));
  return as_job_file(call, std::move(translation));
}

}  // namespace cli::project
