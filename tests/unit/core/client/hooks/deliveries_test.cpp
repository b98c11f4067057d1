// SPDX-License-Identifier: MPL-2.0
#include "tests/unit/core/client/hooks/rig.h"

using namespace test::hooks;

namespace {

model::AllocPtr mounting(const std::string& revision, const std::string& destination = "/etc/site") {
  return alloc_with([&](model::Task& task) {
    task.attachments = {{.name = "site", .destination = destination, .revision = revision}};
  });
}

std::string revision_placed(const PlaceAttachments& request) {
  return client::task_of(*request.alloc, request.task.task)->attachments.at(0).revision;
}

struct DeliveryRig : Rig {
  DeliveryRig() : Rig(mounting("a")) {
    transition(TaskTransition::Kind::started);
    REQUIRE(answer<PlaceAttachments>(Response(Env())).running);
  }
  void fetch() {
    answer<PlaceAttachments>(Error{Errc::not_found, "other revisions are kept"});
    answer<FetchAttachments>(Response(model::AttachmentContents()));
  }
};

}  // namespace

TEST_CASE("a running task gets each new revision of a mount once", "[hooks][attachments]") {
  DeliveryRig rig;
  rig.feed(AllocUpdated{mounting("a")});
  CHECK(rig.calls.empty());
  rig.feed(AllocUpdated{mounting("b~a")});
  rig.fetch();
  const auto placed = rig.answer<PlaceAttachments>(Response(Env()));
  CHECK((placed.running && placed.fetched && revision_placed(placed) == "b~a"));
  rig.feed(AllocUpdated{mounting("b~a")});
  CHECK(rig.calls.empty());
  CHECK(rig.told<client::TaskRemark>().size() == 1);
}

TEST_CASE("a revert during a delivery waits for its end", "[hooks][attachments]") {
  DeliveryRig rig;
  rig.feed(AllocUpdated{mounting("b~a")});
  rig.fetch();
  rig.feed(AllocUpdated{mounting("a")});
  CHECK(rig.calls.size() == 1);
  CHECK(revision_placed(rig.answer<PlaceAttachments>(Response(Env()))) == "b~a");
  CHECK(revision_placed(rig.answer<PlaceAttachments>(Response(Env()))) == "a");
}

TEST_CASE("a delivery that fails is repeated until the task exits", "[hooks][attachments]") {
  DeliveryRig rig;
  rig.feed(AllocUpdated{mounting("b~a")});
  for (int attempt = 0; attempt < 4; ++attempt) {
    rig.fetch();
    rig.answer<PlaceAttachments>(Error{Errc::no_space, "the disk is full"});
    CHECK(rig.calls.empty());
    rig.pass(30s);
  }
  REQUIRE(rig.told<client::TaskRemark>().size() == 1);
  CHECK(rig.told<client::TaskRemark>()[0].text.ends_with("the disk is full"));
  rig.transition(TaskTransition::Kind::exited);
  CHECK(rig.calls.empty());
  CHECK_FALSE(rig.machine.next_deadline());
}

TEST_CASE("a copy in the task's directory is not delivered again", "[hooks][attachments]") {
  Rig rig(mounting("a", "local/site"));
  rig.transition(TaskTransition::Kind::started);
  CHECK(rig.calls.empty());
}
