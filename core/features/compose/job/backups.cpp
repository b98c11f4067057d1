// SPDX-License-Identifier: MPL-2.0
// Translates `x-backup`, `x-standby` and `x-snapshots`.
#include <algorithm>

#include "core/base/limits/attachments.h"
#include "core/features/compose/job/draft.h"
#include "core/model/settings/cluster_level.h"

namespace core::compose::drafting {
namespace {

// A word of a command of `x-backup`, or its line for the shell.
struct BackupWord {
  const Node* node;
  std::string attachment;  // empty unless it holds the value of a variable

  std::string text() const { return attachment.empty() ? node->text : "${secret." + attachment + ".value}"; }
};

std::vector<BackupWord> backup_words(const std::string& volume, const Node& command) {
  std::vector<BackupWord> out;
  const auto add = [&](const Node& word) {
    const auto name = plain_name(volume, "_", limits::kAttachmentNameBytesMax / 2) + "-" +
                      short_digest(volume) + "-" + command.key + "-" + std::to_string(out.size());
    out.push_back({&word, word.source == Source::file || word.text.empty() ? "" : name});
  };
  if (command.children.empty()) add(command);
  std::ranges::for_each(command.children, add);
  return out;
}

}  // namespace

const Node& folder_backup(const Project& project, const std::string& root) {
  static const Node kNone;
  for (const auto& service : project.root["services"].children)
    for (const auto& mount : service["volumes"].children)
      if (!mount["x-backup"].is_null() && project_path(project, mount) == root) return mount["x-backup"];
  return kNone;
}

void attach_backup_values(Draft& draft, Service& service, const std::string& volume, const Node& asked) {
  if (is_given(asked["task"]) && asked["task"].text != service.name) return;
  if (!service.backed_volumes.insert(volume).second) return;
  for (const auto* key : {"command", "restore_command"})
    for (const auto& [word, name] : backup_words(volume, asked[key])) {
      if (name.empty()) continue;
      draft.attach_value(name, *word);
      service.add("attach", name);
      const auto level = std::string("attr.") + model::kLevelAttribute;
      if (std::ranges::count(service.group.needs, level, &Need::attribute) == 0)
        service.group.needs.push_back(
            {level, "!=", to_string(kLevel6), &asked[key],
             "a node of release 0.6 cannot pass the encrypted value of a variable to this command; upgrade "
             "the "
             "nodes, or write $$NAME in a line for the shell to use the service's environment"});
    }
}

void draft_backup(Draft& draft, const std::string& volume, const Node& asked, Block& create) {
  if (asked.is_null()) return;
  if (!draft.take(asked).is_map())
    return draft.refuse(asked, "must be a map with `to`, and such keys as `every` and `keep`");
  auto& backup = create.add("backup");
  for (const auto& member : asked.children) {
    const auto& key = member.key;
    Texts words;
    for (const auto& word : backup_words(volume, member)) words.push_back(word.text());
    if (key == "every")
      backup.time(key, draft.time(member, 24h));
    else if (key == "keep")
      backup.number(key, member.integer());
    else if (key == "command" || key == "restore_command")
      member.children.empty() ? backup.text(key, words.front()) : backup.list(key, words);
    else if (key == "to" || key == "task" || key == "quiesce" || key == "credentials")
      backup.text(key, member.text);
    else
      draft.refuse(member,
                   "is not one of every, keep, to, command, restore_command, task, quiesce and credentials");
  }
}

void draft_standby(Draft& draft, const Node& volume, Block& create) {
  const auto given = std::ranges::find(volume.children, "x-standby", &Node::key);
  if (given == volume.children.end()) return;
  if (!draft.take(*given).is_map())
    return draft.refuse(*given, "must be a map, such as { every: 10s, failover: true }");
  auto& standby = create.add("standby");
  for (const auto& member : given->children) {
    if (member.key == "every" || member.key == "max_age") {
      const auto time = parse_duration(member.text);
      if (time.ok() && *time > Duration::zero())
        standby.time(member.key, *time);
      else
        draft.refuse(member, "must be a duration above zero, such as 10s, 5m or 1h");
    } else if (member.key != "failover") {
      draft.refuse(member, "is not one of every, failover and max_age");
    } else if (member.text == "true") {
      standby.flag(member.key);
    } else if (member.text != "false") {
      draft.refuse(member, "must be true or false");
    }
  }
}

void draft_snapshots(Draft& draft, const Node& volume, Block& create) {
  const auto* given = volume.find("x-snapshots");
  if (given == nullptr) return;
  auto& snapshots = create.add("snapshots");
  const auto set = [&](const std::string& key, const Node& value) {
    if (const auto time = parse_duration(value.text); time.ok() && *time > Duration::zero())
      snapshots.time(key, *time);
    else
      draft.refuse(value, "must be a duration above zero in s, m or h, such as 48h");
  };
  if (!draft.take(*given).is_map()) return set("keep", *given);
  for (const auto& member : given->children)
    member.key == "keep" || member.key == "every" ? set(member.key, member)
                                                  : draft.refuse(member, "is not one of keep and every");
}

void draft_protections(Draft& draft, const Node& volume, Block& create) {
  draft_backup(draft, volume["name"].text, volume["x-backup"], create);
  draft_standby(draft, volume, create);
  draft_snapshots(draft, volume, create);
}

}  // namespace core::compose::drafting
