// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/oci/images/registry.h"

#include <poll.h>
#include <unistd.h>

#include "agent/client/posix.h"
#include "core/base/limits.h"
#include "core/base/text/base64.h"
#include "core/base/text/integer.h"
#include "core/base/text/url.h"
#include "net/tls/context.h"

namespace agent::client::images {
namespace {

using core::Errc;
using core::Error;
using net::http::Response;

struct TokenAnswer {
  std::string token, access_token;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("token", &TokenAnswer::token);
    visit("access_token", &TokenAnswer::access_token);
  }
};

net::http::BodySink collect_into(std::string& text) {
  return [&text](const Response&, core::ByteView piece) -> core::Status {
    text += piece;
    return text.size() <= core::limits::kManifestBytesMax
               ? core::ok_status()
               : Error{Errc::too_large, "the registry's answer is too large"};
  };
}

Error refusal_in(const Response& response) {
  return core::oci::registry_error(response.status, response.body.text(),
                                   response.headers.find("Retry-After").value_or(""));
}

}  // namespace

std::string Registry::basic() const {
  return "Basic " + core::to_base64(source_.user + ":" + source_.password);
}

// Tokens and blobs often come from other hosts, which have public certificates.
core::Result<Response> Registry::send(const net::http::Url& where, net::http::Outgoing request,
                                      const net::http::BodySink& sink) const {
  if (!where.https && source_.url.starts_with("https") && !source_.insecure)
    return Error{Errc::denied, "refused the registry's redirect to " + where.host + " without TLS"};
  request.body_bytes_max = core::limits::kMiB;
  for (auto authorities = source_.authorities;; authorities.clear()) {
    if (where.https) {
      TRY(request.tls,
          net::tls::Context::of_client({.skip_verify = source_.insecure, .ca_pem = authorities}));
    }
    core::Status taken = core::ok_status();
    auto response = net::http::transfer(where, request, [&](const Response& head, core::ByteView piece) {
      return taken = sink(head, piece);
    });
    if (response.ok() || !taken.ok()) return response;
    const bool untrusted = response.error().detail.find("x509") != std::string::npos;
    if (!untrusted || authorities.empty())
      return Error{untrusted ? Errc::invalid : Errc::unavailable,
                   where.host + ": " + response.error().detail};
  }
}

core::Result<Response> Registry::follow_redirects(const std::string& path, const net::http::Headers& headers,
                                                  const net::http::BodySink& sink, bool& at_registry) const {
  TRY(const auto first, net::http::parse_location(source_.url + "/v2/" + repository_ + path));
  auto where = first;
  for (long redirects = 0; redirects <= core::limits::kArtifactRedirectsMax; ++redirects) {
    auto request = net::http::request_for(where, net::http::Method::get);
    for (const char* name : {"Accept", "Range"})
      if (const auto value = headers.find(name)) request.headers.set(name, std::string(*value));
    at_registry = where.server == first.server && where.https == first.https;
    if (at_registry && !authorization_.empty()) request.headers.set("Authorization", authorization_);
    TRY(auto response, send(where, std::move(request), sink));
    const auto next = response.headers.find("Location");
    if (response.status / 100 != 3 || !next) return response;
    TRY(where, net::http::follow(where, *next));
  }
  return core::invalid("the registry redirects too often");
}

core::Status Registry::log_in(core::oci::Challenge challenge) {
  const bool has_login = !source_.user.empty() || !source_.identity_token.empty();
  if (challenge.scheme == "basic" && has_login) {
    authorization_ = basic();
    return core::ok_status();
  }
  if (challenge.scheme != "bearer")
    return Error{Errc::denied,
                 "the registry requires a login (status 401), but no credentials are configured"};
  TRY(auto where, net::http::parse_location(challenge.parameters["realm"]));
  const auto form = "service=" + core::percent_encode(challenge.parameters["service"]) +
                    "&scope=" + core::percent_encode("repository:" + repository_ + ":pull");
  const bool refreshes = !source_.identity_token.empty();
  if (!refreshes) where.target += (where.target.find('?') == std::string::npos ? "?" : "&") + form;
  auto request = net::http::request_for(where, refreshes ? net::http::Method::post : net::http::Method::get);
  if (refreshes) {
    request.headers.set("Content-Type", "application/x-www-form-urlencoded");
    request.body = form + "&client_id=nomad&grant_type=refresh_token&refresh_token=" +
                   core::percent_encode(source_.identity_token);
  } else if (has_login) {
    request.headers.set("Authorization", basic());
  }
  std::string body;
  TRY(const auto response, send(where, std::move(request), collect_into(body)));
  if (response.status / 100 != 2) return refusal_in(response);
  const auto answer = core::from_json<TokenAnswer>(body);
  const auto token = !answer.ok() ? "" : answer->token.empty() ? answer->access_token : answer->token;
  if (token.empty() || std::ranges::any_of(token, [](char c) { return c <= ' ' || c > '~'; }))
    return Error{Errc::unavailable, where.host + " returned no registry token"};
  authorization_ = "Bearer " + token;
  return core::ok_status();
}

core::Status Registry::get(const std::string& path, const net::http::Headers& headers,
                           const net::http::BodySink& sink) {
  bool logged_in = false, at_registry = false;
  for (int waits = 0;;) {
    TRY(const auto response, follow_redirects(path, headers, sink, at_registry));
    if (response.status / 100 == 2) return core::ok_status();
    const auto wait =
        core::parse_integer<int>(response.headers.find("Retry-After").value_or("")).value_or(-1);
    if (response.status == 401 && at_registry && !std::exchange(logged_in, true))
      TRY(log_in(core::oci::parse_challenge(response.headers.find("WWW-Authenticate").value_or(""))));
    else if ((response.status == 429 || response.status == 503) && wait >= 0 &&
             wait <= core::limits::kRegistryRetryAfterMax && ++waits <= core::limits::kRegistryWaitsMax)
      ::poll(nullptr, 0, 1000 * wait);
    else
      return refusal_in(response);
  }
}

core::Result<std::string> Registry::document(bool is_blob, const std::string& reference) {
  net::http::Headers headers;
  if (!is_blob) headers.set("Accept", core::oci::kManifestTypes);
  std::string text;
  TRY(get((is_blob ? "/blobs/" : "/manifests/") + reference, headers, collect_into(text)));
  return text;
}

core::Status Registry::download(const core::oci::Descriptor& blob, int file) {
  auto size = static_cast<std::uint64_t>(std::max<off_t>(::lseek(file, 0, SEEK_END), 0));
  for (int resumes = 0; size < blob.size; ++resumes) {
    const auto before = size;
    net::http::Headers headers;
    if (size > 0) headers.set("Range", "bytes=" + std::to_string(size) + "-");
    bool begun = false;
    const auto got = get(
        "/blobs/" + blob.digest, headers, [&](const Response& head, core::ByteView piece) -> core::Status {
          if (!std::exchange(begun, true) && head.status != 206 &&
              std::exchange(size, 0) > 0)  // the registry sends the whole blob again
            if (::ftruncate(file, 0) != 0 || ::lseek(file, 0, SEEK_SET) != 0)
              return posix::failure("truncate a download");
          size += piece.size();
          if (size > blob.size)
            return Error{Errc::corrupt, "the download is larger than the image's manifest says"};
          return posix::write_all(file, piece, "a download");
        });
    if (!got.ok() && got.error().code != Errc::unavailable) return got;
    if (size < blob.size && (size <= before || resumes == core::limits::kLayerResumesMax))
      return Error{Errc::unavailable, "the download ended after " + std::to_string(size) + " of " +
                                          std::to_string(blob.size) + " bytes" +
                                          (got.ok() ? "" : ": " + got.error().detail)};
  }
  return core::ok_status();
}

}  // namespace agent::client::images
