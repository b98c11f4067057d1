// SPDX-License-Identifier: MPL-2.0
// Renders the templates that address settings may contain: Go templates (core/template) with the functions of
// go-sockaddr. The dot is the list of the host's addresses.
#pragma once

#include <string>
#include <string_view>

#include "agent/addresses/host.h"
#include "core/base/result.h"

namespace agent::addresses {

inline bool is_template(std::string_view text) { return text.find("{{") != text.npos; }

// Errc::invalid says what is wrong with the template.
core::Result<std::string> render(std::string_view text, const Host& host);

}  // namespace agent::addresses
