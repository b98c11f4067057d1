// SPDX-License-Identifier: MPL-2.0
// `volume move`: starts a move and follows it. The leader and the two nodes do the work.
#include "cli/features/volumes/move.h"

#include "cli/commands.h"
#include "cli/common/follower.h"
#include "cli/common/warnings.h"
#include "cli/volume/host_volume.h"
#include "core/base/json_members.h"
#include "core/features/volumes/procedures.h"
#include "core/procedures/adapters.h"

namespace cli {
namespace {

using core::model::MoveStage;
using core::model::VolumeMove;

constexpr std::string_view kMoveFailing = "Error moving volume";

struct StartedMove {
  std::string id;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("MoveID", &StartedMove::id);
  }
};

std::string stage_text(const VolumeMove& move) {
  const auto what = move.label();
  switch (move.stage) {
    case MoveStage::copying:
      return "Copying " + what + " from " + move.source_name + " to " + move.target_name;
    case MoveStage::stopping:
      return "Copied " + size_text(move.bytes) + "; stopping what uses " + what;
    case MoveStage::finishing:
      return "Copying the rest of " + what + ", and verifying the copy";
    case MoveStage::starting:
      return "Verified the copy; starting what uses " + what + " on " + move.target_name;
    case MoveStage::cleaning:
      return "Removing the old copy of " + what + " on " + move.source_name;
    case MoveStage::done:
      return "Moved " + what + " to " + move.target_name;
    case MoveStage::undoing:
    case MoveStage::undone:
      return "The move of " + what + " is undone, and the data stays on " + move.source_name + ": " +
             move.reason;
  }
  return "The move of " + what + ": " + std::string(core::to_word(move.stage));
}

core::Status show_move(const Call& call, const VolumeMove& move) {
  if (move.failed()) return core::Error{core::Errc::rejected, stage_text(move)};
  if (move.reason.empty()) return call.say(stage_text(move)), core::ok_status();
  if (move.stage == MoveStage::done)
    return core::Error{core::Errc::unavailable, "The move has deleted nothing in " +
                                                    move.volumes.at(0).host_path + " on " + move.source_name +
                                                    ": " + move.reason};
  return core::Error{core::Errc::io, "The data is on " + move.target_name + ", but " + move.source_name +
                                         " cannot delete the old copy, and keeps trying: " + move.reason};
}

core::Result<int> follow_move(const Call& call, const std::string& ns, const std::string& id) {
  VolumeMove move;
  const auto read = [&]() -> core::Result<Procedure> {
    TRY(move, call.read<VolumeMove>(
                  "The servers go on with the move, but this command cannot follow it; run it again",
                  "/v1/volumes/move/" + path_id(id), {{"namespace", ns}}));
    return core::procedures::procedure_of(move);
  };
  TRY(follow_procedure(call, read, [&](const Procedure&) { return show_move(call, move); }));
  for (const auto& volume : move.volumes)
    if (volume.plugin_id.empty())
      call.say("The directory " + volume.host_path + " on " + move.source_name +
               " was registered, so it is kept.");
  return 0;
}

// Resolves the command's argument. Among several volumes with that name, it takes the one that is in use or
// being moved.
core::Result<HostVolumeStub> volume_to_move(const Call& call) {
  TRY(auto named, host_volumes(call, call.word(0)));
  std::erase_if(named, [&](const HostVolumeStub& volume) { return volume.name != call.word(0); });
  std::vector<HostVolumeStub> used;
  for (const auto& volume : named.size() > 1 ? named : std::vector<HostVolumeStub>()) {
    TRY(const auto reply,
        call.get(kMoveFailing, "/v1/volume/host/" + path_id(volume.id), {{"namespace", volume.ns}}));
    const auto users = reply.body.root().find("Allocations");
    const bool busy =
        users.present && users.value.kind() == core::json::Kind::array && users.value.size() > 0;
    if (busy || !volume.move.empty()) used.push_back(volume);
  }
  if (used.size() == 1) return used.front();
  TRY(const auto volume, host_volume_named(call, call.word(0)));
  if (volume) return *volume;
  return core::Error{core::Errc::not_found,
                     "No host volume " + core::quoted(call.word(0)) +
                         " found. Volumes of a node's configuration and of storage plugins cannot be moved"};
}

core::Result<int> move_volume(Call& call) {
  if (call.has("cancel") && call.words.size() > 1) return call.misused("-cancel takes no node");
  TRY(const auto volume, volume_to_move(call));
  const auto path = "/v1/volume/host/" + path_id(volume.id) + "/move";
  const Api::Parameters inside{{"namespace", volume.ns}};
  if (call.has("cancel")) {
    if (auto canceled = call.api.remove(path, inside); !canceled.ok())
      return core::within("Error canceling the move", std::move(canceled).error());
    return call.say("Canceled the move of volume " + core::quoted(volume.name)), 0;
  }
  std::string node;
  if (call.words.size() > 1) {
    TRY(node, call.resolve(kMoveFailing, kNodes, call.word(1)));
  }
  std::string id;
  TRY(const auto moves, call.read<std::vector<VolumeMove>>(kMoveFailing, "/v1/volumes/moves", inside));
  for (const auto& begun : moves) {
    if (!begun.active() || begun.failed() || !begun.has_volume(volume.id)) continue;
    if (node.empty() || begun.target.text == node) id = begun.id;
    if (begun.before_switch() && id != begun.id)
      return core::Error{core::Errc::conflict, "Volume " + core::quoted(volume.name) + " is being moved to " +
                                                   begun.target_name + "; -cancel stops that"};
    if (begun.before_switch()) break;
  }
  if (id.empty() && node == volume.node_id)
    return call.say("Volume " + core::quoted(volume.name) + " is on that node already"), 0;
  if (id.empty()) {
    core::json::Writer w;
    core::JsonMembers(w).add("NodeID", node);
    TRY(const auto reply, call.put(kMoveFailing, path, w.take(), inside));
    show_reply_warnings(call, reply);
    TRY(const auto started, call.shown<StartedMove>(kMoveFailing, reply.body.root()));
    id = started.id;
  }
  if (!call.has("detach")) return follow_move(call, volume.ns, id);
  return call.say("Started the move " + id + " of volume " + core::quoted(volume.name)), 0;
}

}  // namespace

void MovesOffNode::show(const Call& call) {
  const auto moves = call.read<std::vector<VolumeMove>>("", "/v1/volumes/moves", {{"namespace", "*"}});
  if (!moves.ok()) return;
  for (const auto& move : *moves) {
    if (move.source.text != node_) continue;
    const auto stage = move.failed() ? MoveStage::undone : move.stage;
    const auto [known, fresh] = shown_.try_emplace(move.id, stage);
    const bool old = first_ && (move.failed() || !move.active());
    if ((std::exchange(known->second, stage) != stage || fresh) && !old) call.say(stage_text(move));
  }
  first_ = false;
}

Commands volume_move_commands() {
  return {{{"volume move",
            "Moves a host volume to another node",
            {"volume", "[node]"},
            {flag("detach", "Do not wait for the move to end."),
             flag("cancel", "Undo a move that is still copying. The volume stays where it is.")},
            "Copies a host volume to another node while its jobs run, stops them, copies the rest, and "
            "starts them "
            "there. The source then goes to the trash. Volumes that a group uses together move "
            "together. Without a node, the servers choose one on which the jobs can run. The command only "
            "follows "
            "the move: it may be interrupted and run again."},
           move_volume}};
}

}  // namespace cli
