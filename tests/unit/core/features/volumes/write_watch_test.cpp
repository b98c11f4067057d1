// SPDX-License-Identifier: MPL-2.0
// What a node reports as unwritten. In MemoryVolumeDisk the number of a write is its time.
#include "core/features/volumes/client/write_watch.h"

#include <catch2/catch.hpp>

#include "tests/support/host_volume_scene.h"
#include "tests/support/volume_disk.h"

using namespace core;
using client::volumes::WriteWatch;

namespace {

// The container starts at the time 10.
struct WatchingNode {
  test::MemoryVolumeDisk disk;
  model::DynamicHostVolume volume = test::on(NodeId{test::uuid(1)}, test::dynamic_host_volume(1));
  test::MemoryVolumeDisk::Data& data = disk.directories[volume.id];
  client::TaskId task{AllocId{test::uuid(2)}, "web"};
  std::optional<WriteWatch> watch;
  Instant now;
  bool unwritten = false;

  WatchingNode() {
    volume.created_by = JobId{"shop"};
    start_agent();
  }
  void start_agent() {
    watch.emplace();
    tell(WriteWatch::Offered{{{volume.id, volume}}, {}});
  }
  void tell(const WriteWatch::Input& input) {
    const auto out = watch->step(input, {now, {}});
    unwritten = out.unwritten.contains(volume.id);
    for (const auto& call : out.calls.started)
      tell(WriteWatch::Replied{call.id, {{client::volumes::inspect_all(disk, call.request)}}});
  }
  void begin_start(bool alone = true) { tell(WriteWatch::Starting{task, volume.id, data.empty(), alone}); }
  void end_start(std::optional<WallTime> started = WallTime{10}) {
    tell(WriteWatch::StartEnded{task, started});
  }
  bool looks_unwritten() {
    now += 2s;
    tell(client::Woke{});
    return unwritten;
  }
};

}  // namespace

TEST_CASE("a volume is unwritten from its filling until its first change", "[client][volumes]") {
  WatchingNode node;
  CHECK_FALSE(node.looks_unwritten());
  node.begin_start();
  CHECK(node.looks_unwritten());
  node.data = {5};
  CHECK_FALSE(node.looks_unwritten());
  node.data = {5, 6};
  node.end_start();
  CHECK(node.unwritten);
  node.start_agent();
  CHECK(node.looks_unwritten());

  node.data = GENERATE(std::set<std::uint64_t>{5, 6, 20}, std::set<std::uint64_t>{});
  CHECK_FALSE(node.looks_unwritten());
  CHECK_FALSE(node.watch->next_deadline());
  node.data.clear();
  node.start_agent();
  node.begin_start();
  node.end_start();
  CHECK_FALSE(node.looks_unwritten());
}

TEST_CASE("files that may not be the image's count as written", "[client][volumes]") {
  WatchingNode node;
  SECTION("the container has written before the first scan") {
    node.begin_start();
    node.data = {5, 10};
  }
  SECTION("they were there before the first start") {
    node.data = {5};
    node.begin_start();
  }
  SECTION("another task has the volume") {
    node.begin_start(false);
    node.data = {5};
  }
  SECTION("another task starts meanwhile") {
    node.begin_start();
    node.data = {5};
    node.begin_start(false);
  }
  SECTION("the container's start is not known") {
    node.begin_start();
    node.data = {5};
    node.end_start(std::nullopt);
  }
  SECTION("the agent has ended during the start") {
    node.begin_start();
    REQUIRE(node.looks_unwritten());
    node.data = {5};
    node.start_agent();
  }
  SECTION("the baseline cannot be stored") {
    node.disk.fails = [] { return true; };
    node.begin_start();
  }
  SECTION("the volume was moved here") {
    node.volume.generation = node.volume.generation.successor(test::uuid(5), {});
    node.start_agent();
    node.begin_start();
  }
  node.end_start();
  CHECK_FALSE(node.looks_unwritten());
  CHECK_FALSE(node.watch->next_deadline());
}
