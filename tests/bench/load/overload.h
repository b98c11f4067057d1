// SPDX-License-Identifier: MPL-2.0
// What more work than the servers can do costs the cluster.
#pragma once

#include "tests/bench/load/site.h"

namespace bench {

// What no load may cause, counted from its construction.
class Steadiness {
 public:
  explicit Steadiness(placing::Site& site);
  // Adds a row for each, and fails the round unless all are zero.
  void check(const std::string& what) const;

 private:
  placing::Site& site_;
  std::uint64_t term_, dialed_, failed_;
};

// Suspends the leader until another is elected, and counts the clients that reconnect.
void force_election(placing::Site& site);
// Offers three secured servers three times the jobs that they can take, for a minute.
void overload();

}  // namespace bench
