// SPDX-License-Identifier: MPL-2.0
// Artifacts from servers on loopback: fake_files.py with and without TLS, and a git daemon.
#include <catch2/catch.hpp>

#include <unistd.h>

#include <cstdlib>
#include <optional>

#include "tests/integration/harness/jobs.h"
#include "tests/integration/harness/other_process.h"
#include "tests/integration/harness/work.h"

using namespace integration;
using Catch::Contains;

namespace {

std::string programs_missing() {
  for (const char* program : {"/usr/bin/python3", "/usr/bin/openssl", "/usr/lib/git-core/git-daemon"})
    if (::access(program, X_OK) != 0) return program;
  return "";
}

// Files in a directory that a script fills, and a server for them.
struct Site {
  explicit Site(const std::string& script, bool tls = false) {
    const auto made = run({"sh", "-ec", "cd " + files.path() + "; " + script});
    INFO(made.err);
    REQUIRE(made.code == 0);
    const auto port = std::to_string(free_ports().http);
    url = (tls ? "https://127.0.0.1:" : "http://127.0.0.1:") + port;
    std::vector<std::string> command = {"/usr/bin/python3", "tests/integration/stand_ins/fake_files.py",
                                        files.path(), port};
    if (tls) command.insert(command.end(), {files.path() + "/cert.pem", files.path() + "/key.pem"});
    server.emplace(command);
    REQUIRE(await([&] { return server->log().starts_with("listening"); }));
  }

  Directory files;
  std::string url;
  std::optional<OtherProcess> server;
};

// Sets a variable for the processes that start while it exists.
class Variable {
 public:
  Variable(const char* name, const std::string& value) : name_(name) {
    if (const char* old = std::getenv(name)) old_ = old;
    ::setenv(name, value.c_str(), 1);
  }
  ~Variable() { old_ ? ::setenv(name_, old_->c_str(), 1) : ::unsetenv(name_); }

 private:
  const char* name_;
  std::optional<std::string> old_;
};

std::string artifact(const std::string& source, const std::string& more = "") {
  return "artifact {\n source = \"" + source + "\"\n" + more + "\n}\n";
}

void fetch(const DevNode& node, const std::string& job, const std::string& artifacts) {
  run_job(node.agent, group_job(job, "batch", shell_task("t", "raw_exec", "true", artifacts)));
}

// The text of a file below local/, once the job has succeeded.
std::string fetched(const DevNode& node, const std::string& job, const std::string& file) {
  await([&] {
    return client_status(node.agent, job) == "complete" || client_status(node.agent, job) == "failed";
  });
  if (client_status(node.agent, job) != "complete") return alloc_status(node.agent, job);
  return text_of_file(node.dir(newest_alloc(node.agent, job)) + "/t/local/" + file);
}

std::string failure(const DevNode& node, const std::string& job) {
  CHECK(reaches(node.agent, job, "failed"));
  return alloc_status(node.agent, job);
}

constexpr const char* kRepository =
    "git init -q repo; cd repo; git config user.name a; git config user.email a@example.com; "
    "echo one >word; git add word; git commit -qm one; git tag v1; echo two >word; git commit -qam two; "
    "git update-server-info; cd ..";

}  // namespace

TEST_CASE("an artifact over https needs a trusted certificate and the right checksum",
          "[integration][artifacts]") {
  if (skipped(programs_missing())) return;
  const Site site(
      std::string(kRepository) +
          "; mkdir bin; echo tool >bin/tool; tar czf tool.tar.gz bin; openssl req -x509 -newkey ec "
          "-pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=test -addext subjectAltName=IP:127.0.0.1 "
          "-keyout key.pem -out cert.pem; chmod 644 cert.pem",
      true);
  const auto source = site.url + "/tool.tar.gz";
  const auto checksum = [](const std::string& sum) {
    return "options { checksum = \"sha256:" + sum + "\" }";
  };
  {
    const DevNode node;
    fetch(node, "untrusted", artifact(source));
    fetch(node, "insecure", artifact(source, "insecure = true"));
    CHECK_THAT(failure(node, "untrusted"), Contains("certificate"));
    CHECK(fetched(node, "insecure", "bin/tool") == "tool\n");
  }
  const Variable trusted("SSL_CERT_FILE", site.files.path() + "/cert.pem");
  const DevNode node;
  const auto sum = run({"sha256sum", site.files.path() + "/tool.tar.gz"}).out.substr(0, 64);
  fetch(node, "right", artifact(source, checksum(sum)));
  fetch(node, "differs", artifact(source, checksum(std::string(64, '0'))));
  fetch(node, "repository", artifact("git::" + site.url + "/repo/.git", "destination = \"local/repo\""));
  CHECK(fetched(node, "right", "bin/tool") == "tool\n");
  CHECK(fetched(node, "repository", "repo/word") == "two\n");
  CHECK_THAT(failure(node, "differs"), Contains("failed to download artifact") && Contains(sum));
  CHECK(text_of_file(node.dir(newest_alloc(node.agent, "differs")) + "/t/local/bin/tool") == "");
}

TEST_CASE("an artifact comes from a git daemon at the ref that is asked for", "[integration][artifacts]") {
  if (skipped(programs_missing())) return;
  const Directory files;
  REQUIRE(run({"sh", "-ec", "cd " + files.path() + "; " + kRepository}).code == 0);
  const auto port = std::to_string(free_ports().http);
  const OtherProcess daemon({"/usr/lib/git-core/git-daemon", "--verbose", "--export-all",
                             "--listen=127.0.0.1", "--port=" + port, "--base-path=" + files.path()});
  REQUIRE(await([&] { return daemon.log().find("Ready to rumble") != std::string::npos; }));
  const DevNode node;
  const auto source = "git://127.0.0.1:" + port + "/repo";
  fetch(node, "both",
        artifact(source, "destination = \"local/new\"") +
            artifact(source + "?ref=v1", "destination = \"local/old\""));
  fetch(node, "unknown", artifact(source + "?ref=v9"));
  CHECK(fetched(node, "both", "new/word") == "two\n");
  CHECK(fetched(node, "both", "old/word") == "one\n");
  CHECK_THAT(failure(node, "unknown"), Contains("git: ") && Contains("v9"));
}

TEST_CASE("the request for an artifact in S3 is signed with the job's key", "[integration][artifacts]") {
  if (skipped(programs_missing())) return;
  const Site site("mkdir bucket; echo object >bucket/key");
  const DevNode node;
  const auto object = [&](const std::string& secret, const std::string& more = "") {
    return artifact("s3::" + site.url + "/bucket/key",
                    "options {\n region = \"eu-west-1\"\n aws_access_key_id = \"crane\"\n"
                    " aws_access_key_secret = \"" +
                        secret + "\"\n" + more + "\n}");
  };
  fetch(node, "signed", object("stork"));
  fetch(node, "session", object("stork", "aws_access_token = \"abc\"\nversion = \"3\""));
  fetch(node, "wrong", object("heron"));
  CHECK(fetched(node, "signed", "key") == "object\n");
  CHECK(fetched(node, "session", "key") == "object\n");
  CHECK_THAT(failure(node, "wrong"), Contains("status 403") && !Contains("heron"));
}

TEST_CASE("the user of a task owns its artifact only with chown", "[integration][artifacts]") {
  if (skipped(programs_missing())) return;
  const Site site("mkdir bin; echo tool >bin/tool; tar cf tool.tar bin");
  const DevNode node;
  if (skipped(isolation_missing(node.agent))) return;
  const auto source = site.url + "/tool.tar";
  run_job(
      node.agent,
      group_job(
          "owned", "batch",
          shell_task("t", "exec", "cd /local; stat -c %U own/bin own/bin/tool other/bin/tool >owners",
                     "user = \"daemon\"\n" + artifact(source, "destination = \"local/own\"\nchown = true") +
                         artifact(source, "destination = \"local/other\""))));
  CHECK(fetched(node, "owned", "owners") == "daemon\ndaemon\nnobody\n");
}

TEST_CASE("the limits in the client's artifact block end a fetch", "[integration][artifacts]") {
  if (skipped(programs_missing())) return;
  const Site site(
      "head -c 3000 /dev/zero >large; tar czf large.tgz large; touch a b c; tar czf three.tgz a b c; "
      "echo b >b; tar czf two.tgz a b");
  const DevNode small(
      "artifact {\n http_max_size = \"2KB\"\n decompression_size_limit = \"2.5KB\"\n"
      " decompression_file_count_limit = 2\n http_read_timeout = \"0\"\n}");
  const DevNode hasty(
      "artifact {\n http_read_timeout = \"1s\"\n git_timeout = \"1100ms\"\n s3_timeout = \"1200ms\"\n}");
  fetch(hasty, "http", artifact(site.url + "/silent/file"));
  fetch(hasty, "git", artifact("git::" + site.url + "/silent/repo"));
  fetch(hasty, "s3", artifact("s3::" + site.url + "/silent/key"));
  for (const auto* file : {"large", "large.tgz", "three.tgz", "two.tgz"})
    fetch(small, file, artifact(site.url + "/" + file));
  CHECK_THAT(failure(small, "large"), Contains("is larger than 2000 bytes"));
  CHECK_THAT(failure(small, "large.tgz"), Contains("is larger than 2500 bytes when unpacked"));
  CHECK_THAT(failure(small, "three.tgz"), Contains("holds more than 2 files"));
  CHECK(fetched(small, "two.tgz", "b") == "b\n");
  CHECK_THAT(failure(hasty, "http"), Contains("the download timed out after 1s"));
  CHECK_THAT(failure(hasty, "git"), Contains("the download timed out after 1.1s"));
  CHECK_THAT(failure(hasty, "s3"), Contains("the download timed out after 1.2s"));
}
