// SPDX-License-Identifier: MPL-2.0
// What an engine sends piece by piece.
#include <catch2/catch.hpp>

#include <fstream>
#include <iterator>

#include "agent/client/drivers/docker/images/logins.h"
#include "agent/client/drivers/docker/images/pull_progress.h"
#include "agent/client/drivers/docker/log_files.h"
#include "tests/support/temp_dir.h"

using namespace agent::client::docker;

namespace {

core::Bytes frame(char stream, const std::string& text) {
  core::Bytes head{
      stream, 0, 0, 0, 0, 0, static_cast<char>(text.size() >> 8), static_cast<char>(text.size() & 255)};
  return head + text;
}

std::string slurp(const std::string& path) {
  std::ifstream file(path);
  return {std::istreambuf_iterator<char>(file), {}};
}

const std::string kFirst = "2026-12-18T17:11:52.471250363Z ", kSecond = "2026-12-18T17:11:53.000000001Z ";

}  // namespace

TEST_CASE("output is taken apart wherever it was cut", "[driver][docker]") {
  const auto all = frame(1, kFirst + "out\n") + frame(2, kFirst + "err") + frame(1, "no time") + frame(1, "");
  for (std::size_t cut = 0; cut <= all.size(); ++cut) {
    LogFrames frames(false);
    std::string got;
    const auto take = [&](const LogFrames::Piece& piece) {
      got += std::string(piece.is_stderr ? "2" : "1") + (piece.at.set() ? "@" : "") +
             std::string(piece.text) + "|";
    };
    frames.feed(core::ByteView(all).substr(0, cut), take);
    frames.feed(core::ByteView(all).substr(cut), take);
    REQUIRE(got == "1@out\n|2@err|1no time|1|");
  }
}

TEST_CASE("an agent that comes later writes what was not written, and nothing twice", "[driver][docker]") {
  test::TempDir dir;
  const auto open = [&](bool goes_on) {
    return std::move(LogFiles::open({dir.path(), "."}, "t", {}, false, goes_on)).value();
  };
  open(false).take(frame(1, kFirst + "one\n") + frame(2, kFirst + "bad\n"));
  auto later = open(true);
  REQUIRE(later.since());
  CHECK(core::format_rfc3339(*later.since()) + " " == kFirst);
  later.take(frame(1, kFirst + "one\n") + frame(2, kFirst + "bad\n") + frame(1, kSecond + "two\n"));
  CHECK(slurp(dir.path() + "/t.stdout.0") == "one\ntwo\n");
  CHECK(slurp(dir.path() + "/t.stderr.0") == "bad\n");
}

TEST_CASE("a line that the engine stores after a newer one of the other stream is written once",
          "[driver][docker]") {
  test::TempDir dir;
  auto files = std::move(LogFiles::open({dir.path(), "."}, "t", {}, false, false)).value();
  const auto newer = frame(1, kSecond + "two\n"), older = frame(2, kFirst + "bad\n");
  const bool is_stored_in_time = GENERATE(true, false);
  files.take(is_stored_in_time ? newer + older : newer);
  files.begin_again(true);
  files.take(newer + older);
  CHECK(slurp(dir.path() + "/t.stdout.0") == "two\n");
  CHECK(slurp(dir.path() + "/t.stderr.0") == "bad\n");
}

TEST_CASE("a pull's failure is known by its last words", "[driver][docker]") {
  PullProgress progress;
  progress.feed(
      "{\"status\":\"Pulling from "
      "x\",\"id\":\"1\"}\n{\"status\":\"Downloading\",\"id\":\"a\",\"progressDetail\":{\"current\":1048576,"
      "\"total\":"
      "4194304}}\r\n{\"sta");
  progress.feed("tus\":\"Pull complete\",\"id\":\"b\"}\n{\"error\":\"\"}\n");
  CHECK(progress.text() == "1 of 2 layers, 1 of 4 MiB");
  CHECK(progress.result().ok());
  const std::string words = R"("manifest for x:1 not found: manifest unknown")";
  progress.feed(GENERATE(true, false) ? R"({"error":)" + words + "}\n"
                                      : R"({"errorDetail":{"message":)" + words + "}}\n");
  CHECK(progress.result().error().code == core::Errc::not_found);
}

TEST_CASE("config.json knows a registry by its host, however it is written", "[driver][docker]") {
  const std::string file =
      R"({"auths":{"https://index.docker.io/v1/":{"auth":"dTpwOnE="},"https://reg:5000/v2/":{"auth":"YTpi"},"ghcr.io":{}},
    "credHelpers":{"ecr.aws":"ecr-login"},"credsStore":"pass"})";
  CHECK(login_in(file, "docker.io")->login->password == "p:q");
  CHECK(login_in(file, "reg:5000")->login->user == "a");
  CHECK(login_in(file, "ecr.aws")->helper == "ecr-login");
  CHECK(login_in(file, "ghcr.io")->helper == "pass");
}
