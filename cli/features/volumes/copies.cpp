// SPDX-License-Identifier: MPL-2.0
#include "cli/features/volumes/copies.h"

#include <algorithm>

#include <map>
#include "cli/commands.h"
#include "cli/features/volumes/backup.h"
#include "cli/features/volumes/trash.h"
#include "cli/moment.h"
#include "core/base/text/ascii.h"
#include "net/secure/keys.h"

namespace cli {
namespace {

using core::model::CopyKind;
using core::model::VolumeCopy;

constexpr std::string_view kCopiesFailing = "Error querying copies";
constexpr const char* kStageRoute = "/v1/client/volume/stage";

struct DescribedVolume {
  std::optional<core::health::SpareCopy> newest;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NewestCopy", &DescribedVolume::newest);
  }
};

std::string volume_route(const HostVolumeStub& volume) { return "/v1/volume/host/" + path_id(volume.id); }

bool is_reachable(const VolumeCopy& copy) { return copy.kind == CopyKind::backup || copy.doubt.empty(); }

core::Result<core::WallTime> typed_time(const Call& call) {
  const auto moment = api_moment(call.text("at"), call.context.now());
  const auto time = core::parse_rfc3339(moment.ok() ? *moment : "");
  if (!time.ok())
    return call.misused("-at takes a time or a duration, such as 14:32, \"2026-11-22 14:32\" or 10m");
  if (*time > call.context.now() + std::chrono::minutes(1))
    return call.misused("-at names " + local_time(*time) + ", which is in the future");
  return time;
}

core::Result<ChosenCopy> copy_with_id(const std::vector<VolumeCopy>& copies, const HostVolumeStub& volume,
                                      const std::string& typed) {
  const auto matches = [&](const VolumeCopy& one) { return !typed.empty() && one.id.starts_with(typed); };
  const auto found = std::ranges::find_if(copies, matches);
  if (found == copies.end())
    return core::Error{core::Errc::not_found,
                       "Volume " + core::quoted(volume.name) + " has no copy " + core::quoted(typed) +
                           "; see `" + core::model::volume_command("copies", volume.ns, volume.id) + "`"};
  if (std::ranges::count_if(copies, matches) > 1)
    return core::invalid(core::quoted(typed) + " is the beginning of several copies");
  if (!is_reachable(*found))
    return core::Error{core::Errc::unavailable, "That copy cannot be read: " + found->doubt};
  return ChosenCopy{*found};
}

core::Error nothing_before(const std::vector<VolumeCopy>& copies, const HostVolumeStub& volume,
                           core::WallTime at) {
  std::string text =
      "Volume " + core::quoted(volume.name) + " has no copy of " + local_time(at) + " or earlier";
  const auto dated = [](const VolumeCopy& one) { return one.time.at.set(); };
  if (const auto oldest = std::find_if(copies.rbegin(), copies.rend(), dated); oldest != copies.rend())
    text += "; the oldest is " + oldest->name + " of " + local_time(oldest->time.at) +
            (is_reachable(*oldest) ? "" : ", but " + oldest->doubt);
  else if (!volume.snapshots)
    text += "; it keeps no snapshots";
  return {core::Errc::not_found, std::move(text)};
}

// Snapshots of one node are many, so only the newest, the oldest and those before deployments are shown.
std::size_t fold_snapshots(std::vector<VolumeCopy>& copies) {
  std::map<core::NodeId, std::pair<std::string, std::string>> ends;
  for (const auto& one : copies)
    if (one.kind == CopyKind::snapshot)
      ends.try_emplace(one.node, one.id, one.id).first->second.second = one.id;
  return std::erase_if(copies, [&](const VolumeCopy& one) {
    return one.kind == CopyKind::snapshot && !one.before && one.id != ends.at(one.node).first &&
           one.id != ends.at(one.node).second;
  });
}

// The servers learn of a size only every few minutes.
void measure_now(const Call& call, const HostVolumeStub& volume, std::vector<VolumeCopy>& copies) {
  if (copies.empty() || copies.front().kind != CopyKind::live || !is_reachable(copies.front())) return;
  const auto size =
      call.api.get("/v1/client/volume/size",
                   {{"node_id", volume.node_id}, {"namespace", volume.ns}, {"name", volume.name}});
  const auto measured = size.ok() ? call.shown<VolumeCopy>("", size->body.root()) : size.error();
  for (auto& one : copies)
    if (measured.ok() && (one.kind == CopyKind::live || one.kind == CopyKind::standby))
      one.bytes = measured->bytes;
}

core::Result<int> list_copies(Call& call) {
  TRY(const auto volume, existing_volume(call, call.word(0)));
  if (call.as_data()) {
    TRY(const auto reply,
        call.get(kCopiesFailing, volume_route(volume) + "/copies", {{"namespace", volume.ns}}));
    return call.show_data(reply.body.root());
  }
  TRY(auto copies, read_copies(call, volume));
  if (copies.empty()) return call.out("The servers know no copy of volume " + core::quoted(volume.name)), 0;
  measure_now(call, volume, copies);
  const auto folded = call.has("all") ? 0 : fold_snapshots(copies);
  std::vector<Row> rows{{"ID", "Kind", "Time", "Place", "Size", "Note"}};
  for (const auto& one : copies)
    rows.push_back({call.id(one.id), std::string(core::to_word(one.kind)),
                    one.time.at.set()                                  ? local_time(one.time.at)
                    : one.doubt.empty() && one.kind != CopyKind::stray ? "now"
                                                                       : "unknown",
                    one.place, one.bytes > 0 || one.kind == CopyKind::backup ? size_text(one.bytes) : "-",
                    one.note + (one.note.empty() || one.doubt.empty() ? "" : "; ") + one.doubt});
  call.out(call.table(std::move(rows)));
  if (folded > 0)
    call.out("\n" + std::to_string(folded) + " more snapshots lie between these; -all lists them.");
  return 0;
}

}  // namespace

core::Result<HostVolumeStub> existing_volume(const Call& call, const std::string& typed) {
  TRY(auto volume, host_volume_named(call, typed));
  if (!volume)
    return core::Error{core::Errc::not_found, "No host volume " + core::quoted(typed) +
                                                  " found; `nomad volume trash` lists the deleted ones"};
  return std::move(*volume);
}

core::Result<std::vector<VolumeCopy>> read_copies(const Call& call, const HostVolumeStub& volume) {
  return call.read<std::vector<VolumeCopy>>(kCopiesFailing, volume_route(volume) + "/copies",
                                            {{"namespace", volume.ns}});
}

std::optional<core::health::SpareCopy> newest_spare_copy(const Call& call, const HostVolumeStub& volume) {
  const auto described =
      call.read<DescribedVolume>(kCopiesFailing, volume_route(volume), {{"namespace", volume.ns}});
  return described.ok() ? described->newest : std::nullopt;
}

std::string typed_path(const Call& call) { return std::string(core::ascii::trim(call.text("path"), "/")); }

core::Result<ChosenCopy> choose_copy(const Call& call, const HostVolumeStub& volume) {
  if (call.given("at") && call.given("copy")) return call.misused("give either -at or -copy");
  if (call.given("path") && typed_path(call).empty())
    return call.misused("-path names a file or folder within the volume");
  TRY(const auto copies, read_copies(call, volume));
  if (call.given("copy")) return copy_with_id(copies, volume, call.text("copy"));
  const bool node_answers =
      !copies.empty() && copies.front().kind == CopyKind::live && is_reachable(copies.front());
  if (!call.given("at")) {
    if (node_answers) return ChosenCopy{copies.front()};
    return core::Error{core::Errc::unavailable, "The node of volume " + core::quoted(volume.name) +
                                                    " is down or gone; name another copy with -at or -copy"};
  }
  TRY(const auto at, typed_time(call));
  // Replaced data in the trash may be much older than its time there.
  const auto found = std::ranges::find_if(copies, [&](const VolumeCopy& one) {
    return one.time.at.set() && std::max(one.time.at, one.until.at) <= at && is_reachable(one) &&
           (one.kind == CopyKind::snapshot || !one.replaced);
  });
  if (found != copies.end() && node_answers) return ChosenCopy{*found, at, volume.node_id};
  if (found != copies.end() && found->kind == CopyKind::snapshot)
    return ChosenCopy{*found, at, found->node.text};
  if (found != copies.end()) return ChosenCopy{*found};
  if (!node_answers || !volume.snapshots) return nothing_before(copies, volume, at);
  return ChosenCopy{{.doubt = nothing_before(copies, volume, at).detail}, at, volume.node_id, false};
}

core::Result<core::client::snapshots::Staged> ask_node_to_copy(const Call& call, const char* route,
                                                               const HostVolumeStub& volume,
                                                               const std::string& node,
                                                               core::client::snapshots::StageRequest request,
                                                               Api::Parameters parameters) {
  const auto failing = "Error copying from volume " + core::quoted(volume.name);
  request.id = net::secure::random_uuid();
  request.volume = volume.id;
  parameters.insert(parameters.end(), {{"namespace", volume.ns}, {"node_id", node}, {"name", volume.name}});
  for (bool first = true;; first = false) {
    TRY(const auto reply, call.put(failing, route, core::to_json(request), parameters));
    TRY(auto staged, call.shown<core::client::snapshots::Staged>(failing, reply.body.root()));
    if (!staged.entry.empty()) return staged;
    if (first) call.say("==> Copying the files on their node");
  }
}

core::Result<std::optional<StagedCopy>> stage_recent_snapshot(const Call& call, const HostVolumeStub& volume,
                                                              const ChosenCopy& chosen,
                                                              const core::model::CopyTarget& target) {
  if (!chosen.at) return std::optional<StagedCopy>();
  // Another node's snapshot would take the volume there. The own node has those of the same period, at
  // slightly other times.
  auto not_before = chosen.copy.time.at;
  if (chosen.copy.kind == CopyKind::snapshot)
    not_before = not_before +
                 -std::max<core::Duration>(std::chrono::seconds(30), (call.context.now() - not_before) / 6);
  const auto staged = ask_node_to_copy(
      call, kStageRoute, volume, chosen.asked,
      {.kind = CopyKind::snapshot, .at = {*chosen.at}, .not_before = {not_before}, .target = target});
  if (staged.ok())
    return std::optional(StagedCopy{staged->entry, chosen.asked,
                                    "the snapshot of " + local_time(staged->time.at), staged->time.at});
  if (staged.error().code != core::Errc::not_found) return staged.error();
  if (!chosen.is_listed) return core::Error{core::Errc::not_found, chosen.copy.doubt};
  return std::optional<StagedCopy>();
}

core::Result<StagedCopy> stage_listed(const Call& call, const HostVolumeStub& volume, const VolumeCopy& copy,
                                      const core::model::CopyTarget& target, bool live) {
  StagedCopy out{.node = copy.node.text, .time = copy.time.at};
  if (copy.kind == CopyKind::backup) {
    TRY(out.entry, extract_backup(call, volume, copy.id, target));
    TRY(const auto entry, await_entry(call, out.entry));
    out.node = entry.volume.node.text;
  } else {
    TRY(const auto staged, ask_node_to_copy(call, kStageRoute, volume, out.node,
                                            {.kind = copy.kind,
                                             .entry = copy.id,
                                             .at = copy.time,
                                             .not_before = copy.time,
                                             .target = target,
                                             .live = live}));
    out.entry = staged.entry;
    out.time = staged.time.at;
  }
  out.from = (copy.kind == CopyKind::snapshot ? "the snapshot on " + copy.place : copy.name) + " of " +
             local_time(out.time);
  return out;
}

core::Result<StagedCopy> stage_copy(const Call& call, const HostVolumeStub& volume, const ChosenCopy& chosen,
                                    const core::model::CopyTarget& target) {
  TRY(core::model::validate(target));
  TRY(auto recent, stage_recent_snapshot(call, volume, chosen, target));
  if (recent) return std::move(*recent);
  return stage_listed(call, volume, chosen.copy, target, call.has("live"));
}

void discard_staged(const Call& call, const StagedCopy& staged) {
  if (const auto entry = await_entry(call, staged.entry); entry.ok())
    (void)call.api.remove("/v1/volumes/trash/" + path_id(entry->id), {{"namespace", entry->volume.ns}});
}

Commands volume_copies_commands() {
  return {{{"volume copies",
            "Lists every copy of a host volume",
            {"volume"},
            {flag("all", "List every snapshot."), kVerbose, kJson, kTemplate},
            "Lists the volume itself, its standby, its snapshots, its entries of the trash, its backups, and "
            "its directories on other "
            "nodes, the newest first. `volume restore` and `volume export` take an ID as -copy."},
           list_copies}};
}

}  // namespace cli
