// SPDX-License-Identifier: MPL-2.0
// Logins with accounts of another system: a provider on loopback, real agents and the command line.
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <memory>

#include "net/http/server/server.h"
#include "tests/integration/harness/jobs.h"
#include "tests/integration/harness/servers.h"
#include "tests/support/identity_provider.h"

using namespace integration;
using support::IdentityProvider;
using support::TokenSigner;

namespace {

constexpr const char* kBossSecret = "2b778dd9-f5f1-6f29-b4b4-9a5fa948757a";

bool says(const std::string& text, const std::string& part) { return text.find(part) != std::string::npos; }

// Serves an IdentityProvider in a process of its own.
class ServedProvider {
 public:
  explicit ServedProvider(IdentityProvider provider) : port_(free_ports().http) {
    provider.url = url();
    pid_ = ::fork();
    if (pid_ != 0) return;
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    net::uv::Loop loop;
    net::http::Server server(loop,
                             [&](const net::http::Request& request, const net::http::Responder& answer) {
                               answer.send(provider.answer(request));
                             });
    if (!server.listen({"127.0.0.1", static_cast<std::uint16_t>(port_)}).ok()) ::_exit(1);
    loop.run();
    ::_exit(0);
  }
  ~ServedProvider() {
    ::kill(pid_, SIGKILL);
    ::waitpid(pid_, nullptr, 0);
  }
  ServedProvider(const ServedProvider&) = delete;
  ServedProvider& operator=(const ServedProvider&) = delete;
  std::string url() const { return "http://127.0.0.1:" + std::to_string(port_); }

 private:
  int port_;
  pid_t pid_ = -1;
};

std::string in_seconds(long from_now) { return std::to_string(std::time(nullptr) + from_now); }

std::string secret_in(const std::string& json) {
  const auto document = core::json::parse(json);
  REQUIRE(document.ok());
  const auto found = document->root().find("SecretID");
  REQUIRE(found.present);
  return std::string(found.value.string());
}

// An agent with ACLs; only the test sends it requests.
std::string guarded_config(const std::string& more = "") {
  return "acl {\n  enabled = true\n}\nconsul {\n  address = \"127.0.0.1:" +
         std::to_string(free_ports().http) +
         "\"\n}\nclient {\n  options = {\n    \"driver.denylist\" = \"docker,podman\"\n  }\n}\n" + more;
}

void run_well(const Agent& agent, const std::vector<std::string>& arguments, const std::string& input = "") {
  const auto ran = agent.cli(arguments, input);
  CAPTURE(arguments, ran.out, ran.err);
  REQUIRE(ran.code == 0);
}

struct Office {
  Directory data;
  Agent agent{{.arguments = {"-dev"}, .config = guarded_config(), .data_dir = data.path(), .ports = {}}};

  Office() {
    agent.start();
    REQUIRE(await([&] {
      return agent.put("/v1/acl/bootstrap", std::string(R"({"BootstrapSecret":")") + kBossSecret + "\"}")
                 .status == 200;
    }));
    agent.ask_with(kBossSecret);
    run_well(agent, {"acl", "policy", "apply", "readers", "-"}, R"(namespace "default" { policy = "read" })");
    run_well(agent, {"acl", "role", "create", "-name=devs", "-policy=readers"});
  }
};

}  // namespace

TEST_CASE("a program signs in with a token of its provider", "[integration][login]") {
  const TokenSigner signer("RS256");
  const ServedProvider provider(IdentityProvider({signer}));
  Office office;
  auto& agent = office.agent;
  run_well(
      agent,
      {"acl", "auth-method", "create", "-name=ci", "-type=JWT", "-token-locality=local", "-max-token-ttl=5m",
       "-default", "-token-name-format=ci of ${value.project}",
       R"(-config={"JWKSURL":")" + provider.url() +
           R"(/keys","BoundAudiences":["nomad"],"ClaimMappings":{"project":"project"},"ListClaimMappings":{"groups":"groups"}})"});
  run_well(agent, {"acl", "binding-rule", "create", "-auth-method=ci", "-bind-type=role", "-bind-name=devs",
                   "-selector=dev in list.groups"});
  const auto token = [&](const std::string& groups, const std::string& audience, long ends) {
    return signer.token(R"({"project":"shop","groups":)" + groups + R"(,"aud":")" + audience + R"(","exp":)" +
                        in_seconds(ends) + "}");
  };

  agent.ask_with("");
  const auto good = token(R"(["dev"])", "nomad", 60);
  const auto shown = agent.cli({"login", "-login-token=-"}, good);
  CAPTURE(shown.out, shown.err);
  REQUIRE(shown.code == 0);
  CHECK(shown.out.starts_with("Successfully logged in via JWT and ci\n"));
  CHECK(says(shown.out, "ci of shop"));
  CHECK(says(shown.out, "devs"));
  const auto as_data = agent.cli({"login", "-method=ci", "-login-token=" + good, "-json"});
  REQUIRE(as_data.code == 0);
  const auto secret = secret_in(as_data.out);
  agent.ask_with(secret);
  CHECK(agent.get("/v1/jobs").status == 200);
  CHECK(agent.get("/v1/nodes").status == 403);
  CHECK_FALSE(says(agent.get("/v1/acl/token/self").body, R"("ExpirationTime":null)"));

  agent.ask_with("");
  const auto refusal = [&](const std::string& login_token) {
    const auto refused = agent.cli({"login", "-login-token=" + login_token});
    CHECK(refused.code == 1);
    return refused.err;
  };
  CHECK(
      says(refusal(TokenSigner("RS256").token("{}")), "no key of the auth method's provider has signed it"));
  CHECK(says(refusal(token(R"(["dev"])", "nomad", -3600)), "it expired at "));
  CHECK(says(refusal(token(R"(["dev"])", "shop", 60)),
             R"(its audience is "shop", which the auth method does not allow)"));
  CHECK(says(refusal(token(R"(["ops"])", "nomad", 60)), "no role or policy bindings matched"));

  // Nothing that opens a door is in the state, the operator's log, or the agent's.
  agent.ask_with(kBossSecret);
  for (const auto& key : {secret, good}) {
    CHECK(agent.sql("select count(*) from record where doc like '%" + key + "%' or name like '%" + key +
                    "%'") == "0\n");
    CHECK_FALSE(says(agent.cli({"operator", "log"}).out, key));
    CHECK_FALSE(says(agent.log(), key));
  }
  run_well(agent, {"acl", "auth-method", "delete", "ci"});
  CHECK(agent.get("/v1/acl/binding-rules").body == "[]");
}

TEST_CASE("a person signs in with a browser", "[integration][login]") {
  IdentityProvider described({TokenSigner("RS256")});
  described.claims = R"("sub":"ada","exp":)" + in_seconds(600);
  described.user_info = R"({"sub":"ada","role":"Devs"})";
  const ServedProvider provider(described);
  Office office;
  auto& agent = office.agent;
  const auto callback = "127.0.0.1:" + std::to_string(free_ports().http);
  run_well(agent,
           {"acl", "auth-method", "create", "-name=work", "-type=OIDC", "-token-locality=local",
            "-max-token-ttl=1h", "-default", "-config=-"},
           R"({"OIDCDiscoveryURL":")" + provider.url() + R"(","OIDCClientID":"nomad","OIDCClientSecret":")" +
               described.client_secret + R"(","AllowedRedirectURIs":["http://)" + callback +
               R"(/oidc/callback"],"ClaimMappings":{"role":"role"}})");
  run_well(agent, {"acl", "binding-rule", "create", "-auth-method=work", "-bind-type=role",
                   "-bind-name=${value.role}"});

  // A browser that follows redirects, without a user.
  const Directory programs;
  const auto browser = programs.file("xdg-open", "#!/bin/sh\nexec /usr/bin/curl -sL \"$1\"\n");
  REQUIRE(run({"chmod", "755", browser}).code == 0);
  const auto login =
      run(nomad({"login", "-address=" + agent.address(), "-oidc-callback-addr=" + callback, "-json"}),
          {"PATH=" + programs.path() + ":/usr/bin:/bin"});
  CAPTURE(login.out, login.err);
  REQUIRE(login.code == 0);
  CHECK(says(login.err, provider.url() + "/authorize?"));
  agent.ask_with(secret_in(login.out));
  CHECK(agent.get("/v1/jobs").status == 200);

  agent.ask_with(kBossSecret);
  const auto method = agent.get("/v1/acl/auth-method/work").body;
  CHECK(says(method, R"("OIDCClientSecret":"redacted")"));
  CHECK_FALSE(says(agent.cli({"operator", "log"}).out, described.client_secret));
  CHECK(agent.sql("select count(*) from record where doc like '%" + described.client_secret + "%'") == "0\n");
}
