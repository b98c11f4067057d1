// SPDX-License-Identifier: MPL-2.0
// Compares what new instances did with what old ones did.
#pragma once

#include "core/features/ingress/release/record.h"

namespace core::ingress {

inline constexpr Duration kProbeTimeout = 10s, kSlowRequest = 1s;

struct ProbeFault {
  FindingKind kind = FindingKind::failing;
  bool may_be_starting = false;  // it refuses the connection, or answers 502 or 503
  std::string text = {};
};

// True if nothing in the results could be worse than an old instance's.
bool is_flawless(const ProbeResults& results);
// The most serious fault that the old instance does not have. Ignores requests that it was not sent.
std::optional<ProbeFault> worst_fault(const ProbeResults& results, const ProbeResults& old);

struct CountedEvidence {
  RequestCounts fresh = {};    // of the new instances
  RequestCounts beside = {};   // of the old ones in the same time
  RequestCounts earlier = {};  // of the old ones before that

  using Part = std::uint64_t RequestCounts::*;
  // The new instances' share of `part` is more than twice each of the others.
  bool is_worse(Part part) const;
  // It is worse, has happened at least so often, and chance does not explain it.
  bool is_proof(Part part, std::uint64_t at_least) const;
  // "12 of 14 requests of visitors `did`, and 0 of 90 at the old instances".
  std::string describe(Part part, std::string_view did) const;
};

}  // namespace core::ingress
