// SPDX-License-Identifier: MPL-2.0
#include "net/secure/jwt.h"

#include <algorithm>

#include "core/base/fields.h"
#include "core/base/text/base64.h"

namespace net::secure {
namespace {

struct JwtHeader {
  std::string algorithm, key_id, type = "JWT";
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("alg", &JwtHeader::algorithm);
    visit("kid", &JwtHeader::key_id);
    visit("typ", &JwtHeader::type);
  }
};

}  // namespace

std::string url_base64(core::ByteView bytes) {
  auto out = core::to_base64(bytes);
  std::replace(out.begin(), out.end(), '+', '-');
  std::replace(out.begin(), out.end(), '/', '_');
  out.erase(std::min(out.find('='), out.size()));
  return out;
}

std::optional<std::string> from_url_base64(std::string text) {
  std::replace(text.begin(), text.end(), '-', '+');
  std::replace(text.begin(), text.end(), '_', '/');
  while (text.size() % 4 != 0) text += '=';
  return core::from_base64(text);
}

core::Result<std::string> make_jwt(
    std::string_view algorithm, std::string_view key_id, std::string_view claims,
    const std::function<core::Result<core::Bytes>(core::ByteView text)>& sign) {
  const JwtHeader header{.algorithm = std::string(algorithm), .key_id = std::string(key_id)};
  const auto text = url_base64(core::to_json(header)) + "." + url_base64(claims);
  TRY(const auto signature, sign(text));
  return text + "." + url_base64(signature);
}

std::string make_jwt(const Key& key, std::string_view key_id, std::string_view claims) {
  return *make_jwt("EdDSA", key_id, claims, [&key](core::ByteView text) { return sign(key, text); });
}

std::optional<JwtParts> jwt_parts(std::string_view token) {
  const auto first = token.find('.'), last = token.rfind('.');
  if (first == token.npos || first == last || token.find('.', first + 1) != last) return std::nullopt;
  auto header = from_url_base64(std::string(token.substr(0, first)));
  auto claims = from_url_base64(std::string(token.substr(first + 1, last - first - 1)));
  auto signature = from_url_base64(std::string(token.substr(last + 1)));
  if (!header || !claims || !signature) return std::nullopt;
  return JwtParts{std::move(*header), std::move(*claims), token.substr(0, last), std::move(*signature)};
}

core::Result<std::string> read_jwt(std::string_view token,
                                   const std::function<bool(const JwtSignature& signature)>& is_right) {
  const core::Error refused{core::Errc::denied, "not a valid token"};
  auto parts = jwt_parts(token);
  if (!parts) return refused;
  auto header = core::from_json<JwtHeader>(parts->header);
  if (!header.ok() || !is_right({.algorithm = std::move(header->algorithm),
                                 .key_id = std::move(header->key_id),
                                 .text = parts->signed_text,
                                 .signature = std::move(parts->signature)}))
    return refused;
  return std::move(parts->claims);
}

}  // namespace net::secure
