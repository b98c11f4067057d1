// SPDX-License-Identifier: MPL-2.0
#include "core/logs/kept.h"

#include <catch2/catch.hpp>

#include "core/base/limits.h"
#include "core/logs/messages.h"
#include "core/logs/selection.h"
#include "tests/support/printers.h"

using namespace core::logs;
using namespace std::chrono_literals;

namespace {

constexpr core::WallTime kRemoved{1'700'000'000'123'456'789};
using AllocNames = std::vector<std::string>;

AllocLogs kept_of(const std::string& job, const std::string& alloc, std::uint64_t bytes) {
  return {.alloc = alloc,
          .ns = "default",
          .job = job,
          .group = "g",
          .removed = kRemoved,
          .written = kRemoved,
          .bytes = bytes};
}

Deletions deletions_of(const std::vector<AllocLogs>& all, std::uint64_t budget, core::Duration age = 0s) {
  std::vector<const AllocLogs*> kept;
  for (const auto& one : all) kept.push_back(&one);
  return logs_to_delete(kept, budget, 24h, kRemoved + age);
}

}  // namespace

TEST_CASE("the oldest kept logs go first, unless one job fills the budget", "[logs]") {
  const std::vector even{kept_of("a", "1", 40), kept_of("b", "2", 40), kept_of("c", "3", 45)};
  CHECK(deletions_of(even, 125).files.empty());
  CHECK(deletions_of(even, 100).files == AllocNames{"1"});
  CHECK(deletions_of(even, 125, 24h).files == AllocNames{"1", "2", "3"});
  CHECK(deletions_of({kept_of("quiet", "1", 10), kept_of("loud", "2", 50), kept_of("loud", "3", 50)}, 100)
            .files == AllocNames{"2"});
  CHECK(usable_budget({.disk_budget = 1000}, 100, 300) == 100);
}

TEST_CASE("a job with many runs does not take the records of the others", "[logs]") {
  std::vector all{kept_of("quiet", "first", 1)};
  for (std::size_t i = 0; i < core::limits::kKeptLogsMax; ++i)
    all.push_back(kept_of("often", std::to_string(i), 1));
  CHECK(deletions_of(all, UINT32_MAX).records == AllocNames{"0"});
}

TEST_CASE("an allocation keeps the newest files of each stream, without gaps", "[logs]") {
  std::string kept;
  for (const auto& file : files_to_keep({{0, 3, 1}, {0, 4, 30}, {0, 5, 30}, {0, 6, 5}, {1, 0, 10}}, 100))
    kept += std::to_string(file.stream) + "." + std::to_string(file.number) + " ";
  CHECK(kept == "0.6 1.0 0.5 ");
  CHECK(files_to_keep({{0, 0, 101}}, 100).empty());
}

TEST_CASE("deleted logs are named", "[logs]") {
  auto logs = kept_of("a", "1", 0);
  CHECK(missing_logs({&logs}).empty());
  logs.gone = true;
  CHECK(missing_logs({&logs}).starts_with("the logs of 1 allocation up to 2023-11-14T22:13:20Z are gone"));
  CHECK(bytes_between({1, 30}, {3, 5}, 100) == 175);
}

TEST_CASE("the lines around matches come once", "[logs]") {
  ContextLines context;
  std::vector<Line> out;
  for (const char c : std::string("abcXdYefgZ"))
    context.add({.before = 2, .after = 1}, {.text = {c}}, c < 'a', out);
  std::string shown;
  for (const auto& line : out) shown += line.text;
  CHECK(shown == "bcXdYefgZ");
}

TEST_CASE("a job's long names do not make a message too long for a datagram", "[logs]") {
  auto of = kept_of(std::string(300'000, 'j'), "12345678-9", 0);
  of.group = of.job;
  const Line line{.time = {kRemoved}, .task = of.job, .text = "x"};
  CHECK(journal_message(of, line).size() < 4096);
  CHECK(syslog_message(of, line, "n", 3).size() < 4096);
}

TEST_CASE("a job's names and lines cannot forge fields of a message", "[logs]") {
  const auto of = kept_of("a \"]\n", "12345678-9", 0);
  const Line line{.time = {kRemoved}, .task = "t", .is_stderr = true, .text = "x"};
  const std::string message =
      "<27>1 2023-11-14T22:13:20.123456Z n a_\"]_ 12345678 - [nomad@32473 namespace=\"default\" job=\"a "
      "\\\"\\]\n\" "
      "group=\"g\" task=\"t\" alloc_id=\"12345678-9\" stream=\"stderr\"] x";
  CHECK(syslog_message(of, line, "n", *syslog_facility("DAEMON")) ==
        std::to_string(message.size()) + " " + message);
  CHECK(journal_message(of, line).find(std::string("NOMAD_JOB\n\5\0\0\0\0\0\0\0", 18) + of.job +
                                       "\nNOMAD_GROUP=g\n") != std::string::npos);
  CHECK(parse_syslog_address("tls://logs.example")->server.port == 6514);
  CHECK_FALSE(parse_syslog_address("udp://logs.example").ok());
}
