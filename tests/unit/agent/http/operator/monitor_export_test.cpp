// SPDX-License-Identifier: MPL-2.0
// What an agent has logged so far: from its log file, or from the journal.
#include <catch2/catch.hpp>

#include <cstdlib>
#include <filesystem>
#include <fstream>

#include "core/base/text/base64.h"
#include "tests/unit/agent/http/rig.h"

using namespace test;

namespace {

// Stands in for journalctl: says with what it was called.
class OwnJournal {
 public:
  OwnJournal() {
    std::ofstream(dir_ / "journalctl") << "#!/bin/sh\necho \"$@\"\n";
    std::filesystem::permissions(dir_ / "journalctl", std::filesystem::perms::owner_all);
    ::setenv("PATH", (dir_.path() + ":" + path_).c_str(), 1);
  }
  ~OwnJournal() { ::setenv("PATH", path_.c_str(), 1); }

 private:
  TempDir dir_;
  std::string path_ = std::getenv("PATH");
};

}  // namespace

TEST_CASE("the log file is exported as it is, or in frames", "[http][monitor]") {
  HttpRig rig;
  TempDir dir;
  CHECK(rig.get("/v1/agent/monitor/export?on_disk=true").body.text() ==
        "this agent has no log file: log_file is not set");
  const std::string log(200'000, 'x');
  rig.api.self.log_file = dir / "nomad.log";
  std::ofstream(rig.api.self.log_file) << log;
  CHECK(rig.get("/v1/agent/monitor/export?on_disk=true&plain=true").body.text() == log);
  std::ofstream(rig.api.self.log_file) << "hello\n";
  CHECK_THAT(std::string(rig.get("/v1/agent/monitor/export?on_disk=true").body.text()),
             Catch::Contains(R"("Data":")" + core::to_base64("hello\n") + '"'));
}

TEST_CASE("the journal is read for the agent's own unit", "[http][monitor]") {
  HttpRig rig;
  OwnJournal journal;
  const auto called = [&](const std::string& query) {
    return std::string(rig.get("/v1/agent/monitor/export?plain=true&service_name=" + query).body.text());
  };
  CHECK(called("nomad") == "--no-pager --quiet --output=short-iso --unit=nomad --since=-259200s\n");
  CHECK_THAT(called("nomad.service&logs_since=2m&follow=true"),
             Catch::EndsWith("--unit=nomad.service --since=-120s --follow --no-tail\n"));
  for (const std::string other : {"sshd", "--user-unit%3Dnomad", "nomad%20ssh", "nomad/../x"})
    CHECK_THAT(called(other), Catch::StartsWith("service_name must be"));
}

TEST_CASE("an export says what it is to read", "[http][monitor]") {
  HttpRig rig;
  for (const std::string query : {"", "?on_disk=true&service_name=nomad", "?on_disk=true&follow=true",
                                  "?service_name=nomad&logs_since=yesterday",
                                  "?service_name=nomad&logs_since=-1h", "?on_disk=perhaps"}) {
    CAPTURE(query);
    CHECK(rig.get("/v1/agent/monitor/export" + query).status == 400);
  }
}
