// SPDX-License-Identifier: MPL-2.0
// A message as an e-mail (RFC 5322). The result is ASCII with short lines, whatever a job's author has put
// into a name, so it passes any mail server and no text becomes a header.
#pragma once

#include "core/features/alerts/alert_formats.h"

namespace core::health {

// "ops@example.com", in ASCII and without a display name.
bool is_mail_address(std::string_view text);
// Lines end in CRLF. REQUIRES: is_mail_address() of `from` and of each of `to`.
std::string mail_of(const Post& post, const std::string& from, const std::vector<std::string>& to,
                    WallTime now);

}  // namespace core::health
