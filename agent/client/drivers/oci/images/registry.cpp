// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/oci/images/registry.h"

#include <poll.h>
#include <unistd.h>

#include <set>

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
using net::http::Url;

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

// From "Content-Range: bytes 100-199/200".
std::uint64_t first_byte_of(const Response& head) {
  if (head.status != 206) return 0;
  auto range = head.headers.find("Content-Range").value_or("");
  range = range.substr(0, range.find('-'));
  return core::parse_integer<std::uint64_t>(range.substr(range.find(' ') + 1)).value_or(UINT64_MAX);
}

Error refusal_in(const Response& response) {
  return core::oci::registry_error(response.status, response.body.text(),
                                   response.headers.find("Retry-After").value_or(""));
}

}  // namespace

Registry::Registry(Source source, std::string repository, std::string authorization)
    : source_(std::move(source)), repository_(std::move(repository)) {
  authorizations_[""] = std::move(authorization);
}

std::string Registry::basic() const {
  return "Basic " + core::to_base64(source_.user + ":" + source_.password);
}

std::string Registry::origin_of(const Url& url) const {
  const auto own = net::http::parse_location(source_.url);
  if (own.ok() && own->same_origin(url)) return "";
  return (url.https ? "https://" : "http://") + core::join_host_port(url.server.host, url.server.port);
}

// A server that does not take a client's certificate ends the connection; then the next is shown.
core::Result<Response> Registry::send(const Url& where, net::http::Outgoing outgoing,
                                      const net::http::BodySink& sink) {
  outgoing.body_bytes_max = core::limits::kMiB;
  const auto& certificates = source_.certificates;
  for (std::size_t tried = 1;; ++tried, certificate_ = (certificate_ + 1) % certificates.size()) {
    const auto shown = certificates.empty() ? ClientCertificate{} : certificates[certificate_];
    if (where.https) {
      TRY(outgoing.tls, net::tls::Context::of_client({.skip_verify = source_.insecure,
                                                      .ca_pem = source_.authorities,
                                                      .also_system = true,
                                                      .cert_pem = shown.chain,
                                                      .key_pem = shown.key}));
    }
    std::optional<core::Status> taken;
    auto response = net::http::transfer(where, outgoing, [&](const Response& head, core::ByteView piece) {
      return taken.emplace(sink ? sink(head, piece) : core::ok_status());
    });
    if (response.ok() || (taken && !taken->ok())) return response;
    const auto& error = response.error();
    const bool lasts = error.code == Errc::invalid || error.detail.find("x509") != std::string::npos;
    const auto code = error.code == Errc::rejected ? Errc::rejected
                      : lasts                      ? Errc::invalid
                                                   : Errc::unavailable;
    if (code != Errc::unavailable || taken || !where.https || tried >= certificates.size())
      return Error{code, where.host + ": " + error.detail};
  }
}

// Each origin gets only the authorization that it has asked for.
core::Result<Registry::Answer> Registry::follow_redirects(const Url& first, const Request& request) {
  auto where = first;
  for (long redirects = 0; redirects <= core::limits::kArtifactRedirectsMax; ++redirects) {
    if (!where.https && source_.url.starts_with("https") && !source_.insecure && !request.verified)
      return Error{Errc::invalid, "refused the registry's redirect to " + where.host + " without TLS"};
    auto outgoing = net::http::request_for(where, request.method);
    request.headers.for_each([&](std::string_view name, std::string_view value) {
      if (name != "Authorization" || where.same_origin(first)) outgoing.headers.set(name, value);
    });
    outgoing.headers.set("Accept-Encoding", "identity");  // without it, a server may choose any
    outgoing.body = request.body;
    if (const auto known = authorizations_.find(origin_of(where));
        known != authorizations_.end() && !known->second.empty() && request.authorized)
      outgoing.headers.set("Authorization", known->second);
    TRY(auto response, send(where, std::move(outgoing), request.sink));
    const auto next = response.headers.find("Location");
    if (response.status / 100 != 3 || !next) return Answer{std::move(response), where};
    TRY(auto to, net::http::follow(where, *next));
    if (!request.body.empty() && !to.same_origin(first))
      return Answer{std::move(response), where};  // the body has a secret
    where = std::move(to);
  }
  return core::invalid("the registry redirects too often");
}

// A mirror is not waited for, since the registry itself is asked next.
core::Result<Registry::Answer> Registry::persist(const Url& first, const Request& request) {
  for (int retries = 0;; ++retries) {
    TRY(auto answer, follow_redirects(first, request));
    const auto wait = core::oci::wait_before_retry(
        answer.response.status, answer.response.headers.find("Retry-After").value_or(""), retries);
    if (!wait || (source_.is_mirror && (retries > 0 || *wait > std::chrono::seconds(1)))) return answer;
    ::poll(nullptr, 0, static_cast<int>(*wait / std::chrono::milliseconds(1)));
  }
}

// Token servers take a login by GET, or by the POST of OAuth, or both. An identity token needs the POST.
core::Result<std::string> Registry::fetch_token(core::oci::Challenge challenge, bool with_login) {
  TRY(const auto realm, net::http::parse_location(challenge.parameters["realm"]));
  const auto& service = challenge.parameters["service"];
  std::string query = service.empty() ? "" : "service=" + core::percent_encode(service) + "&", scopes, body;
  const auto form = query + "client_id=nomad&scope=";
  for (const auto& scope : core::oci::token_scopes(challenge, repository_)) {
    query += (scopes.empty() ? "scope=" : "&scope=") + core::percent_encode(scope);
    scopes += (scopes.empty() ? "" : " ") + scope;
  }
  const auto post = [&](const std::string& grant) {
    Request request{.method = net::http::Method::post,
                    .body = form + core::percent_encode(scopes) + "&grant_type=" + grant,
                    .sink = collect_into(body),
                    .authorized = false};
    request.headers.set("Content-Type", "application/x-www-form-urlencoded");
    return persist(realm, request);
  };
  const auto get = [&]() -> core::Result<Answer> {
    auto where = realm;
    where.target += (where.target.find('?') == std::string::npos ? "?" : "&") + query;
    Request request{.sink = collect_into(body), .authorized = false};
    if (with_login) request.headers.set("Authorization", basic());
    TRY(auto got, persist(where, request));
    if (!with_login || (got.response.status != 404 && got.response.status != 405)) return got;
    return post("password&username=" + core::percent_encode(source_.user) +
                "&password=" + core::percent_encode(source_.password));
  };
  const bool refreshes = with_login && !source_.identity_token.empty();
  TRY(const auto got,
      refreshes ? post("refresh_token&refresh_token=" + core::percent_encode(source_.identity_token))
                : get());
  if (got.response.status / 100 != 2) return refusal_in(got.response);
  const auto answer = core::from_json<TokenAnswer>(body);
  const auto token = !answer.ok() ? "" : answer->token.empty() ? answer->access_token : answer->token;
  if (token.empty() || std::ranges::any_of(token, [](char c) { return c <= ' ' || c > '~'; }))
    return Error{Errc::unavailable, realm.host + " returned no registry token"};
  return "Bearer " + token;
}

core::Result<std::string> Registry::log_in(const core::oci::Challenge& challenge, bool with_login) {
  if (challenge.scheme == "bearer") return fetch_token(challenge, with_login);
  if (challenge.scheme == "basic" && with_login) return basic();
  return Error{Errc::denied,
               with_login
                   ? "the registry answers with status 401, and asks for neither a Basic nor a Bearer login"
                   : "the registry requires a login (status 401), but no credentials are configured"};
}

// A challenge that comes a second time means that the login is refused. The login is for the registry itself:
// a host that it redirects to gets an anonymous token.
core::Result<Response> Registry::ask(const std::string& path, Request request) {
  TRY(const auto first, net::http::parse_location(source_.url + "/v2/" + repository_ + path));
  const bool has_login = !source_.user.empty() || !source_.identity_token.empty();
  if (!request.headers.find("Accept")) request.headers.set("Accept", "*/*");
  for (std::set<std::string> answered;;) {
    TRY(auto answer, persist(first, request));
    if (answer.response.status != 401) return std::move(answer.response);
    std::string header;
    answer.response.headers.for_each([&](std::string_view name, std::string_view value) {
      if (net::http::same_name(name, "WWW-Authenticate")) (header += value) += ',';
    });
    auto challenge = core::oci::parse_challenge(header);
    const auto origin = origin_of(answer.from);
    if (!answered.insert(origin + " " + challenge.parameters["realm"] + " " + challenge.parameters["scope"])
             .second ||
        answered.size() > std::size_t{core::limits::kRegistryRetriesMax})
      return std::move(answer.response);
    TRY(auto authorization, log_in(challenge, has_login && origin.empty()));
    authorizations_[origin] = std::move(authorization);
  }
}

core::Result<std::string> Registry::current_digest(const std::string& reference) {
  Request request{.method = net::http::Method::head};
  request.headers.set("Accept", core::oci::kManifestTypes);
  TRY(const auto response, ask("/manifests/" + reference, std::move(request)));
  return std::string(response.status == 200 ? response.headers.find("Docker-Content-Digest").value_or("")
                                            : "");
}

core::Result<std::string> Registry::document(bool is_blob, const std::string& reference) {
  std::string text;
  Request request{.sink = collect_into(text), .verified = core::oci::is_digest(reference)};
  if (!is_blob) request.headers.set("Accept", core::oci::kManifestTypes);
  TRY(const auto response, ask((is_blob ? "/blobs/" : "/manifests/") + reference, std::move(request)));
  if (response.status / 100 != 2) return refusal_in(response);
  return text;
}

core::Status Registry::download(const core::oci::Descriptor& blob, int file) {
  auto size = static_cast<std::uint64_t>(std::max<off_t>(::lseek(file, 0, SEEK_END), 0));
  bool takes_ranges = true;
  for (int resumes = 0; size < blob.size; ++resumes) {
    const auto before = size;
    bool begun = false;
    const auto take = [&](const Response& head, core::ByteView piece) -> core::Status {
      if (!std::exchange(begun, true) && size > 0 &&
          first_byte_of(head) < size) {  // the registry sends bytes again
        size = first_byte_of(head);
        if (::ftruncate(file, static_cast<off_t>(size)) != 0 || ::lseek(file, 0, SEEK_END) < 0)
          return posix::failure("truncate a download");
      }
      size += piece.size();
      if (size > blob.size)
        return Error{Errc::corrupt, "the download is larger than the image's manifest says"};
      return posix::write_all(file, piece, "a download");
    };
    Request request{.sink = take, .verified = true};
    if (size > 0 && takes_ranges) request.headers.set("Range", "bytes=" + std::to_string(size) + "-");
    const auto got = ask("/blobs/" + blob.digest, std::move(request));
    if (got.ok() && got->status == 416 && std::exchange(takes_ranges, false)) continue;
    if (got.ok() && got->status / 100 != 2) return refusal_in(*got);
    if (!got.ok() && got.error().code != Errc::unavailable) return got.error();
    if (size < blob.size && (size <= before || resumes >= core::limits::kLayerResumesMax))
      return Error{Errc::unavailable, "the download ended after " + std::to_string(size) + " of " +
                                          std::to_string(blob.size) + " bytes" +
                                          (got.ok() ? "" : ": " + got.error().detail)};
  }
  return core::ok_status();
}

}  // namespace agent::client::images
