// SPDX-License-Identifier: MPL-2.0
// core/history on what a real state machine changes.
#include "core/history/telling.h"

#include <catch2/catch.hpp>

#include "core/history/difference.h"
#include "core/history/why.h"
#include "core/model/access/acl.h"
#include "core/model/log/payload.h"
#include "store/history/block.h"
#include "store/state/results.h"
#include "tests/unit/store/state/random_history.h"

using namespace core;
using namespace core::history;
using namespace core::model;

namespace {

using Lines = std::vector<std::string>;

Lines lines_of(const HistoryEntries& history_entries) {
  Lines out;
  for (const auto& one : history_entries) out.push_back(std::string(to_word(one.kind)) + " " + one.what);
  return out;
}

HistoryEntries told_in_batches(const std::vector<raft::Entry>& log, std::size_t size) {
  test::Fed fed;
  HistoryEntries out;
  for (std::size_t at = 0; at < log.size(); at += size) {
    const auto before = fed.state.view();
    const auto applied =
        store::state::advance(fed.state, std::span(log).subspan(at, std::min(size, log.size() - at)));
    REQUIRE(applied.ok());
    for (auto& one : tell(*before, *applied)) out.push_back(std::move(one));
  }
  return out;
}

struct Story : test::Scene {
  Walk walk() const {
    return [all = told_in_batches(feed.log(), 3)](std::string_view id, Index up_to, const Visitor& visit) {
      for (auto one = all.rbegin(); one != all.rend(); ++one) {
        const auto keys = store::history::keys_of(*one);
        if (one->index <= up_to && std::count(keys.begin(), keys.end(), key_of(id)) > 0 && !visit(*one))
          break;
      }
      return ok_status();
    };
  }
  Lines why_of(const std::string& id, const Sight& sight = {}) const {
    return lines_of(why(walk(), {{"default", id}, sight, feed.last()}).value());
  }
  Evaluation eval_for(std::uint64_t n, const char* trigger) const {
    return test::EvalBuilder(n, *job()).trigger(trigger).build();
  }
  PlansApplied stopping_for(std::uint64_t eval, const char* why) const {
    auto event = stopping(0);
    event.plans[0].eval_id.text = test::uuid(eval);
    event.plans[0].stops[0].description = why;
    return event;
  }
  void place() {
    auto event = placing(0);
    event.plans[0].placements[0].node_name = "c7";
    done(event);
  }
};

}  // namespace

TEST_CASE("what is told does not depend on batches", "[history]") {
  const auto seed = GENERATE(range(1U, 7U));
  const auto log = test::RandomHistory(seed).make(200);
  const auto one_by_one = told_in_batches(log, 1);
  CHECK(one_by_one.size() > 100);
  CHECK(told_in_batches(log, 7) == one_by_one);
  CHECK(told_in_batches(log, log.size()) == one_by_one);
}

TEST_CASE("what was refused or changed nothing is not told", "[history]") {
  Story story;
  const auto before = told_in_batches(story.feed.log(), 1);
  auto late = story.registration(test::JobBuilder("web").group("api", 5).build(), 20);
  late.enforce_index = true;
  late.job_modify_index = Index{1};
  story.refused(late);
  auto again = story.registration(test::JobBuilder("web").group("api", 3).build(), 21);
  again.evals.clear();
  story.done(again);
  CHECK(told_in_batches(story.feed.log(), 1) == before);
}

TEST_CASE("an origin is read back, and events decode as without one", "[history]") {
  const Origin origin{test::uuid(5), "fe80::1"};
  const JobDeregistered event{{"default", {"web"}}, true, {}};
  const auto payload = to_payload(event, origin).bytes;
  CHECK(origin_in(*payload) == origin);
  CHECK(encode_payload(decode_event(JobDeregistered::kType, *payload).value()) == encode_payload(event));
  CHECK(*to_payload(event).bytes == encode_payload(event));
  CHECK(origin_in(encode_payload(event)).empty());
  CHECK(with_origin("{}", {"", "10.0.0.1"}) == R"({"By":{"Address":"10.0.0.1"}})");
  CHECK(origin_in(R"({"By":)").empty());
  const Origin hiding{"", "10.0.0.1", R"(}x"}")"};
  CHECK(origin_in(with_origin("{}", hiding)) == hiding);
}

TEST_CASE("a lost allocation is traced to its node's heartbeat, as far as the asker may see", "[history]") {
  Story story;
  story.place();
  auto eval = story.eval_for(20, trigger::kNodeUpdate);
  eval.node_id = story.node(1)->id;
  story.done(NodeStatusChanged{{{eval.node_id, NodeStatus::down, "", "Node heartbeat missed"}}, {eval}});
  story.done(story.stopping_for(20, desired::kLost));
  story.done(story.reporting(0, ClientStatus::complete));
  Lines chain{"allocation stopped: alloc is lost since its node is down",
              "evaluation created for node-update", "node down: heartbeat missed"};
  CHECK(story.why_of(story.alloc(0)->id.text) == chain);
  CHECK(story.why_of("web") == chain);
  chain.pop_back();
  CHECK(story.why_of("web", {.nodes = false}) == chain);
  CHECK(story.why_of("web", {.jobs_in = [](std::string_view ns) { return ns == "other"; }}).empty());
}

TEST_CASE("a move is traced to the drain", "[history]") {
  Story story;
  story.place();
  story.done(NodeDrainChanged{story.node(1)->id, DrainStrategy{}, false, "Node drain strategy set", {}});
  story.done(
      AllocTransitionsSet{{{story.alloc(0)->id, {.migrate = true, .reschedule = {}, .force_reschedule = {}}}},
                          {story.eval_for(20, trigger::kNodeDrain)}});
  story.done(story.stopping_for(20, desired::kMigrating));
  CHECK(story.why_of("web") == Lines{"allocation stopped: alloc is being migrated",
                                     "evaluation created for node-drain", "allocation is to move",
                                     "node drain begun"});
}

TEST_CASE("a replacement is traced to the failure", "[history]") {
  Story story;
  story.place();
  story.done(story.reporting(0, ClientStatus::failed));
  story.done(
      AllocTransitionsSet{{{story.alloc(0)->id, {.migrate = {}, .reschedule = true, .force_reschedule = {}}}},
                          {story.eval_for(20, trigger::kDeploymentWatcher)}});
  story.done(story.stopping_for(20, desired::kRescheduled));
  CHECK(story.why_of("web") == Lines{"allocation stopped: alloc was rescheduled because it failed",
                                     "evaluation created for deployment-watcher",
                                     "allocation is to be replaced", "allocation failed"});
}

TEST_CASE("a task that never started has failed by what kept it from starting", "[history]") {
  Story story;
  story.place();
  auto report = story.reporting(0, ClientStatus::failed);
  auto& task = report.allocs[0].task_states["t"];
  task.failed = true;
  task.events = {{"Template", {}, "Template failed: local/a", {}},
                 {"Not Restarting", {}, "Error was unrecoverable", {}}};
  story.done(report);
  CHECK(story.why_of("web") == Lines{"allocation failed: task t: Template failed: local/a"});
}

TEST_CASE("a late placement is traced through the evaluation that found no room", "[history]") {
  Story story;
  auto ended = story.ending(1).evals[0];
  ended.failed_groups["api"].nodes_evaluated = 2;
  ended.failed_groups["api"].dimension_exhausted["memory"] = 2;
  auto blocked = story.eval_for(20, trigger::kQueuedAllocs);
  blocked.status = EvalStatus::blocked;
  blocked.previous_eval = ended.id;
  story.done(EvalsUpdated{{ended, blocked}});
  const Lines waiting{"evaluation could not place api: memory exhausted on 2 nodes",
                      "evaluation created for job-register", "job version 0 submitted"};
  CHECK(story.why_of("web") == waiting);
  auto placed = story.placing(0);
  placed.plans[0].eval_id = blocked.id;
  story.done(placed);
  const auto chain = story.why_of("web");
  REQUIRE(chain.size() == 5);
  CHECK(chain[1] == "evaluation created, waits for room");
  CHECK(Lines(chain.begin() + 2, chain.end()) == waiting);
}

TEST_CASE("pages of a history join up, and do not part an entry", "[history]") {
  Story story;
  story.done(story.placing(0, 3));
  story.done(story.reporting(1, ClientStatus::running));
  const auto newest =
      history_entries_of(story.walk(), {{"default", "web"}, {}, story.feed.last(), 2}).value();
  CHECK(newest.history_entries.size() == 4);
  const auto rest = history_entries_of(story.walk(), {{"default", "web"}, {}, newest.older, 2}).value();
  CHECK(lines_of(rest.history_entries) ==
        Lines{"job version 0 submitted", "evaluation created for job-register"});
  CHECK(rest.older == Index{});
  CHECK(history_entries_of(story.walk(), {{"other", "web"}, {}, story.feed.last(), 2})
            .value()
            .history_entries.empty());
}

TEST_CASE("a difference names settings, but no value that may be a password", "[history]") {
  Story story;
  auto job = test::JobBuilder("web").group("api", 3).build();
  job.groups[0].tasks[0].env["PIN"] = "1111";
  story.done(story.registration(job, 20));
  const auto before = story.state.view();
  job.groups[0].count = 4;
  job.groups[0].tasks[0].env["PIN"] = "2222";
  story.done(story.registration(job, 21));
  story.done(NodeEligibilityChanged{story.node(2)->id, Eligibility::ineligible, {}});
  CHECK(lines_of(difference(*before, story.view(), {}, Detail::full)) ==
        Lines{"job version 2 submitted", "job api.Count from 3 to 4", "job api.server.Env[PIN] changed",
              "node ineligible"});
  CHECK(difference(*before, story.view(), {.jobs_in = [](std::string_view) { return false; }, .nodes = false},
                   Detail::full)
            .empty());
  CHECK(difference(story.view(), story.view(), {}, Detail::full).empty());
}

TEST_CASE("a token is named as it was when it was used, also after it is deleted", "[history]") {
  Story story;
  AclToken token;
  token.accessor_id = test::uuid(5);
  token.name = "deploy";
  story.done(RecordsChanged{{}, {to_record(token)}, {}});
  story.place();
  HistoryEntries used(1);
  used[0].index = story.feed.last();
  used[0].by.accessor = token.accessor_id;
  const auto name = [&] {
    auto named = used;
    REQUIRE(name_askers(named, story.walk(), story.feed.last(), story.view()).ok());
    return named[0].by.name;
  };
  CHECK(name() == "deploy");
  token.name = "somebody else";
  story.done(RecordsChanged{{}, {to_record(token)}, {}});
  CHECK(name() == "deploy");
  story.done(RecordsChanged{{}, {}, {{RecordKind::acl_token, token.accessor_id}}});
  CHECK(name() == "deploy");
}

TEST_CASE("the cluster's history has restarts and alerts, as far as the asker may see", "[history]") {
  Story story;
  story.place();
  const auto before = story.feed.last();
  auto report = story.reporting(0, ClientStatus::running);
  report.allocs[0].task_states["t"].events = {{"Restart Signaled", {1}, "", {{kAskedByToken, test::uuid(5)}}},
                                              {"Restart Signaled", {2}, "", {{kAskedByToken, "forged"}}}};
  story.done(report);
  for (const std::string open : {R"([{"ID":"a","Namespace":"bank","Summary":"job x"}])", "[]"})
    story.done(
        RecordsChanged{{}, {{RecordKind::cluster, "alert/ops", {R"({"Open":)" + open + "}"}, {}, {}}}, {}});
  const auto seen_by = [&](const Sight& sight) {
    auto all =
        history_entries_of(story.walk(), {{"*", ""}, sight, story.feed.last(), 100}).value().history_entries;
    std::erase_if(all, [&](const HistoryEntry& one) { return one.index <= before; });
    return lines_of(all);
  };
  CHECK(seen_by({}) ==
        Lines{"allocation restart of task t requested", "alert firing: job x", "alert resolved: job x"});
  CHECK(seen_by({.jobs_in = [](std::string_view ns) { return ns == "default"; }}).size() == 1);
}
