// SPDX-License-Identifier: MPL-2.0
#include "core/server/backup/backup_duty.h"

#include <catch2/catch.hpp>

#include "core/model/cluster/cluster.h"
#include "core/model/settings/cluster_level.h"
#include "core/server/cluster/backups.h"
#include "core/server/stored_records.h"

using namespace core;
using namespace core::server;
using namespace std::chrono_literals;

namespace {

struct BackingUp {
  explicit BackingUp(FeatureLevel level = kLevel4) {
    put(model::level_record(level));
    put_kit();
  }
  Index put(model::Record record) {
    const auto index = record.modify_index = cluster.index().next();
    cluster.apply({{index, model::RecordChanged{stored_record(std::move(record))}}});
    return index;
  }
  Index put_kit() { return put(cluster_record(kRecoveryRecord, to_json(RecoveryRecord{"key", "kit"}))); }
  void pass(Duration time, bool leads = true) {
    now += time;
    wall = wall + time;
    out = {};
    duty.advance({*cluster.snapshot(), leads, now, wall}, out);
  }
  void tell(backup::Input input) {
    out = {};
    duty.step(input, {*cluster.snapshot(), true, now, wall}, out);
  }
  void done(backup::Done result = {}) { tell({std::move(result)}); }
  template <class Work>
  bool asks() const {
    return out.work.size() == 1 && std::holds_alternative<Work>(out.work[0]);
  }
  const Command& command() const { return std::get<backup::Submit>(out.work.at(0)).command; }
  void until_saving() {
    tell({backup::Asked{7}});
    done();
    REQUIRE(asks<backup::SealKit>());
    done({.text = "sealed"});
    done({.index = put_kit()});
    REQUIRE(asks<backup::SaveState>());
  }

  model::Cluster cluster;
  BackupDuty duty{{.every = 1h, .keep = 3, .server = "one"}};
  Instant now{100s};
  WallTime wall{1'700'000'000'000'000'000};
  backup::Output out;
};

}  // namespace

TEST_CASE("a backup is pruned and noted only after it was stored", "[server][backup]") {
  const auto level = GENERATE(kLevel3, kLevel4);
  BackingUp b(level);
  b.until_saving();
  b.done();
  REQUIRE(b.asks<backup::Store>());
  std::string error;
  SECTION("it is stored") {
    b.done({.text = "file", .bytes = 5});
    REQUIRE(b.asks<backup::Prune>());
    b.done();
  }
  SECTION("it is not") { b.done({Error{Errc::io, error = "no room"}}); }
  CHECK(b.command().is<NoteBackup>() == (level == kLevel4));
  b.done({Error{Errc::no_leader, "No cluster leader"}});
  REQUIRE(b.out.ended.size() == 1);
  CHECK(b.out.ended[0].ticket == 7);
  const auto status = b.duty.status(*b.cluster.snapshot());
  CHECK(status.error == error);
  CHECK(status.where == (error.empty() ? "file" : ""));
  CHECK(status.has_keys == error.empty());
}

TEST_CASE("a backup begins again if the recovery kit changes before the state is saved", "[server][backup]") {
  BackingUp b;
  b.until_saving();
  b.put_kit();
  b.done();
  REQUIRE(b.asks<backup::DropState>());
  b.done();
  CHECK(b.asks<backup::GatherKeys>());
}

TEST_CASE("a new leader makes the backup that the last one did not note", "[server][backup]") {
  BackingUp b;
  BackupStatus last;
  last.saved = last.attempted = {b.wall};
  b.put(cluster_record(kBackupRecord, to_json(last)));
  b.pass(59min);
  CHECK(b.out.work.empty());
  b.pass(2min, false);
  CHECK(b.out.work.empty());
  CHECK_FALSE(b.duty.next_deadline());
  b.pass(0s);
  CHECK(b.asks<backup::GatherKeys>());
  b.tell({backup::Asked{1}});
  CHECK(b.out.ended.at(0).status.error().code == Errc::busy);
}
