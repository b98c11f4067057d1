// SPDX-License-Identifier: MPL-2.0
#include "agent/client/prefetcher.h"

#include "core/base/limits.h"
#include "core/base/text/utf8.h"

namespace agent::client {

namespace cc = core::client;

Prefetcher::ReadJob job_reader(Gateway& servers, const core::model::Node& node) {
  return [&servers, sender = core::server::QuerySender{node.id, node.secret_id}](
             const core::model::JobKey& key, net::uv::Done<core::model::JobPtr> done) {
    const auto decode =
        [](const core::Result<core::server::QueryAnswer>& answer) -> core::Result<core::model::JobPtr> {
      if (!answer.ok()) return answer.error();
      if (!answer->json) return core::Error{core::Errc::not_found, "job not found"};
      TRY(auto job, core::from_json<core::model::Job>(*answer->json, {.bytes = answer->json->size()}));
      return std::make_shared<const core::model::Job>(std::move(job));
    };
    servers.query({.request = core::server::GetJob{key.id.text}, .ns = key.ns, .sender = sender},
                  [decode, done = std::move(done)](const auto& answer) { done(decode(answer)); });
  };
}

void Prefetcher::begin(const cc::Prefetch& order) {
  if (!parts_.read_job) return;
  parts_.read_job(order.alloc->job_key(),
                  runs_[order.alloc->id].lifetime.guard(
                      [this, order](const core::Result<core::model::JobPtr>& job) { on_job(order, job); }));
}

void Prefetcher::on_job(const cc::Prefetch& order, const core::Result<core::model::JobPtr>& job) {
  const auto id = order.alloc->id;
  if (!job.ok()) return parts_.tell(cc::PrefetchEnded{id, {0, job.error().detail}, true});
  const auto index = (*job)->job_modify_index;
  auto& run = runs_.at(id);
  if (index.value == order.done || index == order.alloc->job->job_modify_index ||
      (run.alloc && run.alloc->job->job_modify_index >= index))
    return;
  auto next = *order.alloc;
  next.job = *job;
  next.job_version = (*job)->version;
  run.alloc = std::make_shared<const core::model::Allocation>(std::move(next));
  run.next = 0;
  run.step.reset();
  run.lifetime.renew();
  advance(id);
}

void Prefetcher::advance(const core::AllocId& id) {
  auto& run = runs_.at(id);
  const auto* group = run.alloc->job->group(run.alloc->task_group);
  // The callback runs in the next turn of the loop, because the step that calls this is destroyed then.
  const auto done = run.lifetime.guard([this, id](const std::optional<SetupFailure>& failure) {
    loop_.defer(
        runs_.at(id).lifetime.guard([this, id, failure] { failure ? finish(id, failure) : advance(id); }));
  });
  for (run.step.reset(); !run.step; ++run.next) {
    if (group == nullptr || run.next == 2 * group->tasks.size()) return finish(id, std::nullopt);
    const auto& task = group->tasks[run.next / 2].name;
    auto spec = parts_.spec_of(run.alloc, task);
    spec.prefetching = true;
    SetupOutlets outlets{.tell = [](const std::string&, const std::string&) {}, .done = done};
    if (run.next % 2 == 0)
      run.step = parts_.fetch_artifacts(spec, std::move(outlets));
    else if (auto* driver = parts_.driver_of(run.alloc, task))
      run.step = driver->prefetch(std::move(spec), std::move(outlets));
  }
}

void Prefetcher::finish(const core::AllocId& id, const std::optional<SetupFailure>& failure) {
  auto& run = runs_.at(id);
  const cc::PrefetchEnded ended{
      id,
      {run.alloc->job->job_modify_index.value,
       failure ? core::utf8::repaired(failure->error.detail.substr(0, core::limits::kPrefetchErrorBytesMax))
               : ""},
      failure && failure->recoverable};
  run.step.reset();
  run.alloc.reset();
  parts_.tell(ended);
}

}  // namespace agent::client
