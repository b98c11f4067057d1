// SPDX-License-Identifier: MPL-2.0
// Which actions need not wait for a save that fails because the disk is full. Nothing starts before it is
// recorded. But tasks are found and stopped, and directories removed, since only that frees the disk. If the
// agent dies before the save succeeds, the next one finds such a task ended or lost, and asks the servers.
#pragma once

#include <vector>

#include "core/client/client.h"

namespace core::client {

struct Overtaking {
  std::vector<Action> actions;  // to be carried out now, in order
  std::vector<Input> answers;   // to be fed in place of actions that were dropped
};

// `waiting`: all actions that wait for the save, oldest first. Those that still have to wait stay in it.
Overtaking overtake_save(std::vector<Action>& waiting, const Client& client);

}  // namespace core::client
