// SPDX-License-Identifier: MPL-2.0
// `compose config` and `compose convert`, which also work without a cluster.
#include <algorithm>
#include <fstream>
#include <set>

#include "cli/features/compose/commands.h"
#include "cli/features/compose/schedules.h"
#include "cli/features/compose/up.h"
#include "core/base/digests/digest.h"
#include "core/base/text/ascii.h"
#include "core/features/compose/read/print.h"

namespace cli::compose {
namespace {

core::Result<int> deliver(const Call& call, const std::string& text) {
  if (!call.has("output")) return call.context.ui.raw(text), 0;
  std::ofstream file(call.text("output"), std::ios::trunc);
  file << text;
  file.close();
  if (!file) return core::Error{core::Errc::io, "cannot write " + call.text("output")};
  return 0;
}

template <class Lines>
std::string one_in_each_line(const Lines& lines) {
  std::string out;
  for (const auto& line : lines) out += line + "\n";
  return out;
}

std::string variables_text(const Call& call, const core::compose::Project& project) {
  using Kind = core::compose::Node::Kind;
  std::map<std::string, core::compose::VariableUse> uses;
  for (const auto& use : project.uses) {
    auto& known = uses.try_emplace(use.name, use).first->second;
    known.required |= use.required;
    if (known.default_value.empty()) known.default_value = use.default_value;
    if (known.alternate_value.empty()) known.alternate_value = use.alternate_value;
  }
  std::vector<Row> rows{{"NAME", "REQUIRED", "DEFAULT VALUE", "ALTERNATE VALUE"}};
  auto object = typed_value(Kind::map);
  for (const auto& [name, use] : uses) {
    rows.push_back({name, use.required ? "true" : "false", use.default_value, use.alternate_value});
    auto& member = object.set(name, typed_value(Kind::map));
    member.set_text("Name", name);
    member.set_text("DefaultValue", use.default_value);
    member.set_text("PresenceValue", use.alternate_value);
    member.set_flag("Required", use.required);
  }
  return (call.text("format") == "json" ? core::compose::node_json(object) : table(std::move(rows), "")) +
         "\n";
}

// The output for flags such as -services, which print a list instead of the whole project. Unset without such
// a flag.
std::optional<std::string> listing(const Call& call, const core::compose::Project& project) {
  const auto& services = project.root["services"].children;
  std::vector<std::string> lines;
  for (const auto* section : {"services", "volumes", "networks", "models"})
    if (call.has(section)) {
      for (const auto& member : project.root[section].children) lines.push_back(member.key);
      return one_in_each_line(lines);
    }
  if (call.has("variables")) return variables_text(call, project);
  if (call.has("profiles")) {
    std::set<std::string> profiles;
    for (const auto* some : {&services, &project.inactive.children})
      for (const auto& service : *some)
        for (const auto& profile : service["profiles"].children) profiles.insert(profile.text);
    return one_in_each_line(profiles);
  }
  if (call.has("images"))
    for (const auto& service : services) lines.push_back(project::image_of(project, service));
  else if (call.has("hash"))
    for (const auto& service : services)
      lines.push_back(service.key + " " + core::to_hex(core::digest({core::compose::node_json(service)})));
  else if (call.has("environment"))
    for (const auto& [name, variable] : project.variables) lines.push_back(name + "=" + variable.value);
  else
    return std::nullopt;
  return one_in_each_line(lines);
}

}  // namespace

core::Result<int> config(Call& call) {
  using Keep = core::compose::ReadOptions::Keep;
  const auto format = call.text("format");
  if (!format.empty() && format != "yaml" && format != "json")
    return call.misused("-format must be yaml or json");
  TRY(auto options, read_options(call));
  options.services = call.words;
  options.keep = Keep::named_and_needed;
  if (const auto hashed = call.text("hash"); !hashed.empty() && hashed != "*") {
    for (const auto name : core::ascii::fields(hashed, ",")) options.services.emplace_back(name);
    options.keep = Keep::named;
  }
  options.interpolate = !call.has("no-interpolate") && !call.has("variables");
  options.normalize = !call.has("no-normalize");
  options.resolve_paths = !call.has("no-path-resolution");
  options.resolve_env_files = !call.has("no-env-resolution");
  options.check = !call.has("no-consistency");
  TRY(const auto read, core::compose::read_project(options, project::LocalFiles()));
  print_warnings(call, read.warnings);
  if (call.has("quiet")) return 0;
  if (const auto listed = listing(call, read)) return deliver(call, *listed);
  return deliver(call, format == "json" ? core::compose::config_json(read, options.interpolate)
                                        : core::compose::config_yaml(read, options.interpolate));
}

core::Result<int> convert(Call& call) {
  TRY(auto options, read_options(call));
  if (call.has("schedule") && !call.words.empty()) return call.misused("-schedule names the only service");
  const auto scheduled = call.text("schedule");
  options.services = call.has("schedule") ? std::vector{scheduled} : call.words;
  options.keep = core::compose::ReadOptions::Keep::named_and_needed;
  const project::LocalFiles files;
  TRY(project::add_stored_env(call, options, files, project::EnvUse::offline));
  TRY(const auto read, core::compose::read_project(options, files));
  const auto registered = registered_job(call, read.name);
  const bool known = registered.ok() && *registered && is_from_compose(**registered);
  TRY(auto translation, known ? job_for_cluster(call, options, files) : project::job_of(call, read, false));
  if (!known)
    translation.warnings.push_back(
        std::string(registered.ok() ? "the cluster does not have the project"
                                    : "the cluster cannot be asked for the project") +
        ", so this job has no pinned tags and no volumes for the VOLUMEs of images. Do not run it over a "
        "project of 'compose up', whose services would lose these volumes");
  if (!options.stored.empty())
    translation.warnings.emplace_back(
        "'nomad job run' of this text does not read the project's stored values; it needs them in the shell "
        "or in the env files that the text names");
  print_warnings(call, translation.warnings);
  const auto all = core::compose::scheduled_services(translation.job);
  if (call.has("schedule")) {
    if (!all.contains(scheduled))
      return core::invalid("service " + core::quoted(scheduled) + " has no x-schedule");
    const core::compose::OneOff one_off{.service = scheduled,
                                        .job_id = core::compose::schedule_job_id(read.name, scheduled),
                                        .scheduled = true};
    TRY(const auto periodic,
        project::job_of(call, read, known, one_off, core::compose::images_in(&translation.job)));
    return deliver(call, periodic.text);
  }
  for (const auto& service : all)
    print_warnings(call, {"this job does not run " + service + "; 'nomad compose convert --schedule " +
                          service + "' prints its periodic job"});
  return deliver(call, translation.text);
}

}  // namespace cli::compose
