// SPDX-License-Identifier: MPL-2.0
// Whole logins: the provider is on loopback, and records are checked as the leader checks them.
#include "agent/http/access/acl_answers.h"
#include "agent/sign_in/sign_in.h"
#include "core/model/access/acl.h"
#include "core/model/access/auth_method.h"
#include "core/server/commands/commands.h"
#include "tests/support/identity_provider.h"
#include "tests/support/memory_state.h"
#include "tests/unit/agent/http/rig.h"

using namespace test;
namespace model = core::model;
using support::TokenSigner;

namespace {

// Keeps records and variables as a cluster does, but only in memory.
class Registry : public FakeGateway {
 public:
  explicit Registry(net::uv::Loop& loop) : loop_(loop) {}

  void command(cs::Command command, net::uv::Done<cs::Answer> done) override {
    if (auto* set = command.get_if<cs::SetVariable>()) {
      variables[set->variable.path] = set->items;
    } else if (const auto* gone = command.get_if<cs::DeleteVariable>()) {
      variables.erase(gone->variable.variable.path);
    } else {
      const auto changed = change(std::move(command).as<cs::ChangeRecords>());
      if (!changed.ok()) return done(changed.error());
    }
    cs::Answer answer;
    answer.index = state.index();
    done(std::move(answer));
  }

  void query(cs::Query query, net::uv::Done<cs::QueryAnswer> done) override {
    cs::QueryAnswer answer;
    answer.index = state.index();
    const auto tell = [&](std::string json) {
      answer.json = std::make_shared<const std::string>(std::move(json));
    };
    if (const auto* list = query.request.get_if<cs::ListRecords>()) {
      std::string all;
      state.each_record(list->kind,
                        [&](const auto& record) { all += (all.empty() ? "" : ",") + record->doc.text; });
      tell("[" + all + "]");
    } else if (const auto* one = query.request.get_if<cs::GetRecord>()) {
      if (const auto record = state.record({one->kind, one->id})) tell(record->doc.text);
    } else if (const auto found = variables.find(std::string(query.id())); found != variables.end()) {
      tell("{\"Items\":" + core::to_json(found->second) + "}");
    }
    done(std::move(answer));
  }

  std::vector<std::string> names(model::RecordKind kind) const override {
    std::vector<std::string> out;
    state.each_record(kind, [&](const auto& record) { out.push_back(record->name); });
    return out;
  }

  MemoryState state;
  std::map<std::string, model::Items> variables;  // by path

 private:
  core::Status change(cs::ChangeRecords request) {
    cs::Setting setting{
        .view = state, .rng = rng_, .eval_ids = ids_, .now = loop_.wall(), .region = "global"};
    TRY(auto prepared, cs::prepare(std::move(request), setting));
    auto event = std::get<cs::Write>(std::move(prepared)).event.as<model::RecordsChanged>();
    const core::Index index{state.index().value + 1};
    for (auto& record : event.records)
      state.apply({{.index = index,
                    .fact = model::RecordChanged{std::make_shared<const model::Record>(std::move(record))}}});
    for (const auto& key : event.removed)
      if (const auto record = state.record(key))
        state.apply({{.index = index, .fact = model::RecordRemoved{record}}});
    return core::ok_status();
  }

  net::uv::Loop& loop_;
  core::Rng rng_{1};
  core::UuidSeries ids_{0};
};

// The provider and the routes for logins at one address.
struct Cluster {
  Cluster() {
    provider.url = "http://127.0.0.1:" + std::to_string(http.address.port);
    model::AclPolicy policy;
    policy.name = "readers";
    keep(model::to_record(policy));
    model::AclRole role;
    role.id = "r1";
    role.name = "devs";
    role.policies = {{.id = "", .name = "readers"}};
    keep(model::to_record(role));
  }

  void keep(model::Record record) {
    gateway.command(cs::ChangeRecords{{.only_if = {}, .records = {std::move(record)}, .removed = {}}},
                    [](const core::Result<cs::Answer>& kept) { REQUIRE(kept.ok()); });
  }

  void answer(const net::http::Request& request, const net::http::Responder& responder) {
    static const std::map<std::string, agent::http::Handler> kHandlers{
        {"/v1/acl/auth-method", agent::http::set_auth_method},
        {"/v1/acl/auth-methods", agent::http::list_auth_methods},
        {"/v1/acl/binding-rule", agent::http::set_binding_rule},
        {"/v1/acl/login", agent::http::log_in},
        {"/v1/acl/oidc/auth-url", agent::http::begin_oidc_login},
        {"/v1/acl/oidc/complete-auth", agent::http::complete_oidc_login}};
    const auto handler = kHandlers.find(request.path);
    if (handler == kHandlers.end()) return responder.send(provider.answer(request));
    handler->second(agent::http::Call(api, request, responder));
  }

  net::http::Response put(const std::string& path, const std::string& body) {
    return http.call(Method::put, "/v1/acl/" + path, body);
  }
  void made(const std::string& path, const std::string& body) {
    const auto answer = put(path, body);
    INFO(answer.body.text());
    REQUIRE(answer.status == 200);
  }
  // "status text"
  std::string login(const std::string& claims) {
    const auto token = provider.keys.front().token("{" + claims + "}");
    const auto answer = put("login", R"({"AuthMethodName":"ci","LoginToken":")" + token + "\"}");
    return std::to_string(answer.status) + " " + answer.body.text();
  }
  std::string until(int seconds) const {
    return R"("exp":)" + std::to_string(http.t.loop.wall().ns / 1'000'000'000 + seconds);
  }
  // Whether the text is in any record.
  bool knows(const std::string& text) const {
    bool found = false;
    for (std::size_t kind = 0; kind < words(model::RecordKind{}).size(); ++kind)
      gateway.state.each_record(static_cast<model::RecordKind>(kind), [&](const auto& record) {
        found = found || (record->name + record->doc.text).find(text) != std::string::npos;
      });
    return found;
  }

  support::IdentityProvider provider{{TokenSigner("RS256")}};
  support::HttpLoopback http{[this](const net::http::Request& request,
                                    const net::http::Responder& responder) { answer(request, responder); }};
  Registry gateway{http.t.loop};
  agent::http::Streams streams{http.t.loop};
  agent::sign_in::SignIn sign_in{http.t.loop};
  agent::http::Api api{.gateway = gateway,
                       .self = {},
                       .streams = streams,
                       .acl = true,
                       .sign_in = &sign_in,
                       .extra_headers = {}};
};

struct NewToken : model::AclToken {
  std::string secret;
  template <class Visit>
  static void fields(Visit&& visit) {
    AclToken::fields(visit);
    visit("SecretID", &NewToken::secret);
  }
};

NewToken token_in(const std::string& answer) {
  INFO(answer);
  REQUIRE(answer.starts_with("200 "));
  return core::from_json<NewToken>(answer.substr(4)).value();
}

}  // namespace

TEST_CASE("a login by token gives what the binding rules say, for a while", "[http][sign-in]") {
  Cluster c;
  c.made("auth-method", R"({"Name":"ci","Type":"JWT","TokenLocality":"local","MaxTokenTTL":"5m",
      "TokenNameFormat":"ci of ${value.project}","Config":{"JWKSURL":")" +
                            c.provider.url + R"(/keys","BoundAudiences":["nomad"],
      "ClaimMappings":{"project":"project"},"ListClaimMappings":{"groups":"groups"}}})");
  c.made("binding-rule",
         R"({"AuthMethod":"ci","BindType":"role","BindName":"devs","Selector":"dev in list.groups"})");
  c.made("binding-rule", R"({"AuthMethod":"ci","BindType":"policy","BindName":"of-${value.project}"})");
  c.made("binding-rule",
         R"({"AuthMethod":"ci","BindType":"management","Selector":"\"root\" in list.groups"})");

  CHECK(c.http.call(Method::get, "/v1/acl/auth-methods")
            .body.text()
            .starts_with(R"([{"Name":"ci","Type":"JWT",)"));

  const auto of_shop = R"("aud":"nomad","project":"shop",)" + c.until(60);
  const auto token = token_in(c.login(of_shop + R"(,"groups":["dev"])"));
  CHECK(token.name == "ci of shop");
  CHECK(token.type == "client");
  REQUIRE(token.roles.size() == 1);
  CHECK(token.roles.front().name == "devs");
  CHECK(token.policies.empty());  // there is no policy "of-shop"
  CHECK(token.expiration_time.at - token.create_time.at == std::chrono::minutes(5));
  CHECK(token.secret.size() == 36);
  CHECK_FALSE(c.knows(token.secret));
  CHECK(token_in(c.login(of_shop + R"(,"groups":["root"])")).type == "management");

  CHECK(c.login(of_shop) ==
        "400 no role or policy bindings matched: no binding rule of the auth method applies to this user");
  CHECK(c.login(R"("aud":"mail",)" + c.until(60)) ==
        R"(403 the token is not accepted: its audience is "mail", which the auth method does not allow)");
  CHECK(c.login(R"("aud":"nomad",)" + c.until(-3600))
            .starts_with("403 the token is not accepted: it expired at "));
}

TEST_CASE("a login by browser ends with a token, and never shows the client secret", "[http][sign-in]") {
  Cluster c;
  c.provider.claims = R"("sub":"ada",)" + c.until(60);
  const auto secret = c.provider.client_secret;
  if (GENERATE(false, true)) c.provider.client_secret.clear();
  c.made(
      "auth-method",
      R"({"Name":"work","Type":"OIDC","TokenLocality":"local","MaxTokenTTL":"1h","Config":{"OIDCDiscoveryURL":")" +
          c.provider.url + R"(","OIDCClientID":"nomad","OIDCClientSecret":")" + c.provider.client_secret +
          R"(","AllowedRedirectURIs":["http://localhost:4649/oidc/callback"],"ClaimMappings":{"sub":"user"}}})");
  CHECK_FALSE(c.knows(secret));
  CHECK(c.gateway.variables.contains("nomad/auth-methods/work"));
  c.made("binding-rule",
         R"({"AuthMethod":"work","BindType":"role","BindName":"devs","Selector":"value.user == ada"})");

  const std::string who =
      R"("AuthMethodName":"work","ClientNonce":"n-1","RedirectURI":"http://localhost:4649/oidc/callback")";
  const auto begun = c.put("oidc/auth-url", "{" + who + "}");
  INFO(begun.body.text());
  REQUIRE(begun.status == 200);
  const auto document = core::json::parse(begun.body.text()).value();
  const std::string url(document.root().find("AuthURL").value.string());
  const auto visited = c.http.call(Method::get, url.substr(c.provider.url.size()));
  const std::string back(visited.headers.find("Location").value_or(""));
  const net::http::Query brought(back.substr(back.find('?') + 1));
  const auto state = std::string(brought.get("state").value_or("")),
             code = std::string(brought.get("code").value_or(""));
  const auto token =
      c.put("oidc/complete-auth", "{" + who + R"(,"State":")" + state + R"(","Code":")" + code + "\"}");
  CHECK(token_in(std::to_string(token.status) + " " + token.body.text()).roles.size() == 1);
}
