// SPDX-License-Identifier: MPL-2.0
#include "core/features/volumes/client/write_watch.h"

#include <algorithm>

#include "core/model/volume/instance_volumes.h"

namespace core::client::volumes {

namespace {

constexpr Duration kWriteScanInterval = 2s;

bool is_being_filled(const WriteWatch::Watched& one) { return one.filling && !one.filling->over; }

}  // namespace

WriteWatch::Output WriteWatch::step(const Input& input, Now now) {
  now_ = now.at;
  std::visit([this](const auto& in) { on(in); }, input);
  std::erase_if(unwritten_, [&](const std::string& id) { return !watched_.contains(id); });
  if (!watched_.empty() && !waits_.pending(Work::scan)) waits_.until(Work::scan, now_ + kWriteScanInterval);
  return {outbox_.take(), epoch_, unwritten_};
}

bool WriteWatch::awaits(const TaskId& task) const {
  return std::ranges::any_of(
      watched_, [&](const auto& one) { return is_being_filled(one.second) && one.second.filler == task; });
}

// An earlier agent may have left a baseline, so each volume is looked at once.
void WriteWatch::on(const Offered& in) {
  epoch_ = in.epoch;
  auto offers = in.offers;
  std::erase_if(offers, [](const auto& one) { return !model::may_be_unwritten(one.second); });
  for (const auto& [id, volume] : offers)
    if (!offers_.contains(id)) watched_.try_emplace(id, Watched{volume});
  std::erase_if(watched_, [&](const auto& one) { return !offers.contains(one.first); });
  offers_ = std::move(offers);
}

// If another task has the volume too, new files may be its writes, so they do not count as the filling from
// the image.
void WriteWatch::on(const Starting& in) {
  const auto offered = offers_.find(in.volume);
  if (offered == offers_.end()) return;
  if (in.empty)
    watched_.insert_or_assign(in.volume, Watched{offered->second, Filling{.over = !in.alone}, in.task});
  else if (const auto found = watched_.find(in.volume);
           found != watched_.end() && is_being_filled(found->second))
    found->second.filling->over = true;
}

void WriteWatch::on(const StartEnded& in) {
  for (auto& [id, one] : watched_)
    if (is_being_filled(one) && one.filler == in.task) one.filling = {true, in.started};
  if (!waits_.in_call(Work::scan)) scan();
}

void WriteWatch::on(const Woke&) {
  if (!waits_.take_due(now_).empty()) scan();
}

void WriteWatch::scan() {
  scanning_.clear();
  for (const auto& [id, one] : watched_) scanning_.push_back(one);
  if (!scanning_.empty()) waits_.call(Work::scan, scanning_);
}

void WriteWatch::on(const Replied& in) {
  if (!waits_.take_caller(in.call)) return;
  unwritten_.clear();
  const auto findings = in.as<Findings>();
  if (!findings.ok()) return;
  for (const auto& asked : scanning_) {
    const auto& id = asked.volume.id;
    const auto contents = findings->at(id);
    if (contents == Contents::unwritten) unwritten_.insert(id);
    const auto found = watched_.find(id);
    if (found == watched_.end() || found->second.filling != asked.filling) continue;
    if (contents == Contents::written)
      watched_.erase(found);
    else if (!is_being_filled(asked))
      found->second.filling.reset();
  }
}

WriteWatch::Findings inspect_all(Disk& disk, const WriteWatch::Request& volumes) {
  WriteWatch::Findings out;
  for (const auto& one : volumes) out[one.volume.id] = inspect(disk, one.volume, one.filling);
  return out;
}

std::vector<WriteWatch::Starting> starts_on(Disk& disk, const Offers& offers, const model::Allocation& alloc,
                                            const std::string& task, const Runners& runners) {
  std::vector<WriteWatch::Starting> out;
  const auto& group = *group_of(alloc);
  for (const auto& [id, volume] : offers) {
    const auto* request = volume.ns == alloc.ns ? model::host_volume_request(alloc, volume.name) : nullptr;
    if (request == nullptr || !model::is_instance_request(*alloc.job, group, *request)) continue;
    std::set<std::string> mounting;
    for (const auto& one : group.tasks)
      for (const auto& mount : one.volume_mounts)
        if (const auto asked = group.volumes.find(mount.volume);
            asked != group.volumes.end() && model::volume_source_of(asked->second, alloc.name) == volume.name)
          mounting.insert(one.name);
    if (!mounting.contains(task)) continue;
    auto users = users_of({{volume.ns, volume.name}}, runners);
    users.erase(alloc.id.text);
    const auto directory = disk.look(volume);
    out.push_back(
        {{alloc.id, task}, id, directory.ok() && directory->empty, mounting.size() == 1 && users.empty()});
  }
  return out;
}

}  // namespace core::client::volumes
