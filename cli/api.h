// SPDX-License-Identifier: MPL-2.0
// The HTTP API as commands use it: address from -address, NOMAD_ADDR or the stored context, one request at a
// time, errors worded as in Nomad's Go client.
#pragma once

#include <functional>
#include <istream>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "cli/command.h"
#include "cli/spec.h"
#include "cli/text/plain_text.h"
#include "core/base/fields.h"
#include "core/base/json.h"
#include "core/base/limits.h"
#include "net/http/client/client.h"

namespace cli {

struct Reply {
  core::json::Document body;
  std::uint64_t index = 0;      // X-Nomad-Index
  std::string next_token = {};  // X-Nomad-NextToken: where the next page begins
  bool conflict = false;        // only of change(): the object had changed; the body is its current state
};

// For the answers of agents, whose release may be later than the command's.
inline constexpr core::json::ParseLimits kAnswerParsing{.bytes = core::limits::kCliResponseBytesMax,
                                                        .keep_unknown_words = true};

// Decodes data that is only displayed: control characters in its strings are escaped (cli/text/plain_text.h).
// Null leaves `out` unchanged.
template <class T>
core::Status decode_shown(core::json::Value value, T& out) {
  if (value.is_null()) return core::ok_status();
  TRY(const auto safe, core::json::parse(plain_json(value.text(), true), kAnswerParsing));
  return core::decode(safe.root(), out);
}

class Api {
 public:
  using Parameters = std::vector<std::pair<std::string, std::string>>;
  using HeaderLines = std::vector<std::pair<std::string, std::string>>;

  // The flags shared by all commands that use the API.
  static const std::vector<Flag>& flags();
  struct Target {
    std::string address, region, ns, token;  // from the flags; if empty, the environment is used
    std::string ca_cert = {}, ca_path = {}, client_cert = {}, client_key = {}, tls_server_name = {};
    bool tls_skip_verify = false;
  };
  // Errc::invalid: "Error initializing client: ...".
  core::Status connect(const Context& context, Target target);
  // Whatever the environment and the stored context say.
  static core::Result<Api> direct(std::string address, std::string token, net::tls::ClientOptions tls);

  // Errors: unavailable ("Get \"http://...\": dial tcp ...: connect: connection refused"), or any
  // status but 200: "Unexpected response code: 404 (job not found)", not_found for 404.
  core::Result<Reply> get(std::string_view path, Parameters parameters = {},
                          const HeaderLines& headers = {}) const;
  core::Result<Reply> put(std::string_view path, std::string body, Parameters parameters = {}) const;
  core::Result<Reply> post(std::string_view path, std::string body) const;
  core::Result<Reply> remove(std::string_view path, Parameters parameters = {}, HeaderLines headers = {},
                             std::string body = {}) const;
  // Check-and-set: changes the object only if the conditions in `parameters` hold. An empty body deletes it.
  core::Result<Reply> change(std::string_view path, std::string body, Parameters parameters) const;
  // Sends a body that is not JSON, of `bytes` in all, which is read piece by piece. Waits as long as
  // that takes, and returns the response's body.
  core::Result<std::string> upload(std::string_view path, std::size_t bytes, std::istream& body,
                                   Parameters parameters = {}) const;
  // Returns the whole response, whatever its status. `headers` are added to the common ones.
  core::Result<net::http::Response> raw(net::http::Method method, std::string_view path, std::string body,
                                        const HeaderLines& headers) const;
  // The same request as a curl command line, without the token.
  std::string curl(net::http::Method method, std::string_view path, const HeaderLines& headers) const;
  // Passes the response's body to `on_bytes` as it arrives, until it ends or `on_bytes` returns false. Errors
  // as above; io when the connection breaks.
  core::Status stream(std::string_view path, Parameters parameters,
                      const std::function<bool(std::string_view)>& on_bytes) const;
  // For code that connects to the agent itself (WebSockets): address, request target, common headers, and
  // what https needs.
  core::Result<net::http::Url> url() const;
  std::string target(std::string_view path, Parameters parameters) const {
    return request(net::http::Method::get, path, std::move(parameters)).target;
  }
  net::http::Headers headers() const { return request(net::http::Method::get, "/", {}).headers; }
  const net::tls::ContextPtr& tls() const { return tls_; }
  // Overrides the region of the flags for all further requests.
  void use_region(std::string region) { region_ = std::move(region); }
  // All further requests are about the state at this index or time.
  void use_moment(std::string moment) { moment_ = std::move(moment); }
  // If a read fails and the servers have no leader, calls `warn`, and repeats it and all further reads
  // against the state that the server has.
  void read_stale_without_leader(std::function<void()> warn) {
    stale_ = std::make_shared<Stale>(Stale{std::move(warn)});
  }
  // The same settings with another agent's address. With https, any certificate of the authority that the
  // user has named will do, since agents are reached by address.
  Api at(std::string address) const;
  // Of the context's addresses, uses the first that accepts a connection. No request is sent, so none is
  // repeated.
  void choose_server();
  // Trusts these CA certificates too, unless the system's CAs verify the agent.
  core::Status trust(const std::string& authorities);
  // Of the stored context that gave the address; empty if none did.
  const std::string& context_name() const { return context_name_; }
  bool names_namespace() const { return !namespace_.empty(); }
  bool names_region() const { return !region_.empty(); }
  void use_timeout(core::Duration timeout) { timeout_ = timeout; }
  bool has_token() const { return !token_.empty(); }
  bool token_is_stored() const { return token_is_stored_; }
  const std::string& address() const { return address_; }
  // The width of the terminal, for tables in error messages; 0: unlimited.
  std::size_t columns() const { return columns_; }
  // Where jobs are looked for that name no namespace.
  std::string name_space() const { return namespace_.empty() ? "default" : namespace_; }
  void use_namespace(std::string name) { namespace_ = std::move(name); }

 private:
  net::http::Outgoing request(net::http::Method method, std::string_view path, Parameters parameters) const;
  core::Result<Reply> send(net::http::Method method, std::string_view path, std::string body,
                           Parameters parameters, const HeaderLines& headers = {}) const;

  // Whether a read that has failed with this status is to be repeated, now with `stale`.
  bool falls_back(int status) const;

  core::Status use_tls();
  core::Status use_stored_context(const Context& context);

  std::string address_, region_, namespace_, token_, moment_;
  struct Stale {
    std::function<void()> warn;
    bool on = false;
  };
  std::shared_ptr<Stale> stale_;  // shared by copies; null: reads need a leader
  std::string context_name_;
  std::vector<std::string> servers_;  // to choose the address from
  std::size_t columns_ = 0;
  core::Duration timeout_ = std::chrono::minutes(10);  // longer than any blocking query
  bool token_is_stored_ = false, server_name_is_stored_ = false;
  std::string basic_;  // "user:password" for a proxy before the agent; empty: none
  net::tls::ClientOptions tls_options_;
  net::tls::ContextPtr tls_;  // null: the address is not https
  // Shared with all copies of this object, also those from before its first request. Empty until then.
  using LazyFetcher = std::optional<net::http::Fetcher>;
  std::shared_ptr<LazyFetcher> fetcher_ = std::make_shared<LazyFetcher>();
};

// The error for a status other than 200 and 204; see Api::get().
core::Status refusal(const net::http::Response& response);
// Percent-encodes an id for use in a path.
std::string path_id(std::string_view id);

}  // namespace cli
