// SPDX-License-Identifier: MPL-2.0
#include "net/http/client/s3_object.h"

#include "core/base/digests/digest.h"
#include "core/base/text/url_login.h"
#include "net/http/client/transfer.h"
#include "net/uv/loop.h"

namespace net::http {
namespace {

constexpr std::size_t kSmallObjectBytes = 64 * 1024;

// Only the code of an error is shown: the URL may be one that an untrusted user has chosen.
std::string s3_error_code(std::string_view xml) {
  constexpr std::string_view kOpen = "<Code>";
  const auto at = xml.find(kOpen);
  if (at == xml.npos) return {};
  const auto rest = xml.substr(at + kOpen.size(), 64);
  return " " + std::string(rest.substr(0, rest.find('<')));
}

core::Result<std::optional<core::Bytes>> ask_s3(Method method, const std::string& url, const S3Access& access,
                                                core::ByteView body) {
  TRY(const auto where, parse_location(url));
  auto request = request_for(where, method);
  if (where.https) {
    TRY(request.tls, tls::Context::of_client({}));
  }
  request.body = body;
  if (!access.session_token.empty()) request.headers.set("x-amz-security-token", access.session_token);
  sign_for_s3(request, access.keys, core::sha256(body), uv::Loop().wall());
  core::Bytes content;
  const auto response =
      transfer(where, std::move(request), [&](const auto&, core::ByteView piece) -> core::Status {
        content += piece;
        if (content.size() <= kSmallObjectBytes) return core::ok_status();
        return core::Error{core::Errc::too_large, "the object is larger than expected"};
      });
  const auto origin = core::with_origins_only(url);
  if (!response.ok()) return core::within(origin, response.error());
  if (response->status / 100 == 2) return std::optional(std::move(content));
  if (response->status == 404 && method == Method::get) return std::optional<core::Bytes>();
  if (const auto wrong = wrong_s3_region(*response, access.keys.region); !wrong.empty())
    return core::Error{core::Errc::rejected, origin + ": " + wrong};
  return core::Error{core::Errc::rejected, origin + " answers " + std::to_string(response->status) +
                                               s3_error_code(response->body.text())};
}

}  // namespace

core::Result<std::optional<core::Bytes>> get_s3_object(const std::string& url, const S3Access& access) {
  return ask_s3(Method::get, url, access, "");
}

core::Status put_s3_object(const std::string& url, const S3Access& access, core::ByteView content) {
  TRY(ask_s3(Method::put, url, access, content));
  return core::ok_status();
}

}  // namespace net::http
