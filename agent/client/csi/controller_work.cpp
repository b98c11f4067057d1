// SPDX-License-Identifier: MPL-2.0
#include "agent/client/csi/controller_work.h"

#include <chrono>
#include <set>
#include <utility>

#include "agent/client/csi/messages.h"

namespace agent::client::csi {
namespace {

using core::server::CsiVerb;
using core::server::CsiWork;
using core::server::ReportCsiWork;

constexpr core::Duration kAskAgain = std::chrono::seconds(1);
constexpr core::Duration kCapabilitiesTimeout = std::chrono::seconds(10);
constexpr core::Duration kDetachAgain = std::chrono::minutes(1);

}  // namespace

struct ControllerWork::Job {
  CsiWork work;
  std::unique_ptr<Calls> calls;
  ReportCsiWork outcome;
  bool wanted = true;  // listed in the servers' last answer
  core::Backoff retry{std::chrono::seconds(2), std::chrono::seconds(30)};
  bool to_report = false;
  net::uv::Timer again;

  Job(net::uv::Loop& loop, CsiWork what, std::function<void()> on_time)
      : work(std::move(what)), again(loop, std::move(on_time)) {}
};

ControllerWork::ControllerWork(net::uv::Loop& loop, Servers& servers, Socket socket, core::Logger logger)
    : loop_(loop),
      servers_(servers),
      socket_(std::move(socket)),
      log_(std::move(logger)),
      again_(loop, [this] { fetch(); }) {}
ControllerWork::~ControllerWork() = default;

void ControllerWork::plugins_changed(bool any) {
  if (any && !wanted_) seen_ = {};  // a new plugin has not seen any requests yet
  wanted_ = any;
  if (wanted_ && !asking_) fetch();
}

void ControllerWork::fetch() {
  if (!wanted_ || asking_) return;
  asking_ = true;
  again_.disarm();
  servers_.fetch_work(seen_,
                      lifetime_.guard([this](const core::Result<core::server::FetchedCsiWork>& answer) {
                        asking_ = false;
                        fetched(answer);
                      }));
}

// Requests that the servers no longer list are done or cancelled, so they are dropped here too.
void ControllerWork::fetched(const core::Result<core::server::FetchedCsiWork>& answer) {
  if (!answer.ok()) {
    if (retry_.failures() == 0)
      LOG(log_, debug, "cannot get the work of controller plugins from a server", {"error", answer.error()});
    return again_.arm(loop_.now() + retry_.next());
  }
  retry_.reset();
  const bool news = std::exchange(seen_, answer->index) != answer->index;
  std::set<std::string> named;
  for (const auto& work : answer->work) {
    named.insert(work.id);
    begin(work);
  }
  for (auto it = jobs_.begin(); it != jobs_.end();) {
    it->second->wanted = named.contains(it->first);
    const bool idle = it->second->calls == nullptr && !it->second->to_report;
    it = idle && !it->second->wanted ? jobs_.erase(it) : std::next(it);
  }
  if (news) return fetch();
  again_.arm(loop_.now() + kAskAgain);
}

void ControllerWork::begin(const CsiWork& work) {
  if (jobs_.contains(work.id)) return;
  const auto on_time = [this, id = work.id] {
    auto& job = *jobs_.at(id);
    if (job.to_report)
      report(job);
    else
      try_now(job);
  };
  try_now(*jobs_.emplace(work.id, std::make_unique<Job>(loop_, work, on_time)).first->second);
}

void ControllerWork::try_now(Job& job) {
  const auto socket = socket_(job.work.plugin_id);
  if (!socket) {  // its task may be restarting
    if (job.wanted && wanted_) return job.again.arm(loop_.now() + kAskAgain);
    jobs_.erase(std::string(job.work.id));
    return;
  }
  job.calls = std::make_unique<Calls>(loop_, *socket);
  const auto done = [this, id = job.work.id](ReportCsiWork outcome) { did(id, std::move(outcome)); };
  if (job.work.verb != core::server::CsiVerb::attach || job.work.claim.write)
    return do_work(*job.calls, job.work, done);
  // The specification forbids `readonly` for a plugin without that capability. The mount is read-only anyway.
  job.calls->ask(ControllerGetCapabilities{}, kCapabilitiesTimeout,
                 [&job, done](const core::Result<Capabilities<ControllerCan>>& can) {
                   do_work(*job.calls, job.work, done,
                           can.ok() && can->has(ControllerCan::publish_read_only));
                 });
}

void ControllerWork::did(const std::string& id, ReportCsiWork outcome) {
  auto& job = *jobs_.at(id);
  // The Calls object is still executing this callback.
  loop_.defer([calls = std::shared_ptr<Calls>(std::move(job.calls))] {});
  if (!outcome.error.empty())
    LOG(log_, warn, "a request to a controller plugin failed", {"plugin", job.work.plugin_id},
        {"verb", core::to_word(job.work.verb)}, {"volume", job.work.volume.id}, {"error", outcome.error});
  job.outcome = std::move(outcome);
  job.outcome.id = id;
  job.to_report = true;
  report(job);
}

void ControllerWork::report(Job& job) {
  servers_.report(job.outcome, lifetime_.guard([this, id = job.work.id](const core::Status& heard) {
    reported(id, heard);
  }));
}

void ControllerWork::reported(const std::string& id, const core::Status& heard) {
  auto& job = *jobs_.at(id);
  if (!heard.ok() && is_transient(heard.error().code)) return job.again.arm(loop_.now() + job.retry.next());
  if (!heard.ok())
    LOG(log_, warn, "cannot report a controller plugin's result to the servers", {"error", heard.error()});
  job.to_report = false;
  job.retry.reset();
  // A disk that stays attached cannot be used elsewhere, so detaching is retried until it works or the
  // request is cancelled.
  if (job.work.verb == CsiVerb::detach && !job.outcome.error.empty())
    return job.again.arm(loop_.now() + kDetachAgain);
  jobs_.erase(id);
}

}  // namespace agent::client::csi
