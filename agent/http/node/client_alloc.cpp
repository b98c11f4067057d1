// SPDX-License-Identifier: MPL-2.0
// /v1/client/allocation: resource use of an allocation's tasks, and actions on them on their node.
#include <algorithm>
#include <charconv>

#include "agent/client/drivers/signals.h"
#include "agent/client/usage/node_watch.h"
#include "agent/http/node/client_snapshot.h"
#include "agent/http/other_node.h"
#include "agent/http/own_node.h"
#include "agent/http/request_body.h"
#include "agent/http/routes.h"
#include "core/base/fields.h"
#include "core/base/json_members.h"

namespace agent::http {
namespace {

using core::JsonMembers;
using core::model::AllocPtr;
using core::model::TaskState;
using core::model::TaskStatus;
namespace json = core::json;

constexpr std::string_view kNoIndex = R"({"Index":0})";

// ---- resource use --------------------------------------------------------------------------------

struct CpuStats {
  double system_mode = 0, user_mode = 0, total_ticks = 0;
  std::uint64_t throttled_periods = 0, throttled_time = 0;
  double percent = 0;
  std::vector<std::string> measured;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("SystemMode", &CpuStats::system_mode);
    visit("UserMode", &CpuStats::user_mode);
    visit("TotalTicks", &CpuStats::total_ticks);
    visit("ThrottledPeriods", &CpuStats::throttled_periods);
    visit("ThrottledTime", &CpuStats::throttled_time);
    visit("Percent", &CpuStats::percent);
    visit("Measured", &CpuStats::measured);
  }
};

struct MemoryStats {
  std::uint64_t rss = 0, cache = 0, swap = 0, usage = 0, max_usage = 0, kernel_usage = 0,
                kernel_max_usage = 0;
  std::vector<std::string> measured;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("RSS", &MemoryStats::rss);
    visit("Cache", &MemoryStats::cache);
    visit("Swap", &MemoryStats::swap);
    visit("Usage", &MemoryStats::usage);
    visit("MaxUsage", &MemoryStats::max_usage);
    visit("KernelUsage", &MemoryStats::kernel_usage);
    visit("KernelMaxUsage", &MemoryStats::kernel_max_usage);
    visit("Measured", &MemoryStats::measured);
  }
};

struct ResourceUsage {
  CpuStats cpu;
  MemoryStats memory;
  std::vector<std::string> devices;  // always empty
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("CpuStats", &ResourceUsage::cpu);
    visit("MemoryStats", &ResourceUsage::memory);
    visit("DeviceStats", &ResourceUsage::devices);
  }
};

struct TaskUsage {
  ResourceUsage usage;
  std::int64_t timestamp = 0;
  std::map<std::string, ResourceUsage> pids;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ResourceUsage", &TaskUsage::usage);
    visit("Timestamp", &TaskUsage::timestamp);
    visit("Pids", &TaskUsage::pids);
  }
};

double mhz_of_core(const core::model::Node& node) {
  const auto text = node.attributes.find("cpu.frequency").value_or("");
  std::int64_t mhz = 0;
  std::from_chars(text.data(), text.data() + text.size(), mhz);
  return static_cast<double>(mhz);
}

ResourceUsage usage_of(const client::TaskUse& use, UseRates::Rates rates, double mhz) {
  ResourceUsage out;
  const double all = rates.user + rates.system;
  out.cpu = {.system_mode = 100 * rates.system,
             .user_mode = 100 * rates.user,
             .total_ticks = all * mhz,
             .throttled_periods = use.throttled_periods,
             .throttled_time = use.throttled_ns,
             .percent = 100 * all,
             .measured = {"System Mode", "User Mode", "Percent"}};
  out.memory = {.rss = use.rss_bytes,
                .cache = use.cache_bytes,
                .swap = use.swap_bytes,
                .usage = use.memory_bytes,
                .max_usage = use.memory_max_bytes,
                .kernel_usage = use.kernel_bytes,
                .kernel_max_usage = use.kernel_max_bytes,
                .measured = {"RSS"}};
  if (!use.by_cgroup) return out;
  out.cpu.measured = {"Throttled Periods", "Throttled Time", "Percent", "System Mode", "User Mode"};
  out.memory.measured = {"RSS", "Cache", "Swap", "Usage"};
  if (use.memory_max_bytes > 0) out.memory.measured.emplace_back("Max Usage");
  if (use.kernel_bytes > 0) out.memory.measured.emplace_back("Kernel Usage");
  if (use.kernel_max_bytes > 0) out.memory.measured.emplace_back("Kernel Max Usage");
  return out;
}

void add(ResourceUsage& sum, const ResourceUsage& one) {
  sum.cpu.system_mode += one.cpu.system_mode;
  sum.cpu.user_mode += one.cpu.user_mode;
  sum.cpu.total_ticks += one.cpu.total_ticks;
  sum.cpu.throttled_periods += one.cpu.throttled_periods;
  sum.cpu.throttled_time += one.cpu.throttled_time;
  sum.cpu.percent += one.cpu.percent;
  sum.cpu.measured = one.cpu.measured;
  sum.memory.rss += one.memory.rss;
  sum.memory.cache += one.memory.cache;
  sum.memory.swap += one.memory.swap;
  sum.memory.usage += one.memory.usage;
  sum.memory.max_usage += one.memory.max_usage;
  sum.memory.kernel_usage += one.memory.kernel_usage;
  sum.memory.kernel_max_usage += one.memory.kernel_max_usage;
  sum.memory.measured = one.memory.measured;
}

using Uses = std::map<std::string, client::TaskUse>;

// `wanted`: only that task, if it is not empty. A point has the time at which its interval ends.
void write_use_history(json::Writer& w, const core::usage::Report& history, std::string_view wanted) {
  w.key("History");
  JsonMembers tasks(w);
  for (const auto& task : history.tasks) {
    if (!wanted.empty() && task.task != wanted) continue;
    w.key(task.task);
    w.begin_array();
    for (const auto& [time, use] : task.points)
      JsonMembers(w)
          .add("Timestamp", std::min(time.at + history.step, history.to.at))
          .add("TotalTicks", use.cpu)
          .add("RSS", static_cast<std::uint64_t>(use.memory_mb * core::limits::kMiB));
    w.end_array();
  }
}

using UseHistory = std::optional<core::usage::Report>;

void answer_stats(const Call& call, OwnNode& own, const AllocPtr& alloc, const Uses& uses,
                  const UseHistory& history) {
  const auto mhz = mhz_of_core(own.node.node());
  const auto now = own.loop.wall();
  const auto states = own.node.task_states(alloc->id);
  ResourceUsage sum;
  json::Writer tasks;
  tasks.begin_object();
  for (const auto& [name, use] : uses) {
    const auto state = states.find(name);
    const auto age = state == states.end() ? core::Duration::zero()
                                           : core::Duration(now.ns - state->second.started_at.at.ns);
    const auto rates =
        own.rates.of({alloc->id, name}, {use.cpu_user_ns, use.cpu_system_ns}, age, own.loop.now());
    TaskUsage task{.usage = usage_of(use, rates, mhz), .timestamp = now.ns, .pids = {}};
    add(sum, task.usage);
    for (const auto& [pid, rss] : use.pids) {
      ResourceUsage process;
      process.memory.rss = rss;
      process.memory.measured = {"RSS"};
      task.pids.emplace(std::to_string(pid), std::move(process));
    }
    tasks.key(name);
    core::encode(tasks, task);
  }
  tasks.end_object();
  json::Writer w;
  w.begin_object();
  w.key("ResourceUsage");
  core::encode(w, sum);
  w.key("Tasks");
  w.raw(tasks.view());
  w.key("Timestamp");
  w.int64(now.ns);
  if (history) write_use_history(w, *history, call.request().query.get("task").value_or(""));
  w.end_object();
  call.ok(w.take());
}

void read_stats(const Call& call, OwnNode& own, const AllocPtr& alloc, UseHistory history) {
  const auto wanted = call.request().query.get("task").value_or("");
  auto tasks = own.node.use(alloc->id);
  if (!wanted.empty()) std::erase_if(tasks, [&](const auto& task) { return task.first != wanted; });
  const auto submitted = own.files.submit(
      [tasks = std::move(tasks)]() -> core::Result<Uses> {
        Uses uses;
        for (const auto& [name, read] : tasks)
          if (auto use = read(); use.ok()) uses.emplace(name, std::move(*use));
        return uses;
      },
      [call, &own, alloc, history = std::move(history)](const core::Result<Uses>& uses) {
        uses.ok() ? answer_stats(call, own, alloc, *uses, history) : call.fail(uses.error());
      });
  if (!submitted.ok()) call.fail(submitted.error());
}

// The present figures do not depend on the database.
void stats(const Call& call, OwnNode& own, const AllocPtr& alloc) {
  const auto history = bool_parameter(call.request(), "history", false);
  if (!history.ok()) return call.fail(400, history.error().detail);
  if (!*history || own.watch == nullptr) return read_stats(call, own, alloc, std::nullopt);
  const auto now = own.loop.wall();
  own.watch->ask({.range = core::usage::range_of(now + -std::chrono::hours(1), now), .alloc = alloc->id.text},
                 [call, &own, alloc](core::Result<core::usage::Report> past) {
                   read_stats(call, own, alloc, past.ok() ? std::move(*past) : core::usage::Report{});
                 });
}

// ---- checks --------------------------------------------------------------------------------------

void checks(const Call& call, OwnNode& own, const AllocPtr& alloc) {
  json::Writer w;
  w.begin_object();
  for (const auto& [id, result] : own.node.checks(alloc->id)) {
    w.key(id);
    w.begin_object();
    core::each_field(result, [&](std::string_view name, const auto& member) {
      using Member = std::remove_cvref_t<decltype(member)>;
      if (name == "StatusCode" || name == "Task")
        if (member == Member{}) return;  // a script has no code, a group's service no task
      w.key(name);
      core::encode(w, member);
    });
    w.end_object();
  }
  w.end_object();
  call.ok(w.take());
}

// ---- actions -------------------------------------------------------------------------------------

// A member of the body. Both the body and the member may be missing.
core::Result<std::string> word(const Call& call, const char* name, const Names& others = {}) {
  if (call.request().body.empty()) return std::string();
  TRY(const auto document, call.body());
  if (document.root().kind() != json::Kind::object)
    return core::Error{core::Errc::invalid, "expected an object"};
  auto known = others;
  known.emplace_back(name);
  TRY(check_names(call, document.root(), known));
  const auto found = document.root().find(name);
  if (!found.present || found.value.is_null()) return std::string();
  if (found.value.kind() != json::Kind::string)
    return core::Error{core::Errc::invalid, std::string(name) + ": expected a string"};
  return std::string(found.value.string());
}

// Errc::rejected unless the task (or with no name: some task) runs now.
core::Status check_runs(OwnNode& own, const core::AllocId& alloc, const std::string& task) {
  const auto states = own.node.task_states(alloc);
  if (!task.empty() && !states.contains(task))
    return core::Error{core::Errc::rejected, "Could not find task runner for task: " + task};
  const bool runs = std::any_of(states.begin(), states.end(), [&](const auto& item) {
    return (task.empty() || item.first == task) && item.second.state == TaskStatus::running;
  });
  if (!runs) return core::Error{core::Errc::rejected, "Task not running"};
  return core::ok_status();
}

struct RestartBody {
  std::string task;
  bool all = false;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("TaskName", &RestartBody::task);
    visit("AllTasks", &RestartBody::all);
  }
};

void restart(const Call& call, OwnNode& own, const AllocPtr& alloc) {
  RestartBody wish;
  if (!call.request().body.empty()) {
    auto body = body_as<RestartBody>(call);
    if (!body.ok()) return call.fail(body.error());
    wish = std::move(*body);
  }
  if (wish.all && !wish.task.empty()) return call.fail(400, "TaskName and AllTasks exclude each other");
  if (const auto runs = check_runs(own, alloc->id, wish.task); !runs.ok()) return call.fail(runs.error());
  auto by = call.origin();
  if (const auto first = passed_for(call.request()); first && net::uv::is_ip(*first)) by.address = *first;
  own.node.ask(
      core::client::RestartAsked{
          .alloc = alloc->id, .task = std::move(wish.task), .all = wish.all, .by = std::move(by)},
      [call] { call.ok(std::string(kNoIndex)); });
}

void signal(const Call& call, OwnNode& own, const AllocPtr& alloc) {
  auto task = word(call, "Task", {"Signal"});
  auto name = word(call, "Signal", {"Task"});
  if (!task.ok()) return call.fail(task.error());
  if (!name.ok()) return call.fail(name.error());
  if (!client::signal_number(*name)) return call.fail(500, "Signal " + *name + " is not supported");
  if (const auto runs = check_runs(own, alloc->id, *task); !runs.ok()) return call.fail(runs.error());
  own.node.ask(
      core::client::SignalAsked{.alloc = alloc->id, .task = std::move(*task), .signal = std::move(*name)},
      [call] { call.ok(std::string(kNoIndex)); });
}

void collect(const Call& call, OwnNode& own, const AllocPtr& alloc) {
  const auto states = own.node.task_states(alloc->id);
  const bool over = std::all_of(states.begin(), states.end(),
                                [](const auto& item) { return item.second.state == TaskStatus::dead; });
  if (!over) return call.fail(500, "No such allocation on client, or allocation not eligible for GC");
  own.node.collect(alloc->id, [call] { call.ok_empty({}); });
}

}  // namespace

void allocation_stats(const Call& call) { with_alloc(call, stats); }
void allocation_checks(const Call& call) { with_alloc(call, checks); }
void restart_tasks(const Call& call) { with_alloc(call, restart); }
void signal_tasks(const Call& call) { with_alloc(call, signal); }
void collect_allocation(const Call& call) { with_alloc(call, collect); }
void alloc_snapshot(const Call& call) {
  if (!refuse_collected_data(call)) with_alloc(call, client_snapshot);
}

}  // namespace agent::http
