// SPDX-License-Identifier: MPL-2.0
#include "core/features/compose/read/load.h"

#include <algorithm>

#include "core/base/limits/compose_files.h"
#include "core/features/compose/read/defaults.h"
#include "core/features/compose/read/forms.h"
#include "core/features/compose/read/scalars.h"
#include "core/features/compose/read/yaml.h"

namespace core::compose {
namespace {

// Adds a step to a chain of `include` or `extends`.
Status enter_chain(std::vector<std::string>& chain, const std::string& step, const Mention& mention) {
  if (const auto first = std::find(chain.begin(), chain.end(), step); first != chain.end()) {
    std::string cycle;
    for (auto at = first; at != chain.end(); ++at) cycle += *at + " -> ";
    return fault_at(mention.place, mention.path, "this makes a cycle: " + cycle + step);
  }
  if (chain.size() >= limits::kComposeDepthMax)
    return fault_at(mention.place, mention.path,
                    "nested deeper than the limit of " + std::to_string(limits::kComposeDepthMax));
  chain.push_back(step);
  return ok_status();
}

}  // namespace

std::string Loader::shown(const std::string& path) const {
  if (path == "-") return "stdin";
  const auto prefix = options_.working_directory + "/";
  return path.starts_with(prefix) ? path.substr(prefix.size()) : path;
}

std::string Loader::home() const {
  const auto found = options_.environment.find("HOME");
  return found == options_.environment.end() ? "" : found->second;
}

Result<std::string> Loader::text_of(const std::string& path, const Mention& mention) {
  auto text = files_.read(path);
  if (!text.ok()) {
    const bool remote = path.find(":/") != std::string::npos || path.find("/git@") != std::string::npos;
    const auto what = "cannot read " + shown(path) + ": " +
                      (remote ? "only local files are read; download it first" : text.error().detail);
    return mention.place.file ? fault_at(mention.place, mention.path, what) : invalid(what);
  }
  TRY(reading_.spend(1, text->size(), {std::make_shared<const std::string>(shown(path))}, ""));
  return text;
}

Status Loader::load_env_file(const std::string& path, Source source, bool raw, const Mention& mention,
                             const Lookup& outer, Variables& out, const Variables* fallback) {
  TRY(const auto text, text_of(path, mention));
  TRY(parse_env_file({text, shown(path), source, raw, fallback}, outer, out, reading_));
  for (auto& [name, variable] : out)
    if (variable.file.empty()) variable.file = path;
  return ok_status();
}

Status Loader::add_dot_env(const std::vector<std::string>& paths, const Mention& mention,
                           Variables& variables, const Variables* fallback) {
  Variables found;
  for (const auto& path : paths)
    TRY(load_env_file(path, Source::dot_env, false, mention, lookup_in(variables), found, fallback));
  variables.merge(found);
  return ok_status();
}

Result<const std::vector<Node>*> Loader::parsed(const std::string& path, const Mention& mention) {
  if (const auto known = parsed_.find(path); known != parsed_.end()) return &std::as_const(known->second);
  TRY(const auto text, text_of(path, mention));
  TRY(auto all, parse_yaml(text, shown(path), reading_));
  for (const auto& document : all) {
    if (!document.is_map())
      return fault_at(document.place, "", "a Compose file must be a mapping, with a key such as `services`");
    if (const auto* version = document.find("version"))
      reading_.warn(version->place, "version", "this key is obsolete and has no effect");
    note_variables(document, reading_);
  }
  return &std::as_const(parsed_[path] = std::move(all));
}

Result<Node> Loader::written_name(const std::vector<std::string>& paths) {
  Node name;
  for (const auto& path : paths) {
    TRY(const auto* all, parsed(path, {}));
    for (const auto& document : *all)
      if (!document["name"].text.empty()) name = document["name"];
  }
  return name;
}

Result<std::vector<Node>> Loader::documents(const Scope& scope, const Mention& mention) {
  TRY(const auto* all, parsed(scope.file, mention));
  std::vector<Node> out;
  for (const auto& written : *all) {
    if (mention.place.file) TRY(reading_.spend_on_copy(written, mention.place, mention.path));
    auto& document = out.emplace_back(written);
    document.take("version");
    if (options_.interpolate) TRY(interpolate(document, lookup_in(scope.variables), "", reading_));
    TRY(to_long_form(document, file_rule(), "", reading_));
  }
  return out;
}

Result<Node> Loader::included(const Node& entry, const std::string& path, const Scope& scope) {
  const Mention mention{entry.place, path};
  std::vector<std::string> paths, env_files;
  for (const auto& file : entry["path"].children) paths.push_back(joined_path(scope.directory, file.text));
  if (paths.empty()) return fault_at(entry.place, path, "the key \"path\" is missing");
  const auto& given = entry["project_directory"].text;
  const auto directory = given.empty() ? parent_path(paths[0]) : joined_path(scope.directory, given);
  for (const auto& file : entry["env_file"].children)
    env_files.push_back(joined_path(scope.directory, file.text));
  if (const auto usual = joined_path(directory, ".env");
      env_files.empty() && files_.entry(usual) == Files::Entry::file)
    env_files.push_back(usual);
  auto variables = scope.variables;
  TRY(add_dot_env(env_files, mention, variables));
  // The files that `extends` names are interpolated with the variables of the project that names them.
  auto outer_bases = std::exchange(bases_, {});
  auto out = load(paths, directory, variables, mention);
  bases_ = std::move(outer_bases);
  return out;
}

// Loads the files in `include`. The definitions of the including file are merged over theirs.
Status Loader::include(Node& document, const Scope& scope) {
  const auto entries = document.take("include");
  for (std::size_t i = 0; i < entries.children.size(); ++i) {
    TRY(auto model, included(entries.children[i], element_path("include", i), scope));
    for (const auto* section : {"services", "networks", "volumes", "secrets", "configs", "models"}) {
      auto resources = model.take(section);
      if (resources.is_null()) continue;
      merge(resources, document.take(section), *file_rule().member(section));
      document.set(section, std::move(resources));
    }
  }
  return ok_status();
}

Result<Node> Loader::base_in_file(const Node& extends, const std::string& path, const Scope& scope) {
  const auto file = joined_path(scope.directory, extends["file"].text);
  const Scope there{file, parent_path(file), scope.variables};
  if (!bases_.contains(file)) {
    TRY(auto all, documents(there, {extends["file"].place, path + ".file"}));
    Node model;
    for (auto& document : all) merge_object(model, std::move(document), file_rule());
    resolve_paths(model, there.directory, home());
    bases_[file] = model.take("services");
  }
  auto& services = bases_[file];
  const auto& name = extends["service"].text;
  if (services.find(name) == nullptr)
    return fault_at(extends.place, path, shown(file) + " has no service " + core::quoted(name));
  TRY(extend(services, name, there));
  return Node(services[name]);
}

Status Loader::extend(Node& services, const std::string& name, const Scope& scope) {
  auto& service = *services.find(name);
  const auto extends = service["extends"];
  if (!extends.is_map()) return ok_status();
  const auto path = "services." + name + ".extends";
  const auto& wanted = extends["service"].text;
  if (wanted.empty()) return fault_at(extends.place, path, "the key \"service\" is missing");
  TRY(enter_chain(extending_, name + " in " + shown(scope.file), {extends.place, path}));
  Node base;
  if (!extends["file"].text.empty()) {
    TRY(base, base_in_file(extends, path, scope));
  } else {
    if (services.find(wanted) == nullptr)
      return fault_at(extends.place, path, "this file has no service " + core::quoted(wanted));
    TRY(extend(services, wanted, scope));
    base = services[wanted];
  }
  extending_.pop_back();
  TRY(reading_.spend_on_copy(base, extends.place, path));
  drop_tags(base);
  service.take("extends");
  base.key = service.key;
  base.place = service.place;
  base.tag = service.tag;
  merge_object(base, std::move(service), *file_rule().member("services"));
  service = std::move(base);
  return ok_status();
}

Status Loader::apply_overrides(Node& model) {
  if (options_.overrides.children.empty()) return ok_status();
  auto services = options_.overrides;
  for (const auto& service : services.children)
    if (model["services"].find(service.key) == nullptr) return invalid("no such service: " + service.key);
  const auto& rule = *file_rule().member("services");
  TRY(to_long_form(services, rule, "services", reading_));
  merge(*model.find("services"), std::move(services), rule);
  drop_tags(model);
  return ok_status();
}

Result<Node> Loader::load(const std::vector<std::string>& paths, const std::string& directory,
                          const Variables& variables, const Mention& mention) {
  auto model = Node::of(Node::Kind::map, "", {std::make_shared<const std::string>(shown(paths.front()))});
  for (const auto& path : paths) {
    const Scope scope{path, directory, variables};
    TRY(enter_chain(including_, shown(path), mention));
    TRY(auto all, documents(scope, mention));
    for (auto& document : all) {
      TRY(include(document, scope));
      if (auto* services = document.find("services"))
        for (const auto& service : services->children)
          TRY(extend(*services, std::string(service.key), scope));
      merge_object(model, std::move(document), file_rule());
      drop_tags(model);
    }
    including_.pop_back();
  }
  if (!mention.place.file) TRY(apply_overrides(model));
  TRY(check_complete(model, file_rule(), ""));
  add_defaults(model);
  if (options_.resolve_paths || mention.place.file) resolve_paths(model, directory, home());
  if (options_.interpolate) TRY(take_from_environment(model, variables, reading_));
  return model;
}

}  // namespace core::compose
