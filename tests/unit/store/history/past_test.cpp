// SPDX-License-Identifier: MPL-2.0
#include "store/history/past.h"

#include <catch2/catch.hpp>
#include <filesystem>

#include "core/history/telling.h"
#include "store/env_posix.h"
#include "store/history/block.h"
#include "store/history/verify.h"
#include "store/log/recovery.h"
#include "store/snapshot/snapshots.h"
#include "store/state/image.h"
#include "store/state/read/reader.h"
#include "store/state/results.h"
#include "tests/support/history.h"
#include "tests/support/temp_dir.h"
#include "tests/unit/store/state/random_history.h"

using namespace core;
using namespace store::history;
using core::history::HistoryEntries;

namespace {

const Late kNever = [] { return false; };
constexpr Retention kAll{24h * 365, UINT64_MAX};

// The real disk, with as much room as the test says.
struct RoomyEnv final : store::Env {
  Result<std::unique_ptr<store::File>> open(const std::string& path, store::Open how) override {
    return real.open(path, how);
  }
  Result<bool> exists(const std::string& path) override { return real.exists(path); }
  Status rename(const std::string& from, const std::string& to) override { return real.rename(from, to); }
  Status remove(const std::string& path) override { return real.remove(path); }
  Result<std::vector<std::string>> list(const std::string& path) override { return real.list(path); }
  Status make_directories(const std::string& path) override { return real.make_directories(path); }
  Status sync_directory(const std::string&) override { return ok_status(); }
  Result<std::unique_ptr<store::Lock>> lock(const std::string& path) override { return real.lock(path); }
  Result<std::uint64_t> free_bytes(const std::string&) override { return free; }
  store::PosixEnv real;
  std::uint64_t free = UINT64_MAX;
};

// The files of a server that has applied a random history, with a snapshot every 60 entries.
struct Served {
  explicit Served(std::uint64_t seed) : log(test::RandomHistory(seed).make(300)) {
    auto raft = store::log::recover(env, directory.path(), {}, {.segment_bytes = 16 * 1024}).value().log;
    auto snapshots =
        store::snapshot::Snapshots::open(env, directory / "snapshots", store::state::check_image).value();
    REQUIRE(env.make_directories(kept).ok());
    raft->retire_to(kept);
    snapshots.retire_to(kept);
    test::Fed server(database);
    const auto vote = test::vote_save(1, "");
    REQUIRE(raft->save({&vote, 1}).ok());
    digests.push_back(server.digest());
    for (std::size_t at = 0; at < log.size(); ++at) {
      if (at % 10 == 0) {
        const auto save = test::append_save({log.begin() + at, log.begin() + std::min(at + 10, log.size())});
        REQUIRE(raft->save({&save, 1}).ok());
      }
      const auto before = server.state.view();
      for (auto& one :
           core::history::tell(*before, store::state::advance(server.state, {&log[at], 1}).value()))
        told.push_back(one);
      digests.push_back(server.digest());
      if ((at + 1) % 60 != 0) continue;
      auto reader = store::state::open_reader(database).value();
      REQUIRE(snapshots
                  .create([&](const std::string& path, const auto&) {
                    return store::state::write_image(reader, path);
                  })
                  .ok());
      REQUIRE(snapshots.keep(2).ok());
      while (raft->drop_before(Index{at + 2 - 60}).value()) {
      }
    }
  }
  Index last() const { return log.back().id.index; }
  std::unique_ptr<Past> open(Retention retention = kAll) {
    auto past =
        Past::open(
            env,
            {.directory = directory.path(), .retention = retention, .last = last(), .index_file_bytes = 2000})
            .value();
    REQUIRE(past->look(last()).ok());
    return past;
  }
  // Asks as the agent does: again and again while it is unfinished.
  Result<Digest> digest_at(Past& past, std::uint64_t index, const Late& late = kNever) {
    for (;;) {
      TRY(past.look(last()));
      const auto replica = past.state_at(Index{index}, late);
      if (replica.ok()) return (*replica)->machine().digest();
      if (replica.error().code != Errc::timeout) return replica.error();
    }
  }
  HistoryEntries found(Past& past, const std::string& id) {
    for (;;) {
      HistoryEntries out;
      const auto walk = past.history_entries_from({}, [] { return true; });
      const auto walked =
          walk.ok() ? (*walk)(id, last(), [&](const HistoryEntry& one) { return out.push_back(one), true; })
                    : walk.error();
      if (walked.ok()) return {out.rbegin(), out.rend()};
      REQUIRE(walked.error().code == Errc::timeout);
    }
  }
  HistoryEntries expected(const std::string& id) const {
    auto out = told;
    std::erase_if(out, [&](const HistoryEntry& one) {
      const auto keys = keys_of(one);
      return std::count(keys.begin(), keys.end(), core::history::key_of(id)) == 0;
    });
    return out;
  }
  std::vector<std::string> files(std::string_view ending) {
    auto names = env.list(kept).value();
    std::erase_if(names, [&](const std::string& name) { return !name.ends_with(ending); });
    return names;
  }
  void damage(const std::string& name, std::uint64_t offset) {
    const auto file = env.open(kept + "/" + name, store::Open::write).value();
    auto byte = file->read_exactly(offset, 1).value();
    byte[0] ^= 4;
    REQUIRE(file->write_at(offset, byte).ok());
  }

  RoomyEnv env;
  test::TempDir directory;
  std::string kept = history_directory(directory.path()), database = directory / "state.db";
  std::vector<raft::Entry> log;
  std::vector<Digest> digests;  // of the state after each entry, from 0 on
  HistoryEntries told;
};

}  // namespace

TEST_CASE("the state at an entry is that of a server that stopped there", "[history]") {
  const auto seed = GENERATE(range(1U, 4U));
  CAPTURE(seed);
  Served served(seed);
  REQUIRE(served.files(".db").size() == 3);
  const auto past = served.open();
  Rng rng(seed);
  std::vector<std::uint64_t> indexes{0, 59, 60, 61, served.last().value};
  for (int i = 0; i < 15; ++i) indexes.push_back(rng.below(served.digests.size()));
  for (const auto index : indexes) {
    CAPTURE(index);
    CHECK(served.digest_at(*past, index, [] { return true; }).value() == served.digests[index]);
    if (index == 0) continue;
    CHECK(past->index_at(served.log[index - 1].time).value() == Index{index});
    CHECK(past->index_at(served.log[index - 1].time + -1ns).value() == Index{index - 1});
  }
  CHECK(served.digest_at(*past, served.last().value + 1).error().code == Errc::not_found);
  CHECK(served.env.list(served.kept + "/scratch").value().size() <= 2 * 3);
  past->rest();
  CHECK(served.env.list(served.kept + "/scratch").value().empty());
}

TEST_CASE("the index is made of the log, outlives a restart, and is made again where it is damaged",
          "[history]") {
  Served served(4);
  const auto node = test::uuid(1);
  REQUIRE(served.expected("job-1").size() > 10);
  CHECK(served.found(*served.open(), "job-1") == served.expected("job-1"));
  const auto index_files = served.files(".idx");
  REQUIRE_FALSE(index_files.empty());
  SECTION("no state is loaded for it again") {
    served.env.free = 0;
    CHECK(served.found(*served.open(), node) == served.expected(node));
  }
  SECTION("a byte of a block, of the table or of the end") {
    const auto size = std::filesystem::file_size(served.kept + "/" + index_files[0]);
    served.damage(index_files[0], GENERATE_COPY(std::uint64_t{40}, size - 50, size - 20));
    CHECK(served.found(*served.open(), node) == served.expected(node));
  }
  SECTION("removed while the server runs") {
    const auto past = served.open();
    REQUIRE(served.env.remove(served.kept + "/" + index_files[0]).ok());
    CHECK(served.found(*past, "job-1") == served.expected("job-1"));
  }
  SECTION("the log was cut off") {
    Past::open(served.env, {.directory = served.directory.path(), .last = Index{1}}).value();
    CHECK(served.files(".idx").empty());
    CHECK(served.files(".db").empty());
  }
}

TEST_CASE("an index file of many blocks and pages finds each id", "[history]") {
  IndexFile index_file;
  Rng rng(1);
  HistoryEntries all(3000);
  for (std::size_t i = 0; i < all.size(); ++i) {
    all[i].index.value = i / 3;
    all[i].time.at.ns = static_cast<std::int64_t>(rng.below(1'000'000));  // clocks go back, too
    all[i].id = make_uuid(rng);
    all[i].job = "job-" + std::to_string(i % 7);
    index_file.add(all[i]);
  }
  test::TempDir directory;
  store::PosixEnv env;
  const auto file = env.open(directory / "1.idx", store::Open::create).value();
  const auto check = [&](const std::function<Result<bool>(std::string_view, const Visitor&)>& walk) {
    HistoryEntries found;
    const auto keep = [&](const HistoryEntry& one) { return found.push_back(one), true; };
    for (const auto& one : all) REQUIRE(walk(core::history::key_of(one.id), keep).value());
    CHECK(found == all);
    found.clear();
    REQUIRE(walk("job-3", keep).value());
    CHECK(found.size() == 429);
    CHECK(found.front() == all[2999]);
  };
  check([&](std::string_view key, const Visitor& visit) { return index_file.walk(key, visit); });
  REQUIRE(file->write_at(0, index_file.finish()).ok());
  check([&](std::string_view key, const Visitor& visit) { return walk_index_file(*file, key, visit); });
  const auto block = encode_block(std::span(all).first(5));
  CHECK(decode_block(ByteView(block).substr(0, block.size() - 1), "job-1").error().code == Errc::corrupt);
}

TEST_CASE("retention removes the oldest files, and what is left is whole", "[history]") {
  // Segments that are larger than checkpoints, so that no checkpoint is thinned out.
  Served served(5);
  for (const auto& name : served.files(".seg"))
    std::filesystem::resize_file(served.kept + "/" + name, 4 << 20);
  const auto now = served.log.back().time;
  const auto begin_with = [&](Retention retention) {
    const auto past = served.open(retention);
    REQUIRE(past->prune(now).ok());
    REQUIRE(past->look(served.last()).ok());
    served.env.free = UINT64_MAX;
    const auto begin = past->archive().begin().value;
    CHECK(served.digest_at(*past, begin + 1).value() == served.digests[begin + 1]);
    if (begin > 0) CHECK(served.digest_at(*past, begin - 1).error().code == Errc::not_found);
    if (begin > 0) CHECK(past->index_at(served.log[0].time).error().code == Errc::not_found);
    return begin;
  };
  CHECK(begin_with(kAll) == 0);
  SECTION("by time") {
    const auto begin = begin_with({now - served.log[230].time, UINT64_MAX});
    CHECK(begin > 0);
    CHECK(begin <= 230);
  }
  SECTION("by size") { CHECK(begin_with({kAll.time, 0}) == 240); }
  SECTION("when the disk is full") {
    served.env.free = 0;
    CHECK(begin_with(kAll) == 240);
  }
  SECTION("when it is turned off") {
    CHECK(begin_with({}) == 240);
    CHECK(served.files(".db").empty());
    CHECK(served.files(".seg").empty());
  }
}

TEST_CASE("checkpoints that are larger than the log between them go, and no state is lost by that",
          "[history]") {
  Served served(6);
  const auto past = served.open();
  REQUIRE(past->prune(served.log.back().time).ok());
  CHECK(served.files(".db").size() < 3);
  CHECK(served.digest_at(*past, 130).value() == served.digests[130]);
}

TEST_CASE(
    "a damaged checkpoint is passed over, a damaged entry is named, and a state without room is refused",
    "[history]") {
  Served served(7);
  served.damage("120-1.db", 5000);
  CHECK(served.digest_at(*served.open(), 125).value() == served.digests[125]);
  served.damage(served.files(".seg")[0], store::log::kHeaderBytes + store::log::kRecordBytes + 3);
  const auto damaged = served.digest_at(*served.open(), 5);
  CHECK_THAT(damaged.error().detail, Catch::Contains("entry 1 does not match its digest"));
  CHECK(served.digest_at(*served.open(), 65).value() == served.digests[65]);

  const auto past = Past::open(served.env, {.directory = served.directory.path(),
                                            .last = served.last(),
                                            .free_memory = [] { return 1000; }})
                        .value();
  CHECK_THAT(served.digest_at(*past, 65).error().detail, Catch::Contains("of memory"));
  served.env.free = 1000;
  CHECK_THAT(served.digest_at(*served.open(), 65).error().detail, Catch::Contains("of disk"));
}

TEST_CASE("a replay gives what is stored, and notices a database that was changed", "[history]") {
  Served served(8);
  const auto past = served.open();
  std::vector<std::uint64_t> compared;
  for (Index after; after < served.last(); compared.push_back(after.value)) {
    const auto stored = stored_after(past->archive(), after, served.database).value();
    CHECK(replay_to(*past, stored.index, kNever).value().state == stored.digest);
    after = stored.index;
  }
  CHECK(compared == std::vector<std::uint64_t>{60, 120, 180, 240, 300, served.last().value});
  REQUIRE(store::Connection::open(served.database, {})
              .value()
              .execute("UPDATE table_index SET last_index = 1")
              .ok());
  CHECK(replay_to(*past, served.last(), kNever).value().state !=
        stored_after(past->archive(), Index{300}, served.database).value().digest);
}
