// SPDX-License-Identifier: MPL-2.0
// Volumes of storage plugins, from what people and nodes ask to what the log carries, applied as the state
// machine does.
#include <catch2/catch.hpp>

#include "core/model/stored_record.h"
#include "core/server/commands/commands.h"
#include "core/server/commands/csi_work.h"
#include "core/server/queries/view_answers.h"
#include "tests/support/csi_scene.h"
#include "tests/support/printers.h"
#include "tests/unit/store/state/feed.h"

using namespace core;
using namespace core::model;
using core::server::CsiOperation;
using core::server::CsiVerb;

namespace {

// Two nodes with the plugin; its controller on the first attaches volumes. Job "db" runs on the second.
struct Storage {
  test::Fed fed;
  Rng rng{1};
  UuidSeries ids{0};
  JobPtr job;
  AllocPtr alloc;

  explicit Storage(bool attaches = true) {
    for (const std::uint64_t n : {1, 2})
      fed.done(NodeRegistered{.node = test::NodeBuilder(n).with(test::with_disks(attaches && n == 1)).build(),
                              .evals = {}});
    job = test::JobBuilder("db")
              .group("db")
              .task("server")
              .with(test::asking_for(test::csi_volume_request("data")))
              .share();
    fed.done(JobRegistered{.job = *job, .evals = {}, .job_modify_index = {}});
    alloc = place(1);
  }

  AllocPtr place(std::uint64_t n) {
    const auto stored = fed.view().job(key(*job));
    const auto made = test::AllocBuilder(stored, node(2), 0).id(test::uuid(0xa000 + n)).share();
    PlansApplied event;
    event.plans = {test::plan_of(test::EvalBuilder(n, *stored).build(), *stored, {made})};
    fed.done(event);
    return fed.view().alloc(made->id);
  }
  NodePtr node(std::uint64_t n) const { return fed.view().node(NodeId{test::uuid(n)}); }

  template <class Command>
  Result<server::Prepared> prepare(Command command) {
    server::Setting setting{
        .view = fed.view(), .rng = rng, .eval_ids = ids, .now = fed.feed.time(), .region = "global"};
    return server::prepare(std::move(command), setting);
  }
  template <class Command>
  void done(Command command) {
    const auto prepared = prepare(std::move(command));
    INFO((prepared.ok() ? std::string() : prepared.error().detail));
    REQUIRE(prepared.ok());
    if (const auto* write = std::get_if<server::Write>(&*prepared)) fed.done(write->event);
  }
  template <class Command>
  Error refused(Command command) {
    const auto prepared = prepare(std::move(command));
    if (!prepared.ok()) return prepared.error();
    return fed.refused(std::get<server::Write>(*prepared).event);
  }

  server::ChangeCsiVolume request(CsiOperation what, CsiVolume volume = test::csi_volume("data")) const {
    server::ChangeCsiVolume out;
    out.operation = what;
    out.volume = std::move(volume);
    return out;
  }
  server::ClaimCsiVolume claim(const AllocPtr& by) const {
    return {.node = by->node_id, .secret_id = node(2)->secret_id, .alloc = by->id, .volume = "data"};
  }
  server::UnpublishCsiVolume unpublish(const AllocPtr& by) const {
    return {.node = by->node_id,
            .secret_id = node(2)->secret_id,
            .alloc = by->id,
            .ns = "default",
            .volume_id = "data"};
  }
  std::vector<server::CsiWork> work() const { return server::csi_work(fed.view(), NodeId{test::uuid(1)}); }
  server::ReportCsiWork report(const std::string& error = "") const {
    server::ReportCsiWork out;
    out.node.text = test::uuid(1);
    out.secret_id = node(1)->secret_id;
    out.id = work().at(0).id;
    out.error = error;
    return out;
  }
  CsiVolumePtr volume() const { return find_csi_volume(fed.view(), "default", "data"); }
  void enroll() {
    done(request(CsiOperation::enroll));
    if (!work().empty()) done(report());
  }
};

}  // namespace

TEST_CASE("a controller has the last word on a volume that is registered", "[server][csi]") {
  Storage s;
  s.done(s.request(CsiOperation::enroll));
  CHECK(s.volume()->state == CsiVolumeState::validating);
  REQUIRE(s.work().size() == 1);
  CHECK(s.work()[0].verb == CsiVerb::validate);
  CHECK(server::csi_work(s.fed.view(), NodeId{test::uuid(2)}).empty());
  SECTION("it is there") {
    s.done(s.report());
    CHECK(s.volume()->state == CsiVolumeState::ready);
    CHECK(s.volume()->provider == "example.com/disks");
    CHECK(s.work().empty());
  }
  SECTION("it is not") {
    s.done(s.report("no such volume"));
    CHECK(s.volume()->state == CsiVolumeState::failed);
    CHECK(s.volume()->failure == "no such volume");
  }
}

TEST_CASE("a volume needs a plugin that is there", "[server][csi]") {
  Storage s(false);
  auto volume = test::csi_volume("data");
  volume.plugin_id = "tapes";
  CHECK(s.refused(s.request(CsiOperation::enroll, volume)).detail ==
        "no CSI plugin named: tapes could be found");
  CHECK(s.refused(s.request(CsiOperation::create)).detail ==
        "CSI plugin disks has no controller, which this operation needs");
  s.done(s.request(CsiOperation::enroll));
  CHECK(s.volume()->state == CsiVolumeState::ready);
}

TEST_CASE("a volume that a controller makes has what that says of it", "[server][csi]") {
  Storage s;
  auto volume = test::csi_volume("data");
  volume.external_id.clear();
  s.done(s.request(CsiOperation::create, volume));
  REQUIRE(s.work().size() == 1);
  CHECK(s.work()[0].verb == CsiVerb::create);
  auto made = s.report();
  made.external_id = "vol-9";
  made.capacity = 4096;
  s.done(made);
  CHECK(s.volume()->external_id == "vol-9");
  CHECK(s.volume()->capacity == 4096);
  CHECK(s.volume()->state == CsiVolumeState::ready);
  CHECK(s.refused(s.request(CsiOperation::create, volume)).detail == "volume exists: data");

  s.done(s.request(CsiOperation::remove));
  CHECK(s.work().at(0).verb == CsiVerb::remove);
  s.done(s.report("still in use"));
  CHECK(s.volume()->state == CsiVolumeState::ready);
  CHECK(s.volume()->failure == "still in use");
  s.done(s.request(CsiOperation::remove));
  s.done(s.report());
  CHECK(s.volume() == nullptr);
}

TEST_CASE("only what is in the storage is deleted there", "[server][csi]") {
  Storage s;
  auto volume = test::csi_volume("data");
  volume.external_id.clear();
  s.done(s.request(CsiOperation::create, volume));
  CHECK(s.refused(s.request(CsiOperation::remove)).detail == "volume data is still being created");
  s.done(s.report("no space"));
  REQUIRE(s.volume()->state == CsiVolumeState::failed);
  s.done(s.request(CsiOperation::remove));
  CHECK(s.volume() == nullptr);
  CHECK(s.work().empty());
}

TEST_CASE("a page of volumes begins where the last one ended, whatever is gone", "[server][csi]") {
  Storage s(false);
  for (const char* const id : {"a", "b", "c"}) s.done(s.request(CsiOperation::enroll, test::csi_volume(id)));
  server::Query query{server::ListCsiVolumes{}};
  query.per_page = 1;
  query.reverse = GENERATE(false, true);
  const auto first = server::view_answer(s.fed.view(), query);
  REQUIRE(first.ok());
  CHECK(first->next_token == "default/b");
  s.done(s.request(CsiOperation::deregister, test::csi_volume("b")));
  query.next_token = first->next_token;
  const auto second = server::view_answer(s.fed.view(), query);
  REQUIRE(second.ok());
  CHECK(second->json->find(query.reverse ? R"("ID":"a")" : R"("ID":"c")") != std::string::npos);
  CHECK(second->next_token.empty());
}

TEST_CASE("an allocation claims its volume, which is attached and detached", "[server][csi]") {
  Storage s;
  s.enroll();
  s.done(s.claim(s.alloc));
  auto claim = s.volume()->claims.at(s.alloc->id);
  CHECK(claim.state == CsiClaimState::attaching);
  CHECK(claim.external_node_id == "storage-" + test::uuid(2));
  REQUIRE(s.work().size() == 1);
  CHECK(s.work()[0].verb == CsiVerb::attach);
  auto attached = s.report();
  attached.publish_context = {{"device", "/dev/sdb"}};
  s.done(attached);
  claim = s.volume()->claims.at(s.alloc->id);
  CHECK(claim.state == CsiClaimState::taken);
  CHECK(claim.publish_context.at("device") == "/dev/sdb");
  s.done(s.claim(s.alloc));  // asked for again

  CHECK(s.refused(s.request(CsiOperation::deregister)).detail == "volume in use: data");
  s.done(s.unpublish(s.alloc));
  REQUIRE(s.work().size() == 1);
  CHECK(s.work()[0].verb == CsiVerb::detach);
  s.done(s.report());
  CHECK(s.volume()->claims.empty());
  s.done(s.unpublish(s.alloc));  // again
  s.done(s.request(CsiOperation::deregister));
  CHECK(s.volume() == nullptr);
}

TEST_CASE("of two that want a volume for themselves the first has it", "[server][csi]") {
  Storage s(false);
  s.enroll();
  const auto late = s.place(2);
  // Both are judged by the same state; the log says who was first.
  const auto first = s.prepare(s.claim(s.alloc));
  const auto second = s.prepare(s.claim(late));
  REQUIRE(first.ok());
  REQUIRE(second.ok());
  s.fed.done(std::get<server::Write>(*first).event);
  const auto error = s.fed.refused(std::get<server::Write>(*second).event);
  CHECK(error.code == Errc::unavailable);
  CHECK(error.detail == "CSI volume data has exhausted its available writer claims");
  s.done(s.unpublish(s.alloc));
  s.done(s.claim(late));
  CHECK(s.volume()->claims.size() == 1);
}

TEST_CASE("nodes speak for themselves alone", "[server][csi]") {
  Storage s;
  s.enroll();
  auto claim = s.claim(s.alloc);
  claim.secret_id = "guessed";
  CHECK(s.refused(claim).code == Errc::denied);
  s.done(s.claim(s.alloc));
  auto report = s.report();
  report.node.text = test::uuid(2);
  report.secret_id = s.node(2)->secret_id;
  CHECK(s.refused(report).detail == "this node has no controller of CSI plugin disks");
}

TEST_CASE("a controller lists what its storage has", "[server][csi]") {
  Storage s;
  auto list = s.request(CsiOperation::list);
  list.volume.id = "question-1";
  s.done(list);
  REQUIRE(s.work().size() == 1);
  CHECK(s.work()[0].verb == CsiVerb::list);
  auto report = s.report();
  report.volumes.emplace_back().external_id = "vol-1";
  s.done(report);
  CHECK(s.work().empty());
  const auto record = s.fed.view().record({RecordKind::csi_listing, "question-1"});
  REQUIRE(record);
  CHECK(decode_record<server::CsiListing>(*record).value().volumes.at(0).external_id == "vol-1");
  list.operation = CsiOperation::forget_list;
  s.done(list);
  CHECK(s.fed.view().record({RecordKind::csi_listing, "question-1"}) == nullptr);
}
