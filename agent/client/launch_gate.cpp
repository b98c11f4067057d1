// SPDX-License-Identifier: MPL-2.0
#include "agent/client/launch_gate.h"

#include <utility>

namespace agent::client {
namespace {

struct HeldLaunch final : SetupStep {
  std::shared_ptr<std::function<void()>> go;  // shared only so that the gate can hold a weak_ptr
};

}  // namespace

std::unique_ptr<SetupStep> LaunchGate::await(const core::client::TaskId& task, std::function<void()> go) {
  if (may_launch_(task)) return nullptr;
  auto held = std::make_unique<HeldLaunch>();
  waiting_[task] = held->go = std::make_shared<std::function<void()>>(std::move(go));
  return held;
}

// A launch may lead to further steps, and so to another call.
void LaunchGate::look() {
  for (auto& [task, held] : std::exchange(waiting_, {})) {
    const auto go = held.lock();
    if (go && may_launch_(task))
      (*go)();
    else if (go)
      waiting_[task] = held;
  }
}

}  // namespace agent::client
