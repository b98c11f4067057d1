// SPDX-License-Identifier: MPL-2.0
#include "agent/features/volumes/client/watch_role.h"

#include <unistd.h>

#include <algorithm>
#include <ctime>

#include "agent/client/executor/cgroup.h"
#include "agent/client/posix.h"
#include "core/model/volume/instance_volumes.h"

namespace agent::client {

namespace {

// The start time of a container, rounded down to a clock tick. A container ends with its first process, so
// that process is the oldest in its control group.
std::optional<core::WallTime> start_of_container(const std::string& control_group) {
  if (control_group.empty()) return std::nullopt;
  std::optional<std::uint64_t> oldest;
  for (const auto pid : Cgroup::at(find_cgroup_tree(), control_group).processes())
    if (const auto ticks = posix::start_ticks(pid); ticks > 0)
      oldest = std::min(ticks, oldest.value_or(ticks));
  timespec wall{}, up{};
  if (!oldest || ::clock_gettime(CLOCK_REALTIME, &wall) != 0 || ::clock_gettime(CLOCK_BOOTTIME, &up) != 0)
    return std::nullopt;
  constexpr std::int64_t kSecondNs = 1'000'000'000;
  return core::WallTime{((wall.tv_sec - up.tv_sec) * kSecondNs) + wall.tv_nsec - up.tv_nsec +
                        (static_cast<std::int64_t>(*oldest) * (kSecondNs / ::sysconf(_SC_CLK_TCK)))};
}

}  // namespace

WatchRole::WatchRole(net::uv::Loop& loop, std::shared_ptr<VolumeDisk> disk, NodeDriver& node)
    : disk_(std::move(disk)),
      node_(node),
      watch_(loop, [this](Watch::Output& out) { carry_out(out); }),
      worker_(loop, {.name = "volume-watch"}) {
  node.follow_tasks(lifetime_.guard([this](const core::client::TaskTransition& transition) {
    if (!watch_.machine().awaits(transition.task)) return;
    const bool runs = transition.kind == core::client::TaskTransition::Kind::started;
    watch_.tell(Watch::StartEnded{
        transition.task, runs ? start_of_container(node_.control_group(transition.task)) : std::nullopt});
  }));
}

void WatchRole::follow(const core::client::volumes::Offers& offers, core::Index epoch) {
  watch_.tell(Watch::Offered{offers, epoch});
}

void WatchRole::on_starting(const TaskSpec& spec, const core::client::volumes::Offers& offers) {
  for (auto& one :
       core::client::volumes::starts_on(*disk_, offers, *spec.alloc, spec.id.task, node_.runners()))
    watch_.tell(std::move(one));
}

void WatchRole::carry_out(Watch::Output& out) {
  for (const auto& call : out.calls.started)
    worker_.submit(
        [disk = disk_, volumes = call.request]() -> core::Result<Watch::Findings> {
          return core::client::volumes::inspect_all(*disk, volumes);
        },
        watch_.reply_to<Watch::Replied>(call.id));
  node_.change_node(
      [&](core::model::Node& node) { return core::model::put_unwritten(out.epoch, out.unwritten, node); },
      true);
}

}  // namespace agent::client
