// SPDX-License-Identifier: MPL-2.0
// Translates `x-backup`, `x-standby` and `x-snapshots`.
#include <algorithm>

#include "core/features/compose/job/draft.h"

namespace core::compose::drafting {

void draft_backup(Draft& draft, const Node& asked, Block& create) {
  if (asked.is_null()) return;
  if (!draft.take(asked).is_map())
    return draft.refuse(asked, "must be a map with `to`, and such keys as `every` and `keep`");
  auto& backup = create.add("backup");
  for (const auto& member : asked.children) {
    const auto& key = member.key;
    Texts words;
    for (const auto& word : member.children) words.push_back(word.text);
    const auto has_variable = [](const Node& text) { return text.source != Source::file; };
    if (key.ends_with("command") &&
        (has_variable(member) || std::ranges::any_of(member.children, has_variable)))
      draft.warn(member,
                 "the value of a variable becomes part of the job's text; write $$NAME to use the service's "
                 "environment");
    if (key == "every")
      backup.time(key, draft.time(member, 24h));
    else if (key == "keep")
      backup.number(key, member.integer());
    else if (key == "command" || key == "restore_command")
      backup.text(key, member.text).list(key, words);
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
  draft_backup(draft, volume["x-backup"], create);
  draft_standby(draft, volume, create);
  draft_snapshots(draft, volume, create);
}

}  // namespace core::compose::drafting
