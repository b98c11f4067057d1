// SPDX-License-Identifier: MPL-2.0
#include "core/model/job/containers.h"

#include "core/base/text/ascii.h"
#include "core/base/text/integer.h"

namespace core::model {
namespace {

struct BuiltinValues {
  std::string_view option;  // with the blocks around it
  std::string_view values;  // those that need no engine, besides the empty one
};
// Logs of these types are only read back, and a task's own log files serve for that.
constexpr std::string_view kFileLogs = "json-file local k8s-file nomad none";
constexpr BuiltinValues kBuiltinValues[] = {{"logging type", kFileLogs},
                                            {"logging driver", kFileLogs},
                                            {"network_mode", "default bridge host none"},
                                            {"network_aliases", ""},
                                            {"ipv4_address", ""},
                                            {"ipv6_address", ""},
                                            {"mac_address", ""},
                                            {"volume_driver", "local"},
                                            {"mount volume_options driver_config name", "local"},
                                            {"mounts volume_options driver_config name", "local"},
                                            {"mount volume_options driver_config options", ""},
                                            {"mounts volume_options driver_config options", ""},
                                            {"storage_opt", ""},
                                            {"runtime", "runc crun"},
                                            {"isolation", "default"},
                                            {"userns_mode", "host"},
                                            {"userns", "host"},
                                            {"pid_mode", "host private"},
                                            {"uts_mode", "host private"},
                                            {"ipc_mode", "host private shareable none"},
                                            {"cgroupns", "host private"}};

// `path`: what is left of the option's name. Blocks are objects, or lists of them.
std::optional<std::string> engine_only_value(json::Value value, std::string_view path,
                                             std::string_view known) {
  if (value.kind() == json::Kind::array) {
    for (std::size_t i = 0; i < value.size(); ++i)
      if (auto found = engine_only_value(value.element(i), path, known)) return found;
    return std::nullopt;
  }
  if (value.kind() == json::Kind::object) {
    if (path.empty()) return value.size() > 0 ? std::optional<std::string>("") : std::nullopt;
    const auto name = path.substr(0, path.find(' '));
    const auto member = value.find(name);
    return member.present
               ? engine_only_value(member.value, path.substr(std::min(name.size() + 1, path.size())), known)
               : std::nullopt;
  }
  if (value.kind() != json::Kind::string || !path.empty()) return std::nullopt;
  const auto text = value.string();
  const bool open = !known.empty() && text.find("${") != text.npos;
  if (text.empty() || open || std::ranges::count(ascii::fields(known), text) > 0) return std::nullopt;
  return " " + quoted(text.substr(0, 60));
}

}  // namespace

std::int64_t memory_hard_limit_mb(const std::map<std::string, json::Raw>& config) {
  const auto given = config.find("memory_hard_limit");
  return given == config.end() ? 0 : parse_integer<std::int64_t>(given->second.text).value_or(0);
}

std::string engine_only_option(const std::map<std::string, json::Raw>& config) {
  for (const auto& [option, values] : kBuiltinValues) {
    const auto name = option.substr(0, option.find(' '));
    const auto given = config.find(std::string(name));
    if (given == config.end()) continue;
    const auto document = json::parse(given->second.text);
    if (!document.ok()) continue;
    if (const auto found = engine_only_value(document->root(),
                                             option.substr(std::min(name.size() + 1, option.size())), values))
      return std::string(option) + *found;
  }
  return "";
}

}  // namespace core::model
