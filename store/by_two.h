// SPDX-License-Identifier: MPL-2.0
// Runs two functions at the same time, on two threads. Used only to load a large state and to replay the log;
// the store starts no other threads. Data that both functions write must be split between them, or atomic.
#pragma once

#include <functional>

namespace store {

// Calls `mine` on this thread and `others` on a second one; returns when both are done.
void by_two(const std::function<void()>& mine, const std::function<void()>& others);

}  // namespace store
