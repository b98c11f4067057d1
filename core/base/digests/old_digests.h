// SPDX-License-Identifier: MPL-2.0
// MD5 and SHA-1 as raw bytes, from libcrypto. Both are insecure. They are for functions of job files, and for
// the WebSocket handshake, which requires SHA-1 (RFC 6455).
#pragma once

#include <string>
#include <string_view>

namespace core {

std::string md5(std::string_view text);
std::string sha1(std::string_view text);

}  // namespace core
