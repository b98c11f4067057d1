// SPDX-License-Identifier: MPL-2.0
#include "agent/log/file.h"

#include <catch2/catch.hpp>

#include <filesystem>
#include <fstream>
#include <set>
#include <sstream>

using agent::LogFile;
using namespace std::chrono_literals;

namespace {

namespace fs = std::filesystem;

class Directory {
 public:
  Directory() {
    std::string pattern = (fs::temp_directory_path() / "log-XXXXXX").string();
    path_ = ::mkdtemp(pattern.data());
  }
  ~Directory() { fs::remove_all(path_); }
  std::string operator/(const std::string& name) const { return path_ + "/" + name; }
  std::set<std::string> names() const {
    std::set<std::string> out;
    for (const auto& entry : fs::directory_iterator(path_)) out.insert(entry.path().filename().string());
    return out;
  }

 private:
  std::string path_;
};

std::string content(const std::string& path) {
  std::ostringstream out;
  out << std::ifstream(path).rdbuf();
  return out.str();
}

core::WallTime at(core::Duration since) { return {1'600'000'000'000'000'000 + since.count()}; }

std::unique_ptr<LogFile> opened(LogFile::Options options) {
  auto file = LogFile::open(std::move(options), at(0s));
  if (!file.ok()) FAIL(file.error().detail);
  return std::move(*file);
}

}  // namespace

TEST_CASE("lines go to the file that is named, behind those that are there", "[agent][log]") {
  const Directory dir;
  const auto path = dir / "a/b/agent.log";
  REQUIRE(opened({.path = path})->write("one", at(1s)).ok());
  REQUIRE(opened({.path = path})->write("two", at(2s)).ok());
  CHECK(content(path) == "one\ntwo\n");
}

TEST_CASE("a directory gets a nomad.log", "[agent][log]") {
  const Directory dir;
  REQUIRE(opened({.path = dir / "new/"})->write("x", at(0s)).ok());
  REQUIRE(opened({.path = dir / "new"})->write("y", at(0s)).ok());
  CHECK(content(dir / "new/nomad.log") == "x\ny\n");
}

TEST_CASE("a file that would grow too large gives way to a new one", "[agent][log]") {
  const Directory dir;
  const auto file = opened({.path = dir / "nomad.log", .bytes_max = 10});
  REQUIRE(file->write("12345", at(1s)).ok());
  REQUIRE(file->write("123", at(2s)).ok());  // ten bytes in all
  CHECK(dir.names() == std::set<std::string>{"nomad.log"});
  REQUIRE(file->write("a line that is longer than all", at(3s)).ok());
  CHECK(dir.names() == std::set<std::string>{"nomad.log", "nomad-1600000003000000000.log"});
  CHECK(content(dir / "nomad-1600000003000000000.log") == "12345\n123\n");
  CHECK(content(dir / "nomad.log") == "a line that is longer than all\n");
}

TEST_CASE("a file that is old gives way to a new one", "[agent][log]") {
  const Directory dir;
  const auto file = opened({.path = dir / "nomad", .age_max = 1h});
  REQUIRE(file->write("early", at(59min)).ok());
  REQUIRE(file->write("late", at(61min)).ok());
  CHECK(dir.names().size() == 2);
  CHECK(content(dir / "nomad") == "late\n");
  REQUIRE(file->write("later", at(119min)).ok());
  CHECK(dir.names().size() == 2);
}

TEST_CASE("only so many old files are kept, and nothing else is touched", "[agent][log]") {
  const Directory dir;
  for (const auto* other : {"nomad-old.log", "nomad-1.txt", "other-1.log"}) std::ofstream(dir / other) << "x";
  const auto [kept, files] = GENERATE(std::pair{0, 8}, std::pair{2, 6}, std::pair{-1, 4});
  const auto file = opened({.path = dir / "nomad.log", .bytes_max = 1, .archives_max = kept});
  for (int i = 1; i <= 5; ++i) REQUIRE(file->write(std::to_string(i), at(i * 1s)).ok());
  CHECK(dir.names().size() == static_cast<std::size_t>(files));
  CHECK(content(dir / "nomad.log") == "5\n");
  if (kept == 2) CHECK(content(dir / "nomad-1600000005000000000.log") == "4\n");
}

TEST_CASE("a file that another program has moved away is begun again", "[agent][log]") {
  const Directory dir;
  const auto file = opened({.path = dir / "nomad.log"});
  REQUIRE(file->write("one", at(1s)).ok());
  fs::rename(dir / "nomad.log", dir / "nomad.log.1");
  REQUIRE(file->write("two", at(3s)).ok());
  CHECK(content(dir / "nomad.log.1") == "one\n");
  CHECK(content(dir / "nomad.log") == "two\n");
}

TEST_CASE("a file that cannot be had is refused by name, and one that fails later is told of once",
          "[agent][log]") {
  const auto refused = LogFile::open({.path = "/proc/no/such.log"}, at(0s));
  REQUIRE_FALSE(refused.ok());
  CHECK(refused.error().detail.find("/proc/no: ") == 0);
  const auto full = opened({.path = "/dev/full"});
  const auto first = full->write("x", at(0s));
  REQUIRE_FALSE(first.ok());
  CHECK(first.error().detail == "/dev/full: No space left on device");
  CHECK(full->write("y", at(0s)).ok());
}
