// SPDX-License-Identifier: MPL-2.0
#include "agent/client/prefetcher.h"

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
                  [decode, done = std::move(done)](const auto& answer) mutable { done(decode(answer)); });
  };
}

Prefetcher::Prefetcher(net::uv::Loop& loop, Parts parts)
    : parts_(std::move(parts)), machine_(loop, [this](Machine::Output& out) { carry_out(out); }) {}

void Prefetcher::carry_out(Machine::Output& out) {
  for (const auto call : out.dropped) rehearsals_.erase(call);
  for (const auto& call : out.started)
    std::visit([&](const auto& request) { start(call.id, request); }, call.request);
  for (auto& ended : out.ended) parts_.tell(std::move(ended));
}

void Prefetcher::start(core::CallId call, const Machine::ReadJob& request) {
  parts_.read_job(request.job, machine_.reply_to<Machine::Replied>(call));
}

void Prefetcher::start(core::CallId call, const Machine::Rehearse& request) {
  std::shared_ptr<TaskSpec> spec;
  for (const auto& [id, earlier] : rehearsals_)
    if (earlier.spec->alloc == request.alloc && earlier.spec->id.task == request.task) spec = earlier.spec;
  if (!spec) spec = std::make_shared<TaskSpec>(parts_.spec_of(request.alloc, request.task));
  spec->prefetching = true;
  // The reply comes in the next turn of the loop, because it may destroy the work that calls this.
  const auto done = [this, call](const std::optional<SetupFailure>& failure) {
    const auto outcome =
        failure ? Machine::Outcome{failure->error, failure->recoverable} : Machine::Outcome{};
    machine_.tell_soon(Machine::Replied{call, {outcome}});
  };
  const SetupOutlets outlets{.tell = [](const std::string&, const std::string&) {}, .done = done};
  auto& rehearsal = rehearsals_[call] = {spec, nullptr};
  if (const auto make = parts_.steps.find(request.what); make != parts_.steps.end())
    rehearsal.work = make->second(*spec, outlets);
  else if (auto* driver = parts_.driver_of(request.alloc, request.task);
           driver != nullptr && request.what == cc::StartStep::driver)
    rehearsal.work = driver->prefetch(*spec, outlets);
  if (!rehearsal.work) done(std::nullopt);
}

void Prefetcher::begin(const core::client::Prefetch& order) {
  if (parts_.read_job) machine_.tell(order);
}

void Prefetcher::cancel(const core::AllocId& alloc) { machine_.tell(core::client::ReleaseAlloc{alloc}); }

}  // namespace agent::client
