// SPDX-License-Identifier: MPL-2.0
#include "core/base/text/base64.h"

#include <sodium.h>

#include <algorithm>

namespace core {
namespace {

constexpr int kVariant = sodium_base64_VARIANT_ORIGINAL;

// The last digit before padding has bits that belong to no byte. libsodium refuses them unless they are zero;
// Go ignores them, so its programs may send them.
std::string without_spare_bits(std::string_view text) {
  constexpr std::string_view kDigits = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
  std::string out(text);
  const std::size_t padding = text.ends_with("==") ? 2 : 1;
  auto& last = out[out.size() - 1 - padding];
  if (const auto value = kDigits.find(last); value != kDigits.npos)
    last = kDigits[value >> (2 * padding) << (2 * padding)];
  return out;
}

std::optional<std::string> strictly_decoded(std::string_view text) {
  std::string out(text.size() / 4 * 3, '\0');
  std::size_t size = 0;
  if (sodium_base642bin(reinterpret_cast<unsigned char*>(out.data()), out.size(), text.data(), text.size(),
                        nullptr, &size, nullptr, kVariant) != 0)
    return std::nullopt;
  out.resize(size);
  return out;
}

}  // namespace

std::string to_base64(std::string_view bytes) {
  std::string out(sodium_base64_encoded_len(bytes.size(), kVariant), '\0');
  sodium_bin2base64(out.data(), out.size(), reinterpret_cast<const unsigned char*>(bytes.data()),
                    bytes.size(), kVariant);
  out.pop_back();  // the terminating zero
  return out;
}

std::optional<std::string> from_base64(std::string_view text) {
  if (text.empty()) return std::string();
  // libsodium 1.0.18 takes bytes above 127 for the digit "/".
  const auto is_ascii = [](char c) { return static_cast<unsigned char>(c) < 0x80; };
  if (text.size() % 4 != 0 || !std::all_of(text.begin(), text.end(), is_ascii)) return std::nullopt;
  auto bytes = strictly_decoded(text);
  return bytes || !text.ends_with('=') ? std::move(bytes) : strictly_decoded(without_spare_bits(text));
}

}  // namespace core
