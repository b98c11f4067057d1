// SPDX-License-Identifier: MPL-2.0
// `volume trash`, `volume undelete` and `volume adopt`.
#include "core/features/volumes/copies/trash.h"

#include "cli/commands.h"
#include "cli/common/progress.h"
#include "cli/features/volumes/copies.h"
#include "cli/features/volumes/trash.h"
#include "cli/volume/host_volume.h"
#include "core/base/json_members.h"

namespace cli {

namespace {

using core::model::TrashReason;
using core::server::ListedTrash;

constexpr std::string_view kTrashFailing = "Error querying the trash";
constexpr core::Duration kTrashPollInterval = std::chrono::milliseconds(200),
                         kTrashOrderTimeout = std::chrono::minutes(1);

// The trash entries that match the argument: a volume's name, or a prefix of the id of a volume or an entry.
// Without an argument, all entries.
core::Result<std::vector<ListedTrash>> trash_named(const Call& call) {
  TRY(auto all, call.read<std::vector<ListedTrash>>(kTrashFailing, "/v1/volumes/trash"));
  if (call.words.empty()) return all;
  const auto typed = call.word(0);
  const auto has_name = [&](const ListedTrash& one) { return one.volume.name == typed; };
  const bool by_name = typed.size() < 8 || std::ranges::any_of(all, has_name);
  std::erase_if(all, [&](const ListedTrash& one) {
    return by_name ? !has_name(one) : !one.id.starts_with(typed) && !one.volume.id.starts_with(typed);
  });
  return all;
}

std::string trash_table(const Call& call, const std::vector<ListedTrash>& entries) {
  std::vector<Row> rows{{"ID", "Volume", "Node", "Reason", "Size", "Time", "Kept Until"}};
  if (call.has("verbose")) rows.front().emplace_back("Path");
  for (const auto& one : entries) {
    rows.push_back({call.id(one.id),
                    (one.volume.ns == "default" ? "" : one.volume.ns + "/") + one.volume.name, one.node_name,
                    std::string(core::to_word(one.reason)),
                    one.reason == TrashReason::forgotten ? "" : size_text(one.bytes), call.time(one.time.at),
                    !one.error.empty()     ? "the rest can be erased"
                    : one.erasing          ? "its node returns"
                    : one.expires.at.set() ? core::format_rfc3339(one.expires.at).substr(0, 10)
                                           : "it is removed"});
    if (call.has("verbose")) rows.back().push_back(one.path);
  }
  return call.table(std::move(rows));
}

template <class IsDone>
core::Status await_node(const Call& call, const char* hint, IsDone is_done) {
  const auto until = call.context.now() + kTrashOrderTimeout;
  return poll_progress(kTrashPollInterval, [&]() -> core::Result<bool> {
    if (call.context.now() < until) return is_done();
    return core::Error{core::Errc::timeout,
                       std::string("The node has not done it yet, and keeps the order: ") + hint};
  });
}

// All are asked for first, so that no task starts on a part of them.
core::Status undelete_entries(const Call& call, const std::vector<ListedTrash>& entries, bool replace) {
  for (const auto& entry : entries)
    TRY(call.put("Error undeleting the volume", "/v1/volumes/trash/" + path_id(entry.id) + "/undelete", "",
                 {{"namespace", entry.volume.ns}, {"replace", replace ? "true" : "false"}}));
  for (const auto& entry : entries) TRY(await_volume(call, entry.volume.name, entry.volume.node.text));
  return core::ok_status();
}

core::Result<int> empty_trash(const Call& call, std::vector<ListedTrash> entries) {
  if (entries.size() > 1 || call.words.empty())
    std::erase_if(entries, [](const ListedTrash& one) { return one.reason == TrashReason::forgotten; });
  if (entries.empty()) return call.out("The trash has nothing to remove"), call.words.empty() ? 0 : 1;
  call.out(trash_table(call, entries));
  if (!call.has("yes"))
    if (const auto no = unless_confirmed(call.context, "Delete this data for good? [y/N]", "Cancelled"))
      return *no;
  for (const auto& one : entries)
    if (const auto done =
            call.api.remove("/v1/volumes/trash/" + path_id(one.id), {{"namespace", one.volume.ns}});
        !done.ok())
      return core::within("Error emptying the trash", done.error());
  TRY(await_node(call, "`nomad volume trash` shows what is left", [&]() -> core::Result<bool> {
    TRY(const auto left, trash_named(call));
    for (const auto& one : left)
      if (!one.error.empty())
        return core::Error{core::Errc::io, "Cannot erase all of " + one.node_name + ":" + one.path +
                                               ", which may have a mount or an immutable file: " + one.error};
    return std::ranges::none_of(left, &ListedTrash::erasing);
  }));
  return call.out("Removed from the trash"), 0;
}

core::Result<int> show_trash(Call& call) {
  if (call.has("empty") ? call.as_data() : call.has("yes"))
    return call.misused("-yes needs -empty, and -json and -t exclude it");
  TRY(auto entries, trash_named(call));
  if (call.has("empty")) return empty_trash(call, std::move(entries));
  if (call.as_data()) {
    const auto text = entries.empty() ? "[]" : core::to_json(entries);
    TRY(const auto document, core::json::parse(text, {.bytes = text.size()}));
    return call.show_data(document.root());
  }
  call.out(!entries.empty()     ? trash_table(call, entries)
           : call.words.empty() ? "The trash is empty"
                                : "The trash has no " + core::quoted(call.word(0)));
  return 0;
}

// If all matching entries are of one volume and the newest is its deletion, that entry is taken: the others
// are older data from moves and restores.
core::Result<int> undelete_volume(Call& call) {
  TRY(const auto entries, trash_named(call));
  if (entries.empty())
    return core::Error{core::Errc::not_found, "The trash has no " + core::quoted(call.word(0))};
  const auto& entry = entries.front();
  const auto is_other = [&](const ListedTrash& one) { return one.volume.id != entry.volume.id; };
  if (entries.size() > 1 && (entry.reason != TrashReason::deleted || std::ranges::any_of(entries, is_other)))
    return core::Error{core::Errc::conflict, core::quoted(call.word(0)) +
                                                 " names several entries; give the ID of one:\n" +
                                                 trash_table(call, entries)};
  TRY(undelete_entries(call, {entry}, call.has("replace")));
  return call.say("Volume " + core::quoted(entry.volume.name) + " is back on " + entry.node_name +
                  ", with the data of entry " + call.id(entry.id)),
         0;
}

core::Result<int> adopt_copy(Call& call) {
  constexpr std::string_view kFailing = "Error adopting the copy";
  TRY(const auto volume, existing_volume(call, call.word(0)));
  TRY(const auto node, call.resolve(kFailing, kNodes, call.word(1)));
  core::json::Writer w;
  core::JsonMembers(w).add("NodeID", node);
  TRY(call.put(kFailing, "/v1/volume/host/" + path_id(volume.id) + "/adopt", w.take(),
               {{"namespace", volume.ns}}));
  TRY(await_volume(call, volume.name, node));
  return call.say("Volume " + core::quoted(volume.name) + " has the data on " + call.word(1) +
                  ". What only its other copies have is not in it; their nodes keep them."),
         0;
}

}  // namespace

core::Status await_volume(const Call& call, const std::string& name, const std::string& node) {
  return await_node(call, "`nomad why` says what holds it up", [&]() -> core::Result<bool> {
    TRY(const auto volumes, host_volumes(call, name));
    return std::ranges::any_of(volumes, [&](const HostVolumeStub& one) {
      return one.name == name && one.node_id == node && one.state == "ready";
    });
  });
}

core::Result<ListedTrash> await_entry(const Call& call, const std::string& id) {
  std::optional<ListedTrash> entry;
  TRY(await_node(call, "`nomad volume trash` lists the entry once it has", [&]() -> core::Result<bool> {
    TRY(const auto all, call.read<std::vector<ListedTrash>>(kTrashFailing, "/v1/volumes/trash"));
    if (const auto found = std::ranges::find(all, id, &ListedTrash::id); found != all.end()) entry = *found;
    return entry.has_value();
  }));
  return std::move(*entry);
}

core::Status undelete_new_entries(const Call& call, const std::vector<std::string>& ids, bool replace) {
  std::vector<ListedTrash> entries;
  for (const auto& id : ids) {
    TRY(entries.emplace_back(), await_entry(call, id));
  }
  return undelete_entries(call, entries, replace);
}

Commands volume_trash_commands() {
  return {
      {{"volume trash",
        "Lists or empties the trash of host volumes",
        {"[volume]"},
        {flag("empty", "Delete the listed data for good."), flag("yes", "With -empty: do not ask."), kVerbose,
         kJson, kTemplate},
        "Lists the data that nodes keep of volumes that were deleted, moved or restored: all, those of one "
        "volume, or one entry. -verbose adds the paths."},
       show_trash},
      {{"volume undelete",
        "Brings a host volume back from the trash",
        {"volume"},
        {flag("replace",
              "Also if there is a volume of that name. Its jobs restart, and its data goes to the trash."),
         kVerbose},
        "Makes an entry of the trash the volume again, on the node that has the entry. Give the volume's "
        "name, or the ID of the entry."},
       undelete_volume},
      {{"volume adopt",
        "Makes the copy on a node the host volume",
        {"volume", "node"},
        {},
        "Chooses among copies that differ, or accepts a copy that its node refuses to offer. The jobs "
        "follow, and the other copies go to the trash."},
       adopt_copy}};
}

}  // namespace cli
