// SPDX-License-Identifier: MPL-2.0
#include "agent/client/artifacts/http.h"

#include <curl/curl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <memory>

#include "agent/client/artifacts/authorities.h"
#include "agent/client/posix.h"
#include "agent/process/library.h"
#include "core/base/limits.h"

namespace agent::client {
namespace {

using core::Errc;
using core::Error;
using core::Result;
using core::Status;

constexpr long kConnectSeconds = 30;
constexpr long kReceivedAtOnce = 256 << 10;  // libcurl's default is 16 KiB, with a poll() for each
constexpr long kSilentSeconds = 60;          // the connection is considered dead after this time without data
// S3 refuses signed requests without the hash of their body, and libcurl adds it only since version 8.
constexpr const char* kEmptyPayload =
    "x-amz-content-sha256: e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855";

struct Curl {
  decltype(&curl_easy_init) init;
  decltype(&curl_easy_setopt) set;
  decltype(&curl_easy_perform) perform;
  decltype(&curl_easy_getinfo) info;
  decltype(&curl_easy_cleanup) cleanup;
  decltype(&curl_easy_strerror) words;
  decltype(&curl_slist_append) append;
  decltype(&curl_slist_free_all) free_all;
};

Result<Curl> load_curl() {
  TRY(const auto library, Library::load({"libcurl.so.4", "libcurl-gnutls.so.4"}, "libcurl4"));
  return Curl{library.get<decltype(curl_easy_init)>("curl_easy_init"),
              library.get<decltype(curl_easy_setopt)>("curl_easy_setopt"),
              library.get<decltype(curl_easy_perform)>("curl_easy_perform"),
              library.get<decltype(curl_easy_getinfo)>("curl_easy_getinfo"),
              library.get<decltype(curl_easy_cleanup)>("curl_easy_cleanup"),
              library.get<decltype(curl_easy_strerror)>("curl_easy_strerror"),
              library.get<decltype(curl_slist_append)>("curl_slist_append"),
              library.get<decltype(curl_slist_free_all)>("curl_slist_free_all")};
}

struct Sink {
  int file;
  std::uint64_t left;
  bool too_large = false;
  int failure = 0;  // errno
};

std::size_t take(const char* data, std::size_t, std::size_t size, void* into) noexcept {
  auto& sink = *static_cast<Sink*>(into);
  if (size > sink.left) return sink.too_large = true, 0;
  sink.left -= size;
  for (std::size_t at = 0; at < size;) {
    const auto n = ::write(sink.file, data + at, size - at);
    if (n < 0 && errno == EINTR) continue;
    if (n <= 0) return sink.failure = errno, 0;
    at += static_cast<std::size_t>(n);
  }
  return size;
}

bool passing(CURLcode code) {
  switch (code) {
    case CURLE_UNSUPPORTED_PROTOCOL:
    case CURLE_URL_MALFORMAT:
    case CURLE_TOO_MANY_REDIRECTS:
    case CURLE_PEER_FAILED_VERIFICATION:
    case CURLE_SSL_CACERT_BADFILE:
      return false;
    default:
      return true;
  }
}

Status judge(const Curl& curl, CURL* handle, CURLcode code, const Sink& sink, const Download& what,
             const char* words) {
  const auto where = shown(what.url);
  if (sink.too_large)
    return Error{Errc::too_large, where + " is larger than " + std::to_string(what.bytes_max) + " bytes"};
  if (sink.failure != 0) return errno = sink.failure, posix::failure("write what " + where + " sent");
  if (code != CURLE_OK)
    return Error{passing(code) ? Errc::unavailable : Errc::invalid,
                 where + ": " + (*words != '\0' ? words : curl.words(code))};
  long status = 0;
  curl.info(handle, CURLINFO_RESPONSE_CODE, &status);
  if (status >= 200 && status < 300) return core::ok_status();
  // Any status may pass: a proxy answers 404, or the file is published a moment after the job.
  return Error{Errc::unavailable, where + " was answered with status " + std::to_string(status)};
}

}  // namespace

std::string hosts_without_proxy() {
  const char* given = ::getenv("no_proxy");
  if (given == nullptr) given = ::getenv("NO_PROXY");
  const std::string hosts = given == nullptr ? "" : given;
  return hosts == "*" ? hosts : "localhost,127.0.0.1,127.0.0.0/8,::1," + hosts;
}

std::string shown(const std::string& url) {
  auto out = url.substr(0, url.find_first_of("?#"));
  const auto scheme = out.find("://");
  if (scheme == std::string::npos) return out;
  const auto host = scheme + 3, end = std::min(out.find('/', host), out.size());
  const auto at = out.rfind('@', end);
  return at == std::string::npos || at < host ? out : out.substr(0, host) + out.substr(at + 1);
}

Status download(const Download& what, int file) {
  TRY(const auto curl, load_curl());
  const std::unique_ptr<CURL, decltype(curl.cleanup)> handle(curl.init(), curl.cleanup);
  if (!handle) return Error{Errc::io, "libcurl cannot be used"};
  curl_slist* lines = nullptr;
  for (const auto& [name, value] : what.headers)
    lines = curl.append(lines, (name + (value.empty() ? ";" : ": " + value)).c_str());
  if (!what.s3_key.empty()) lines = curl.append(lines, kEmptyPayload);
  const std::unique_ptr<curl_slist, decltype(curl.free_all)> headers(lines, curl.free_all);
  char words[CURL_ERROR_SIZE] = "";
  Sink sink{file, what.bytes_max};
  const auto set = [&](CURLoption option, auto value) { curl.set(handle.get(), option, value); };
  set(CURLOPT_URL, what.url.c_str());
  set(CURLOPT_PROTOCOLS_STR, "http,https");
  set(CURLOPT_REDIR_PROTOCOLS_STR, "http,https");
  set(CURLOPT_FOLLOWLOCATION, 1L);
  set(CURLOPT_MAXREDIRS, core::limits::kArtifactRedirectsMax);
  set(CURLOPT_CONNECTTIMEOUT, kConnectSeconds);
  set(CURLOPT_LOW_SPEED_LIMIT, 1L);
  set(CURLOPT_LOW_SPEED_TIME, kSilentSeconds);
  set(CURLOPT_BUFFERSIZE, kReceivedAtOnce);
  set(CURLOPT_NOSIGNAL, 1L);
  set(CURLOPT_USERAGENT, "nomad");
  // An object in S3 is delivered as it is stored.
  if (what.s3_region.empty()) set(CURLOPT_ACCEPT_ENCODING, "gzip");
  set(CURLOPT_NOPROXY, hosts_without_proxy().c_str());
  set(CURLOPT_HTTPHEADER, headers.get());
  set(CURLOPT_ERRORBUFFER, words);
  set(CURLOPT_WRITEFUNCTION, &take);
  set(CURLOPT_WRITEDATA, &sink);
  if (const auto path = authorities(kAuthorityFile); !path.empty()) set(CURLOPT_CAINFO, path.c_str());
  if (const auto path = authorities(kAuthorityDirectory); !path.empty()) set(CURLOPT_CAPATH, path.c_str());
  if (what.insecure) {
    set(CURLOPT_SSL_VERIFYPEER, 0L);
    set(CURLOPT_SSL_VERIFYHOST, 0L);
  }
  const auto signature = "aws:amz:" + what.s3_region + ":s3", keys = what.s3_key + ":" + what.s3_secret;
  if (!what.s3_key.empty()) {
    set(CURLOPT_AWS_SIGV4, signature.c_str());
    set(CURLOPT_USERPWD, keys.c_str());
  }
  const auto code = curl.perform(handle.get());
  return judge(curl, handle.get(), code, sink, what, words);
}

}  // namespace agent::client
