// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/client/machine.h"

#include "tests/sim/client/checkers.h"
#include "tests/sim/client/neighbour_checkers.h"

namespace sim::client {

Machine::Machine(World& in)
    : world(in),
      servers(in),
      processes(in),
      vault(in),
      consul(in),
      engine(in, processes, [this](const auto& order) { launch(order); }),
      storage(in, servers),
      registry(in, vault) {}

void Machine::launch(const core::client::StartTask& order) {
  for (auto breach :
       {check_start_order(*order.alloc, servers, processes), check_surroundings(*order.alloc, *this)})
    if (!breach.empty()) return world.fail(std::move(breach));
  directory(order.task).read = directory(order.task).files;
  processes.start(order);
}

}  // namespace sim::client
