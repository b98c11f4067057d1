// SPDX-License-Identifier: MPL-2.0
// Why a text is no host name, where a reader would not see it at once.
#pragma once

#include <string>
#include <string_view>

namespace core::model {

// A clause that begins with "; ", to end a refusal with. Empty if the name has no such fault.
std::string host_name_hint(std::string_view host);

}  // namespace core::model
