// SPDX-License-Identifier: MPL-2.0
// Decides from an error whether its request may be sent again.
#pragma once

#include "core/base/result.h"

namespace core::server {

// The request was not carried out: sending it again cannot do it twice.
constexpr bool nothing_happened(Errc code) { return code == Errc::no_leader || code == Errc::unavailable; }
// Only a request with an id, or one that does no harm twice, may be sent again.
constexpr bool may_have_happened(Errc code) { return code == Errc::unknown_fate || code == Errc::timeout; }
// Refused before anything was tried, which says nothing about earlier attempts.
constexpr bool turned_away(Errc code) { return code == Errc::busy || code == Errc::no_space; }
// The connection failed before there was an answer.
constexpr bool unanswered(Errc code) { return code == Errc::unavailable || may_have_happened(code); }

}  // namespace core::server
