// SPDX-License-Identifier: MPL-2.0
#include "agent/client/artifacts/http.h"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <functional>
#include <optional>

#include "agent/client/posix.h"
#include "core/base/digests/digest.h"
#include "core/base/limits.h"
#include "core/base/text/ascii.h"
#include "core/base/text/base64.h"
#include "core/base/text/url_login.h"
#include "net/http/client/proxy.h"
#include "net/http/client/s3.h"
#include "net/http/client/transfer.h"
#include "net/http/zip.h"
#include "net/uv/loop.h"

namespace agent::client {
namespace {

// Writes a response's body to a file, decompressed if the server has compressed it for the transfer.
class DownloadFile {
 public:
  DownloadFile(const Download& what, int file) : what_(what), file_(file), left_(what.bytes_max) {}

  core::Status take(const net::http::Response& head, core::ByteView piece) {
    // An object in S3 is delivered as it is stored.
    if (!gunzip_ && what_.s3_region.empty() &&
        core::ascii::same_word(head.headers.find("Content-Encoding").value_or(""), "gzip"))
      gunzip_.emplace();
    return gunzip_ ? gunzip_->add(piece, [this](core::ByteView plain) { return write(plain); })
                   : write(piece);
  }
  core::Status finish() const { return gunzip_ ? gunzip_->finish() : core::ok_status(); }
  // The error was not the network's.
  bool refused() const { return refused_; }

 private:
  core::Status write(core::ByteView bytes) {
    refused_ = true;
    if (bytes.size() > left_)
      return core::Error{core::Errc::too_large, core::with_origins_only(what_.url) + " is larger than " +
                                                    std::to_string(what_.bytes_max) + " bytes"};
    left_ -= bytes.size();
    while (!bytes.empty()) {
      const auto n = ::write(file_, bytes.data(), bytes.size());
      if (n < 0 && errno == EINTR) continue;
      if (n <= 0) return posix::failure("write the download from " + core::with_origins_only(what_.url));
      bytes.remove_prefix(static_cast<std::size_t>(n));
    }
    refused_ = false;
    return core::ok_status();
  }

  const Download& what_;
  int file_;
  std::uint64_t left_;
  bool refused_ = false;
  std::optional<net::http::Gunzip> gunzip_;
};

// Credentials go only to the server that the job names, not to those that it redirects to.
core::Result<net::http::Outgoing> download_request(const Download& what, const net::http::Url& where,
                                                   bool named_server) {
  auto request = net::http::request_for(where, net::http::Method::get);
  request.body_bytes_max = core::limits::kMiB;
  request.headers.set("Accept", "*/*");
  if (what.s3_region.empty()) request.headers.set("Accept-Encoding", "gzip");
  if (!where.login.empty()) request.headers.set("Authorization", "Basic " + core::to_base64(where.login));
  for (const auto& [name, value] : what.headers) {
    const auto word = core::ascii::lower(name);
    if (word.empty() || std::ranges::any_of(word, [](char c) { return c <= ' ' || c == ':' || c > '~'; }))
      return core::invalid(core::quoted(name) + " is not a valid HTTP header name");
    if (named_server ||
        (word != "authorization" && word != "cookie" && word != "host" && word != "x-amz-security-token"))
      request.headers.set(name, value);
  }
  if (named_server && !what.s3_key.empty())
    net::http::sign_for_s3(request, {what.s3_region, what.s3_key, what.s3_secret}, core::sha256(""),
                           net::uv::Loop().wall());
  if (where.https) {
    TRY(request.tls, net::tls::Context::of_client({.skip_verify = what.insecure}));
  }
  return request;
}

// Any failure of the network may pass, but a certificate stays wrong.
core::Error download_failure(const Download& what, const core::Error& error) {
  const bool lasts = error.code == core::Errc::invalid || error.detail.find("x509") != std::string::npos;
  return {lasts ? core::Errc::invalid : core::Errc::unavailable,
          core::with_origins_only(what.url) + ": " + error.detail};
}

core::Status download_from(net::http::Url where, const Download& what, DownloadFile& file) {
  const auto named = where;
  for (long redirects = 0; redirects <= core::limits::kArtifactRedirectsMax; ++redirects) {
    const bool same = where.same_origin(named);
    if (same) where.login = named.login;
    TRY(auto request, download_request(what, where, same));
    TRY(const auto response,
        net::http::transfer(where, std::move(request), std::bind_front(&DownloadFile::take, &file)));
    if (response.status / 100 == 2) return file.finish();
    const auto next = response.headers.find("Location");
    // Any status may pass: a proxy answers 404, or the file is published a moment after the job.
    if (response.status / 100 != 3 || !next)
      return core::Error{core::Errc::rejected, "was answered with status " + std::to_string(response.status)};
    TRY(where, net::http::follow(where, *next));
  }
  return core::invalid("more than " + std::to_string(core::limits::kArtifactRedirectsMax) + " redirects");
}

}  // namespace

// curl's rules for no_proxy differ from Go's, so the list is made to give the same answer for `url`.
std::vector<std::string> proxy_variables_for_git(const std::string& url) {
  const auto settings = net::http::ProxySettings::of(::getenv);
  const auto where = net::http::parse_location(url);
  const auto host = where.ok() ? core::ascii::lower(where->server.host) : "";
  std::string direct = "localhost,127.0.0.1,127.0.0.0/8,::1";
  if (where.ok() && settings.proxy_for(*where).empty()) direct += "," + host;
  for (const auto& entry : settings.exempt) {
    if (entry == "*") return {};
    if (entry != "." + host) direct += "," + entry;
  }
  return {"http_proxy=" + settings.http, "https_proxy=" + settings.https, "no_proxy=" + direct};
}

core::Status download(const Download& what, int file) {
  DownloadFile sink(what, file);
  const auto where = net::http::parse_location(what.url);
  const auto done = where.ok() ? download_from(*where, what, sink) : where.error();
  if (done.ok() || sink.refused()) return done;
  if (done.error().code != core::Errc::rejected) return download_failure(what, done.error());
  return core::Error{core::Errc::unavailable, core::with_origins_only(what.url) + " " + done.error().detail};
}

}  // namespace agent::client
