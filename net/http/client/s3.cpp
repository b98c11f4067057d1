// SPDX-License-Identifier: MPL-2.0
#include "net/http/client/s3.h"

#include <algorithm>
#include <format>
#include <map>
#include <vector>

#include "core/base/digests/digest.h"
#include "core/base/digests/hmac.h"
#include "core/base/text/ascii.h"
#include "net/http/target.h"

namespace net::http {
namespace {

std::string canonical_query(std::string_view raw) {
  const Query query(raw);
  std::vector<std::pair<std::string, std::string>> encoded;
  for (const auto& [name, value] : query.parameters())
    encoded.emplace_back(percent_encode(name), percent_encode(value));
  std::ranges::sort(encoded);
  std::string out;
  for (const auto& [name, value] : encoded) out += (out.empty() ? "" : "&") + name + "=" + value;
  return out;
}

std::map<std::string, std::string> signed_headers(const Headers& headers) {
  std::map<std::string, std::string> out;
  headers.for_each([&](std::string_view spelt, std::string_view value) {
    const auto name = core::ascii::lower(spelt);
    if (name == "host" || name.starts_with("x-amz-")) out[name] = core::ascii::trim(value);
  });
  return out;
}

}  // namespace

void sign_for_s3(Outgoing& request, const S3Keys& keys, core::ByteView body_sha256, core::WallTime now) {
  auto time = core::format_rfc3339({now.ns - now.ns % std::nano::den});
  std::erase_if(time, [](char c) { return c == '-' || c == ':'; });
  const auto day = time.substr(0, time.find('T'));
  request.headers.set("x-amz-date", time);
  request.headers.set("x-amz-content-sha256", core::hex(body_sha256));
  std::string lines, names;
  for (const auto& [name, value] : signed_headers(request.headers)) {
    lines += name + ":" + value + "\n";
    names += (names.empty() ? "" : ";") + name;
  }
  const std::string_view target = request.target;
  const auto path = target.substr(0, target.find('?'));
  const auto canonical = std::format("{}\n{}\n{}\n{}\n{}\n{}", to_string(request.method),
                                     percent_encode(percent_decode(path).value_or(std::string(path)), true),
                                     canonical_query(target.substr(std::min(target.size(), path.size() + 1))),
                                     lines, names, core::hex(body_sha256));
  const auto scope = day + "/" + keys.region + "/s3/aws4_request";
  core::Bytes key = "AWS4" + keys.secret;
  for (const auto part : core::ascii::split(scope, '/')) key = core::hmac_sha256(key, part);
  const auto signature = core::hmac_sha256(
      key, std::format("AWS4-HMAC-SHA256\n{}\n{}\n{}", time, scope, core::hex(core::sha256(canonical))));
  request.headers.set("Authorization",
                      std::format("AWS4-HMAC-SHA256 Credential={}/{}, SignedHeaders={}, Signature={}",
                                  keys.id, scope, names, core::hex(signature)));
}

std::string wrong_s3_region(const Response& refusal, std::string_view region) {
  constexpr std::string_view kOpen = "<Region>";
  if (refusal.status != 301 && refusal.status != 307 && refusal.status != 400) return {};
  std::string right(refusal.headers.find("x-amz-bucket-region").value_or(""));
  const auto xml = refusal.body.text();
  if (const auto at = xml.find(kOpen); right.empty() && at != xml.npos)
    right = xml.substr(at + kOpen.size(), xml.find('<', at + 1) - at - kOpen.size());
  // The server may be one that an untrusted user has chosen.
  if (right.empty() || right == region || right.size() > 64 ||
      core::ascii::lower(right).find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-_") != right.npos)
    return {};
  return std::format("the bucket is in region {0}, not {1}: set AWS_REGION={0}", right, region);
}

}  // namespace net::http
