// SPDX-License-Identifier: MPL-2.0
#include "core/jobspec/decode_backup.h"

namespace core::jobspec {
namespace {

// A list is the program and its arguments. A string is a line for the shell.
void read_backup_command(hcl::BodyReader& in, std::string_view name, std::vector<std::string>& out) {
  hcl::Value given;
  if (!in.attribute(name, given, "list")) return;
  if (given.list() == nullptr) out = {"/bin/sh", "-c"};
  if (const auto read = hcl::assign(given, out); !read.ok())
    in.error(name, "Unsuitable value", read.error().detail);
}

}  // namespace

void read_backup(hcl::BodyReader& in, std::optional<model::BackupPolicy>& out) {
  in.block("backup", [&](hcl::BodyReader& block) {
    auto& policy = out.emplace();
    block.attribute("every", policy.every);
    block.attribute("keep", policy.keep);
    block.attribute("to", policy.to);
    read_backup_command(block, "command", policy.command);
    read_backup_command(block, "restore_command", policy.restore_command);
    block.attribute("task", policy.task);
    block.attribute("credentials", policy.credentials);
    std::string quiesce;
    if (!block.attribute("quiesce", quiesce)) return;
    if (const auto known = from_word<model::Quiesce>(quiesce))
      policy.quiesce = *known;
    else
      block.error("quiesce", "Unsuitable value", R"(quiesce must be "pause", "stop" or "none".)");
    if (!policy.command.empty())
      block.error("quiesce", "Conflicting keys", "A task that runs `command` is neither paused nor stopped.");
  });
}

void read_standby(hcl::BodyReader& in, std::optional<model::StandbyPolicy>& out) {
  in.block("standby", [&](hcl::BodyReader& block) {
    auto& policy = out.emplace();
    block.attribute("every", policy.every);
    block.attribute("failover", policy.failover);
    block.attribute("max_age", policy.max_age);
  });
}

void read_snapshots(hcl::BodyReader& in, std::optional<model::SnapshotPolicy>& out) {
  in.block("snapshots", [&](hcl::BodyReader& block) {
    auto& policy = out.emplace();
    block.attribute("keep", policy.keep);
    block.attribute("every", policy.every);
  });
}

}  // namespace core::jobspec
