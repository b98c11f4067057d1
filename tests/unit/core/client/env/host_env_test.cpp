// SPDX-License-Identifier: MPL-2.0
#include "core/client/env/host_env.h"

#include <catch2/catch.hpp>

using namespace core::client;

TEST_CASE("tasks get the host's settings, but neither the agent's own nor its credentials", "[client][env]") {
  const char* environment[] = {"PATH=/bin",
                               "http_proxy=http://proxy:3128",
                               "JAVA_HOME=/opt/java",
                               "AWS_REGION=eu-west-1",
                               "EMPTY=",
                               "A=b=c",
                               "NOTIFY_SOCKET=/run/systemd/notify",
                               "JOURNAL_STREAM=8:4711",
                               "LISTEN_FDS=1",
                               "NOMAD_TOKEN=t",
                               "SYSTEMD_EXEC_PID=7",
                               "CONSUL_HTTP_AUTH=agent:password",
                               "DATABASE_URL=pg://agent:password@db/x",
                               "garbage",
                               nullptr};
  CHECK(host_env(environment, std::nullopt) ==
        std::map<std::string, std::string>{{"PATH", "/bin"},
                                           {"http_proxy", "http://proxy:3128"},
                                           {"JAVA_HOME", "/opt/java"},
                                           {"AWS_REGION", "eu-west-1"},
                                           {"EMPTY", ""},
                                           {"A", "b=c"}});
}

TEST_CASE("a list of an operator's counts instead of what looks like a credential", "[client][env]") {
  const char* environment[] = {"MY_TOKEN=wanted",     "INTERNAL=no",   "INVOCATION_ID=x",
                               "CONSUL_HTTP_TOKEN=a", "VAULT_TOKEN=b", nullptr};
  CHECK(host_env(environment, std::set<std::string>{"INTERNAL"}) ==
        std::map<std::string, std::string>{{"MY_TOKEN", "wanted"}});
}

TEST_CASE("credentials are told by the words in a variable's name", "[client][env]") {
  for (const char* name :
       {"CONSUL_HTTP_TOKEN", "CONSUL_HTTP_AUTH", "CONSUL_CLIENT_KEY", "ATLAS_TOKEN", "VAULT_TOKEN",
        "AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_SHARED_CREDENTIALS_FILE",
        "GOOGLE_APPLICATION_CREDENTIALS", "GCLOUD_KEYFILE_JSON", "ARM_CLIENT_SECRET",
        "AZURE_STORAGE_CONNECTION_STRING", "DIGITALOCEAN_ACCESS_TOKEN", "OS_PASSWORD", "PGPASSWORD",
        "MYSQL_PWD", "SSH_AUTH_SOCK", "github_token"}) {
    CAPTURE(name);
    CHECK(names_a_credential(name));
  }
  for (const char* name : {"PATH", "HOME", "LANG", "TZ", "KEYBOARD", "TOKENIZERS_PARALLELISM", "AWS_REGION",
                           "CONSUL_HTTP_ADDR", "AUTHORS", "MONKEY"}) {
    CAPTURE(name);
    CHECK_FALSE(names_a_credential(name));
  }
}
