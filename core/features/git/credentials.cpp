// SPDX-License-Identifier: MPL-2.0
#include "core/features/git/credentials.h"

#include <algorithm>

#include "core/base/digests/digest.h"
#include "core/base/digests/hmac.h"
#include "core/base/digests/old_digests.h"
#include "core/base/text/ascii.h"
#include "core/base/text/base64.h"

namespace core::git {
namespace {

std::string ssh_string(std::string_view bytes) {
  return std::string(3, '\0') + static_cast<char>(bytes.size()) + std::string(bytes);
}

std::string apr1_rounds(const std::string& password, const std::string& salt) {
  auto text = password + "$apr1$" + salt;
  const auto mixed = md5(password + salt + password);
  for (std::size_t i = 0; i < password.size(); ++i) text += mixed[i % mixed.size()];
  for (auto bits = password.size(); bits != 0; bits >>= 1) text += (bits & 1) != 0 ? '\0' : password.front();
  auto hash = md5(text);
  for (int round = 0; round < 1000; ++round) {
    const bool odd = round % 2 != 0;
    text = odd ? password : hash;
    if (round % 3 != 0) text += salt;
    if (round % 7 != 0) text += password;
    hash = md5(text + (odd ? hash : password));
  }
  return hash;
}

}  // namespace

Result<std::string> ssh_public_key(std::string_view pem, std::string_view comment) {
  std::string text;
  for (const auto line : ascii::fields(pem, "\r\n"))
    if (!line.starts_with("-----")) text += line;
  // The key ends with a bit string of the uncompressed point.
  constexpr std::string_view kBefore{"\x03\x42\x00\x04", 4};
  constexpr std::size_t kPointBytes = 65;
  const auto der = from_base64(text).value_or("");
  if (der.size() < kPointBytes + 3 || der.compare(der.size() - kPointBytes - 3, 4, kBefore) != 0)
    return invalid("the key has no public point of P-256");
  const std::string type = "ecdsa-sha2-nistp256";
  const auto blob =
      ssh_string(type) + ssh_string("nistp256") + ssh_string(der.substr(der.size() - kPointBytes));
  return type + " " + to_base64(blob) + " " + std::string(comment);
}

std::string apr1_hash(std::string_view password, std::string_view salt) {
  constexpr std::string_view kDigits = "./0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
  const auto hash = apr1_rounds(std::string(password), std::string(salt));
  const auto byte = [&](std::size_t at) { return std::uint32_t{static_cast<unsigned char>(hash[at])}; };
  auto out = "$apr1$" + std::string(salt) + "$";
  const auto add = [&](std::uint32_t bits, int digits) {
    for (; digits > 0; --digits, bits >>= 6) out += kDigits[bits & 63];
  };
  for (std::size_t i = 0; i < 5; ++i) add(byte(i) << 16 | byte(i + 6) << 8 | byte(i == 4 ? 5 : i + 12), 4);
  add(byte(11), 2);
  return out;
}

std::string webhook_signature(std::string_view secret, std::string_view body) {
  return hex(hmac_sha256(secret, body));
}

}  // namespace core::git
