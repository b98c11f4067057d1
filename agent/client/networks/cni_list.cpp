// SPDX-License-Identifier: MPL-2.0
#include "agent/client/networks/cni_list.h"

#include "agent/client/posix.h"

namespace agent::client {
namespace {

using core::Errc;
using core::Error;
using core::Result;
using core::json::Kind;

std::string text_of(core::json::Value object, std::string_view name) {
  const auto found = object.find(name);
  return found.present && found.value.kind() == Kind::string ? std::string(found.value.string()) : "";
}

Result<CniPlugin> plugin_of(core::json::Value object) {
  if (object.kind() != Kind::object || text_of(object, "type").empty())
    return core::invalid("a plugin in the CNI network list has no type");
  return CniPlugin{text_of(object, "type"), {object.text()}};
}

bool is_list_file(const std::string& name) {
  return name.ends_with(".conflist") || name.ends_with(".conf") || name.ends_with(".json");
}

}  // namespace

Result<CniList> parse_cni_list(std::string_view text) {
  TRY(const auto document, core::json::parse(text));
  const auto root = document.root();
  if (root.kind() != Kind::object) return core::invalid("a CNI network list must be a JSON object");
  CniList list{text_of(root, "name"), text_of(root, "cniVersion"), {}};
  if (list.name.empty()) return core::invalid("the CNI network list has no name");
  if (list.version.empty()) list.version = "0.4.0";
  const auto plugins = root.find("plugins");
  if (!plugins.present) {  // a single plugin, which counts as a list of one
    TRY(auto plugin, plugin_of(root));
    list.plugins.push_back(std::move(plugin));
    return list;
  }
  if (plugins.value.kind() != Kind::array)
    return core::invalid("\"plugins\" in the CNI network list must be an array");
  for (std::size_t i = 0; i < plugins.value.size(); ++i) {
    TRY(auto plugin, plugin_of(plugins.value.element(i)));
    list.plugins.push_back(std::move(plugin));
  }
  return list;
}

std::string to_text(const CniList& list) {
  core::json::Writer w;
  w.begin_object();
  w.key("name");
  w.string(list.name);
  w.key("cniVersion");
  w.string(list.version);
  w.key("plugins");
  w.begin_array();
  for (const auto& plugin : list.plugins) w.raw(plugin.config.text);
  w.end_array();
  w.end_object();
  return w.take();
}

Result<CniList> find_cni_list(const std::string& directory, const std::string& name) {
  for (const auto& file : posix::list(directory)) {
    if (!is_list_file(file)) continue;
    const auto text = posix::read_file(directory + "/" + file);
    auto list = text.ok() ? parse_cni_list(*text) : Result<CniList>(text.error());
    if (list.ok() && list->name == name) return list;
  }
  return Error{Errc::not_found, "no CNI network list in " + directory + " is named " + core::quoted(name)};
}

std::vector<std::string> cni_list_names(const std::string& directory) {
  std::vector<std::string> out;
  for (const auto& file : posix::list(directory)) {
    if (!is_list_file(file)) continue;
    const auto text = posix::read_file(directory + "/" + file);
    if (!text.ok()) continue;
    if (const auto list = parse_cni_list(*text); list.ok()) out.push_back(list->name);
  }
  return out;
}

}  // namespace agent::client
