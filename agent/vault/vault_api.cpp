// SPDX-License-Identifier: MPL-2.0
#include "agent/vault/vault_api.h"

#include <curl/curl.h>

#include <algorithm>
#include <vector>

#include "agent/process/library.h"
#include "core/base/fields.h"
#include "core/base/limits.h"

namespace agent::vault {
namespace {

using core::Errc;
using core::Error;

constexpr long kVaultConnectSeconds = 10, kVaultSeconds = 60;
constexpr std::size_t kVaultAnswerBytesMax = 8 * core::limits::kMiB;
constexpr std::uint16_t kHttpsPort = 443;

struct CurlCalls {
  decltype(&curl_easy_init) init;
  decltype(&curl_easy_setopt) set;
  decltype(&curl_easy_perform) perform;
  decltype(&curl_easy_getinfo) info;
  decltype(&curl_easy_cleanup) cleanup;
  decltype(&curl_easy_strerror) words;
  decltype(&curl_slist_append) append;
  decltype(&curl_slist_free_all) free_all;
};

core::Result<CurlCalls> curl_calls() {
  TRY(const auto library, Library::load({"libcurl.so.4", "libcurl-gnutls.so.4"}, "libcurl4"));
  return CurlCalls{library.get<decltype(curl_easy_init)>("curl_easy_init"),
                   library.get<decltype(curl_easy_setopt)>("curl_easy_setopt"),
                   library.get<decltype(curl_easy_perform)>("curl_easy_perform"),
                   library.get<decltype(curl_easy_getinfo)>("curl_easy_getinfo"),
                   library.get<decltype(curl_easy_cleanup)>("curl_easy_cleanup"),
                   library.get<decltype(curl_easy_strerror)>("curl_easy_strerror"),
                   library.get<decltype(curl_slist_append)>("curl_slist_append"),
                   library.get<decltype(curl_slist_free_all)>("curl_slist_free_all")};
}

std::size_t take_answer(const char* data, std::size_t, std::size_t size, void* into) noexcept {
  auto& text = *static_cast<std::string*>(into);
  if (text.size() + size > kVaultAnswerBytesMax) return 0;
  text.append(data, size);
  return size;
}

struct Refusal {
  std::vector<std::string> errors;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("errors", &Refusal::errors);
  }
};

Error refusal_of(long status, const std::string& body) {
  std::string words;
  if (const auto said = core::from_json<Refusal>(body); said.ok())
    for (const auto& error : said->errors) words += (words.empty() ? "" : ", ") + error;
  if (words.empty()) words = "status " + std::to_string(status);
  const auto code = status == 403 || status == 401                    ? Errc::denied
                    : status == 404                                   ? Errc::not_found
                    : status >= 500 || status == 429 || status == 412 ? Errc::unavailable
                                                                      : Errc::invalid;
  return {code, "Vault: " + words};
}

// If the certificate is for another name than the address, curl gets both: it connects to the address and
// checks the name.
struct Place {
  std::string url, connect_to;
};
Place place_of_vault(const config::Vault& config, const std::string& path) {
  auto base = config.address;
  while (base.ends_with('/')) base.pop_back();
  Place out{.url = base + "/v1/" + path, .connect_to = {}};
  const auto host = base.find("://") == base.npos ? 0 : base.find("://") + 3;
  if (config.tls_server_name.empty() || !base.starts_with("https://")) return out;
  const auto end = std::min(base.find('/', host), base.size());
  const auto dialed = base.substr(host, end - host);
  const auto colon = dialed.rfind(':');
  const bool has_port = colon != dialed.npos && dialed.find(']', colon) == dialed.npos;
  const auto port = has_port ? dialed.substr(colon + 1) : std::to_string(kHttpsPort);
  out.url = "https://" + config.tls_server_name + ":" + port + base.substr(end) + "/v1/" + path;
  out.connect_to = config.tls_server_name + ":" + port + ":" +
                   dialed.substr(0, has_port ? colon : dialed.npos) + ":" + port;
  return out;
}

core::Result<std::string> ask_now(const config::Vault& config, const Ask& what) {
  TRY(const auto curl, curl_calls());
  const std::unique_ptr<CURL, decltype(curl.cleanup)> handle(curl.init(), curl.cleanup);
  if (!handle) return Error{Errc::io, "libcurl cannot be used"};
  const auto place = place_of_vault(config, what.path);
  const auto& ns = what.ns.empty() ? config.ns : what.ns;
  curl_slist* lines = nullptr;
  lines = curl.append(lines, "X-Vault-Request: true");
  lines = curl.append(lines, "Content-Type: application/json");
  if (!what.token.empty()) lines = curl.append(lines, ("X-Vault-Token: " + what.token).c_str());
  if (!ns.empty()) lines = curl.append(lines, ("X-Vault-Namespace: " + ns).c_str());
  const std::unique_ptr<curl_slist, decltype(curl.free_all)> headers(lines, curl.free_all);
  const std::unique_ptr<curl_slist, decltype(curl.free_all)> route(
      place.connect_to.empty() ? nullptr : curl.append(nullptr, place.connect_to.c_str()), curl.free_all);
  std::string body;
  const auto set = [&](CURLoption option, auto value) { curl.set(handle.get(), option, value); };
  const auto set_text = [&](CURLoption option, const std::string& value) {
    if (!value.empty()) set(option, value.c_str());
  };
  set(CURLOPT_URL, place.url.c_str());
  set(CURLOPT_PROTOCOLS_STR, "http,https");
  set(CURLOPT_CUSTOMREQUEST, what.method.c_str());
  set(CURLOPT_CONNECTTIMEOUT, kVaultConnectSeconds);
  set(CURLOPT_TIMEOUT, kVaultSeconds);
  set(CURLOPT_NOSIGNAL, 1L);
  set(CURLOPT_USERAGENT, "nomad");
  set(CURLOPT_HTTPHEADER, headers.get());
  set(CURLOPT_WRITEFUNCTION, &take_answer);
  set(CURLOPT_WRITEDATA, &body);
  if (route) set(CURLOPT_CONNECT_TO, route.get());
  if (!what.body.empty()) {
    set(CURLOPT_POSTFIELDSIZE, static_cast<long>(what.body.size()));
    set(CURLOPT_POSTFIELDS, what.body.c_str());
  }
  set_text(CURLOPT_CAINFO, config.ca_file);
  set_text(CURLOPT_CAPATH, config.ca_path);
  set_text(CURLOPT_SSLCERT, config.cert_file);
  set_text(CURLOPT_SSLKEY, config.key_file);
  if (config.tls_skip_verify.value_or(false)) {
    set(CURLOPT_SSL_VERIFYPEER, 0L);
    set(CURLOPT_SSL_VERIFYHOST, 0L);
  }
  if (const auto code = curl.perform(handle.get()); code != CURLE_OK)
    return Error{Errc::unavailable, "Vault at " + config.address + ": " + curl.words(code)};
  long status = 0;
  curl.info(handle.get(), CURLINFO_RESPONSE_CODE, &status);
  if (status < 200 || status >= 300) return refusal_of(status, body);
  return body.empty() ? std::string("null") : std::move(body);
}

}  // namespace

core::Result<std::unique_ptr<Api>> Api::open(net::uv::Loop& loop, const config::Vault& config) {
  if (!config.enabled.value_or(false)) return std::unique_ptr<Api>();
  if (!config.address.starts_with("http://") && !config.address.starts_with("https://"))
    return core::invalid("vault.address must begin with http:// or https://, not " +
                         core::quoted(config.address));
  return std::unique_ptr<Api>(new Api(loop, config));
}

void Api::ask(Ask what, net::uv::Done<std::string> done) {
  if (!worker_)
    worker_.emplace(loop_, net::uv::Worker::Options{.name = "vault", .queue_max = 4096, .threads = 4});
  const auto submitted =
      worker_->submit([config = config_, what = std::move(what)] { return ask_now(config, what); }, done);
  if (!submitted.ok()) loop_.defer([done, submitted] { done(submitted.error()); });
}

}  // namespace agent::vault
