// SPDX-License-Identifier: MPL-2.0
// plan_cases.json: two versions of a job, with what the server and the command line of HashiCorp Nomad 1.1.0
// made of them while the old version ran on five equal nodes, one case a line. Most versions differ little,
// so they are given as edits: `old` of the common `base`, `new` of `old`. Where this release answers
// otherwise on purpose, a case has edits of Nomad's text too, and the reason.
#include <catch2/catch.hpp>

#include <algorithm>
#include <fstream>
#include <sstream>

#include "cli/job/plan_text.h"
#include "core/jobspec/decode.h"
#include "core/sched/scheduler.h"
#include "core/server/queries/dry_run.h"
#include "tests/support/builders.h"
#include "tests/support/memory_state.h"

using namespace core;
using namespace core::model;

namespace {

// Replaces `cut` lines, from line `at` on (the first is 0), by `put`.
struct Edit {
  std::size_t at = 0, cut = 0;
  std::string put;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("at", &Edit::at);
    visit("cut", &Edit::cut);
    visit("put", &Edit::put);
  }
};
using Edits = std::vector<Edit>;  // in the order of their lines

struct Case {
  std::string name;
  std::optional<Edits> old;  // unset: the job is new
  Edits now;
  std::string plan;
  std::optional<Edits> verbose;  // of `plan`, with -verbose
  bool placed = true;
  std::string error;
  Edits here;  // of `plan`
  std::string why;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("name", &Case::name);
    visit("old", &Case::old);
    visit("new", &Case::now);
    visit("plan", &Case::plan);
    visit("verbose", &Case::verbose);
    visit("placed", &Case::placed);
    visit("error", &Case::error);
    visit("here", &Case::here);
    visit("why", &Case::why);
  }
};

struct Cases {
  std::string base;
  // Fields that 1.1.0 does not have; and OnUpdate, which stays empty here unless the job sets it.
  std::vector<std::string> ignored_fields;
  std::vector<Case> cases;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("base", &Cases::base);
    visit("ignored_fields", &Cases::ignored_fields);
    visit("cases", &Cases::cases);
  }
};

std::string edited(std::string text, const Edits& edits) {
  const auto start_of = [&](std::size_t line) {
    std::size_t at = 0;
    for (; line > 0; --line) at = text.find('\n', at) + 1;
    return at;
  };
  for (auto edit = edits.rbegin(); edit != edits.rend(); ++edit)
    text.replace(start_of(edit->at), start_of(edit->at + edit->cut) - start_of(edit->at), edit->put);
  return text;
}

std::string trimmed(const std::string& text) { return text.substr(0, text.find_last_not_of('\n') + 1); }

Result<Job> job_in(const std::string& name, const std::string& body) {
  TRY(auto job, jobspec::parse_job("job \"" + name + "\" {\n" + body + "}\n", name));
  job.region = "global";
  return job;
}

Result<server::DryRunAnswer> planned(const StateView& state, const std::string& name,
                                     const std::string& body) {
  TRY(auto job, job_in(name, body));
  return server::dry_run(state, {.job = std::move(job), .diff = true, .warnings = {}}, Rng(1), {1});
}

test::MemoryState five_nodes() {
  test::MemoryState state;
  for (std::uint64_t n = 1; n <= 5; ++n)
    state.put(test::NodeBuilder(n)
                  .driver("docker")
                  .attribute("nomad.version", "1.1.0")
                  .attribute("consul.version", "1.9.0")
                  .attribute("network.modes", "bridge")
                  .with([](Node& node) { node.host_volumes["data"] = {.name = "data", .path = "/data"}; })
                  .share());
  return state;
}

void run(test::MemoryState& state, Job written) {
  Rng rng(2);  // not the seed of the plan, which would draw the same ids
  const auto job = server::as_registered(state, std::move(written), "global", rng, {1}).value();
  state.put(job);
  if (job->starts_others()) return;
  const auto decision = sched::schedule(test::EvalBuilder(1, *job).build(), state, rng, {1});
  REQUIRE(decision.eval.placed_all());
  for (const auto& placement : decision.plan.placements) {
    auto alloc = placed_alloc(decision.plan, placement, job);
    alloc.client_status = ClientStatus::running;
    state.put(std::make_shared<const Allocation>(std::move(alloc)));
  }
}

template <class Diff>
void leave_out(const std::vector<std::string>& names, Diff& diff) {
  std::erase_if(diff.members, [&](const FieldDiff& field) {
    return std::find(names.begin(), names.end(), field.name) != names.end();
  });
  for (auto& object : diff.objects) leave_out(names, object);
  if constexpr (requires { diff.groups; })
    for (auto& group : diff.groups) leave_out(names, group);
  if constexpr (requires { diff.tasks; })
    for (auto& task : diff.tasks) leave_out(names, task);
}

void check_case(const Cases& all, const Case& c) {
  auto state = five_nodes();
  const auto old = edited(all.base, c.old.value_or(Edits{}));
  if (c.old) run(state, job_in(c.name, old).value());
  const auto answer = planned(state, c.name, edited(old, c.now));
  if (!answer.ok() || !c.error.empty()) {
    CHECK((answer.ok() ? "" : trimmed(answer.error().detail)) == c.error);
    return;
  }
  const auto document = json::parse(answer->json).value();
  CHECK(document.root().find("FailedTGAllocs").value.is_null() == c.placed);
  JobDiff diff;
  REQUIRE(decode(document.root().find("Diff").value, diff).ok());
  leave_out(all.ignored_fields, diff);
  const auto plan = edited(c.plan, c.here);
  CHECK(trimmed(cli::diff_text(diff, false).text(false)) == trimmed(plan));
  CHECK(trimmed(cli::diff_text(diff, true).text(false)) ==
        trimmed(c.verbose ? edited(c.plan, *c.verbose) : plan));
}

}  // namespace

TEST_CASE("plans show the changes of a job as Nomad shows them", "[cli][plan]") {
  std::stringstream text;
  text << std::ifstream("tests/unit/cli/job/plan_cases.json").rdbuf();
  const auto all = from_json<Cases>(text.str()).value();
  REQUIRE(all.cases.size() == 61);
  for (const auto& c : all.cases) DYNAMIC_SECTION(c.name) {
      INFO(c.why);
      check_case(all, c);
    }
}
