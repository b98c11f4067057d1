// SPDX-License-Identifier: MPL-2.0
// Identity tokens, Vault tokens and leases.
#include "tests/unit/core/client/hooks/rig.h"

using namespace test::hooks;
using Kind = TaskTransition::Kind;

namespace {

const Error kSealed{Errc::unavailable, "Vault is sealed"}, kDenied{Errc::denied, "permission denied"};
const tmpl::Need kPassword{.source = tmpl::Need::Source::secret, .path = "db/creds/app"};

std::string granted(const std::string& token, int seconds) {
  return R"({"auth":{"client_token":")" + token + R"(","renewable":true,"lease_duration":)" +
         std::to_string(seconds) + "}}";
}

std::string leased(const std::string& password, int seconds) {
  return R"({"lease_id":"l","renewable":true,"lease_duration":)" + std::to_string(seconds) +
         R"(,"data":{"p":")" + password + "\"}}";
}

model::AllocPtr with_vault(bool with_template = false) {
  return alloc_with([&](model::Task& task) {
    task.vault = {"{}"};
    if (with_template) task.templates = {file_with("noop")};
  });
}

// From Signing to Valid.
void log_in(Rig& rig, const std::string& token, bool running = false) {
  CHECK(rig.answer<SignIdentity>(Response(SignedToken{"jwt", ""})).name == "vault_default");
  CHECK(rig.vault_says(granted(token, 1000)) == "auth/jwt-nomad/login");
  CHECK(rig.answer<WriteToken>().token == token);
  if (running) CHECK(std::holds_alternative<client::RestartAsked>(rig.answer<NotifyClient>().inputs.at(0)));
  CHECK(rig.answer<SaveState>().text == token);
}

void get_first_token(Rig& rig) {
  rig.prestart(Stage::tokens);
  rig.answer<LoadState>(Error{Errc::not_found, "no such file"});
  log_in(rig, "t1");
  CHECK(std::get<Env>(rig.done.value()).at("VAULT_TOKEN") == "t1");
  rig.prestart(Stage::templates);
}

void start_with_lease(Rig& rig) {
  get_first_token(rig);
  rig.render({kPassword}, {kPassword});
  rig.vault_says(R"({"data":{"path":"db/"}})");
  CHECK(rig.vault_says(leased("first", 100)) == "db/creds/app");
  rig.render({kPassword}, {}, true);
  REQUIRE(rig.done);
  rig.transition(Kind::started);
}

}  // namespace

TEST_CASE("a task of an earlier agent restarts only once Vault has confirmed its token", "[client][vault]") {
  Rig rig(with_vault());
  rig.transition(Kind::started);
  rig.answer<LoadState>(Response(std::string("saved")));
  rig.answer<CallVault>(kSealed);
  rig.transition(Kind::exited);
  rig.prestart(Stage::tokens);
  rig.pass(1min);
  CHECK_FALSE(rig.done);
  CHECK(rig.vault_says(R"({"data":{"ttl":90,"renewable":true}})") == "auth/token/lookup-self");
  rig.answer<WriteToken>();
  rig.answer<SaveState>();
  CHECK(std::get<Env>(rig.done.value()).at("VAULT_TOKEN") == "saved");
}

TEST_CASE("a restart keeps its token while Vault is away, until the token has expired", "[client][vault]") {
  Rig rig(with_vault());
  get_first_token(rig);
  rig.transition(Kind::started);
  rig.pass(500s);
  CHECK(rig.answer<CallVault>(kSealed).request.path == "auth/token/renew-self");
  rig.transition(Kind::exited);
  const bool expired = GENERATE(false, true);
  rig.pass(expired ? 500s : 0s);
  rig.prestart(Stage::tokens);
  CHECK(rig.done.has_value() == !expired);
  CHECK(rig.open<SignIdentity>().size() == (expired ? 1 : 0));
}

TEST_CASE("a refused login fails a start, and a token is revoked with its task", "[client][vault]") {
  Rig refused(with_vault());
  refused.prestart(Stage::tokens);
  refused.answer<LoadState>(Response(std::string()));
  refused.answer<SignIdentity>(Response(SignedToken{"", "identity not found"}));
  refused.answer<DeriveVaultToken>(kDenied);
  CHECK(std::get<PrestartFailure>(refused.done.value()).error.detail ==
        "Vault: failed to derive vault token: permission denied");

  Rig rig(with_vault());
  get_first_token(rig);
  rig.transition(Kind::stopped);
  CHECK(rig.open<CallVault>().at(0).request.path == "auth/token/revoke-self");
  CHECK(rig.machine.empty());
}

TEST_CASE("a lease that is renewed for much less is replaced, without the template's wait",
          "[client][vault]") {
  Rig rig(with_vault(true));
  start_with_lease(rig);
  rig.pass(50s);
  CHECK(rig.vault_says(leased("", 100)) == "sys/leases/renew");
  CHECK(rig.calls.empty());
  rig.pass(50s);
  CHECK(rig.vault_says(leased("", 30)) == "sys/leases/renew");
  CHECK(rig.vault_says(leased("second", 100)) == "db/creds/app");
  CHECK(rig.open<RenderTemplates>().size() == 1);
}

TEST_CASE("a new token reads leased secrets again, and the restart waits for them", "[client][vault]") {
  Rig rig(with_vault(true));
  start_with_lease(rig);
  rig.pass(50s);
  rig.answer<CallVault>(kDenied);  // the renewal
  rig.answer<CallVault>(kDenied);  // the read
  CHECK(rig.answer<CallVault>(kDenied).request.path == "auth/token/renew-self");
  log_in(rig, "t2", true);
  CHECK(rig.render({kPassword}, {kPassword}).known.empty());
  rig.transition(Kind::exited);
  rig.prestart(Stage::tokens);
  rig.prestart(Stage::templates);
  CHECK_FALSE(rig.done);
  rig.vault_says(R"({"data":{"path":"db/"}})");
  CHECK(rig.answer<CallVault>(Response(leased("second", 100))).request.token == "t2");
  rig.render({kPassword}, {}, true);
  CHECK(std::get<Env>(rig.done.value()).at("VAULT_TOKEN") == "t2");
}

TEST_CASE("the next agent renews an identity when it is due, and carries out its change_mode",
          "[client][identity]") {
  Rig rig(alloc_with([](model::Task& task) {
    auto& identity = task.identity.emplace();
    identity.env = true;
    identity.ttl = 1h;
    identity.change_mode = "restart";
  }));
  rig.transition(Kind::started);
  rig.answer<LoadState>(Response(std::to_string((rig.now.wall + 10min).ns)));
  rig.pass(9min);
  CHECK(rig.calls.empty());
  rig.pass(1min);
  rig.answer<SignIdentity>(Response(SignedToken{"jwt", "", rig.now.wall + 1h}));
  CHECK(rig.open<SaveState>().empty());
  CHECK(std::holds_alternative<client::RestartAsked>(rig.answer<NotifyClient>().inputs.at(0)));
  CHECK(rig.open<SaveState>().size() == 1);
}

TEST_CASE("an identity that the servers keep refusing fails the start", "[client][identity]") {
  Rig rig(alloc_with([](model::Task& task) { task.identity.emplace().file = true; }));
  rig.prestart(Stage::tokens);
  for (int refusals = 0; refusals < 8; ++refusals) {
    CHECK_FALSE(rig.done);
    rig.pass(1min);
    rig.answer<SignIdentity>(Response(SignedToken{"", "allocation not found"}));
  }
  const auto failure = std::get<PrestartFailure>(rig.done.value());
  CHECK(failure.error.detail == "Cannot get workload identity \"default\": allocation not found");
  CHECK(failure.recoverable);
}
