// SPDX-License-Identifier: MPL-2.0
#include "cli/text/output.h"

#include <catch2/catch.hpp>

using namespace std::chrono_literals;

TEST_CASE("columns are as wide as their widest cell, the last is not padded", "[cli]") {
  CHECK(cli::table({{"ID", "Status"}, {"web-frontend", "ready"}, {"db", "down"}}) ==
        "ID            Status\nweb-frontend  ready\ndb            down");
}

TEST_CASE("an empty cell shows as <none>, or as nothing where that is Nomad's way", "[cli]") {
  CHECK(cli::table({{"A", "B"}, {"", "x"}}) == "A       B\n<none>  x");
  CHECK(cli::table({{"A", "B"}, {"", "x"}}, "") == "A  B\n   x");
}

TEST_CASE("width counts code points, not bytes", "[cli]") {
  CHECK(cli::table({{"\xc3\xa4\xc3\xb6", "x"}, {"abc", "y"}}) == "\xc3\xa4\xc3\xb6   x\nabc  y");
}

TEST_CASE("keys are padded so that all '=' line up", "[cli]") {
  CHECK(cli::key_values({{"ID", "1"}, {"Datacenter", ""}}) == "ID         = 1\nDatacenter = <none>");
}

TEST_CASE("relative times show the two largest units", "[cli]") {
  const core::WallTime now{1'000'000'000'000'000'000};
  CHECK(cli::relative_time(now, now) == "0s ago");
  CHECK(cli::relative_time(now + -69s, now) == "1m9s ago");
  CHECK(cli::relative_time(now + -3600s, now) == "1h ago");
  CHECK(cli::relative_time(now + -(26h + 5min), now) == "1d2h ago");
  CHECK(cli::relative_time(now + 90s, now) == "1m30s from now");
  CHECK(cli::relative_time({}, now) == "");
}

TEST_CASE("sizes are IEC with one decimal below ten", "[cli]") {
  CHECK(cli::size_text(0) == "0 B");
  CHECK(cli::size_text(4096) == "4.0 KiB");
  CHECK(cli::size_text(300ULL << 20) == "300 MiB");
  CHECK(cli::size_text(24ULL << 30) == "24 GiB");
}

TEST_CASE("columns that may go are left out in their order, until the table fits", "[cli]") {
  const std::vector<cli::Row> rows{{"ID", "Class", "Pool", "Status"}, {"n1", "large", "gpus", "ready"}};
  const auto within = [&](std::size_t columns) {
    return cli::table(rows, "<none>", {.columns = columns, .may_go = {"Pool", "Absent", "Class"}});
  };
  CHECK(within(0) == "ID  Class  Pool  Status\nn1  large  gpus  ready");
  CHECK(within(23) == within(0));
  CHECK(within(22) == "ID  Class  Status\nn1  large  ready");
  CHECK(within(16) == "ID  Status\nn1  ready");
}

TEST_CASE("empty cells and control characters count as wide as they are printed", "[cli]") {
  CHECK(cli::table({{"ID", "DC", "Up"}, {"n1", "", "no"}}, "<none>", {.columns = 12, .may_go = {"DC"}}) ==
        "ID  Up\nn1  no");
  CHECK(cli::table({{"ID", "DC", "Up"}, {"n1", "\x1b", "no"}}, "<none>", {.columns = 12, .may_go = {"DC"}}) ==
        "ID  Up\nn1  no");
}

TEST_CASE("a long last column is wrapped below itself", "[cli]") {
  CHECK(cli::table({{"Type", "Description"}, {"Killed", "the task has ended because its node is drained"}},
                   "<none>", {.columns = 32, .may_go = {}}) ==
        "Type    Description\n"
        "Killed  the task has ended\n"
        "        because its node is\n"
        "        drained");
}

TEST_CASE("columns that do not fit continue in a table that repeats the first", "[cli]") {
  const std::vector<cli::Row> rows{{"Group", "Desired", "Placed", "Healthy", "Unhealthy"},
                                   {"web", "3", "2", "1", "0"}};
  CHECK(cli::table(rows, "<none>", {.columns = 25, .may_go = {}}) ==
        "Group  Desired  Placed\n"
        "web    3        2\n"
        "\n"
        "Group  Healthy  Unhealthy\n"
        "web    1        0");
}

TEST_CASE("a word that is wider than the terminal stays whole", "[cli]") {
  const std::string id(40, 'a');
  CHECK(cli::table({{id, "up"}}, "<none>", {.columns = 30, .may_go = {}}) == id + "  up");
  CHECK(cli::key_values({{"ID", id}}, 30) == "ID = " + id);
  CHECK(cli::fitted("see " + id, 30) == "see\n" + id);
}

TEST_CASE("long values are wrapped after the '='", "[cli]") {
  const std::vector<std::pair<std::string, std::string>> entries{{"ID", "1"},
                                                                 {"Reason", "its node has been drained"}};
  CHECK(cli::key_values(entries, 28) == "ID     = 1\nReason = its node has been\n         drained");
  CHECK(cli::key_values(entries) == "ID     = 1\nReason = its node has been drained");
}

TEST_CASE("long sentences are wrapped and keep their indentation", "[cli]") {
  const std::string text = "2 errors:\n\n* the first one is too long for it\n\t* so is the second, by far\n";
  CHECK(cli::fitted(text, 0) == text);
  CHECK(cli::fitted(text, 28) ==
        "2 errors:\n\n* the first one is too long\n  for it\n\t* so is the second,\n          by far\n");
}

TEST_CASE("source text stays above its caret", "[cli]") {
  const std::string text = "  command = one two three four five six\n                                    ^^^";
  CHECK(cli::fitted(text, 24) == text);
}
