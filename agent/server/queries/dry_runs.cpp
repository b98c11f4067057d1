// SPDX-License-Identifier: MPL-2.0
#include "agent/server/queries/dry_runs.h"

#include <utility>

#include "core/base/limits.h"
#include "core/base/text/integer.h"
#include "core/server/queries/dry_run.h"
#include "core/server/queries/view_answers.h"
#include "store/state/read/alloc_file.h"

namespace agent::server {
namespace {

constexpr core::Duration kDryRunElapsed = std::chrono::minutes(2);

net::isolate::Limits dry_run_limits(std::string what, core::Duration processor_time) {
  return {.what = std::move(what),
          .processor_time = processor_time,
          .elapsed_time = kDryRunElapsed,
          .memory_bytes = core::limits::kDryRunBytesMax};
}

// The child sends the JSON, a newline and the index.
std::string with_index(std::string json, core::Index index) {
  return std::move(json) + "\n" + std::to_string(index.value);
}

net::isolate::Pool::Done unpacking(DryRuns::Done done) {
  return [done = std::move(done)](net::isolate::Output output) mutable {
    if (!output.ok()) return done(output.error());
    const auto end = output->rfind('\n');
    core::server::QueryAnswer answer;
    answer.index.value = core::parse_integer<std::uint64_t>(output->substr(end + 1)).value_or(0);
    output->resize(end);
    answer.json = std::make_shared<const std::string>(std::move(*output));
    done(std::move(answer));
  };
}

// The child reads through this what the view has left on disk.
net::isolate::Service allocs_from(DryRuns::View view) {
  return [view = std::move(view)](const std::string& request) {
    return store::state::AllocFile::answer_fork(*view, request);
  };
}

}  // namespace

DryRuns::DryRuns(net::uv::Loop& loop)
    : loop_(loop),
      plans_(loop, {.name = "plan",
                    .holds = "plans",
                    .running_max = core::limits::kPlansRunningMax,
                    .waiting_max = core::limits::kPlansWaitingMax}),
      simulations_(loop, {.name = "simulate",
                          .holds = "simulations",
                          .running_max = core::limits::kSimulationsRunningMax,
                          .waiting_max = core::limits::kSimulationsWaitingMax}) {}

void DryRuns::plan(View view, const core::server::Query& query, core::model::SchedulerConfig config,
                   core::Rng rng, Done done) {
  plans_.fork(
      dry_run_limits("planning the job", core::limits::kPlanTimeMax),
      [view, config = std::move(config), request = query.request.as<core::server::PlanJob>(), rng,
       now = loop_.wall()](const net::isolate::Service& parent) -> net::isolate::Output {
        store::state::AllocFile::read_through(parent);
        TRY(auto planned, core::server::dry_run(*view, request, rng, now, config));
        return with_index(std::move(planned.json), planned.job_modify_index);
      },
      unpacking(std::move(done)), allocs_from(view));
}

void DryRuns::simulate(View view, const core::server::Query& query, Done done) {
  simulations_.fork(
      dry_run_limits("the simulation", core::limits::kSimulationTimeMax),
      [view, query](const net::isolate::Service& parent) -> net::isolate::Output {
        store::state::AllocFile::read_through(parent);
        TRY(const auto answer, core::server::view_answer(*view, query));
        return with_index(*answer.json, answer.index);
      },
      unpacking(std::move(done)), allocs_from(view));
}

}  // namespace agent::server
