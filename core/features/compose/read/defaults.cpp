// SPDX-License-Identifier: MPL-2.0
#include "core/features/compose/read/defaults.h"

#include <span>

#include "core/features/compose/read/scalars.h"

namespace core::compose {
namespace {

// The entries of the list or map that the keys lead to. An entry can still be a string in short form only if
// interpolation is off.
std::span<Node> entries_at(Node& node, std::initializer_list<std::string_view> keys) {
  auto* at = &node;
  for (const auto key : keys)
    if (at = at->find(key); at == nullptr) return {};
  return at->children;
}

void default_text(Node& object, std::string_view key, std::string value) {
  if (object.is_map() && object[key].is_null()) object.set_text(key, std::move(value));
}

void default_true(Node& object, std::string_view key) {
  if (object.is_map() && object[key].is_null()) object.set_flag(key, true);
}

void default_device_count(std::span<Node> requests) {
  for (auto& request : requests)
    if (request.is_map() && request["count"].is_null() && request["device_ids"].is_null())
      request.set("count", Node::of(Node::Kind::number, "-1", request.place));
}

struct PathResolver {
  const std::string &directory, &home;

  void local(Node* node) const {
    if (node == nullptr || !node->is_string()) return;
    node->relative = node->relative || (!node->text.starts_with('/') && !node->text.starts_with('~'));
    auto& path = node->text;
    const bool windows = path.starts_with("\\\\") ||
                         (path.size() > 2 && path[1] == ':' && (path[2] == '\\' || path[2] == '/'));
    if (path.starts_with('~') && !home.empty())
      path = cleaned_path(home + "/" + path.substr(1));
    else if (!path.starts_with('/') && !windows)
      path = joined_path(directory, path);
  }

  void context(Node* node) const {
    if (node == nullptr || node->text.empty() || node->text.find("://") != std::string::npos) return;
    for (const auto* remote : {"service:", "github.com/", "git@"})
      if (node->text.starts_with(remote)) return;
    local(node);
  }

  void service(Node& service) const {
    if (auto* build = service.find("build")) context(build->find("context"));
    for (auto& other : entries_at(service, {"build", "additional_contexts"})) context(&other);
    for (auto& key : entries_at(service, {"build", "ssh"})) local(&key);
    for (auto& file : entries_at(service, {"env_file"})) local(file.find("path"));
    for (auto& file : entries_at(service, {"label_file"})) local(&file);
    for (auto& watch : entries_at(service, {"develop", "watch"})) local(watch.find("path"));
    for (auto& mount : entries_at(service, {"volumes"}))
      if (mount["type"].text == "bind") local(mount.find("source"));
  }
};

// `wanted` is the name of the variable. Without such a variable, `target` stays as it is.
Status fill_from(Node& target, std::string_view wanted, const Variables& variables, Reading& reading) {
  reading.looked_up.emplace(wanted);
  const auto found = variables.find(wanted);
  if (found == variables.end()) return ok_status();
  TRY(reading.spend(0, found->second.value.size(), target.place, target.key));
  target.kind = Node::Kind::string;
  target.text = found->second.value;
  target.source = found->second.source;
  target.place.written = std::make_shared<const std::string>("${" + std::string(wanted) + "}");
  return ok_status();
}

void imply_dependency(Node& service, const Node& cause, std::string_view name, bool restart) {
  if (service["depends_on"].find(name) != nullptr) return;
  auto dependency = Node::of(Node::Kind::map, "", cause.place);
  dependency.set_text("condition", "service_started");
  dependency.set_flag("restart", restart);
  dependency.set_flag("required", true);
  if (service["depends_on"].is_null()) service.set("depends_on", Node::of(Node::Kind::map, "", cause.place));
  service.find("depends_on")->set(name, std::move(dependency));
}

void imply_dependencies(Node& service) {
  // These are copies, because adding a member to `service` invalidates references to the others.
  const Node links = service["links"], sources = service["volumes_from"];
  for (const auto& link : links.children)
    imply_dependency(service, link, link.text.substr(0, link.text.find(':')), true);
  for (const auto* key : {"network_mode", "ipc", "pid", "uts", "cgroup"})
    if (const Node shared = service[key]; shared.text.starts_with("service:"))
      imply_dependency(service, shared, shared.text.substr(shared.text.find(':') + 1), true);
  for (const auto& from : sources.children)
    if (!from.text.starts_with("container:"))
      imply_dependency(service, from, from.text.substr(0, from.text.find(':')), false);
}

void normalize_service(Node& service) {
  if (service["pull_policy"].text == "if_not_present") service.find("pull_policy")->text = "missing";
  if (auto* build = service.find("build")) {
    if ((*build)["dockerfile_inline"].is_null()) default_text(*build, "dockerfile", "Dockerfile");
    if (auto* args = build->find("args"))
      std::erase_if(args->children, [](const Node& arg) { return arg.is_null(); });
  }
  for (auto& mount : entries_at(service, {"volumes"}))
    if (auto* target = mount.find("target")) target->text = cleaned_path(target->text);
  for (auto& hook : entries_at(service, {"pre_start"})) default_text(hook, "image", service["image"].text);
  if (service["deploy"].is_map() && !service["scale"].is_null() && service["deploy"]["replicas"].is_null())
    service.find("deploy")->set("replicas", service["scale"]);
  imply_dependencies(service);
  if (service["provider"].is_null() && service["network_mode"].is_null() &&
      service["networks"].children.empty())
    service.set("networks", Node::of(Node::Kind::map, "", service.place))
        .set("default", Node::of(Node::Kind::null, "", service.place));
}

}  // namespace

void add_defaults(Node& model) {
  for (auto& service : entries_at(model, {"services"})) {
    if (auto* build = service.find("build")) default_text(*build, "context", ".");
    if (auto* dns = service.find("dns"))
      std::erase_if(dns->children, [](const Node& server) { return server.text.empty(); });
    for (auto& dependency : entries_at(service, {"depends_on"})) default_true(dependency, "required");
    for (auto& file : entries_at(service, {"env_file"})) default_true(file, "required");
    for (auto& secret : entries_at(service, {"secrets"}))
      default_text(secret, "target", "/run/secrets/" + secret["source"].text);
    for (auto& port : entries_at(service, {"ports"})) {
      default_text(port, "protocol", "tcp");
      default_text(port, "mode", "ingress");
    }
    for (auto& mount : entries_at(service, {"volumes"}))
      if (auto* bind = mount.find("bind")) default_true(*bind, "create_host_path");
    default_device_count(entries_at(service, {"gpus"}));
    default_device_count(entries_at(service, {"deploy", "resources", "reservations", "devices"}));
  }
}

void resolve_paths(Node& model, const std::string& directory, const std::string& home) {
  const PathResolver resolver{directory, home};
  for (auto& service : entries_at(model, {"services"})) resolver.service(service);
  for (const auto* section : {"configs", "secrets"})
    for (auto& resource : entries_at(model, {section})) resolver.local(resource.find("file"));
  for (auto& volume : entries_at(model, {"volumes"}))
    if (volume["driver"].text == "local" && volume["driver_opts"]["o"].text == "bind")
      resolver.local(volume.find("driver_opts")->find("device"));
}

Status take_from_environment(Node& model, const Variables& variables, Reading& reading) {
  for (auto& service : entries_at(model, {"services"}))
    for (const auto names : {entries_at(service, {"environment"}), entries_at(service, {"build", "args"})})
      for (auto& variable : names)
        if (variable.is_null()) TRY(fill_from(variable, variable.key, variables, reading));
  for (const auto* section : {"configs", "secrets"})
    for (auto& resource : entries_at(model, {section})) {
      if (!resource["content"].is_null() || !resource["environment"].is_string()) continue;
      // The value gets no line number, which distinguishes it from a `content` that is written in the file.
      auto content = Node::of(Node::Kind::null, "", {resource.place.file});
      TRY(fill_from(content, resource["environment"].text, variables, reading));
      if (!content.is_null()) resource.set("content", std::move(content));
    }
  return ok_status();
}

void normalize(Node& model, const std::string& project) {
  std::optional<Place> default_network;
  for (auto& service : entries_at(model, {"services"})) {
    normalize_service(service);
    if (!default_network && service["networks"].find("default") != nullptr) default_network = service.place;
  }
  if (default_network && model["networks"].find("default") == nullptr) {
    if (model["networks"].is_null()) model.set("networks", Node::of(Node::Kind::map, "", *default_network));
    model.find("networks")->set("default", Node::of(Node::Kind::null, "", *default_network));
  }
  for (const auto* section : {"networks", "volumes", "configs", "secrets"})
    for (auto& resource : entries_at(model, {section}))
      if (resource["name"].is_null())
        resource.set_text("name",
                          resource["external"].is_true() ? resource.key : project + "_" + resource.key);
}

}  // namespace core::compose
