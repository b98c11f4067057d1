// SPDX-License-Identifier: MPL-2.0
#include "cli/features/volumes/restore.h"

#include <unistd.h>

#include <algorithm>

#include "cli/commands.h"
#include "cli/common/follower.h"
#include "cli/features/volumes/backup.h"
#include "cli/features/volumes/copies.h"
#include "cli/features/volumes/trash.h"
#include "cli/moment.h"

namespace cli {
namespace {

using core::model::CopyKind;
using core::model::VolumeCopy;

core::Result<int> restore_into(const Call& call, const HostVolumeStub& volume, const ChosenCopy& chosen) {
  const auto name = call.text("into");
  if (name.empty()) return call.misused("-into names the new volume");
  TRY(const auto others, host_volumes(call, name));
  if (std::ranges::count(others, name, &HostVolumeStub::name) > 0)
    return core::Error{core::Errc::conflict,
                       "There is a volume " + core::quoted(name) + " already; -into makes a new one"};
  TRY(const auto staged, stage_copy(call, volume, chosen, {.name = name, .path = typed_path(call)}));
  TRY(undelete_new_entries(call, {staged.entry}, false));
  return call.say("Created volume " + core::quoted(name) + " from " + staged.from), 0;
}

core::Result<int> restore_path(const Call& call, const HostVolumeStub& volume, const ChosenCopy& chosen) {
  const core::model::CopyTarget target{.path = typed_path(call)};
  TRY(const auto staged, stage_copy(call, volume, chosen, target));
  const auto replaced =
      staged.node == volume.node_id
          ? ask_node_to_copy(call, "/v1/client/volume/restore-path", volume, staged.node,
                             {.entry = staged.entry, .target = target, .live = call.has("live")})
          : core::Error{core::Errc::rejected,
                        "That copy is on another node than the volume; `nomad volume "
                        "export` fetches the path from it"};
  discard_staged(call, staged);
  if (!replaced.ok()) return replaced.error();
  call.say("Restored " + target.path + " of volume " + core::quoted(volume.name) + " from " + staged.from +
           ". What was there is in the trash for a week, as entry " + call.id(replaced->entry) +
           "; `nomad volume trash -verbose` prints the folder from which you can copy it back.");
  return 0;
}

// The volume goes to the node of the copy. The groups that also use other volumes could then run nowhere.
core::Status check_stays_together(const Call& call, const HostVolumeStub& volume, const VolumeCopy& copy) {
  if (copy.kind == CopyKind::backup || copy.node.text == volume.node_id || volume.lost ||
      volume.created_by.empty())
    return core::ok_status();
  TRY(const auto all, host_volumes(call, ""));
  if (std::ranges::none_of(all, [&](const HostVolumeStub& other) {
        return other.id != volume.id && other.created_by == volume.created_by &&
               other.node_id == volume.node_id;
      }))
    return core::ok_status();
  return core::Error{core::Errc::rejected,
                     "That copy of volume " + core::quoted(volume.name) + " is on " + copy.place +
                         ", apart from the other volumes of its job. First run: " +
                         core::model::volume_command("move", volume.ns, volume.id) + " " + copy.place};
}

core::Result<int> restore_whole(const Call& call, const HostVolumeStub& volume, const ChosenCopy& chosen) {
  const auto& copy = chosen.copy;
  if (chosen.at && chosen.asked != volume.node_id) TRY(check_stays_together(call, volume, copy));
  TRY(auto staged, stage_recent_snapshot(call, volume, chosen, {}));
  if (!staged && (copy.kind == CopyKind::standby || copy.kind == CopyKind::stray))
    return core::Error{core::Errc::rejected,
                       "That is " + copy.name + ", which this makes the volume: " + copy.command};
  if (!staged) TRY(check_stays_together(call, volume, copy));
  if (const auto code = unless_restore_confirmed(
          call, volume.name, staged ? staged->from : copy.name + " of " + local_time(copy.time.at),
          staged ? staged->time : copy.time.at)) {
    if (staged) discard_staged(call, *staged);
    return *code;
  }
  if (!staged && copy.kind == CopyKind::backup) {
    TRY(restore_backup_by_id(call, volume, copy.id));
    return 0;
  }
  if (!staged) {
    TRY(staged, copy.kind == CopyKind::trash
                    ? StagedCopy{copy.id, copy.node.text, copy.name + " of " + local_time(copy.time.at)}
                    : stage_listed(call, volume, copy, {}));
  }
  TRY(const auto before, read_copies(call, volume));
  call.say("==> Stopping the tasks of volume " + core::quoted(volume.name) + ", and switching to " +
           staged->from);
  TRY(undelete_new_entries(call, {staged->entry}, true));
  call.out("Restored volume " + core::quoted(volume.name) + " from " + staged->from);
  TRY(const auto after, read_copies(call, volume));
  const auto is_new = [&](const VolumeCopy& one) {
    return one.kind == CopyKind::trash && one.note == core::to_word(core::model::TrashReason::replaced) &&
           std::ranges::count(before, one.id, &VolumeCopy::id) == 0;
  };
  if (const auto replaced = std::ranges::find_if(after, is_new); replaced != after.end())
    call.say("Its later writes stay in the trash until you remove them. This undoes the restore: " +
             replaced->command);
  else
    call.say("Its node keeps the later writes in its trash until you remove them; see `nomad volume trash`.");
  return 0;
}

// The snapshot from before the first version after `version`. If there are several, that on the volume's
// node, or else one that can be read.
const VolumeCopy* snapshot_after(const std::vector<VolumeCopy>& copies, const HostVolumeStub& volume,
                                 const core::model::Job& job, std::uint64_t version) {
  const auto rank = [&](const VolumeCopy& one) {
    return std::pair(one.doubt.empty(), one.node.text == volume.node_id);
  };
  const VolumeCopy* out = nullptr;
  for (const auto& one : copies)
    if (const auto& mark = one.before; mark && mark->job == job.id && mark->created == job.create_index &&
                                       mark->from <= version && version < mark->version &&
                                       (out == nullptr || rank(one) >= rank(*out)))
      out = &one;
  return out;
}

}  // namespace

std::optional<int> unless_restore_confirmed(const Call& call, const std::string& volume,
                                            const std::string& copy, core::WallTime time) {
  if (call.has("yes") || !call.on_terminal() || ::isatty(STDIN_FILENO) == 0) return std::nullopt;
  const auto span =
      std::chrono::floor<std::chrono::seconds>(std::max(call.context.now() - time, core::Duration()));
  call.say("Volume " + core::quoted(volume) + " goes back by " + core::format_duration(span) + ", to " +
           copy + ". It loses all later writes; its node keeps a copy of the present data.");
  return unless_confirmed(call.context, "Restore it? (-yes confirms this.)", "Cancelled");
}

bool names_a_copy(const Call& call) {
  return call.given("at") || call.given("copy") || call.given("into") || call.given("path");
}

core::Result<int> restore_copy(const Call& call) {
  if (call.words.size() > 1 || call.has("backup") || call.has("node") || call.has("cancel") ||
      call.has("detach"))
    return call.misused("-at, -copy, -into and -path take only a volume; name a backup with -copy");
  TRY(const auto volume, existing_volume(call, call.word(0)));
  TRY(const auto chosen, choose_copy(call, volume));
  if (call.given("into")) return restore_into(call, volume, chosen);
  if (chosen.is_listed && chosen.copy.kind == CopyKind::live)
    return call.misused("name an earlier copy with -at or -copy");
  return call.given("path") ? restore_path(call, volume, chosen) : restore_whole(call, volume, chosen);
}

core::Status clone_volumes(const Call& call, const std::vector<VolumeClone>& clones, const std::string& job) {
  std::vector<std::string> entries;
  for (const auto& [source, name] : clones) {
    const VolumeCopy live{.node = core::NodeId{source.node_id}, .name = "volume " + source.name};
    TRY(const auto staged, stage_listed(call, source, live, {name, core::JobId{job}}, true));
    if (!source.snapshots && !source.standby)
      call.err("Warning: volume " + source.name +
               " has no snapshots, so files that were written during its copy may not fit together");
    call.say("==> Copied " + staged.from + " to " + name);
    entries.push_back(staged.entry);
  }
  return undelete_new_entries(call, entries, false);
}

core::Result<RestoreData> prepare_data_of_version(const Call& call, const std::string& id,
                                                  std::uint64_t version) {
  TRY(const auto job, call.read<core::model::Job>("Error querying job", "/v1/job/" + path_id(id)));
  TRY(const auto volumes, host_volumes(call, ""));
  std::vector<std::pair<HostVolumeStub, VolumeCopy>> chosen;
  std::string plan;
  for (const auto& volume : volumes) {
    if (std::ranges::none_of(
            job.groups, [&](const auto& group) { return core::model::asks_for_volume(group, volume.name); }))
      continue;
    TRY(const auto copies, read_copies(call, volume));
    if (const auto* copy = snapshot_after(copies, volume, job, version)) {
      if (!copy->doubt.empty())
        return core::Error{
            core::Errc::unavailable,
            "Nothing was changed. The snapshot of volume " + core::quoted(volume.name) +
                " from the end of version " + std::to_string(version) + " is on " + copy->place + ", but " +
                copy->doubt + ". Or revert without -with-data, and run: " +
                core::model::volume_command("restore -at " + core::format_rfc3339(copy->time.at), volume.ns,
                                            volume.id)};
      TRY(check_stays_together(call, volume, *copy));
      chosen.emplace_back(volume, *copy);
      plan += "Volume " + core::quoted(volume.name) + " gives up the writes since " +
              local_time(copy->time.at) + ". They stay in the trash.\n";
    } else if (volume.snapshots) {
      return core::Error{core::Errc::not_found,
                         "Volume " + core::quoted(volume.name) + " has no snapshot from the end of version " +
                             std::to_string(version) +
                             ", so nothing was changed. `nomad volume restore -at` takes another moment."};
    } else {
      plan += "Volume " + core::quoted(volume.name) + " keeps its data, because it has no snapshots.\n";
    }
  }
  if (chosen.empty())
    return core::Error{core::Errc::not_found,
                       "No volume of job " + core::quoted(id) + " has snapshots, so nothing was changed"};
  plan.pop_back();
  call.out(plan);
  if (!call.has("yes") &&
      unless_confirmed(call.context, "Revert the job and its data? (-yes confirms this.)", "Cancelled"))
    return RestoreData();
  std::vector<std::string> entries;
  for (const auto& [volume, copy] : chosen) {
    TRY(const auto staged, stage_listed(call, volume, copy, {}));
    TRY(await_entry(call, staged.entry));
    entries.push_back(staged.entry);
  }
  return RestoreData([&call, entries]() -> core::Status {
    const auto restored = undelete_new_entries(call, entries, true);
    if (restored.ok())
      return call.out(
                 "Restored the data. `nomad volume trash` lists what it has replaced, and `nomad volume "
                 "undelete -replace` brings that back."),
             restored;
    auto text = restored.error().detail + "\nThe job is reverted. This restores its data:";
    for (const auto& entry : entries)
      text += "\n  " + core::model::volume_command("undelete -replace", call.api.name_space(), entry);
    return core::Error{restored.error().code, std::move(text)};
  });
}

}  // namespace cli
