// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/workload.h"

#include <utility>

#include "core/model/alloc/migration.h"
#include "core/model/settings/cluster_level.h"
#include "core/server/rpc/assignment_stream.h"
#include "tests/sim/checks/order_checkers.h"

namespace sim {
namespace {

using namespace std::chrono_literals;
using core::model::ClientStatus;
using core::server::Answer;

constexpr core::Duration kReaderPause = 80ms;
constexpr core::Duration kClientPause = 900ms, kOperatorPause = 3s, kLateMost = 30s;
// The longest silence of a client; some are longer than the heartbeat TTL.
constexpr core::Duration kSilenceMost = 20s;

std::string uuid(const char* prefix, std::size_t number) {
  auto tail = std::to_string(number);
  return std::string(prefix) + "-0000-4000-8000-" + std::string(12 - tail.size(), '0') + tail;
}

core::model::Node node_of(std::size_t number, std::int64_t cpu) {
  core::model::Node node;
  node.id = core::NodeId{uuid("aaaaaaaa", number)};
  node.secret_id = uuid("bbbbbbbb", number);
  node.datacenter = "dc1";
  node.name = "node-" + std::to_string(number);
  node.attributes = core::model::StringMap(
      {{"kernel.name", "linux"},
       {"driver.mock_driver", "1"},
       {"unique.hostname", node.name},
       {core::model::kLevelAttribute, to_string(number % 4 == 3 ? core::kOldestLevel : core::kOwnLevel)}});
  node.drivers = core::model::Drivers{
      {"mock_driver",
       {.attributes = {}, .detected = true, .healthy = true, .health_description = "", .update_time = {}}}};
  node.resources.cpu = cpu;
  node.resources.memory_mb = 2048;
  node.resources.disk_mb = 20000;
  node.resources.networks.resize(1);
  node.resources.networks[0].device = "eth0";
  node.resources.networks[0].ip = "10.0.0." + std::to_string(number + 1);
  node.resources.networks[0].cidr = node.resources.networks[0].ip + "/32";
  node.resources.networks[0].mbits = 1000;
  node.status = core::model::NodeStatus::ready;
  return node;
}

// One in five fails.
ClientStatus end_of(const core::AllocId& batch) {
  return core::checksum(batch.text) % 5 == 0 ? ClientStatus::failed : ClientStatus::complete;
}

core::server::RegisterJob registration_of(core::model::Job job) {
  return {.job = std::move(job), .enforce_index = false, .job_modify_index = {}, .preserve_counts = false};
}

// What a node that was asked to fetch the job's newest version has not reported yet.
std::optional<core::model::Prefetched> prefetch(const core::model::Allocation& alloc,
                                                const core::model::StateView& view) {
  const auto job = view.job(alloc.job_key());
  if (!job || alloc.terminal() || !alloc.desired_transition.prefetch.value_or(false)) return std::nullopt;
  const core::model::Prefetched done{job->job_modify_index.value, cannot_be_fetched(*job) ? "404" : ""};
  return core::model::prefetched_of(alloc.task_states.unpack()) == done ? std::nullopt : std::optional(done);
}

core::server::Query a_job() { return {core::server::GetJob{job_id(Kind::batch).text}}; }

}  // namespace

Workload::Workload(World& world, Ledger& ledger, Cluster& cluster, const Options& options)
    : world_(world), ledger_(ledger), cluster_(cluster), options_(options), rng_(world.rng().fork()) {}

void Workload::start() {
  for (std::size_t i = 0; i < options_.clients; ++i)
    world_.after(rng_.jitter(i < options_.late_clients ? kLateMost : kClientPause), [this, i] { client(i); });
  for (std::size_t i = 0; i < options_.residents; ++i)
    world_.after(kClientPause, [this, i] { insist(registration_of(resident_job(i))); });
  world_.after(options_.user_pause, [this] { user(); });
  world_.after(kReaderPause, [this] { reader(); });
  world_.after(kOperatorPause, [this] { steer_deployments(); });
}

void Workload::submit(core::server::Command command, Told told) {
  // Sometimes a server that only believes that it leads.
  auto* const leads = rng_.chance(300) ? cluster_.claimant() : nullptr;
  if (auto* node = leads != nullptr ? leads : cluster_.any())
    node->submit(std::move(command), [told = std::move(told)](const core::Result<Answer>& answer) {
      if (answer.ok()) told(*answer);
    });
}

void Workload::user() {
  if (!users_) return;
  const auto job = static_cast<Kind>(rng_.below(options_.jobs));
  if (job == Kind::parameterized && rng_.chance(600))
    submit(core::server::DispatchJob{.job = {"default", job_id(job)}, .dispatch = {}}, [](const Answer&) {});
  else if (rng_.chance(200) && !is_never_stopped(job))
    stop_job(job);
  else if (rng_.chance(30))
    drain(rng_.below(options_.clients));
  else
    register_job(job);
  world_.after(rng_.jitter(options_.user_pause), [this] { user(); });
}

void Workload::reader() {
  if (!users_) return;
  auto* const leads = rng_.chance(400) ? cluster_.claimant() : nullptr;
  if (auto* node = leads != nullptr ? leads : cluster_.any())
    node->ask(a_job(), [this, id = node->id(), floor = ledger_.read_floor()](const auto& found) {
      if (found.ok()) ledger_.on_read(id, floor, found->state);
    });
  world_.after(rng_.jitter(kReaderPause), [this] { reader(); });
}

// Pauses, fails, resumes and promotes deployments; after calm() only what lets them go on.
void Workload::steer_deployments() {
  using Verb = core::server::DeploymentVerb;
  world_.after(rng_.jitter(kOperatorPause), [this] { steer_deployments(); });
  const auto* server = cluster_.any();
  if (!server) return;
  std::vector<core::server::ChangeDeployment> changes;
  server->server().view()->each_deployment([&](const core::model::DeploymentPtr& deployment) {
    if (!deployment->active()) return;
    const auto change = [&](Verb verb) { changes.push_back({deployment->id, verb, {}}); };
    if (deployment->status == core::model::DeploymentStatus::paused)
      change(Verb::resume);
    else if (users_ && rng_.chance(100))
      change(rng_.chance(500) ? Verb::pause : Verb::fail);
    else if (deployment->job_id == job_id(Kind::promoted_by_hand))
      change(Verb::promote);
  });
  for (auto& change : changes) submit(std::move(change), [](const Answer&) {});
}

void Workload::register_job(Kind kind) {
  auto command = registration_of(draw_job(kind, rng_));
  const auto id = command.job.id;
  // As `job revert -now`.
  command.stable = kind == Kind::canary && command.job.groups[0].count == 2 && !is_broken(command.job);
  submit(std::move(command), [this, id, kind](const Answer& answer) {
    known_jobs_[id].note(answer.index, false);
    if (users_ && rng_.chance(200))
      fail_one_of(id);
    else if (users_ && may_be_purged(kind) && rng_.chance(50))
      renew_job(kind);
  });
}

// Right after a registration, purge and new job race with the plan for the old one. Versions begin at 0
// again.
void Workload::renew_job(Kind kind) {
  auto& known = known_jobs_[job_id(kind)];
  ++known.purges_unanswered;
  submit(core::server::DeregisterJob{.job = {"default", job_id(kind)}, .purge = true},
         [&known](const Answer& answer) {
           --known.purges_unanswered;
           known.purged = std::max(known.purged, answer.index);
         });
  register_job(kind);
}

// Right after a registration, the report races with the plan that updates the allocation.
void Workload::fail_one_of(const core::JobId& job) {
  const auto* server = cluster_.any();
  if (!server) return;
  const auto view = server->server().view();
  for (const auto& alloc : view->allocs_of({"default", job})) {
    const auto node = view->node(alloc->node_id);
    if (!node || alloc->terminal() || alloc->job->type != core::model::JobType::service) continue;
    core::server::UpdateAllocs update{.node = node->id, .secret_id = node->secret_id, .allocs = {}};
    update.allocs.push_back({.id = alloc->id,
                             .client_status = ClientStatus::failed,
                             .client_description = Ledger::report_name(++reports_),
                             .task_states = {}});
    return submit(std::move(update), [](const Answer&) {});
  }
}

void Workload::stop_job(Kind kind) {
  const auto id = job_id(kind);
  submit(core::server::DeregisterJob{.job = {"default", id}, .purge = false},
         [this, id](const Answer& answer) {
           if (const auto it = known_jobs_.find(id); it != known_jobs_.end())
             it->second.note(answer.index, true);
         });
}

// Drains the node for a while, then makes it eligible again.
void Workload::drain(std::size_t number) {
  const core::NodeId id{uuid("aaaaaaaa", number)};
  core::model::DrainStrategy strategy;
  strategy.deadline = std::chrono::seconds(rng_.between(1, 10));
  submit(core::server::DrainNode{.node = id, .drain = strategy, .mark_eligible = false},
         [](const Answer&) {});
  // If the node stayed ineligible, evaluations could wait for ever.
  world_.after(rng_.jitter(10s), [this, id] {
    insist(core::server::DrainNode{.node = id, .drain = std::nullopt, .mark_eligible = true});
  });
}

void Workload::end_drains() {
  for (std::size_t i = 0; i < options_.clients; ++i)
    insist(core::server::DrainNode{
        .node = core::NodeId{uuid("aaaaaaaa", i)}, .drain = std::nullopt, .mark_eligible = true});
}

void Workload::insist(const core::server::Command& command) {
  auto done = std::make_shared<bool>(false);
  submit(command, [done](const Answer&) { *done = true; });
  world_.after(1s, [this, command, done] {
    if (!*done) insist(command);
  });
}

void Workload::client(std::size_t number) {
  beat(number);
  const bool silent = users_ && rng_.chance(30);
  const auto pause = kClientPause / 2 + rng_.jitter(silent ? kSilenceMost : kClientPause);
  world_.after(pause, [this, number] { client(number); });
}

void Workload::beat(std::size_t number) {
  const auto* server = cluster_.any();
  if (!server) return;
  auto self = node_of(number, options_.node_cpu);
  const auto view = server->server().view();
  auto& seen = seen_[self.id];
  if (view->index() < seen) return;  // this server's state is older than the client's: try another next time
  seen = view->index();
  // More often with slow loads, so that a restarted server finds changes of nodes that its database lacks.
  const std::uint32_t registers = options_.faults.load > core::Duration::zero() ? 200 : 20;
  if (!view->node(self.id) || (users_ && rng_.chance(registers))) {
    self.meta = core::model::StringMap({{"unique.report", Ledger::report_name(++reports_)}});
    submit(core::server::RegisterNode{self},
           [this, id = self.id](const Answer&) { known_nodes_.insert(id); });
  } else {
    core::server::UpdateNodeStatus heartbeat{.node = self.id, .secret_id = self.secret_id};
    heartbeat.settled = core::model::Epochs::of(*view).current();
    submit(std::move(heartbeat), [](const Answer&) {});
    report(self, *view);
  }
}

// Simulates the allocations: pending ones start running when the servers let them, stopped ones take a while
// to end, batch allocations end after a while, some of them as failed, and now and then a service fails.
void Workload::report(const core::model::Node& self, const core::model::StateView& view) {
  core::server::UpdateAllocs update{.node = self.id, .secret_id = self.secret_id, .allocs = {}};
  const auto name = Ledger::report_name(++reports_);
  const auto waits = core::server::AssignmentStream({.node = self.id, .secret_id = {}}).next(view, "")->waits;
  for (const auto& alloc : view.allocs_on(self.id)) {
    if (alloc->client_terminal() || waits.contains(alloc->id)) continue;
    if (alloc->server_terminal() && alloc->client_status == ClientStatus::running && users_ &&
        rng_.chance(500))
      continue;
    if (!alloc->server_terminal() && alloc->client_status == ClientStatus::pending)
      if (auto breach = check_start_order(*alloc, view); !breach.empty()) world_.fail(std::move(breach));
    auto next = alloc->client_status;
    if (alloc->server_terminal())
      next = ClientStatus::complete;
    else if (next == ClientStatus::pending)
      next = ClientStatus::running;
    else if (alloc->job->ends() && rng_.chance(300))
      next = end_of(alloc->id);
    else if (alloc->job->type == core::model::JobType::service && users_ && rng_.chance(10))
      next = ClientStatus::failed;
    // A client that reports an end again, because it has not seen its report arrive, says the same.
    if (next == ClientStatus::complete || next == ClientStatus::failed)
      next = ends_.try_emplace(alloc->id, next).first->second;
    const bool judged = next == ClientStatus::running && alloc->client_status == next &&
                        (!alloc->deployment_id->empty() || core::model::is_replacement(*alloc)) &&
                        !alloc->health.healthy;
    const auto fetched = prefetch(*alloc, view);
    if (next == alloc->client_status && !judged && !fetched) continue;
    update.allocs.push_back(
        {.id = alloc->id, .client_status = next, .client_description = name, .task_states = {}});
    if (fetched) update.allocs.back().task_states["t"].prefetched = fetched;
    if (judged) update.allocs.back().health.healthy = !is_broken(*alloc->job);
  }
  if (!update.allocs.empty()) submit(std::move(update), [](const Answer&) {});
}

}  // namespace sim
