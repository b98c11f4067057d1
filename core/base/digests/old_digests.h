// SPDX-License-Identifier: MPL-2.0
// MD5 (RFC 1321) and SHA-1 (RFC 3174) as raw bytes, implemented here because libsodium has neither. Both
// are insecure. They are for functions of job files, and for the WebSocket handshake, which requires SHA-1
// (RFC 6455).
#pragma once

#include <string>
#include <string_view>

namespace core {

std::string md5(std::string_view text);
std::string sha1(std::string_view text);

}  // namespace core
