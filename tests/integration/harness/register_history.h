// SPDX-License-Identifier: MPL-2.0
// Checks whether concurrent writes and reads of registers are linearizable (Herlihy and Wing, 1990). Each
// register is checked separately, with the algorithm of Wing and Gong (1993) and memoization (Lowe, 2017).
#pragma once

#include <chrono>
#include <cstdint>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

namespace integration {

struct Operation {
  using Time = std::chrono::steady_clock::time_point;
  std::string key;
  bool write = false;
  std::uint64_t value = 0;  // written or read; 0: the register did not exist
  Time called{};
  // When the response arrived. A write without a response may have taken effect at any time after the call,
  // or never.
  std::optional<Time> returned;
};

// The first register whose operations are not linearizable; no value if all are. Reads without a response are
// ignored.
std::optional<std::string> contradiction(std::vector<Operation> operations);

// Collects the operations of several threads.
class RegisterHistory {
 public:
  void add(Operation operation);
  std::vector<Operation> all() const;

 private:
  mutable std::mutex mutex_;
  std::vector<Operation> operations_;
};

}  // namespace integration
