// SPDX-License-Identifier: MPL-2.0
// Sends the requests of discovery to an HTTP API, each with a time limit. Several can run at the same time.
// Logs when the service answers for the first time or again, and at most every ten minutes that it does not.
// If it was never found and no setting names it, that is only logged once, at debug level.
#pragma once

#include <optional>
#include <string>

#include "core/base/limits.h"
#include "core/base/log.h"
#include "net/http/client/client.h"
#include "net/uv/done.h"
#include "net/uv/lifetime.h"
#include "net/uv/loop.h"

namespace agent::discovery {

inline constexpr const char* kConsulTokenHeader = "X-Consul-Token";
// The body of Consul's answer to a token that it does not have, and the error that send() makes of it.
inline constexpr std::string_view kNoSuchToken = "ACL not found";
inline bool is_unknown_token(const core::Error& error) { return error.detail.ends_with(kNoSuchToken); }

class HttpService {
 public:
  struct Options {
    std::string name;  // for the log: "Consul"
    net::http::Url where;
    net::http::Headers headers;     // of every request
    net::tls::ContextPtr tls = {};  // null: not encrypted
    core::Duration timeout{};
    std::size_t answer_bytes_max = core::limits::kHttpBodyBytesMax;
    bool expected = false;  // a setting names the service
  };
  HttpService(net::uv::Loop& loop, Options options, core::Logger logger);

  // `target`: path and query. Errors: those of net::http::Client::send; for a status that is no success
  // denied, not_found, invalid (400) or unavailable. `consul_token` replaces the agent's.
  void send(net::http::Method method, std::string target, core::Bytes body, net::uv::Done<core::Bytes> done,
            const std::optional<std::string>& consul_token = {});
  void get(std::string target, net::uv::Done<core::Bytes> done) {
    send(net::http::Method::get, std::move(target), {}, std::move(done));
  }
  void put(std::string target, core::Bytes body, net::uv::Done<core::Bytes> done) {
    send(net::http::Method::put, std::move(target), std::move(body), std::move(done));
  }

 private:
  core::Result<core::Bytes> judge(const std::string& what, core::Result<net::http::Response> answer);
  void failed(const core::Error& error);

  net::uv::Loop& loop_;
  Options options_;
  core::Logger log_;
  bool reached_ = false;  // the last request succeeded
  bool found_ = false;    // some request succeeded
  bool told_ = false;     // it was logged that there is none
  std::optional<core::Instant> warned_at_;
  net::http::Client http_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::discovery
