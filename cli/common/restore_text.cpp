// SPDX-License-Identifier: MPL-2.0
#include "cli/common/restore_text.h"

#include <algorithm>
#include <format>

#include "cli/text/output.h"
#include "core/base/text/join.h"

namespace cli {
namespace {

std::string restore_section(const char* title, const std::vector<core::server::RestorePlan::Line>& lines,
                            const char* of_disk, const char* of_volume) {
  if (lines.empty()) return std::format("{}: none\n\n", title);
  std::vector<Row> rows{{"ID", "Namespace", "Name", "Node", "Data"}};
  for (const auto& line : lines) {
    std::vector<std::string> data;
    if (line.keeps_disk) data.emplace_back(of_disk);
    if (!line.volume.empty()) data.push_back(of_volume + line.volume);
    rows.push_back({line.alloc.text.substr(0, 8), line.ns, line.name, line.node,
                    data.empty() ? "-" : core::join(data, "; ")});
  }
  return std::format("{}:\n{}\n\n", title, table(rows));
}

}  // namespace

std::vector<std::string> disk_warnings(const core::server::RestorePlan& plan) {
  std::vector<std::string> out;
  for (const auto& started : plan.start)
    for (const auto& stopped : plan.stop)
      if (started.keeps_disk && stopped.keeps_disk && started.ns == stopped.ns &&
          started.name == stopped.name && started.node != stopped.node)
        out.push_back(std::format(
            "Warning: {} starts on node {} with old data or none. Its newest sticky disk stays on node {}.",
            started.name, started.node, stopped.node));
  return out;
}

std::string restore_plan_text(const core::server::RestorePlan& plan) {
  auto text =
      restore_section("Allocations to stop", plan.stop, "its sticky disk is kept", "releases volume ") +
      restore_section("Allocations to start", plan.start, "the newest sticky disk on its node",
                      "waits for all nodes to write to volume ") +
      std::format("Allocations that keep running: {}\n", plan.unchanged);
  for (const auto& warning : disk_warnings(plan)) text += "\n" + warning + "\n";
  if (!plan.unknown.empty())
    text += std::format(
        "\nIt is not known what runs now on these nodes: {}.\nAn allocation above that still runs there "
        "keeps "
        "running. What was started after the snapshot is stopped, also on nodes that joined later.\n",
        core::join(plan.unknown, ", "));
  if (plan.unreadable > 0)
    text += std::format(
        "\nVariables that cannot be decrypted: {}. They need the file secrets.keyring of the snapshot's "
        "cluster.\n",
        plan.unreadable);
  return text + "\nNothing was changed.";
}

}  // namespace cli
