// SPDX-License-Identifier: MPL-2.0
#include "core/features/machines/backup/backup_duty.h"

#include <catch2/catch.hpp>

#include "core/features/machines/backup/saved_images.h"
#include "core/model/cluster/cluster.h"
#include "core/model/settings/trial.h"
#include "core/server/cluster/backups.h"
#include "core/server/stored_records.h"
#include "tests/support/builders.h"

using namespace core;
using namespace core::server;
using namespace std::chrono_literals;

namespace {

struct BackingUp {
  BackingUp() { put_kit(); }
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
  // A job uses an image of two blobs, which two nodes keep.
  model::PushedImage use_image() {
    model::PushedImage image;
    image.content = {{"sha256:a", 1}, {{"sha256:b", backup::kSavedPieceBytes + 1}}};
    image.key = {"default", image.content.digest()};
    image.pushed_as = "web:1";
    for (const std::uint64_t number : {1U, 2U}) {
      const auto node = test::NodeBuilder(number).share();
      cluster.apply({{cluster.index().next(), model::NodeChanged{node}}});
      image.copies.push_back({node->id, model::CopyState::complete});
    }
    put(cluster_record(model::image_key(image.key), to_json(image)));
    CHECK(backup::images_in_use(*cluster.snapshot()).empty());
    auto job = test::JobBuilder("web").build();
    job.groups[0].tasks[0].pushed_image = image.key.digest;
    cluster.apply({{cluster.index().next(), model::JobChanged{std::make_shared<const model::Job>(job)}}});
    return image;
  }
  void until_listing() {
    until_saving();
    done();
    done({.text = "file"});
    done();
    REQUIRE(asks<backup::ListBlobs>());
  }
  const backup::SaveBlob& copy() const { return std::get<backup::SaveBlob>(out.work.at(0)); }
  std::string error() { return duty.status(*cluster.snapshot()).error; }

  model::Cluster cluster;
  BackupDuty duty{{.every = 1h, .keep = 3, .server = "one"}};
  Instant now{100s};
  WallTime wall{1'700'000'000'000'000'000};
  backup::Output out;
};

}  // namespace

TEST_CASE("a backup is pruned and noted only after it was stored", "[server][backup]") {
  BackingUp b;
  b.until_saving();
  b.done();
  REQUIRE(b.asks<backup::Store>());
  std::string error;
  SECTION("it is stored") {
    b.done({.text = "file", .bytes = 5});
    REQUIRE(b.asks<backup::Prune>());
    b.done();
    REQUIRE(b.asks<backup::ListBlobs>());
    b.done();
  }
  SECTION("it is not") { b.done({Error{Errc::io, error = "no room"}}); }
  CHECK(b.command().is<NoteBackup>());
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
}

TEST_CASE("requests during a backup share the next one", "[server][backup]") {
  BackingUp b;
  for (const Ticket ticket : {1, 2, 3}) b.tell({backup::Asked{ticket}});
  CHECK(b.out.ended.empty());
  const auto end_run = [&] {
    b.done({Error{Errc::io, "no keys"}});
    b.done();
  };
  end_run();
  CHECK(b.out.ended.size() == 1);
  CHECK(b.asks<backup::GatherKeys>());
  end_run();
  CHECK(b.out.ended.size() == 2);
  CHECK(b.out.work.empty());
}

TEST_CASE("a backup saves the blobs that lack a piece, from any node that has them", "[server][backup]") {
  BackingUp b;
  const auto image = b.use_image();
  b.until_listing();
  b.done({.files = {backup::saved_pieces("key", image.content.config).at(0),
                    backup::saved_pieces("key", image.content.layers[0]).at(1)}});
  CHECK(b.copy().blob.digest == "sha256:b");
  b.done({Error{Errc::unavailable, "not connected"}});
  CHECK(b.copy().node->id.text == image.copies[1].node.text);
  b.done();
  CHECK(b.command().is<NoteBackup>());
  CHECK(b.error().empty());
}

TEST_CASE("images that fail are tried again without a new snapshot, until one is due", "[server][backup]") {
  BackingUp b;
  b.use_image();
  b.until_listing();
  b.done();
  b.done({Error{Errc::io, "no room"}});
  b.done();
  CHECK(b.error() == "the state is saved, but not the pushed images: web:1: no room");
  b.pass(1min);
  REQUIRE(b.asks<backup::ListBlobs>());
  b.done({Error{Errc::io, "no room"}});
  b.done();
  b.pass(59min);
  CHECK(b.asks<backup::GatherKeys>());
}

TEST_CASE("a piece stays while a kept backup of any cluster needs it", "[server][backup]") {
  const std::vector<std::string> files{"blob-a-0",   "blob-a-1",   "blob-b-0",
                                       "gone.blobs", "kept.blobs", "notes"};
  const auto lists = backup::kept_image_lists(files, {"kept", "without images"});
  CHECK(lists == std::vector<std::string>{"kept.blobs"});
  CHECK(backup::surplus_image_files(files, lists, {"blob-a"}) ==
        std::vector<std::string>{"blob-b-0", "gone.blobs"});
}

TEST_CASE("the backups of several clusters are ordered by time", "[server][backup]") {
  const WallTime time{1'700'000'000'000'000'000};
  const auto older = backup_name("ffffffff", time), newer = backup_name("00000000", time + 1ms);
  CHECK(newest_backups({older, "nomad-Z.snap", newer, newer + ".blobs"}) == std::vector{newer, older});
  CHECK(cluster_of_backup(older) == "ffffffff");
}

TEST_CASE("a trial cluster makes no backups, even with a schedule", "[server][backup]") {
  BackingUp b;
  b.put(cluster_record(model::kTrialRecord, "{}"));
  b.pass(0s);
  b.pass(2h);
  CHECK(b.out.work.empty());
  b.tell({backup::Asked{1}});
  CHECK(b.out.ended.at(0).status.error().code == Errc::unsupported);
}
