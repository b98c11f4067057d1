// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/fleet/settling.h"

#include <format>

#include "core/server/queries/open_work.h"
#include "tests/sim/checks/settling_watch.h"
#include "tests/sim/fleet/services.h"

namespace sim::fleet {
namespace {

constexpr core::Duration kSettlingStep = 20ms, kSettlingMost = 15min, kQuietAfterwards = 20s;

}  // namespace

void check_settling(Fleet& fleet, core::Rng rng) {
  constexpr std::array kChanged{Service::migrating, Service::sticky, Service::leased};
  const auto service = kChanged[rng.below(kChanged.size())];
  auto job = job_of(service, 1'000'000);
  job.stop = rng.chance(300);
  const auto since = std::make_shared<std::optional<core::Index>>();
  fleet.insist(core::server::RegisterJob{job, false, {}},
               [since](const Answer& answer) { *since = answer.index; });

  auto& world = fleet.world;
  for (const auto end = world.now() + kSettlingMost; world.broken().empty();) {
    world.run_until(world.now() + kSettlingStep);
    const auto found = core::server::settlement(fleet.observed.state(), job_key(service),
                                                since->value_or(fleet.observed.state().index().next()));
    if (found.settled) break;
    if (world.now() >= end) world.fail("a job does not settle: " + found.open.front().text);
  }
  if (!world.broken().empty()) return;
  const auto settled = moving_parts(fleet.observed.state(), job_key(service));
  world.run_until(world.now() + kQuietAfterwards);
  if (const auto later = moving_parts(fleet.observed.state(), job_key(service)); later != settled)
    world.fail(std::format("a job had settled with \"{}\", and then came to \"{}\"", settled, later));
}

}  // namespace sim::fleet
