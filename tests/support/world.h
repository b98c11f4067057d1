// SPDX-License-Identifier: MPL-2.0
// Virtual time and the scheduled events, ordered by time, then by when they were scheduled. The same seed
// gives the same events on every machine and with every compiler.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <utility>

#include "core/base/digests/digest.h"
#include "core/base/rng.h"
#include "core/base/time.h"

namespace test {

class World {
 public:
  explicit World(std::uint64_t seed) : rng_(seed) {}

  core::Instant now() const { return now_; }
  // Wall-clock time: starts on a fixed date, without clock error.
  core::WallTime wall() const { return {1'790'000'000'000'000'000 + now_.time_since_epoch().count()}; }
  // Never use it twice in the arguments of one call: compilers evaluate arguments in different orders.
  core::Rng& rng() { return rng_; }

  void after(core::Duration delay, std::function<void()> event);
  // Runs all events before `until`, and sets the time to `until`. Stops early after fail().
  void run_until(core::Instant until);

  // Adds to the digest of this run. Two runs with the same seed must have equal digests.
  void note(core::ByteView what) { history_ = core::chain(history_, {what}); }
  const core::Digest& history() const { return history_; }
  // Makes say() print to standard output, for replaying a seed by hand.
  void set_talking(bool talking) { talking_ = talking; }
  void say(const std::string& what) const;

  // The first failure; empty if there is none.
  const std::string& broken() const { return broken_; }
  void fail(std::string what);

 private:
  core::Rng rng_;
  core::Instant now_{};
  std::uint64_t planned_ = 0;
  std::map<std::pair<core::Instant, std::uint64_t>, std::function<void()>> events_;
  core::Digest history_;
  std::string broken_;
  bool talking_ = false;
};

}  // namespace test
