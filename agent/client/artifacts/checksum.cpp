// SPDX-License-Identifier: MPL-2.0
#include "agent/client/artifacts/checksum.h"

#include <openssl/evp.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstddef>
#include <memory>
#include <vector>

#include "agent/client/posix.h"
#include "core/base/digests/digest.h"

namespace agent::client {

using core::Errc;
using core::Error;
using core::Result;
using core::Status;

namespace {

std::string small(std::string_view text) {
  std::string out(text);
  for (auto& c : out) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c;
  return out;
}

std::string_view type_of(std::size_t digits) {
  switch (digits) {
    case 32:
      return "md5";
    case 40:
      return "sha1";
    case 64:
      return "sha256";
    case 128:
      return "sha512";
    default:
      return "";
  }
}

// Parses "<hex>  name", "<hex> *name" and "SHA256 (name) = <hex>". Empty if the line is about another file.
std::string_view entry_for(std::string_view line, std::string_view name) {
  if (const auto open = line.find(" ("), close = line.rfind(") = ");
      open != std::string_view::npos && close != std::string_view::npos && open < close)
    return line.substr(open + 2, close - open - 2) == name ? line.substr(close + 4) : "";
  const auto space = line.find(' ');
  if (space == std::string_view::npos) return "";
  auto file = line.substr(space);
  file.remove_prefix(std::min(file.find_first_not_of(" *"), file.size()));
  if (file.starts_with("./")) file.remove_prefix(2);
  return file == name ? line.substr(0, space) : "";
}

}  // namespace

Result<std::string> checksum_of(int file, const std::string& type) {
  auto name = type;
  std::replace(name.begin(), name.end(), '_', '-');  // "sha3_256"
  const auto* hash = EVP_get_digestbyname(name.c_str());
  const std::unique_ptr<EVP_MD_CTX, decltype(&EVP_MD_CTX_free)> context(EVP_MD_CTX_new(), EVP_MD_CTX_free);
  if (hash == nullptr || !context || EVP_DigestInit(context.get(), hash) != 1)
    return Error{Errc::invalid, "unsupported checksum type: " + type};
  std::vector<std::uint8_t> buffer(1 << 16);
  for (off_t at = 0;;) {
    const auto n = ::pread(file, buffer.data(), buffer.size(), at);
    if (n < 0 && errno == EINTR) continue;
    if (n < 0) return posix::failure("read the artifact");
    if (n == 0) break;
    EVP_DigestUpdate(context.get(), buffer.data(), static_cast<std::size_t>(n));
    at += n;
  }
  unsigned size = 0;
  EVP_DigestFinal(context.get(), buffer.data(), &size);
  return core::hex({reinterpret_cast<const char*>(buffer.data()), size});
}

Status compare_checksum(int file, const std::string& type, std::string_view wanted) {
  TRY(const auto found, checksum_of(file, type));
  if (found == small(wanted)) return core::ok_status();
  return Error{Errc::corrupt, "the artifact's " + type + " checksum is " + found + ", not " + small(wanted)};
}

Result<std::string> find_checksum(std::string_view list, std::string_view file_name) {
  while (!list.empty()) {
    auto line = list.substr(0, list.find('\n'));
    list.remove_prefix(std::min(line.size() + 1, list.size()));
    if (line.ends_with('\r')) line.remove_suffix(1);
    const auto digits = entry_for(line, file_name);
    if (const auto type = type_of(digits.size()); !type.empty())
      return std::string(type) + ":" + std::string(digits);
  }
  return Error{Errc::not_found, "the checksum file has no entry for " + std::string(file_name)};
}

}  // namespace agent::client
