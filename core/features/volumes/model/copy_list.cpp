// SPDX-License-Identifier: MPL-2.0
#include "core/features/volumes/model/copy_list.h"

#include <algorithm>
#include <format>

#include "core/base/digests/digest.h"
#include "core/features/volumes/model/backups.h"
#include "core/features/volumes/model/copies.h"
#include "core/features/volumes/model/shrunken_backups.h"
#include "core/features/volumes/model/spare_copies.h"
#include "core/features/volumes/model/standby.h"

namespace core::model {
namespace {

class CopyLister {
 public:
  CopyLister(const StateView& view, const DynamicHostVolume& volume) : view_(view), volume_(volume) {
    if (const auto* stored = stored_on(view, volume.node, volume.id)) bytes_ = stored->bytes;
  }

  std::vector<VolumeCopy> list() && {
    add_live();
    add_standby();
    view_.each<NodeCopies>([&](const NodeCopies& report) { add_reported(report); });
    view_.each<NodeInventory>([&](const NodeInventory& inventory) { add_snapshots(inventory.node); });
    add_backups();
    std::ranges::stable_sort(out_, std::greater{}, [&](const VolumeCopy& one) { return rank(one); });
    return std::move(out_);
  }

 private:
  // The last time at which the node is known to have worked.
  static WallTime last_seen(const Node& node) {
    return node.away() ? node.status_updated_at : WallTime{INT64_MAX};
  }

  // A copy without a time is as new as its node. A standby reports its time once its primary is silent, and a
  // stray once it is measured. Until then the stray comes first: it is usually what the standby has copied.
  std::tuple<bool, WallTime, bool> rank(const VolumeCopy& copy) const {
    const auto node = copy.time.at.set() ? nullptr : view_.node(copy.node);
    return {copy.kind == CopyKind::live, node ? last_seen(*node) : copy.time.at,
            copy.kind == CopyKind::stray};
  }

  std::string command(std::string_view verb) const { return volume_command(verb, volume_.ns, volume_.id); }

  // `part`: tells the copy from the others of its kind on the node.
  VolumeCopy& add_on(const Node& node, CopyKind kind, const std::string& part, std::string name) {
    auto& copy =
        out_.emplace_back(VolumeCopy{.id = to_hex(digest({volume_.id, node.id.text, to_word(kind), part})),
                                     .kind = kind,
                                     .node = node.id,
                                     .place = node.name,
                                     .name = std::move(name) + " on " + node.name});
    if (node.away()) copy.doubt = "that node is down: bring " + node.name + " back first";
    return copy;
  }

  void add_live() {
    if (const auto node = view_.node(volume_.node))
      add_on(*node, CopyKind::live, "", "the volume").bytes = bytes_;
  }

  // A standby that was current stays so in the servers' state while its node is down.
  void add_standby() {
    const auto* standby = standby_of(view_, volume_);
    const auto node =
        standby != nullptr && standby->has_copy_of(volume_.id) ? view_.node(standby->node) : nullptr;
    if (!node) return;
    auto& copy = add_on(*node, CopyKind::standby, "", "the snapshot of its standby");
    copy.bytes = bytes_;
    copy.command = volume_command("failover", volume_.ns, copied_part(*standby).members.at(0).id);
    if (!standby->status.current)
      copy.time = standby->status.time;
    else if (!node->away())
      copy.note = "at most " + format_duration(current_within(standby->policy)) + " old";
    if (!copy.note.empty()) copy.name += ", " + copy.note;
  }

  void add_reported(const NodeCopies& report) {
    const auto node = view_.node(report.node);
    if (!node) return;
    for (const auto& mark : report.copies)
      if (mark.volume.id == volume_.id && mark.volume.ns == volume_.ns && node->id != volume_.node &&
          (mark.state == MarkState::live || mark.state == MarkState::leaving) && !mark.unfilled)
        add_stray(*node, mark);
    for (const auto& entry : report.trash) {
      if (entry.volume.id != volume_.id || entry.volume.ns != volume_.ns || !entry.error.empty() ||
          !entry.copy_of.empty() || std::ranges::count(report.erasing, entry.id) > 0)
        continue;
      auto& copy = add_on(*node, CopyKind::trash, "", "entry " + entry.id.substr(0, 8) + " of the trash");
      copy.id = entry.id;
      copy.time = entry.time;
      copy.bytes = entry.bytes;
      copy.note = to_word(entry.reason);
      copy.command = volume_command("undelete -replace", volume_.ns, entry.id);
      copy.replaced = entry.reason == TrashReason::replaced || entry.reason == TrashReason::abandoned;
      if (entry.reason == TrashReason::replaced && node->id == volume_.node)
        restored_ = std::max(restored_, entry.time.at);
    }
  }

  void add_stray(const Node& node, const VolumeMark& mark) {
    auto& copy = add_on(node, CopyKind::stray, "", "its directory");
    copy.note = mark.volume.host_path;
    copy.command = command("adopt") + " " + node.name;
    copy.replaced = mark.is_superseded_by(volume_.generation);
    const auto* stored = stored_on(view_, node.id, volume_.id);
    if (stored == nullptr) return;
    copy.bytes = stored->bytes;
    copy.time = stored->written;
  }

  void add_snapshots(const NodeId& id) {
    const auto* stored = stored_on(view_, id, volume_.id);
    const auto node = stored != nullptr && stored->ns == volume_.ns ? view_.node(id) : nullptr;
    if (!node) return;
    for (const auto& snapshot : stored->snapshots) {
      auto& copy = add_on(*node, CopyKind::snapshot, std::to_string(snapshot.time.at.ns), "a snapshot");
      copy.time = snapshot.time;
      copy.command = command("restore -copy " + copy.id.substr(0, 8));
      copy.before = snapshot.before;
      copy.replaced = snapshot.time.at <= restored_;
      if (const auto& mark = snapshot.before)
        copy.note = std::format("before version {} of job {}", mark->version, mark->job.text);
      if (!copy.replaced) continue;
      // Only the owner knows which of them the volume was taken back to.
      copy.name += " from before the volume's last restore";
      copy.command = command("restore -at TIME");
    }
  }

  void add_backups() {
    const auto* all = view_.get<VolumeBackups>(volume_backups_key(volume_.ns, volume_.id).name);
    if (all == nullptr) return;
    const bool is_on_node =
        all->policy.to.starts_with('/') && (all->seen_on.empty() || all->seen_on == volume_.node);
    for (const auto& backup : all->backups) {
      auto& copy = out_.emplace_back(VolumeCopy{.id = backup.id,
                                                .kind = CopyKind::backup,
                                                .time = backup.time,
                                                .until = backup.last_pass,
                                                .place = all->policy.to,
                                                .bytes = backup.bytes,
                                                .name = "backup " + backup.id.substr(0, 8),
                                                .note = std::string(to_word(backup.kind)),
                                                .command = "nomad volume restore -lost",
                                                .replaced = backup.volume != volume_.id});
      if (copy.replaced) copy.note += ", of an earlier volume of this name";
      if (is_on_node) copy.doubt = "lost with the node, unless other machines have its directory";
      if (const auto shrink = shrink_before(*all, backup)) {
        copy.doubt = shrink->text() + (copy.doubt.empty() ? "" : "; " + copy.doubt);
        if (shrink->drastic) copy.command = command("restore") + " BACKUP NODE";
      }
    }
  }

  const StateView& view_;
  const DynamicHostVolume& volume_;
  std::uint64_t bytes_ = 0;
  WallTime restored_;  // when the volume last got other data on its node
  std::vector<VolumeCopy> out_;
};

}  // namespace

std::vector<VolumeCopy> copies_of(const StateView& view, const DynamicHostVolume& volume) {
  return CopyLister(view, volume).list();
}

// Data that a restore has replaced, and empty backups, are better than nothing, but come last.
std::vector<VolumeCopy> spare_copies(std::vector<VolumeCopy> copies, const NodeId& node) {
  std::erase_if(copies, [&](const VolumeCopy& one) {
    return one.node == node || (one.kind == CopyKind::backup && one.replaced);
  });
  // The standby's newest snapshot is of its copy, and may seem newer only because the clocks differ.
  if (const auto standby = std::ranges::find(copies, CopyKind::standby, &VolumeCopy::kind);
      standby != copies.end())
    std::erase_if(copies, [holder = standby->node](const VolumeCopy& one) {
      return one.kind == CopyKind::snapshot && one.node == holder;
    });
  std::ranges::stable_sort(copies, {}, [](const VolumeCopy& one) {
    return one.replaced || (one.kind == CopyKind::backup && one.bytes == 0);
  });
  return copies;
}

std::vector<VolumeCopy> spare_copies_of(const StateView& view, const DynamicHostVolume& volume) {
  return spare_copies(copies_of(view, volume), volume.node);
}

std::vector<std::pair<const DynamicHostVolume*, VolumeCopy>> last_copies_on(const StateView& view,
                                                                            const NodeId& node) {
  std::vector<std::pair<const DynamicHostVolume*, VolumeCopy>> out;
  view.each<DynamicHostVolume>([&](const DynamicHostVolume& volume) {
    if (const auto own = view.node(volume.node);
        (own && !own->away()) || volume.state == DynamicHostVolumeState::deleting)
      return;
    if (auto spare = spare_copies_of(view, volume); !spare.empty() && spare.front().node == node)
      out.emplace_back(&volume, std::move(spare.front()));
  });
  return out;
}

}  // namespace core::model
