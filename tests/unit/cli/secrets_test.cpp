// SPDX-License-Identifier: MPL-2.0
// What keeps credentials out of `ps` and of the debug bundle.
#include <catch2/catch.hpp>

#include "cli/operator/without_secrets.h"
#include "cli/secret_arguments.h"
#include "core/base/json_text.h"

TEST_CASE("secret flags are overwritten in the command line", "[cli][secrets]") {
  std::vector<std::string> words{
      "nomad", "agent", "-consul-token=abc", "--encrypt", "key=", "-dc=one", "-token"};
  std::vector<char*> argv;
  for (auto& word : words) argv.push_back(word.data());
  cli::hide_secret_arguments(static_cast<int>(argv.size()), argv.data());
  CHECK(words == std::vector<std::string>{"nomad", "agent", "-consul-token=***", "--encrypt", "****",
                                          "-dc=one", "-token"});
}

TEST_CASE("a debug bundle has no logins and no credentials of plugins", "[cli][secrets]") {
  CHECK(
      cli::without_secrets(R"({"logging":[{"splunk-token":"a","tag":"b"}],"Addr":"http://u:p@c","N":1.5})") ==
      R"({"logging":[{"splunk-token":")" + core::json::quoted("<redacted>").substr(1) +
          R"(,"tag":"b"}],"Addr":"http://redacted@c","N":1.5})");
  CHECK(cli::without_secrets("[WARN] git::https://u:p@host/x failed\n") ==
        "[WARN] git::https://redacted@host/x failed\n");
}
