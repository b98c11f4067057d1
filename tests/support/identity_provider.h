// SPDX-License-Identifier: MPL-2.0
// A provider of identities according to OpenID Connect: everybody who visits it is signed in at once, as
// `claims` says.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "core/base/digests/digest.h"
#include "core/base/text/base64.h"
#include "net/http/message.h"
#include "net/http/target.h"
#include "tests/support/token_signer.h"

namespace support {

struct IdentityProvider {
  explicit IdentityProvider(std::vector<TokenSigner> with) : keys(std::move(with)) {}

  std::vector<TokenSigner> keys;  // the first one signs
  std::string url;                // its own address, without a final slash
  std::string client_id = "nomad", client_secret = "s3cret/of nomad";  // no secret: a public client
  std::string claims;     // further claims of id tokens: R"("sub":"ada","exp":...)"
  std::string user_info;  // JSON; empty: no such endpoint
  std::string keys_url;   // empty: at `url`
  int asked_for_keys = 0;

  net::http::Response answer(const net::http::Request& request) {
    using net::http::Response;
    const auto json = [](const std::string& text) { return Response::json(core::Bytes(text)); };
    if (request.path == "/.well-known/openid-configuration")
      return json(R"({"issuer":")" + url + R"(","authorization_endpoint":")" + url +
                  R"(/authorize","token_endpoint":")" + url + "/token\"," +
                  (user_info.empty() ? "" : R"("userinfo_endpoint":")" + url + "/userinfo\",") +
                  R"("jwks_uri":")" + (keys_url.empty() ? url + "/keys" : keys_url) + "\"}");
    if (request.path == "/moved") {
      auto moved = Response::text(302, "");
      moved.headers.set("Location", keys_url.empty() ? "/keys" : keys_url);
      return moved;
    }
    if (request.path == "/keys") {
      ++asked_for_keys;
      std::string all;
      for (const auto& key : keys) all += (all.empty() ? "" : ",") + key.web_key();
      return json("{\"keys\":[" + all + "]}");
    }
    if (request.path == "/authorize") return sent_back(request.query);
    if (request.path == "/token") return tokens(request);
    if (request.path == "/userinfo" &&
        request.headers.find("Authorization").value_or("") == "Bearer access-to-user-info")
      return json(user_info);
    return Response::text(404, "not here");
  }

 private:
  net::http::Response sent_back(const net::http::Query& query) {
    const auto given = [&](const char* name) { return std::string(query.get(name).value_or("")); };
    if (given("client_id") != client_id || given("response_type") != "code")
      return net::http::Response::text(400, "unknown client");
    const auto code = "code-" + std::to_string(visits_.size());
    visits_[code] = {given("redirect_uri"), given("nonce"), given("code_challenge")};
    return net::http::Response::redirect(
        302, given("redirect_uri") + "?code=" + code + "&state=" + net::http::percent_encode(given("state")));
  }

  net::http::Response tokens(const net::http::Request& request) {
    const net::http::Query form(request.body);
    const auto visit = visits_.extract(std::string(form.get("code").value_or("")));
    const auto secret = core::to_base64(client_id + ":" + net::http::percent_encode(client_secret));
    const auto verifier = std::string(form.get("code_verifier").value_or(""));
    const auto shown = request.headers.find("Authorization");
    const bool known = client_secret.empty() ? !shown && !form.has("client_secret") &&
                                                   form.get("client_id") == client_id && !verifier.empty()
                                             : shown == "Basic " + secret;
    if (!known || visit.empty() || form.get("redirect_uri") != visit.mapped().redirect_uri ||
        (visit.mapped().challenge.empty()
             ? !verifier.empty()
             : net::secure::url_base64(core::sha256(verifier)) != visit.mapped().challenge))
      return net::http::Response::text(400, "{\"error\":\"invalid_grant\"}");
    const auto token = keys.front().token(R"({"iss":")" + url + R"(","aud":")" + client_id +
                                          R"(","nonce":")" + visit.mapped().nonce + "\"," + claims + "}");
    return net::http::Response::json(core::Bytes(
        R"({"access_token":"access-to-user-info","token_type":"Bearer","id_token":")" + token + "\"}"));
  }

  struct Visit {
    std::string redirect_uri, nonce, challenge;
  };
  std::map<std::string, Visit> visits_;  // by code
};

}  // namespace support
