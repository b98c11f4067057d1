// SPDX-License-Identifier: MPL-2.0
#include "core/model/node/node.h"

#include <algorithm>

#include "core/base/digests/digest.h"
#include "core/base/limits.h"
#include "core/base/text/integer.h"

namespace core::model {
namespace {

constexpr std::string_view kUniquePrefix = "unique.";

// Each piece is followed by a separator, so that different lists of pieces never make the same text.
void add(std::string& text, std::string_view piece) {
  text += piece;
  text += '\0';
}

void add_shared(std::string& text, std::string_view section, const StringMap& entries) {
  add(text, section);
  for (std::size_t i = 0; i < entries.size(); ++i) {
    const auto [key, value] = entries.at(i);
    if (key.starts_with(kUniquePrefix)) continue;
    add(text, key);
    add(text, value);
  }
}

Error missing(const char* what) {
  return Error{Errc::invalid, std::string("missing ") + what + " for client registration"};
}

}  // namespace

Amount capacity(const Node& node) {
  auto out = amount(node.resources);
  out -= amount(node.reserved);
  out.cores = static_cast<std::int64_t>(node.cores.size());
  return out;
}

std::int64_t core_mhz(const Node& node) {
  const auto count = parse_integer<std::int64_t>(node.attributes.find("cpu.numcores").value_or(""));
  return node.resources.cpu / std::max<std::int64_t>(count.value_or(1), 1);
}

std::string compute_class(const Node& node) {
  std::string text;
  add(text, node.datacenter);
  add(text, node.node_class);
  if (node.node_pool != "default") add(text, "pool " + node.node_pool);
  add(text, "drivers");
  for (const auto& [name, driver] : *node.drivers) {
    add(text, name);
    add(text, driver.detected && driver.healthy ? "healthy" : "unhealthy");
  }
  for (const auto& [name, volume] : node.host_volumes) {
    if (!volume.id.empty()) continue;
    add(text, "volume");
    add(text, name);
    add(text, volume.read_only ? "ro" : "rw");
  }
  for (const auto& group : node.devices) {
    for (const auto* part : {&group.vendor, &group.type, &group.name}) add(text, "device " + *part);
    for (const auto& [key, value] : group.attributes) add(text, key + "=" + value);
  }
  add_shared(text, "attributes", node.attributes);
  add_shared(text, "meta", node.meta);
  return "v1:" + to_hex(digest({text}));
}

Status validate(const Node& node) {
  if (node.id.empty()) return missing("node ID");
  if (node.datacenter.empty()) return missing("datacenter");
  if (node.name.empty()) return missing("node name");
  if (node.attributes.empty()) return missing("attributes");
  if (node.secret_id.empty()) return missing("node secret ID");
  if (node.node_pool == "all")
    return Error{Errc::rejected, "Invalid node pool: node is not allowed to register in node pool \"all\""};
  for (const auto* text :
       {&node.id.text, &node.datacenter, &node.name, &node.node_class, &node.node_pool, &node.secret_id})
    if (text->size() > limits::kIdBytesMax)
      return Error{Errc::invalid, "node names and ids may not be longer than " +
                                      std::to_string(limits::kIdBytesMax) + " bytes"};
  const auto free = capacity(node);
  if (free.cpu < 0 || free.memory_mb < 0 || free.disk_mb < 0)
    return Error{Errc::invalid,
                 "node reserves more than it has: lower cpu, memory or disk in the client's reserved block"};
  return Unit{};
}

Status check_secret(const Node& node, std::string_view secret) {
  if (node.secret_id != secret) return Error{Errc::denied, "node secret ID does not match"};
  return Unit{};
}

}  // namespace core::model
