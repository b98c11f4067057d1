// SPDX-License-Identifier: MPL-2.0
// The ways in which a request can go wrong, and the visitors who have met them.
#pragma once

#include <algorithm>

#include "core/usage/traffic.h"

namespace core::ingress {

// The most serious first. The first three are failures on any site. The others are faults only on a path
// whose past lacks them.
enum class Symptom { errors, broken, looped, abandoned, not_found, refused, blank, redirected, slow };
constexpr std::array<std::string_view, 9> words(Symptom) {
  return {"errors", "broken", "looped", "abandoned", "not_found", "refused", "blank", "redirected", "slow"};
}
inline constexpr std::array kSymptoms{Symptom::errors,    Symptom::broken,     Symptom::looped,
                                      Symptom::abandoned, Symptom::not_found,  Symptom::refused,
                                      Symptom::blank,     Symptom::redirected, Symptom::slow};
constexpr bool is_always_bad(Symptom symptom) { return symptom <= Symptom::looped; }

constexpr std::uint64_t saturating_minus(std::uint64_t a, std::uint64_t b) { return a - std::min(a, b); }

// The requests that have got their page.
std::uint64_t served_in(const usage::Traffic& traffic);
// The requests that took longer than usage::kLatencyBounds[bound].
std::uint64_t slower_than(const usage::Traffic& traffic, std::size_t bound);
// Each request has at most one symptom, but a slow answer may also be blank.
std::uint64_t count_of(Symptom symptom, const usage::Traffic& traffic);

// Digests of addresses. Only whether they are several matters, so no more are kept.
using Visitors = std::vector<std::uint32_t>;
inline constexpr std::size_t kSeveralVisitors = 3;
inline Visitors several_visitors() { return {0, 1, 2}; }
void add_visitors(Visitors& to, const Visitors& more);
void add_path_sample(usage::PathSample& to, const usage::PathSample& more);

}  // namespace core::ingress
