// SPDX-License-Identifier: MPL-2.0
#include "agent/client/usage/node_watch.h"

#include <algorithm>
#include <utility>

#include "agent/client/disk_survey.h"
#include "agent/client/feature_table.h"
#include "agent/client/networks/firewall.h"
#include "agent/client/paths/beneath.h"
#include "agent/client/usage/forecast_file.h"
#include "agent/client/usage/host_use.h"
#include "agent/metrics/disk_space.h"
#include "core/model/job/containers.h"

namespace agent::client {
namespace {

using core::model::ConditionKind;

core::usage::Series series_of(const core::model::Allocation& alloc, const std::string& task) {
  core::usage::Series out{alloc.id.text,
                          task,
                          alloc.ns,
                          alloc.job_id.text,
                          alloc.job->parent_id,
                          alloc.task_group,
                          alloc.name,
                          alloc.create_index.value};
  if (const auto own = alloc.task_resources->find(task); own != alloc.task_resources->end())
    out.reserved = {own->second.cpu, own->second.memory_mb, own->second.memory_max_mb, own->second.cores};
  if (const auto* spec = core::client::task_of(alloc, task);
      spec != nullptr && out.reserved.memory_max_mb == 0)
    out.reserved.memory_max_mb = core::model::memory_hard_limit_mb(spec->config);
  if (const auto held = alloc.held->find(task); held != alloc.held->end() && held->second.cpu > 0)
    out.reserved.cpu = held->second.cpu;
  return out;
}

std::uint64_t run_of(const core::model::TaskState& state) {
  return static_cast<std::uint64_t>(state.started_at.at.ns) + state.restarts;
}

bool ended_for_memory(const core::model::TaskState& state) {
  for (auto event = state.events.rbegin(); event != state.events.rend(); ++event)
    if (const auto said = event->details.find("oom_killed"); said != event->details.end())
      return said->second == "true" && event->time >= state.started_at.at;
  return false;
}

std::int64_t memory_limit_mb(const core::model::Allocation& alloc, const std::string& task) {
  const auto* spec = core::client::task_of(alloc, task);
  if (spec == nullptr || spec->driver == "raw_exec") return 0;
  const auto size = series_of(alloc, task).reserved;
  return size.memory_max_mb != 0 ? size.memory_max_mb : size.memory_mb;
}

std::vector<std::string> watched_directories(const config::Client& config) {
  return {config.alloc_dir, config.state_dir};
}

// By tasks: host volumes, and where an engine has its images and containers.
std::vector<std::string> written_directories(const core::model::Node& node) {
  std::vector<std::string> out;
  for (const auto& [name, volume] : node.host_volumes)
    if (!volume.read_only) out.push_back(volume.path);
  for (const char* name : {"driver.docker.root_dir", "driver.podman.root_dir"})
    if (const auto path = node.attributes.find(name)) out.emplace_back(*path);
  return out;
}

std::vector<core::watch::DiskSpace> with_volumes(std::vector<core::watch::DiskSpace> disks,
                                                 std::vector<std::string> volumes) {
  for (auto& disk : disks_of_volumes(std::move(volumes))) disks.push_back(std::move(disk));
  return disks;
}

bool needs_open_ports(const core::model::Allocation& alloc) {
  bool needs = false;
  each_table([&](const FeatureTable& table) {
    needs = needs || (table.needs_open_ports != nullptr && table.needs_open_ports(alloc));
  });
  return needs;
}

}  // namespace

core::model::Conditions first_conditions(const config::Client& config, const core::model::Node& node) {
  return core::watch::disk_conditions(
      with_volumes(metrics::disk_space(watched_directories(config)), written_directories(node)));
}

struct NodeWatch::Run {
  core::model::AllocPtr alloc;
  std::string task;
  std::uint64_t run = 0;
  ReadUse read;
  std::optional<TaskUse> use = {};
};

struct NodeWatch::Round {
  std::vector<Run> runs;
  std::optional<HostTotals> host = {};
  std::vector<core::watch::DiskSpace> disks = {};
  bool own_disk_full = false;
};

NodeWatch::NodeWatch(net::uv::Loop& loop, NodeDriver& driver, const config::Client& config,
                     core::Logger logger)
    : loop_(loop),
      driver_(driver),
      state_dir_(config.state_dir),
      directories_(watched_directories(config)),
      began_(loop.wall()),
      flushed_at_(loop.now()),
      machine_(driver.node().conditions),
      closed_ports_(std::make_shared<ClosedPortReader>()),
      recorder_(core::model::core_mhz(driver.node())),
      log_(loop, config.state_dir, std::move(logger)),
      reader_(loop, {.name = "usage"}),
      firewall_reader_(loop, {.name = "input-filter"}),
      surveyor_(loop, {.name = "disk-survey"}),
      timer_(loop, [this] { read(); }) {
  driver_.follow_tasks(lifetime_.guard([this](const core::client::TaskTransition& transition) {
    if (transition.kind == core::client::TaskTransition::Kind::exited) on_exit(transition);
  }));
  saved_forecast_ = load_forecast(state_dir_);
  if (saved_forecast_) disk_cause_.resume(*saved_forecast_, loop.now());
  timer_.arm(loop.now());
}

NodeWatch::~NodeWatch() { flush(); }

std::optional<core::model::TaskState> NodeWatch::state_of(const core::client::TaskId& task) const {
  std::optional<core::model::TaskState> found;
  if (const auto* runner = driver_.runner(task.alloc))
    runner->each_task([&](const std::string& name, const core::model::TaskState& state) {
      if (name == task.task) found = state;
    });
  return found;
}

void NodeWatch::read() {
  Round round;
  for (const auto& [id, runner] : driver_.runners()) {
    const auto readers = driver_.use(id);
    runner.each_task([&, &runner = runner](const std::string& task, const core::model::TaskState& state) {
      if (const auto reader = readers.find(task); reader != readers.end())
        round.runs.push_back({runner.alloc(), task, run_of(state), reader->second});
    });
  }
  const auto submitted = reader_.submit(
      [round = std::move(round), directories = directories_,
       volumes = written_directories(driver_.node())]() mutable -> core::Result<Round> {
        for (auto& run : round.runs)
          if (auto use = run.read(); use.ok()) run.use = std::move(*use);
        if (const auto host = host_totals(); host.ok()) round.host = *host;
        auto own = metrics::disk_space(directories);
        round.own_disk_full = std::ranges::any_of(core::watch::disk_conditions(own), [](const auto& one) {
          return one.kind == ConditionKind::disk_full && one.severe;
        });
        round.disks = with_volumes(std::move(own), std::move(volumes));
        return std::move(round);
      },
      lifetime_.guard([this](const core::Result<Round>& done) { take(done.value()); }));
  ASSERT(submitted.ok());  // one round at a time
}

void NodeWatch::take(const Round& round) {
  const auto now = loop_.now();
  const auto wall = loop_.wall();
  std::vector<core::client::TaskReading> readings;
  for (const auto& [alloc, task, run, reader, use] : round.runs) {
    const auto state = state_of({alloc->id, task});
    // The run may have ended while it was read.
    if (!use || !state || state->state != core::model::TaskStatus::running || run_of(*state) != run) continue;
    const bool adopted = state->started_at.at < began_;
    const auto age = std::clamp<core::Duration>(wall - state->started_at.at, {}, std::chrono::minutes(1));
    recorder_.add(series_of(*alloc, task),
                  {run, adopted ? std::nullopt : std::optional(age), use->cpu_user_ns + use->cpu_system_ns,
                   use->throttled_ns, use->oom_kills, use->rss_bytes},
                  now, wall);
    readings.push_back({{alloc->id, task},
                        run,
                        adopted,
                        alloc->job->ends(),
                        memory_limit_mb(*alloc, task),
                        use->throttled_ns,
                        use->oom_kills,
                        use->stopped,
                        state->conditions});
  }
  if (round.host)
    recorder_.add({}, {.cpu_ns = round.host->cpu_ns, .memory_bytes = round.host->memory_bytes}, now, wall);
  for (auto& change : tasks_.advance(readings, now)) driver_.tell(std::move(change));
  own_disk_full_ = round.own_disk_full;
  if (machine_.on_disks(round.disks, now)) publish();
  const auto* shortage = core::model::find_condition(machine_.conditions(), ConditionKind::disk_full);
  if (const auto directory = disk_cause_.on_disks(round.disks, shortage, now, wall))
    survey(*directory, round);
  driver_.change_node([this](core::model::Node& node) {
    const bool changed =
        core::model::set_condition(node.conditions, ConditionKind::disk_full, disk_cause_.condition());
    return disk_cause_.report().put_into(node) || changed;
  });
  keep_forecast();
  watch_network();
  if (now - flushed_at_ >= core::usage::kTiers.front().interval) flush();
  timer_.arm(tasks_.next_deadline());
}

// If the write fails, as on a full disk, the next run only has to find the trend again.
void NodeWatch::keep_forecast() {
  const auto forecast = disk_cause_.forecast();
  if (std::exchange(saved_forecast_, forecast) == forecast) return;
  surveyor_.submit([directory = state_dir_, forecast] { return save_forecast(directory, forecast); },
                   net::uv::Done<core::Unit>([](const core::Status&) {}));
}

void NodeWatch::survey(const std::string& directory, const Round& round) {
  SurveyRequest request{directory, driver_.alloc_root(), state_dir_};
  for (const auto& [name, volume] : driver_.node().host_volumes)
    if (!volume.read_only) request.volumes[name] = volume.path;
  for (const auto& [id, runner] : driver_.runners()) {
    auto& one = request.allocs.emplace_back(SurveyRequest::Allocation{runner.alloc(), runner.done()});
    for (const auto& run : round.runs)
      if (run.alloc->id == id && run.use && !run.use->pids.empty())
        one.processes[run.task] = run.use->pids.begin()->first;
  }
  surveyor_.submit([request = std::move(
                        request)]() -> core::Result<core::watch::DiskSurvey> { return survey_disk(request); },
                   lifetime_.guard([this](const core::Result<core::watch::DiskSurvey>& found) {
                     disk_cause_.on_survey(found.ok() ? *found : core::watch::DiskSurvey(), loop_.now());
                   }));
}

void NodeWatch::watch_network() {
  using Closed = core::watch::NetworkWatch::Closed;
  std::set<std::int64_t> ports;
  for (const auto& [id, runner] : driver_.runners()) {
    const auto& alloc = *runner.alloc();
    if (runner.done() || !needs_open_ports(alloc)) continue;
    for (const auto& network : alloc.shared->networks)
      for (const auto& port : network.reserved_ports) ports.insert(port.value);
  }
  if (network_.wants_firewall(ports, loop_.now()))
    firewall_reader_.submit(
        [reader = closed_ports_, ports]() -> core::Result<Closed> { return reader->read(ports); },
        lifetime_.guard([this](const core::Result<Closed>& closed) {
          network_.on_firewall(closed.ok() ? *closed : Closed(), loop_.now());
        }));
  driver_.change_node(
      [this](core::model::Node& node) { return network_.update(node.conditions, loop_.now()); });
}

void NodeWatch::on_exit(const core::client::TaskTransition& exit) {
  const auto state = state_of(exit.task);
  recorder_.end(series_of(*exit.alloc, exit.task.task), state && ended_for_memory(*state), loop_.wall());
}

void NodeWatch::hear(const core::client::ServersSay& servers) {
  if (servers.clock_lead && machine_.on_clock(-*servers.clock_lead, loop_.now())) publish();
}

// Deferred, since it may be called from within the link to the servers.
void NodeWatch::publish() {
  loop_.defer(lifetime_.guard([this] {
    driver_.change_node([this](core::model::Node& node) {
      bool changed = false;
      for (const auto kind : {ConditionKind::inodes_full, ConditionKind::clock_wrong}) {
        const auto* found = core::model::find_condition(machine_.conditions(), kind);
        changed |= core::model::set_condition(node.conditions, kind,
                                              found != nullptr ? std::optional(*found) : std::nullopt);
      }
      return changed;
    });
  }));
}

// The last bytes of the disk are left to the client's own records.
void NodeWatch::flush() {
  flushed_at_ = loop_.now();
  auto samples = recorder_.take();
  auto routes = std::exchange(routes_, {});
  if (!own_disk_full_) log_.write(std::move(samples), std::move(routes));
}

void NodeWatch::record(const core::usage::RouteSample& sample) {
  const auto time = core::usage::interval_of(loop_.wall(), core::usage::kTiers.front().interval);
  // The proxy's metrics leave out an answer that breaks off, so a sample may have those and no request.
  if (const auto& traffic = sample.traffic; traffic.requests + traffic.broken > 0)
    merge_route(routes_, {sample.route, {}, {{{time}, traffic}}});
}

core::model::Amount NodeWatch::allocated() const {
  core::model::Amount all;
  for (const auto& [id, runner] : driver_.runners())
    if (!runner.done())
      for (const auto& [task, resources] : *runner.alloc()->task_resources)
        all += {.cpu = series_of(*runner.alloc(), task).reserved.cpu, .memory_mb = resources.memory_mb};
  return all;
}

std::size_t NodeWatch::awaiting_servers() const {
  if (driver_.heard_at()) return 0;
  return static_cast<std::size_t>(std::ranges::count_if(driver_.runners(), [](const auto& one) {
    bool runs = false;
    one.second.each_task([&](const std::string&, const core::model::TaskState& state) {
      runs = runs || state.state == core::model::TaskStatus::running;
    });
    return !runs && !one.second.done();
  }));
}

void NodeWatch::ask(core::usage::Question question, net::uv::Done<core::usage::Report> done) {
  flush();
  for (const auto& [id, runner] : driver_.runners())
    runner.each_task([&, &id = id](const std::string& task, const core::model::TaskState& state) {
      if (state.state == core::model::TaskStatus::running) question.running.emplace(id.text, task);
    });
  log_.read(std::move(question), std::move(done));
}

}  // namespace agent::client
