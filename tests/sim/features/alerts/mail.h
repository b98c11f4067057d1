// SPDX-License-Identifier: MPL-2.0
// One e-mail to a mail server that lacks extensions, refuses or falls silent at any step, and whose replies
// arrive in pieces.
//
// No login, address or text is sent before TLS. The session ends in time, and reports exactly the recipients
// for which the server has taken the unchanged text.
#pragma once

#include <cstdint>
#include <string>

namespace sim {

// Returns the first violation; empty if there is none.
std::string check_mail(std::uint64_t seed);

}  // namespace sim
