// SPDX-License-Identifier: MPL-2.0
#include "core/features/volumes/client/reconcile.h"

#include <algorithm>

#include "core/features/volumes/client/copies.h"
#include "core/features/volumes/client/unwritten.h"
#include "core/model/volume/seeding.h"

namespace core::client::volumes {

namespace {

using model::DynamicHostVolumeState;

const model::VolumeMove* move_in_last_pass(const model::NodeOrders& orders,
                                           const model::DynamicHostVolume& listed) {
  for (const auto& order : orders.moves)
    if (order.move.id == listed.move && order.move.stage == model::MoveStage::finishing) return &order.move;
  return nullptr;
}

bool is_being_switched(const model::NodeOrders& orders, const std::string& id) {
  return std::ranges::any_of(orders.backups, [&](const model::BackupOrder& order) {
    return order.volume.id == id && order.run.stage == model::BackupStage::switching;
  });
}

// Limits a reported list in length and bytes, since users control the size of a volume's record.
template <class T>
void cut_to_limits(std::vector<T>& listed) {
  listed.resize(std::min(listed.size(), limits::kCopiesListedMax));
  std::size_t bytes = 0;
  std::erase_if(listed, [&](const T& one) {
    const auto size = to_compact_json(one).size();
    return size > limits::kCopiesListedBytesMax / 8 || (bytes += size) > limits::kCopiesListedBytesMax;
  });
}

class Reconciler {
 public:
  Reconciler(Disk& disk, const Pass& pass, const Names& in_use, WallTime now)
      : disk_(disk),
        pass_(pass),
        orders_(*pass.orders),
        in_use_(in_use),
        own_now_(now),
        now_(std::max(now, orders_.time.at)),
        copies_(disk, now_) {}

  Result<Passed> run() && {
    for (const auto& known : disk_.known()) {
      if (orders_.volume(known.id) == nullptr)
        disk_.forget(known);
      else if (known.marked)
        marked_.insert(known.id);
    }
    for (const auto& listed : orders_.volumes) note(listed.volume, follow(listed));
    TRY(const auto marks, disk_.marks());
    for (const auto& mark : marks)
      if (orders_.volume(mark.volume.id) == nullptr && !mark.volume.name.empty())
        note(mark.volume, follow_unlisted(mark));
    out_.has_marks = !marks.empty();
    if (const auto tidied = Trash(disk_, own_now_).tidy(orders_); !tidied.ok())
      out_.errors.push_back("the trash: " + tidied.error().detail);
    TRY(out_.copies.trash, disk_.trash());
    out_.may_evict =
        disk_.missing_bytes() > 0 &&
        std::ranges::count(out_.copies.trash, model::TrashReason::moved, &model::TrashEntry::reason) > 0;
    finish_report();
    return std::move(out_);
  }

 private:
  bool is_in_use(const model::DynamicHostVolume& volume) const {
    return in_use_.contains({volume.ns, volume.name});
  }

  void note(const model::DynamicHostVolume& volume, const Status& status) {
    if (!status.ok()) out_.errors.push_back("volume " + quoted(volume.name) + ": " + status.error().detail);
  }

  bool is_at_work(const std::string& procedure) const {
    return !procedure.empty() &&
           (!orders_.has_all_backups ||
            std::ranges::any_of(orders_.moves,
                                [&](const auto& order) { return order.move.id == procedure; }) ||
            std::ranges::any_of(orders_.backups,
                                [&](const auto& order) { return order.run.id == procedure; }));
  }

  void keep_offer(const std::string& id) {
    if (const auto offered = pass_.offers.find(id); offered != pass_.offers.end())
      out_.offers.insert(*offered);
  }

  Status follow(const model::NodeVolume& listed) {
    const auto& volume = listed.volume;
    const auto answered = pass_.answered.find(volume.id);
    if (is_being_switched(orders_, volume.id) ||
        (volume.hold == model::VolumeHold::restore && !orders_.has_all_backups) ||
        (answered != pass_.answered.end() && answered->second == listed.change) ||
        volume.state == DynamicHostVolumeState::failed)
      return keep_offer(volume.id), ok_status();
    if (volume.state == DynamicHostVolumeState::deleting) {
      auto removed = is_in_use(volume) ? Error{Errc::in_use, "an allocation still uses the volume"}
                                       : copies_.remove(volume);
      out_.results.push_back(
          {volume.ns, volume.id, listed.change, removed.ok() ? "" : removed.error().detail});
      return removed;
    }
    const auto* move = move_in_last_pass(orders_, volume);
    if (move == nullptr) return offer(listed);
    // The servers may count an allocation as lost while its tasks write.
    if (is_in_use(volume)) return out_.awaits_tasks = true, ok_status();
    TRY(auto path, copies_.leave(*move, volume));
    out_.at_rest[move->id + "." + volume.id] = std::move(path);
    return ok_status();
  }

  Status offer(const model::NodeVolume& listed) {
    const auto& volume = listed.volume;
    const bool pending = volume.state == DynamicHostVolumeState::pending;
    const auto offered = pass_.offers.find(volume.id);
    const Made as_offered{offered == pass_.offers.end() ? "" : offered->second.host_path};
    const auto made =
        copies_.offer(volume, {&orders_, pending || as_offered.path.empty() ? nullptr : &as_offered,
                               marked_.contains(volume.id), is_in_use(volume)});
    if (made.ok()) {
      (out_.offers[volume.id] = volume).host_path = made->path;
      if (pending || (made->path != volume.host_path && volume.move.empty()))
        out_.results.push_back({volume.ns, volume.id, listed.change, "", made->path, made->capacity});
      return ok_status();
    }
    const auto& error = made.error();
    if (error.code == Errc::in_use && volume.origin) return out_.awaits_tasks = true, ok_status();
    const bool refused = error.code == Errc::conflict;
    if (!refused) keep_offer(volume.id);
    // A volume that has had data is never reported as failed, since its job would replace it with an empty
    // one.
    if (pending && (volume.before.given() || (!refused && volume.generation.id.empty())))
      out_.results.push_back({volume.ns, volume.id, listed.change, error.detail});
    else if (!out_.offers.contains(volume.id))
      TRY(report_fault(volume, error.detail));
    return error;
  }

  Status report_fault(const model::DynamicHostVolume& volume, const std::string& why) {
    TRY(auto copy, copies_.found(volume));
    // A restore has replaced the volume's data here, and the servers have forgotten it.
    if (copy.state == model::MarkState::verified && !is_at_work(copy.procedure) &&
        copy.generation().id != volume.generation.id) {
      copy.state = model::MarkState::live;
      copy.procedure.clear();
      TRY(disk_.put_mark(copy));
    }
    copy.fault = why;
    out_.copies.copies.push_back(std::move(copy));
    return ok_status();
  }

  // Within an epoch the servers forget nothing. So a generation that is unknown to them is that of a restore
  // which was given up, and no task has had it.
  bool is_outdated(const model::VolumeMark& mark, const model::Generation& current) const {
    const auto& id = mark.generation().id;
    return mark.is_superseded_by(current) ||
           (mark.epoch == orders_.epoch && id != current.id && !current.supersedes(id, {}));
  }

  // An outdated copy stays in the trash until an operator removes it. A copy that has only the files of its
  // image may expire.
  model::TrashReason reason_for_outdated(const model::DynamicHostVolume& volume) const {
    return !is_in_use(volume) && inspect(disk_, volume, std::nullopt) == Contents::unwritten
               ? model::TrashReason::deleted
               : model::TrashReason::replaced;
  }

  Status follow_unlisted(const model::VolumeMark& mark) {
    const auto& volume = mark.volume;
    if (mark.is_tombstone()) {
      if (own_now_ - mark.removed.at > limits::kTombstoneKept) disk_.remove_mark(volume.id);
      if (mark.epoch != orders_.epoch) out_.copies.copies.push_back(mark);
      return ok_status();
    }
    // The mark of another node may be of its live copy, in a directory that both share.
    const bool may_touch =
        volume.node == pass_.self && !is_at_work(mark.procedure) && !is_being_switched(orders_, volume.id);
    if (!mark.was_live()) {
      if (mark.epoch != orders_.epoch) out_.copies.copies.push_back(mark);
      return may_touch ? copies_.abandon(mark) : ok_status();
    }
    if (may_touch && mark.state == model::MarkState::live && mark.epoch == orders_.epoch &&
        mark.cluster == orders_.cluster && !mark.dropped) {
      auto dropped = mark;
      dropped.dropped = true;
      note(volume, disk_.put_mark(dropped));
    }
    const auto current = orders_.elsewhere.find(volume.id);
    if (may_touch && current != orders_.elsewhere.end() && is_outdated(mark, current->second)) {
      const auto is_twin = [&](const model::NodeVolume& one) { return one.volume.name == volume.name; };
      if (!is_in_use(volume) || std::ranges::any_of(orders_.volumes, is_twin))
        return Trash(disk_, now_).put(mark, reason_for_outdated(volume));
      out_.superseded.emplace(volume.ns, volume.name);
      out_.awaits_tasks = true;
    }
    TRY(auto copy, copies_.found(volume));
    out_.copies.copies.push_back(std::move(copy));
    return ok_status();
  }

  void finish_report() {
    auto& report = out_.copies;
    report.node = pass_.self;
    report.cluster = orders_.cluster;
    report.epoch = orders_.epoch;
    std::ranges::stable_sort(report.copies, std::greater{}, [](const model::VolumeMark& one) {
      return std::tuple(!one.fault.empty(), one.has_writes(), one.removed.at);
    });
    // Entries with files superseded by a seeding go last. Each deployment can add one, and they must not push
    // whole volumes out of the report.
    std::ranges::stable_sort(report.trash, std::greater{}, [](const model::TrashEntry& one) {
      return std::pair(!one.volume.name.ends_with(model::kSupersededEnding), one.time.at);
    });
    for (auto& entry : report.trash) entry.volume.generation.ancestors.clear();
    cut_to_limits(report.copies);
    cut_to_limits(report.trash);
    report.digest = to_hex(digest({to_compact_json(report)}));
  }

  Disk& disk_;
  const Pass& pass_;
  const model::NodeOrders& orders_;
  const Names& in_use_;
  WallTime own_now_, now_;  // now_ is never behind the servers' clock
  Copies copies_;
  std::set<std::string> marked_;
  Passed out_;
};

}  // namespace

bool may_offer(const model::NodeOrders& orders, const model::DynamicHostVolume& copy) {
  const auto* listed = orders.volume(copy.id);
  return listed != nullptr && listed->state != DynamicHostVolumeState::deleting &&
         listed->generation.id == copy.generation.id && move_in_last_pass(orders, *listed) == nullptr &&
         !is_being_switched(orders, copy.id);
}

Result<Passed> reconcile(Disk& disk, const Pass& pass, const Names& in_use, WallTime now) {
  for (const auto& [id, volume] : pass.offers) ASSERT(may_offer(*pass.orders, volume));
  return Reconciler(disk, pass, in_use, now).run();
}

Offers first_offers(Disk& disk, const Logger& log) {
  Offers out;
  std::set<std::string> hanging;  // plugins; each delays the start only once
  for (const auto& volume : disk.known()) {
    const auto made = hanging.contains(volume.plugin_id)
                          ? Error{Errc::timeout, "its plugin does not respond"}
                          : Copies(disk, {}).offer(volume, {.was_marked = volume.marked});
    if (made.ok()) {
      (out[volume.id] = volume).host_path = made->path;
      continue;
    }
    if (made.error().code == Errc::timeout) hanging.insert(volume.plugin_id);
    LOG(log, error, "a host volume is not offered", {"volume", volume.name}, {"id", volume.id},
        {"error", made.error()});
  }
  return out;
}

}  // namespace core::client::volumes
