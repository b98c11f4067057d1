// SPDX-License-Identifier: MPL-2.0
// /v1/acl/login and oidc: whoever an auth method identifies gets a token with what the method's binding rules
// give. These routes need no token, so all they read is independent of the request's parameters.
#include <algorithm>
#include <utility>

#include "agent/http/access/acl_answers.h"
#include "agent/http/request_body.h"
#include "agent/sign_in/sign_in.h"
#include "core/acl/sign_in.h"
#include "core/model/access/variable.h"

namespace agent::http {
namespace {

using core::model::AclRole;
using core::model::AclToken;
using core::model::AuthMethod;
using core::model::BindingRule;
using core::model::RecordKind;
using core::server::QueryAnswer;

struct LoginBody {
  std::string method, token;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("AuthMethodName", &LoginBody::method);
    visit("LoginToken", &LoginBody::token);
  }
};

struct OidcBody {
  std::string method, redirect_uri, nonce;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("AuthMethodName", &OidcBody::method);
    visit("RedirectURI", &OidcBody::redirect_uri);
    visit("ClientNonce", &OidcBody::nonce);
  }
  sign_in::OidcRequest request() const { return {method, redirect_uri, nonce}; }
};
struct OidcReturnBody : OidcBody {
  std::string state, code, issuer;
  template <class Visit>
  static void fields(Visit&& visit) {
    OidcBody::fields(visit);
    visit("State", &OidcReturnBody::state);
    visit("Code", &OidcReturnBody::code);
    visit("Iss", &OidcReturnBody::issuer);
  }
};

// Calls `then` with all records of the kind.
template <class T>
void with_all(const Call& call, std::function<void(const std::vector<T>&)> then) {
  core::server::Query query{cs::ListRecords{T::kKind}};
  call.gateway().query(
      std::move(query), [call, then = std::move(then)](const core::Result<QueryAnswer>& all) {
        if (!all.ok()) return call.fail(all.error());
        const auto read = core::from_json<std::vector<T>>(*all->json, {.bytes = all->json->size()});
        read.ok() ? then(*read) : call.fail(read.error());
      });
}

void with_method(const Call& call, const std::string& name, std::string_view type,
                 std::function<void(const AuthMethod&)> then) {
  if (name.empty()) return call.fail(400, "missing auth method name");
  core::server::Query query{cs::GetRecord{RecordKind::acl_auth_method, name}};
  call.gateway().query(
      std::move(query), [call, name, type, then = std::move(then)](const core::Result<QueryAnswer>& found) {
        if (!found.ok()) return call.fail(found.error());
        if (!found->json) return call.fail(400, "auth-method " + core::quoted(name) + " not found");
        const auto method = core::from_json<AuthMethod>(*found->json);
        if (!method.ok() || !method->config)
          return call.fail(
              500, "the stored configuration of auth method " + core::quoted(name) + " cannot be decoded");
        if (method->type != type)
          return call.fail(400, "auth-method " + core::quoted(name) + " is of type " + method->type +
                                    ", not " + std::string(type));
        if (method->token_locality != "global" || !call.passed_to_authority()) then(*method);
      });
}

// Makes the token. `roles` are all that there are.
void answer_with_login(const Call& call, const AuthMethod& method, const core::acl::Claims& claims,
                       const core::acl::Bindings& bindings, const std::vector<AclRole>& roles) {
  AclToken token;
  token.name = core::acl::token_name(method, claims);
  token.type = bindings.manages ? core::model::kManagementToken : core::model::kClientToken;
  token.global = method.token_locality == "global";
  token.expiration_ttl = core::format_duration(method.max_token_ttl.value);
  if (!bindings.manages) {
    for (const auto& name : call.gateway().names(RecordKind::acl_policy))
      if (bindings.policies.contains(name)) token.policies.push_back(name);
    for (const auto& role : roles)
      if (bindings.roles.contains(role.name)) token.roles.push_back({role.id, role.name});
    if (token.policies.empty() && token.roles.empty())
      return call.fail(
          400, "no role or policy bindings matched: no binding rule of the auth method applies to this user");
  }
  answer_with_new_token(call, std::move(token));
}

// `identity`: the claims that the provider made.
void log_in_as(const Call& call, const AuthMethod& method, const core::Result<std::string>& identity) {
  if (!identity.ok()) return call.fail(identity.error());
  const auto document = core::json::parse(*identity);
  if (!document.ok()) return call.fail(document.error());
  const auto claims = core::acl::mapped(*method.config, document->root());
  if (!claims.ok()) return call.fail(claims.error());
  with_all<BindingRule>(call, [call = call.signing_in(core::acl::user_name(document->root())), method,
                               claims = *claims](std::vector<BindingRule> rules) {
    std::erase_if(rules, [&](const BindingRule& rule) { return rule.method != method.name; });
    const auto bindings = core::acl::bind(rules, claims);
    with_all<AclRole>(call, [call, method, claims, bindings](const std::vector<AclRole>& roles) {
      answer_with_login(call, method, claims, bindings, roles);
    });
  });
}

// Calls `then` with the method and its client secret.
void with_oidc(const Call& call, const OidcBody& body,
               std::function<void(const AuthMethod&, const std::string& secret)> then) {
  if (body.nonce.empty()) return call.fail(400, "missing client nonce: the request must set ClientNonce");
  if (body.redirect_uri.empty()) return call.fail(400, "missing redirect URI");
  with_method(
      call, body.method, core::model::kOidcMethod,
      [call, body, then = std::move(then)](const AuthMethod& method) {
        const auto& allowed = method.config->redirect_uris;
        if (std::find(allowed.begin(), allowed.end(), body.redirect_uri) == allowed.end())
          return call.fail(400, "unauthorized redirect URI: " + body.redirect_uri);
        core::server::Query query{cs::GetVariable{secret_path(method)}};
        call.gateway().query(std::move(query), [call, method, then](const core::Result<QueryAnswer>& found) {
          if (!found.ok()) return call.fail(found.error());
          auto variable = core::from_json<core::model::OpenVariable>(found->json ? *found->json : "{}");
          if (!variable.ok()) return call.fail(variable.error());
          const auto& secret = variable->items[secret_item(*method.config)];
          if (const auto& authority = call.api().self.authority; secret.empty() && !authority.empty())
            return call.fail(400, "an OIDC method with local tokens works only in region " +
                                      core::quoted(authority) + ", which has its client secret");
          if (secret.empty())
            return call.fail(500, "the client secret of the auth method is missing: set it again");
          then(method, secret);
        });
      });
}

}  // namespace

core::Status log_in(const Call& call) {
  TRY(const auto body, body_as<LoginBody>(call));
  if (body.token.empty()) return core::invalid("missing login token");
  with_method(
      call, body.method, core::model::kJwtMethod, [call, token = body.token](const AuthMethod& method) {
        call.api().sign_in->verify(method, token, [call, method](const core::Result<std::string>& claims) {
          log_in_as(call, method, claims);
        });
      });
  return core::ok_status();
}

core::Status begin_oidc_login(const Call& call) {
  TRY(const auto body, body_as<OidcBody>(call));
  with_oidc(call, body, [call, body = body](const AuthMethod& method, const std::string& secret) {
    call.api().sign_in->begin(method, secret, body.request(), [call](const core::Result<std::string>& url) {
      url.ok() ? call.ok("{\"AuthURL\":" + core::to_json(*url) + "}") : call.fail(url.error());
    });
  });
  return core::ok_status();
}

core::Status complete_oidc_login(const Call& call) {
  TRY(const auto body, body_as<OidcReturnBody>(call));
  if (body.state.empty())
    return core::invalid("missing state: the request must set State, from the OIDC provider's redirect");
  if (body.code.empty())
    return core::invalid("missing code: the request must set Code, from the OIDC provider's redirect");
  with_oidc(call, body, [call, body = body](const AuthMethod& method, const std::string& secret) {
    call.api().sign_in->complete(
        method, secret,
        {.request = body.request(), .state = body.state, .code = body.code, .issuer = body.issuer},
        [call, method](const core::Result<std::string>& claims) { log_in_as(call, method, claims); });
  });
  return core::ok_status();
}

}  // namespace agent::http
