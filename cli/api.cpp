// SPDX-License-Identifier: MPL-2.0
#include "cli/api.h"

#include <algorithm>
#include <charconv>
#include <iterator>

#include "cli/common/progress.h"
#include "cli/contexts.h"
#include "core/base/limits/load.h"
#include "core/base/rng.h"
#include "core/base/text/base64.h"
#include "core/base/text/integer.h"
#include "core/base/text/url_login.h"
#include "core/model/log/stripped_job.h"
#include "net/http/client/client.h"
#include "net/secure/keys.h"
#include "net/tls/certificates.h"

namespace cli {
namespace {

using core::Errc;
using core::Error;
using net::http::Method;

constexpr std::uint16_t kHttpPort = 4646;
constexpr core::Duration kNextServerAfter = std::chrono::seconds(2);

std::string method_name(Method method) {
  switch (method) {
    case Method::put:
      return "Put";
    case Method::delete_:
      return "Delete";
    default:
      return "Get";
  }
}

std::string encoded(std::string_view path, const Api::Parameters& parameters) {
  std::string out(path);
  char separator = path.find('?') == path.npos ? '?' : '&';
  for (const auto& [name, value] : parameters) {
    out += separator + net::http::percent_encode(name) + "=" + net::http::percent_encode(value);
    separator = '&';
  }
  return out;
}

// Repeats a request while the agent refuses it as too many, and says when to come back. The pause is up to
// twice that, so that many commands do not return together.
template <class Fetch>
core::Result<net::http::Response> with_retries(const Fetch& fetch) {
  const auto asked_wait = [](const core::Result<net::http::Response>& answer) {
    const auto seconds =
        answer.ok() && answer->status == 429 ? answer->headers.find("Retry-After") : std::nullopt;
    return std::chrono::seconds(core::parse_integer<std::uint16_t>(seconds.value_or("")).value_or(0));
  };
  auto response = fetch();
  const core::Duration wait = asked_wait(response);
  if (wait == core::Duration::zero() || wait > core::limits::kBusyRetriesMax) return response;
  const auto pause = wait + core::Rng(net::secure::random_seed()).jitter(wait);
  int pauses = 0;
  TRY(poll_progress(pause, [&]() -> core::Result<bool> {
    if (pauses++ == 0) return false;
    response = fetch();
    return asked_wait(response).count() == 0 || pause * pauses > core::limits::kBusyRetriesMax;
  }));
  return response;
}

// As Go reads a boolean.
bool means_yes(std::string_view text) {
  constexpr std::string_view kYes[] = {"1", "t", "T", "true", "TRUE", "True"};
  return std::find(std::begin(kYes), std::end(kYes), text) != std::end(kYes);
}

std::uint64_t index_of(const net::http::Response& response) {
  const auto text = response.headers.find("X-Nomad-Index").value_or("0");
  std::uint64_t index = 0;
  std::from_chars(text.data(), text.data() + text.size(), index);
  return index;
}

}  // namespace

core::Status refusal(const net::http::Response& response) {
  if (response.status == 200 || response.status == 204) return core::ok_status();
  return Error{
      response.status == 404   ? Errc::not_found
      : response.status == 403 ? Errc::denied
                               : Errc::rejected,
      "Unexpected response code: " + std::to_string(response.status) + " (" + response.body.text() + ")"};
}

std::string path_id(std::string_view id) { return net::http::percent_encode(id); }

const std::vector<Flag>& Api::flags() {
  static const std::vector<Flag> kFlags{
      option("address", "url",
             "The agent's address, or a socket as unix://<path>. Default: $NOMAD_ADDR, the context, or "
             "http://127.0.0.1:4646."),
      option("region", "name",
             "The region that handles the request. Default: $NOMAD_REGION or the agent's region."),
      option("namespace", "name", "The namespace to work in. Default: $NOMAD_NAMESPACE."),
      option("token", "secret", "The ACL token. Default: $NOMAD_TOKEN."),
      flag("no-color", "Print plans and diffs without colours; also with $NO_COLOR or $NOMAD_CLI_NO_COLOR."),
      flag("force-color",
           "Print plans and diffs in colours even in a pipe; also with $NOMAD_CLI_FORCE_COLOR."),
      option("ca-cert", "file",
             "The CA certificate that verifies the agent. Default: $NOMAD_CACERT or the system's CAs."),
      option("ca-path", "folder",
             "A directory of CA certificates that verify the agent. Default: $NOMAD_CAPATH."),
      option("client-cert", "file",
             "The client certificate, for agents that require one. Default: $NOMAD_CLIENT_CERT."),
      option("client-key", "file", "The private key of the client certificate. Default: $NOMAD_CLIENT_KEY."),
      option("tls-server-name", "name",
             "The name in the agent's certificate, if it differs from the address. Default: "
             "$NOMAD_TLS_SERVER_NAME."),
      flag("tls-skip-verify", "Do not verify the agent's certificate; also with $NOMAD_SKIP_VERIFY=true."),
      flag("insecure", "The same as -tls-skip-verify.")};
  return kFlags;
}

core::Status Api::connect(const Context& context, Target target) {
  columns_ = context.columns;
  const auto or_env = [&](std::string& value, const char* name) {
    return value.empty() ? context.env(name) : std::move(value);
  };
  address_ = or_env(target.address, "NOMAD_ADDR");
  region_ = or_env(target.region, "NOMAD_REGION");
  namespace_ = or_env(target.ns, "NOMAD_NAMESPACE");
  token_ = or_env(target.token, "NOMAD_TOKEN");
  basic_ = context.env("NOMAD_HTTP_AUTH");
  if (!basic_.empty() && basic_.find(':') == std::string::npos) basic_ += ':';
  tls_options_ = {.ca_file = or_env(target.ca_cert, "NOMAD_CACERT"),
                  .ca_path = or_env(target.ca_path, "NOMAD_CAPATH"),
                  .cert_file = or_env(target.client_cert, "NOMAD_CLIENT_CERT"),
                  .key_file = or_env(target.client_key, "NOMAD_CLIENT_KEY"),
                  .skip_verify = target.tls_skip_verify || means_yes(context.env("NOMAD_SKIP_VERIFY"))};
  if (auto name = or_env(target.tls_server_name, "NOMAD_TLS_SERVER_NAME"); !name.empty())
    tls_options_.names = {std::move(name)};
  if (auto used = use_stored_context(context); !used.ok())
    return core::within("Error initializing client", std::move(used).error());
  if (address_.empty()) address_ = "http://127.0.0.1:4646";
  if (const auto parsed = url(); !parsed.ok())
    return Error{Errc::invalid, "Error initializing client: invalid address '" +
                                    core::with_origins_only(address_) + "': " + parsed.error().detail};
  if (auto ready = use_tls(); !ready.ok())
    return core::within("Error initializing client", std::move(ready).error());
  choose_server();
  return core::ok_status();
}

// If none accepts, the request fails with the cause. A refused certificate says more than a closed port.
void Api::choose_server() {
  if (servers_.size() < 2) return;
  auto telling = servers_.front();
  for (const auto& server : servers_) {
    address_ = server;
    auto reached = use_tls();
    if (reached.ok()) reached = net::http::reach(*url(), tls_, kNextServerAfter);
    if (reached.ok()) return;
    if (reached.error().code == Errc::denied) telling = server;
  }
  address_ = telling;
  (void)use_tls();
}

core::Status Api::trust(const std::string& authorities) {
  auto& own = tls_options_;
  if ((own.ca_pem + own.ca_file + own.ca_path).empty()) return core::ok_status();
  if (own.ca_pem.empty() && !own.ca_file.empty()) {
    TRY(own.ca_pem, net::tls::read_pem(own.ca_file));
  }
  own.ca_pem += "\n" + authorities;
  return use_tls();
}

core::Status Api::use_stored_context(const Context& context) {
  TRY(const auto chosen, chosen_context(context));
  if (!chosen) return core::ok_status();
  const auto* stored = &chosen->second;
  const auto servers = stored->addresses();
  if (address_.empty()) {
    address_ = stored->address;
    servers_ = servers;
  } else if (std::ranges::find(servers, address_) == servers.end()) {
    return core::ok_status();
  }
  context_name_ = chosen->first;
  server_name_is_stored_ = tls_options_.names.empty() && !stored->tls_server_name.empty();
  if (server_name_is_stored_) tls_options_.names = {stored->tls_server_name};
  token_is_stored_ = token_.empty() && !stored->token.empty();
  if (token_.empty()) token_ = stored->token;
  if (namespace_.empty()) namespace_ = stored->ns;
  if (region_.empty()) region_ = stored->region;
  if (tls_options_.ca_file.empty() && tls_options_.ca_path.empty()) tls_options_.ca_pem = stored->authority;
  return core::ok_status();
}

core::Result<Api> Api::direct(std::string address, std::string token, net::tls::ClientOptions tls) {
  Api out;
  out.address_ = std::move(address);
  out.token_ = std::move(token);
  out.tls_options_ = std::move(tls);
  if (auto ready = out.use_tls(); !ready.ok()) return core::within(out.address_, std::move(ready).error());
  return out;
}

core::Result<net::http::Url> Api::url() const {
  constexpr std::string_view kSocket = "unix://";
  if (address_.starts_with(kSocket) && address_.size() > kSocket.size())
    return net::http::Url{.server = {.host = address_.substr(kSocket.size()), .port = 0}, .base_path = {}};
  return net::http::parse_url(address_, kHttpPort, net::http::Schemes::http_and_https);
}

core::Status Api::use_tls() {
  tls_ = nullptr;
  TRY(const auto parsed, url());
  if (!parsed.https) return core::ok_status();
  tls_options_.resume = true;  // each write of a command has a connection of its own
  TRY(tls_, net::tls::Context::of_client(tls_options_));
  return core::ok_status();
}

Api Api::at(std::string address) const {
  auto other = *this;
  other.address_ = std::move(address);
  other.servers_.clear();
  if (server_name_is_stored_) other.tls_options_.names.clear();
  const auto& own = other.tls_options_;
  other.tls_options_.any_name = own.names.empty() && !(own.ca_file + own.ca_path + own.ca_pem).empty();
  // It fails only if the files are gone since connect(): then the request does, too.
  (void)other.use_tls();
  return other;
}

// A request with the parameters and headers common to all requests of this command.
net::http::Outgoing Api::request(Method method, std::string_view path, Parameters parameters) const {
  if (!region_.empty()) parameters.emplace_back("region", region_);
  if (!moment_.empty()) parameters.emplace_back("at", moment_);
  if (stale_ && stale_->on && method == Method::get) parameters.emplace_back("stale", "true");
  const bool named = std::any_of(parameters.begin(), parameters.end(),
                                 [](const auto& parameter) { return parameter.first == "namespace"; });
  if (!namespace_.empty() && !named) parameters.emplace_back("namespace", namespace_);
  net::http::Outgoing out{
      .method = method, .target = encoded(path, parameters), .tls = tls_, .timeout = timeout_};
  out.headers.add("Accept", "application/json");
  out.headers.add(core::model::kLevelHeader, to_string(core::kOwnLevel));
  if (!token_.empty()) out.headers.add("X-Nomad-Token", token_);
  if (!basic_.empty()) out.headers.add("Authorization", "Basic " + core::to_base64(basic_));
  return out;
}

bool Api::falls_back(int status) const {
  if (status != 500 || !stale_ || stale_->on) return false;
  const auto leader = raw(Method::get, "/v1/status/leader?stale=true", "", {});
  if (!leader.ok() || leader->status != 200 || !leader->body.text().starts_with(R"("")")) return false;
  stale_->on = true;
  stale_->warn();
  return true;
}

core::Status Api::stream(std::string_view path, Parameters parameters,
                         const std::function<bool(std::string_view)>& on_bytes) const {
  TRY(const auto url, this->url());
  auto outgoing = request(Method::get, path, parameters);
  outgoing.timeout = core::Duration::zero();
  const auto shown = "Get \"" + address_ + outgoing.target + "\": ";
  bool any = false;
  const auto response = with_retries([&] {
    return net::http::fetch_stream(url, outgoing,
                                   [&](std::string_view bytes) { return any = true, on_bytes(bytes); });
  });
  if (!response.ok()) return Error{any ? Errc::io : Errc::unavailable, shown + response.error().detail};
  return falls_back(response->status) ? stream(path, std::move(parameters), on_bytes) : refusal(*response);
}

core::Result<std::string> Api::upload(std::string_view path, std::size_t bytes, std::istream& body,
                                      Parameters parameters) const {
  TRY(const auto url, this->url());
  auto outgoing = request(Method::put, path, std::move(parameters));
  outgoing.more = [&body] {
    std::string piece(core::limits::kMiB, '\0');
    piece.resize(static_cast<std::size_t>(body.read(piece.data(), std::ssize(piece)).gcount()));
    return piece;
  };
  outgoing.more_bytes = bytes;
  outgoing.timeout = core::Duration::zero();
  const auto shown = method_name(Method::put) + " \"" + address_ + outgoing.target + "\": ";
  const auto response = net::http::fetch(url, std::move(outgoing));
  if (!response.ok()) return Error{Errc::unavailable, shown + response.error().detail};
  TRY(refusal(*response));
  return response->body.text();
}

core::Result<net::http::Response> Api::raw(Method method, std::string_view path, std::string body,
                                           const HeaderLines& headers) const {
  TRY(const auto url, this->url());
  auto outgoing = request(method, path, {});
  outgoing.body = std::move(body);
  for (const auto& [name, value] : headers) outgoing.headers.set(name, value);
  auto response = with_retries([&] { return net::http::fetch(url, outgoing); });
  if (!response.ok()) return Error{Errc::unavailable, std::string(path) + ": " + response.error().detail};
  return response;
}

std::string Api::curl(Method method, std::string_view path, const HeaderLines& headers) const {
  std::string out = "curl -X " + std::string(net::http::to_string(method));
  if (tls_) {
    const auto add = [&](const char* option, const std::string& value) {
      if (!value.empty()) out += " " + (option + (" '" + value + "'"));
    };
    add("--cacert", tls_options_.ca_file);
    add("--capath", tls_options_.ca_path);
    add("--cert", tls_options_.cert_file);
    add("--key", tls_options_.key_file);
    if (tls_options_.skip_verify) out += " --insecure";
  }
  if (!token_.empty()) out += " -H \"X-Nomad-Token: ${NOMAD_TOKEN}\"";
  if (!basic_.empty()) out += " --user \"${NOMAD_HTTP_AUTH}\"";
  for (const auto& [name, value] : headers) out += " -H '" + name + ": " + value + "'";
  return out + " '" + address_ + request(method, path, {}).target + "'";
}

core::Result<Reply> Api::send(Method method, std::string_view path, std::string body, Parameters parameters,
                              const HeaderLines& headers) const {
  TRY(const auto url, this->url());
  auto outgoing = request(method, path, parameters);
  for (const auto& [name, value] : headers) outgoing.headers.set(name, value);
  outgoing.body = std::move(body);
  const auto shown = method_name(method) + " \"" + address_ + outgoing.target + "\": ";
  auto& fetcher = *fetcher_ ? **fetcher_ : fetcher_->emplace();
  auto response = with_retries([&] { return fetcher.fetch(url, outgoing); });
  if (!response.ok()) return Error{Errc::unavailable, shown + response.error().detail};
  if (method == Method::get && falls_back(response->status)) return get(path, std::move(parameters), headers);
  const bool conflict = response->status == 409 &&
                        response->headers.find("Content-Type").value_or("").starts_with("application/json");
  if (!conflict) TRY(refusal(*response));
  const auto text = response->body.text();
  auto document = core::json::parse(text.empty() ? "null" : text, kAnswerParsing);
  if (!document.ok())
    return core::within(shown + "the agent's response is not JSON", std::move(document).error());
  return Reply{std::move(*document), index_of(*response),
               std::string(response->headers.find("X-Nomad-NextToken").value_or("")), conflict};
}

core::Result<Reply> Api::change(std::string_view path, std::string body, Parameters parameters) const {
  const auto method = body.empty() ? Method::delete_ : Method::put;
  return send(method, path, std::move(body), std::move(parameters));
}
core::Result<Reply> Api::get(std::string_view path, Parameters parameters, const HeaderLines& headers) const {
  return send(Method::get, path, "", std::move(parameters), headers);
}
core::Result<Reply> Api::put(std::string_view path, std::string body, Parameters parameters) const {
  return send(Method::put, path, std::move(body), std::move(parameters));
}
core::Result<Reply> Api::post(std::string_view path, std::string body) const {
  return send(Method::post, path, std::move(body), {});
}
core::Result<Reply> Api::remove(std::string_view path, Parameters parameters, HeaderLines headers,
                                std::string body) const {
  return send(Method::delete_, path, std::move(body), std::move(parameters), headers);
}

}  // namespace cli
