// SPDX-License-Identifier: MPL-2.0
#include "core/model/validation/host_name.h"

#include <algorithm>

#include "core/base/text/ascii.h"

namespace core::model {

std::string host_name_hint(std::string_view host) {
  if (std::ranges::any_of(host, [](char c) { return static_cast<unsigned char>(c) >= 0x80; }))
    return "; it has a character outside ASCII, such as an umlaut: write the name in Punycode (xn--...), as "
           "your registrar and the program idn2 show it";
  if (host.find_first_of(" \t\r\n,") != host.npos) return "; it has a space or a comma: give one name";
  if (host.find("://") != host.npos) return "; it is a URL: give only its host name";
  if (host.ends_with('.')) return "; leave out the dot at its end";
  for (const auto label : ascii::split(host, '.')) {
    if (label.empty()) return "; a part of it is empty";
    if (label.starts_with('-') || label.ends_with('-')) return "; a part of it begins or ends with a hyphen";
  }
  return "";
}

}  // namespace core::model
