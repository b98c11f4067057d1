// SPDX-License-Identifier: MPL-2.0
#include "core/features/compose/read/read.h"

#include <algorithm>
#include <set>

#include "core/base/text/ascii.h"
#include "core/features/compose/read/consistency.h"
#include "core/features/compose/read/defaults.h"
#include "core/features/compose/read/forms.h"
#include "core/features/compose/read/load.h"
#include "core/features/compose/read/scalars.h"
#include "core/features/compose/read/yaml.h"

namespace core::compose {
namespace {

std::string project_name_from(std::string_view text) {
  auto name = ascii::lower(text);
  std::erase_if(name,
                [](char c) { return (c < 'a' || c > 'z') && (c < '0' || c > '9') && c != '_' && c != '-'; });
  return name.erase(0, name.find_first_not_of("_-"));
}

// Moves the services for which `leaves` holds from one map to the other.
template <class Leaves>
void move_services(Node& from, Node& to, Leaves leaves) {
  const auto first = std::stable_partition(from.children.begin(), from.children.end(),
                                           [&](const Node& service) { return !leaves(service); });
  std::move(first, from.children.end(), std::back_inserter(to.children));
  from.children.erase(first, from.children.end());
}

void drop_unused_resources(Node& model) {
  std::set<std::pair<std::string, std::string>> used;
  for (const auto& service : model["services"].children) {
    for (const auto* section : {"networks", "models"})
      for (const auto& use : service[section].children) used.emplace(section, use.key);
    for (const auto* section : {"secrets", "configs"})
      for (const auto& use : service[section].children) used.emplace(section, use["source"].text);
    for (const auto& use : service["build"]["secrets"].children) used.emplace("secrets", use["source"].text);
    for (const auto& mount : service["volumes"].children)
      if (mount["type"].text == "volume") used.emplace("volumes", mount["source"].text);
  }
  for (const auto* section : {"networks", "volumes", "secrets", "configs", "models"})
    if (auto* resources = model.find(section))
      std::erase_if(resources->children, [&](const Node& one) { return !used.contains({section, one.key}); });
}

// Adds the variables that `target` lacks.
void add_missing(Node& service, std::string_view key, const Variables& variables, const Place& place) {
  if (service[key].is_null()) service.set(key, Node::of(Node::Kind::map, "", place));
  auto& target = *service.find(key);
  std::set<std::string> known;
  for (const auto& member : target.children) known.insert(member.key);
  for (const auto& [name, variable] : variables) {
    if (known.contains(name)) continue;
    auto& member = target.children.emplace_back(Node::of(Node::Kind::string, variable.value, place));
    member.key = name;
    member.source = variable.source;
    member.place.written = std::make_shared<const std::string>(variable.file);
  }
}

class ProjectReader {
 public:
  ProjectReader(const ReadOptions& options, const Files& files)
      : options_(options), files_(files), loader_(options, files, reading_) {
    reading_.keeps_variables = !options.interpolate;
    for (const auto& [name, value] : options.stored)
      if (!is_compose_setting(name)) stored_[name] = {value, Source::dot_env};
    expects_stored_ = !stored_.empty();
  }

  // Ignores the errors that stored values may cure. read() reports those that remain.
  Result<StoredDemand> demand() {
    expects_stored_ = true;
    TRY(find_files());
    TRY(find_name());
    reading_.looked_up.clear();
    auto root = add_stored().ok() ? loader_.load(out_.files, out_.directory, out_.variables, {}) : Node();
    if (auto* services = root.ok() ? root->find("services") : nullptr; services && options_.resolve_env_files)
      for (auto& service : services->children) (void)read_env_files(service);
    StoredDemand out{out_.name, out_.directory, passes_dot_env_, passes_dot_env_};
    for (const auto& name : reading_.looked_up) {
      if (is_compose_setting(name)) continue;
      out.has_variables = true;
      out.lacks_values = out.lacks_values || !out_.variables.contains(name);
    }
    return out;
  }

  Result<Project> read() {
    TRY(find_files());
    TRY(find_name());
    if (expects_stored_) TRY(add_stored());
    TRY(out_.root, loader_.load(out_.files, out_.directory, out_.variables, {}));
    auto& root = out_.root;
    if (root.children.empty()) return fault_at(root.place, "", "the Compose file is empty");
    root.set_text("name", out_.name);
    if (root["services"].is_null()) root.set("services", Node::of(Node::Kind::map, "", root.place));
    if (options_.normalize) normalize(root, out_.name);
    TRY(apply_profiles());
    if (options_.check && options_.interpolate) TRY(check_consistency(root, out_.inactive));
    if (options_.keep != ReadOptions::Keep::all && !options_.services.empty()) keep_named();
    if (options_.resolve_env_files && options_.interpolate)
      for (auto& service : root.find("services")->children) {
        TRY(read_env_files(service));
        TRY(read_label_files(service));
      }
    if (!options_.all_resources && options_.interpolate) drop_unused_resources(root);
    tidy(root, file_rule());
    tidy(out_.inactive, *file_rule().member("services"));
    out_.warnings = std::move(reading_.warnings);
    out_.uses = std::move(reading_.uses);
    return std::move(out_);
  }

 private:
  std::string setting(std::string_view name) const {
    const auto found = out_.variables.find(name);
    return found == out_.variables.end() ? "" : found->second.value;
  }
  std::string absolute(std::string_view path) const {
    return path == "-" ? "-" : joined_path(options_.working_directory, path);
  }

  std::string directory() const {
    if (!options_.project_directory.empty()) return absolute(options_.project_directory);
    for (const auto& file : out_.files)
      if (file != "-") return parent_path(file);
    return options_.working_directory;
  }

  // The files may refer to stored values. Then this is a first, silent reading, which add_stored() repeats.
  Status read_dot_env(const std::vector<std::string>& paths) {
    if (!expects_stored_) return loader_.add_dot_env(paths, {}, out_.variables);
    dot_envs_.push_back(paths);
    Reading silent;
    silent.tolerates_unset = true;
    return Loader(options_, files_, silent).add_dot_env(paths, {}, out_.variables);
  }

  // The stored values belong to the project's name, so the settings that have led to it stay as they are.
  Status add_stored() {
    std::erase_if(out_.variables, [](const auto& one) {
      return one.second.source != Source::shell && !is_compose_setting(one.first);
    });
    if (options_.stored_first) out_.variables.insert(stored_.begin(), stored_.end());
    for (const auto& paths : dot_envs_) TRY(loader_.add_dot_env(paths, {}, out_.variables, &stored_));
    out_.variables.insert(stored_.begin(), stored_.end());
    return ok_status();
  }

  Status read_usual_dot_env() {
    const auto path = joined_path(directory(), ".env");
    const auto off = setting("COMPOSE_DISABLE_ENV_FILE");
    if (off == "1" || parse_flag(off).value_or(false) || files_.entry(path) != Files::Entry::file)
      return ok_status();
    return read_dot_env({path});
  }

  // Adds to the project's files the first of `names` that exists in `folder`.
  bool add_first_of(const std::string& folder, std::initializer_list<std::string_view> names) {
    const auto before = out_.files.size();
    for (const auto name : names) {
      const auto path = joined_path(folder, name);
      if (files_.entry(path) == Files::Entry::absent) continue;
      if (out_.files.size() == before)
        out_.files.push_back(path);
      else
        reading_.warnings.push_back(loader_.shown(path) + ": not read, because " +
                                    loader_.shown(out_.files.back()) + " comes first");
    }
    return out_.files.size() > before;
  }

  Status search_files() {
    for (auto folder = directory();; folder = parent_path(folder)) {
      if (add_first_of(folder,
                       {"compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml"})) {
        add_first_of(folder, {"compose.override.yml", "compose.override.yaml", "docker-compose.override.yml",
                              "docker-compose.override.yaml"});
        return ok_status();
      }
      if (folder == "/")
        return Error{Errc::not_found, "there is no compose.yaml or docker-compose.yml in " + directory() +
                                          " or above it; name a file with -f"};
    }
  }

  // A `.env` in the working directory can name the Compose files. The `.env` next to the first Compose file
  // then adds further variables.
  Status find_files() {
    for (const auto& [name, value] : options_.environment) out_.variables[name] = {value, Source::shell};
    out_.variables.try_emplace("PWD", Variable{options_.working_directory, Source::shell});
    for (const auto& file : options_.files) out_.files.push_back(absolute(file));
    std::vector<std::string> env_files;
    for (const auto& file : options_.env_files) env_files.push_back(absolute(file));
    if (const auto listed = setting("COMPOSE_ENV_FILES"); env_files.empty())
      for (const auto file : ascii::fields(listed, ",")) env_files.push_back(absolute(file));
    const auto first_directory = directory();
    TRY(env_files.empty() ? read_usual_dot_env() : read_dot_env(env_files));
    const auto listed = setting("COMPOSE_FILE"), separator = setting("COMPOSE_PATH_SEPARATOR");
    if (out_.files.empty())
      for (const auto file : ascii::fields(listed, separator.empty() ? ":" : separator))
        out_.files.push_back(absolute(file));
    if (out_.files.empty()) TRY(search_files());
    out_.directory = directory();
    return env_files.empty() && out_.directory != first_directory ? read_usual_dot_env() : ok_status();
  }

  Status find_name() {
    out_.name = options_.name.empty() ? setting("COMPOSE_PROJECT_NAME") : options_.name;
    TRY(check_project_name(out_.name));
    if (out_.name.empty()) {
      TRY(const auto written, loader_.written_name(out_.files));
      TRY(const auto name,
          interpolate_text(written.text, lookup_in(out_.variables), written.place, "name", reading_));
      out_.named_after_folder = written.is_null();
      out_.named_by_file = !written.is_null();
      out_.name = written.is_null() ? name_after_folder(out_.directory) : project_name_from(name.value);
    }
    if (out_.name.empty())
      return invalid("the project has no usable name; give it one with -p, or with `name` in the file");
    out_.variables["COMPOSE_PROJECT_NAME"] = {out_.name, Source::file};
    return ok_status();
  }

  Status apply_profiles() {
    auto& services = *out_.root.find("services");
    std::set<std::string> active(options_.profiles.begin(), options_.profiles.end());
    if (const auto listed = setting("COMPOSE_PROFILES"); active.empty())
      for (const auto profile : ascii::fields(listed, ", ")) active.emplace(profile);
    const auto inactive = [&](const Node& service) {
      const auto& profiles = service["profiles"].children;
      return !profiles.empty() && !active.contains("*") &&
             std::none_of(profiles.begin(), profiles.end(),
                          [&](const Node& one) { return active.contains(one.text); });
    };
    std::set<std::string> implied;
    for (const auto& name : options_.services) {
      if (services.find(name) == nullptr) return invalid("no such service: " + name);
      if (inactive(services[name]))
        for (const auto& profile : services[name]["profiles"].children) implied.insert(profile.text);
    }
    active.merge(implied);
    out_.inactive = Node::of(Node::Kind::map, "", services.place);
    move_services(services, out_.inactive, inactive);
    return ok_status();
  }

  void keep_named() {
    auto& services = *out_.root.find("services");
    std::set<std::string> kept;
    for (auto wanted = options_.services; !wanted.empty();) {
      const auto name = std::move(wanted.back());
      wanted.pop_back();
      if (services.find(name) == nullptr || !kept.insert(name).second) continue;
      if (options_.keep == ReadOptions::Keep::named_and_needed)
        for (const auto& dependency : services[name]["depends_on"].children) wanted.push_back(dependency.key);
    }
    move_services(services, out_.inactive, [&](const Node& service) { return !kept.contains(service.key); });
    for (auto& service : services.children)
      if (auto* needs = service.find("depends_on"))
        std::erase_if(needs->children,
                      [&](const Node& dependency) { return !kept.contains(dependency.key); });
  }

  Status assign_stored(const std::string& path, const Mention& mention, Variables& out) {
    for (const auto& [name, variable] : stored_) {
      TRY(reading_.spend(1, name.size() + variable.value.size(), mention.place, mention.path));
      out[name] = {variable.value, Source::env_file, path};
    }
    return ok_status();
  }

  Status read_env_files(Node& service) {
    const auto listed = service.take("env_file");
    if (listed.children.empty()) return ok_status();
    Variables own, found;
    for (const auto& variable : service["environment"].children)
      if (!variable.is_null()) own[variable.key] = {variable.text, variable.source};
    const auto in_project = lookup_in(out_.variables), in_service = lookup_in(own);
    const Lookup outer = [&](std::string_view name) {
      const auto* variable = in_project(name);
      return variable != nullptr ? variable : in_service(name);
    };
    for (const auto& file : listed.children) {
      const auto path = joined_path(out_.directory, file["path"].text);
      const Mention mention{file.place, "services." + service.key + ".env_file"};
      const bool is_dot_env = path == joined_path(out_.directory, ".env");
      passes_dot_env_ = passes_dot_env_ || is_dot_env;
      if (is_dot_env) TRY(assign_stored(path, mention, found));
      const bool required =
          file["required"].is_true() && (!is_dot_env || (stored_.empty() && !options_.stored_first));
      if (!required && files_.entry(path) == Files::Entry::absent) continue;
      TRY(loader_.load_env_file(path, Source::env_file, file["format"].text == "raw", mention, outer, found));
      if (is_dot_env && options_.stored_first) TRY(assign_stored(path, mention, found));
    }
    add_missing(service, "environment", found, listed.place);
    return ok_status();
  }

  Status read_label_files(Node& service) {
    const auto listed = service["label_file"];
    const Variables none;
    Variables found;
    for (const auto& file : listed.children)
      TRY(loader_.load_env_file(joined_path(out_.directory, file.text), Source::file, false,
                                {file.place, "services." + service.key + ".label_file"}, lookup_in(none),
                                found));
    if (!found.empty()) add_missing(service, "labels", found, listed.place);
    return ok_status();
  }

  const ReadOptions& options_;
  const Files& files_;
  Reading reading_;
  Loader loader_;
  Project out_;
  Variables stored_;
  bool expects_stored_ = false;
  std::vector<std::vector<std::string>> dot_envs_;  // the arguments of read_dot_env()
  bool passes_dot_env_ = false;                     // an `env_file` names the project's `.env`
};

}  // namespace

Result<Project> read_project(const ReadOptions& options, const Files& files) {
  TRY(auto project, ProjectReader(options, files).read());
  if (options.adapt) options.adapt(project);
  return project;
}

Result<StoredDemand> stored_demand(ReadOptions options, const Files& files) {
  options.stored.clear();
  return ProjectReader(options, files).demand();
}

bool looks_like_compose(std::string_view text) {
  Reading reading;
  const auto documents = parse_yaml(text, "", reading);
  if (documents.ok())
    return std::any_of(documents->begin(), documents->end(), [](const Node& document) {
      return document.find("services") != nullptr || document.find("include") != nullptr;
    });
  // The text is not valid YAML. Guess from its lines, so that a broken Compose file gets a YAML error and not
  // an HCL error.
  const auto lines = ascii::split(text, '\n');
  const auto begins = [&](std::string_view word) {
    return std::any_of(lines.begin(), lines.end(),
                       [&](std::string_view line) { return line.starts_with(word); });
  };
  return begins("services:") && !begins("job ") && !begins("job\"");
}

Status check_project_name(const std::string& name) {
  if (name == project_name_from(name)) return ok_status();
  return invalid("invalid project name " + core::quoted(name) +
                 ": use lower-case letters, digits, - and _, and begin with a letter or a digit");
}

std::string name_after_folder(std::string_view directory) {
  return project_name_from(directory.substr(directory.rfind('/') + 1));
}

}  // namespace core::compose
