// SPDX-License-Identifier: MPL-2.0
#include <algorithm>
#include <chrono>
#include <map>
#include <string>
#include <vector>

#include "cli/access/acl_text.h"
#include "cli/access/oidc_callback.h"
#include "cli/call.h"
#include "cli/commands.h"
#include "cli/common/job_file.h"
#include "cli/common/web_page.h"
#include "core/model/access/auth_method.h"
#include "net/http/target.h"
#include "net/secure/keys.h"

namespace cli {
namespace {

using core::model::AuthMethodStub;

constexpr auto kLoginFailing = "Error performing login";
constexpr core::Duration kBrowserTimeout = std::chrono::minutes(5);

struct AuthUrl {
  std::string url;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("AuthURL", &AuthUrl::url);
  }
};

using Members = std::map<std::string, std::string>;

// The method that the user named, else the default one: with a token in hand, that for tokens.
core::Result<AuthMethodStub> method_for(const Call& call) {
  TRY(const auto all, call.read<std::vector<AuthMethodStub>>(kLoginFailing, "/v1/acl/auth-methods"));
  const auto name = call.text("method");
  const AuthMethodStub* best = nullptr;
  for (const auto& method : all)
    if (name.empty() ? method.is_default : method.name == name)
      if (best == nullptr || call.has("login-token") == (method.type == core::model::kJwtMethod))
        best = &method;
  if (best != nullptr) return *best;
  if (name.empty()) return call.misused("Must specify an auth method name, no default found");
  return core::Error{core::Errc::not_found, "There is no auth method " + core::quoted(name) +
                                                "; 'nomad acl auth-method list' shows them"};
}

core::Result<Reply> login_by_token(const Call& call, const AuthMethodStub& method) {
  auto token = call.text("login-token");
  if (token.empty()) return call.misused("A login token must be specified using the -login-token flag");
  if (token == "-") {
    TRY(token, read_file(token));
    token.erase(token.find_last_not_of(" \r\n") + 1);
  }
  return call.put(kLoginFailing, "/v1/acl/login",
                  core::to_json(Members{{"AuthMethodName", method.name}, {"LoginToken", token}}));
}

core::Result<Reply> login_by_browser(const Call& call, const AuthMethodStub& method) {
  const auto address = call.text("oidc-callback-addr");
  TRY(const auto listener, OidcListener::at(address.empty() ? "localhost:4649" : address));
  Members body{{"AuthMethodName", method.name},
               {"RedirectURI", listener.redirect_uri()},
               {"ClientNonce", net::secure::random_uuid()}};
  TRY(const auto begun, call.put(kLoginFailing, "/v1/acl/oidc/auth-url", core::to_json(body)));
  TRY(const auto there, call.shown<AuthUrl>(kLoginFailing, begun.body.root()));
  if (!there.url.starts_with("https://") && !there.url.starts_with("http://"))
    return core::invalid("The provider's sign-in address is not an http or https URL");
  const net::http::Query query(
      std::string_view(there.url).substr(std::min(there.url.find('?') + 1, there.url.size())));
  const auto back = listener.wait(std::string(query.get("state").value_or("")), kBrowserTimeout, [&] {
    // Standard output may be read by a program.
    call.err("Sign in with your browser. If none opens, visit this address:\n\n    " + there.url + "\n");
    (void)open_browser(there.url);  // the user has the address
  });
  if (!back.ok()) return core::within(kLoginFailing, back.error());
  body["State"] = back->state;
  body["Code"] = back->code;
  body["Iss"] = back->issuer;
  return call.put(kLoginFailing, "/v1/acl/oidc/complete-auth", core::to_json(body));
}

core::Result<int> log_in(Call& call) {
  TRY(const auto method, method_for(call));
  TRY(const auto reply,
      method.type == core::model::kJwtMethod ? login_by_token(call, method) : login_by_browser(call, method));
  if (!call.as_data()) call.out("Successfully logged in via " + method.type + " and " + method.name + "\n");
  return show_token(call, kLoginFailing, reply.body.root());
}

}  // namespace

Commands login_commands() {
  return {
      {{"login",
        "Logs in with an auth method and gets a token",
        {},
        {option("method", "name", "The auth method. Default: the cluster's default method."),
         option("login-token", "token",
                "For methods of type JWT: the token of the provider, or '-' to read it from standard input."),
         option("oidc-callback-addr", "address",
                "For methods of type OIDC: the callback address. Default: localhost:4649."),
         kJson, kTemplate},
        "Signs in with an auth method ('nomad acl auth-method list') and shows the new token. Put its Secret "
        "ID into NOMAD_TOKEN. Methods of type OIDC open a browser."},
       log_in}};
}

}  // namespace cli
