// SPDX-License-Identifier: MPL-2.0
// Identifies who signs in with an auth method. Providers are asked on threads of their own, and what they say
// of their keys is kept for a while.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <string>

#include "agent/sign_in/oidc_request.h"
#include "net/uv/done.h"
#include "net/uv/loop.h"
#include "net/uv/worker.h"

namespace agent::sign_in {

class SignIn {
 public:
  explicit SignIn(net::uv::Loop& loop) : loop_(loop) {}

  using Method = core::model::AuthMethod;
  // The claims of a token that the method's provider signed, as JSON. Errc::denied says why it is not
  // accepted, unavailable why that is not known.
  void verify(const Method& method, std::string token, net::uv::Done<std::string> done);

  // OIDC: the address at which a browser asks the provider who is there. If the method has no client
  // secret, `client_secret` is a key that all servers know, and is not sent to the provider.
  void begin(const Method& method, std::string client_secret, OidcRequest request,
             net::uv::Done<std::string> done);
  // That user's claims from the provider, as JSON.
  struct Return {
    OidcRequest request;
    std::string state, code;  // as the browser brought them back
    std::string issuer;       // likewise, if the provider sends it (RFC 9207)
  };
  void complete(const Method& method, std::string client_secret, Return back,
                net::uv::Done<std::string> done);

 private:
  struct Known {
    std::string hash;  // of the method that named it
    ProviderPtr provider;
    core::Instant since;
  };
  // The input and the result of a worker's job.
  struct Task {
    Method method;
    ProviderPtr provider;          // null: to be looked up
    bool keys_may_be_old = false;  // look them up again if none is the token's
    core::WallTime now;
    core::Result<std::string> result = std::string();
  };
  using Work = std::function<core::Result<std::string>(Task&)>;
  struct Waiting {
    Method method;
    Work work;
    net::uv::Done<std::string> done;
  };
  static core::Status find_provider(Task& task, const std::string& token);
  Task task_for(const Method& method) const;
  // Runs `work` on a worker; it returns what `done` gets.
  void run(const Method& method, Work work, net::uv::Done<std::string> done);
  void run_next();

  net::uv::Loop& loop_;
  std::map<std::string, Known> known_;     // by the name of the method
  std::deque<Waiting> waiting_;            // here and not in the worker, whose end waits for all it has
  std::optional<net::uv::Worker> worker_;  // started by the first login
};

}  // namespace agent::sign_in
