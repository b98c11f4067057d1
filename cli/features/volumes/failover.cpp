// SPDX-License-Identifier: MPL-2.0
// `volume failover`: begins a failover and follows it. The leader and the standby do the work.
#include "cli/commands.h"
#include "cli/common/follower.h"
#include "cli/common/warnings.h"
#include "cli/features/volumes/copies.h"
#include "cli/features/volumes/trash.h"
#include "cli/volume/host_volume.h"
#include "core/features/volumes/model/standby.h"

namespace cli {
namespace {

constexpr std::string_view kFailoverFailing = "Error failing over";

struct StartedFailover {
  std::string id;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("FailoverID", &StartedFailover::id);
  }
};

core::Result<std::optional<core::model::Failover>> last_failover(const HostVolumeStub& volume) {
  if (!volume.standby || !volume.standby->last_failover.given())
    return std::optional<core::model::Failover>();
  auto last = core::from_json<core::model::Failover>(volume.standby->last_failover.text);
  if (!last.ok()) return core::within(kFailoverFailing, last.error());
  return std::optional(std::move(*last));
}

// The id of the failover that is in progress. If there is none, it begins one.
core::Result<std::string> failover_to_follow(const Call& call, const HostVolumeStub& volume) {
  TRY(const auto last, last_failover(volume));
  if (last && last->stage < core::model::FailoverStage::done) return last->id;
  TRY(const auto reply,
      call.put(kFailoverFailing, "/v1/volume/host/" + path_id(volume.id) + "/failover", "",
               {{"namespace", volume.ns}, {"force", call.has("force") ? "true" : "false"}}));
  show_reply_warnings(call, reply);
  TRY(const auto started, call.shown<StartedFailover>(kFailoverFailing, reply.body.root()));
  return started.id;
}

core::Result<HostVolumeStub> read_volume_again(const Call& call, const HostVolumeStub& before) {
  return call.read<HostVolumeStub>(kFailoverFailing, "/v1/volume/host/" + path_id(before.id),
                                   {{"namespace", before.ns}});
}

bool has_left_its_node(const Call& call, const HostVolumeStub& before) {
  const auto volume = read_volume_again(call, before);
  return volume.ok() && volume->node_id != before.node_id;
}

core::Status show_failed_over(const Call& call, const HostVolumeStub& before) {
  TRY(const auto volume, read_volume_again(call, before));
  TRY(await_volume(call, volume.name, volume.node_id));
  TRY(const auto failover, last_failover(volume));
  if (!failover)
    return call.say("Volume " + core::quoted(volume.name) +
                    " has the standby's copy. Any later writes are only on its old node."),
           core::ok_status();
  const auto& last = *failover;
  call.say(
      "Volume " + core::quoted(volume.name) + " is on " + last.to + ", with the copy of " +
      core::format_rfc3339(last.copy_time.at) + ", which was " +
      core::format_duration(std::chrono::floor<std::chrono::seconds>(last.changed.at - last.copy_time.at)) +
      " old. Any later writes are only on " + last.from + ", which keeps its copy in the trash.");
  return core::ok_status();
}

core::Result<int> fail_over_volume(Call& call) {
  TRY(const auto volume, existing_volume(call, call.word(0)));
  TRY(const auto id, failover_to_follow(call, volume));
  if (volume.standby) call.say("The standby is " + volume.standby->description);
  call.say("Until it has switched, this stops the failover: " +
           core::procedures::command_for("cancel", {.id = id, .ns = volume.ns}));
  if (call.has("detach")) return 0;
  const auto read = [&] {
    return call.read<Procedure>("The servers go on with the failover, but this command cannot follow it",
                                "/v1/procedure/" + path_id(id), {{"namespace", volume.ns}});
  };
  const auto last = follow_procedure(
      call, read, [&](const Procedure& now) { return show_stage(call, now), core::ok_status(); });
  // If some volumes have stayed behind, the standby's record ends with the failover, and the procedure too.
  if (!last.ok() && (last.error().code != core::Errc::not_found || !has_left_its_node(call, volume)))
    return last.error();
  if (last.ok() && !last->succeeded())
    return core::Error{core::Errc::rejected, "The " + last->title + " has failed: " + last->error};
  TRY(show_failed_over(call, volume));
  return 0;
}

}  // namespace

Commands volume_failover_commands() {
  return {
      {{"volume failover",
        "Switches a host volume to its standby",
        {"volume"},
        {flag("detach", "Do not wait for the failover to end."),
         flag(
             "force",
             "Where the servers cannot end the old tasks: confirm that the machines that are down are off.")},
        "Makes the standby's copy the volume, and says how old that copy is. Later writes are not in it. "
        "The old tasks lose their lease first, which takes up to 35 seconds. Volumes that a group uses "
        "together fail over together. While the volume's node works, use `volume move` instead."},
       fail_over_volume}};
}

}  // namespace cli
