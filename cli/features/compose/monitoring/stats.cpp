// SPDX-License-Identifier: MPL-2.0
// `compose stats`: what each container uses now, in the columns of `docker stats`.

#include <array>
#include <format>

#include "cli/common/progress.h"
#include "cli/common/usage.h"
#include "cli/features/compose/commands.h"
#include "cli/features/compose/monitoring/containers.h"
#include "cli/features/compose/ps.h"
#include "core/usage/processes.h"

namespace cli::compose {
namespace {

using CountersByTask = std::map<std::string, core::usage::TaskCounters>;

// One row, with Docker's names. Its defaults stand for figures that are not known.
struct ContainerStats {
  std::string id = {}, name = {};
  std::string cpu = "--", memory = "-- / --", memory_share = "--", network = "--", disks = "--",
              threads = "--";
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("BlockIO", &ContainerStats::disks);
    visit("CPUPerc", &ContainerStats::cpu);
    visit("Container", &ContainerStats::id);
    visit("ID", &ContainerStats::id);
    visit("MemPerc", &ContainerStats::memory_share);
    visit("MemUsage", &ContainerStats::memory);
    visit("Name", &ContainerStats::name);
    visit("NetIO", &ContainerStats::network);
    visit("PIDs", &ContainerStats::threads);
  }
  Row cells() const { return {id, name, cpu, memory, memory_share, network, disks, threads}; }
};

struct MemoryOption {
  std::int64_t limit_mb = 0;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("memory_hard_limit", &MemoryOption::limit_mb);
  }
};

// As Docker prints sizes: "1.203MiB" of memory, and "12.3kB" of input and output.
std::string docker_size(std::uint64_t bytes, bool binary) {
  constexpr std::array kBinary{"B", "KiB", "MiB", "GiB", "TiB", "PiB"},
      kDecimal{"B", "kB", "MB", "GB", "TB", "PB"};
  const double step = binary ? 1024 : 1000;
  auto value = static_cast<double>(bytes);
  std::size_t unit = 0;
  for (; value >= step - 0.5 && unit + 1 < kBinary.size(); ++unit) value /= step;
  return std::format("{:.{}g}{}", value, binary ? 4 : 3, binary ? kBinary[unit] : kDecimal[unit]);
}

std::string in_and_out(std::uint64_t in, std::uint64_t out) {
  return docker_size(in, false) + " / " + docker_size(out, false);
}

// `limit` is 0 if the container has none. `counters` is null if the node has not sent them.
void add_figures(const TaskUsage& usage, const core::usage::TaskCounters* counters, std::uint64_t limit,
                 ContainerStats& out) {
  // The kernel frees the cache of files before it kills for memory.
  const auto used =
      std::max(usage.memory.rss, usage.memory.usage - std::min(usage.memory.usage, usage.memory.cache));
  if (limit == 0 && counters != nullptr) limit = counters->node_memory_bytes;
  out.cpu = std::format("{:.2f}%", usage.cpu.percent);
  out.memory = docker_size(used, true) + " / " + (limit > 0 ? docker_size(limit, true) : "--");
  if (limit > 0)
    out.memory_share = std::format("{:.2f}%", 100 * static_cast<double>(used) / static_cast<double>(limit));
  if (counters == nullptr || counters->threads == 0) return;
  out.network = in_and_out(counters->received_bytes, counters->sent_bytes);
  out.disks = in_and_out(counters->read_bytes, counters->written_bytes);
  out.threads = std::to_string(counters->threads);
}

class StatsPrinter {
 public:
  StatsPrinter(const Call& call, const Stack& stack) : call_(call), stack_(stack) {}

  // Returns whether the command is done.
  core::Result<bool> measure() {
    TRY(const auto containers, watched_containers(call_, stack_, call_.has("all")));
    const bool once = call_.has("no-stream");
    if (containers.empty() && once && is_table() && explain_no_containers(call_, stack_)) return true;
    const auto usages = ask_nodes<AllocUsage>(call_, containers, "stats");
    // A node's first answer has the use of processors since it was last asked, or since the start.
    if (!std::exchange(has_baseline_, true) && !containers.empty()) return false;
    const auto counters = ask_nodes<CountersByTask>(call_, containers, "counters");
    std::vector<ContainerStats> rows;
    std::vector<std::string> missing;
    for (std::size_t i = 0; i < containers.size(); ++i) {
      const auto& one = containers[i];
      auto& row = rows.emplace_back(
          ContainerStats{shown_id(one.alloc.id.text, call_.has("no-trunc")), container_name(stack_, one)});
      if (one.state() != Container::State::running)
        row = {row.id, row.name, "0.00%", "0B / 0B", "0.00%", "0B / 0B", "0B / 0B", "0"};
      else if (!usages[i].ok())
        missing.push_back("No figures of " + row.name + " from node " + one.alloc.node_name + ": " +
                          usages[i].error().detail);
      else if (const auto task = usages[i]->tasks.find(one.service); task != usages[i]->tasks.end())
        add_figures(
            task->second.usage,
            counters[i].ok() && counters[i]->contains(one.service) ? &counters[i]->at(one.service) : nullptr,
            memory_limit(one), row);
    }
    TRY(const auto text, text_of(rows));
    constexpr std::string_view kClearScreen = "\x1b[H\x1b[2J";
    const bool redraws = call_.on_terminal() && !once && call_.text("format") != "json";
    const bool is_read = call_.context.ui.raw(std::string(redraws ? kClearScreen : "") + text);
    for (const auto& line : missing) call_.err(line);
    incomplete_ = !missing.empty();
    return once || !is_read;
  }
  bool incomplete() const { return incomplete_; }

 private:
  bool is_table() const { return call_.text("format").empty() || call_.text("format") == "table"; }

  // In bytes; 0: none. The allocation's own version of the job counts, and another limit would replace it.
  std::uint64_t memory_limit(const Container& container) {
    const auto key = container.alloc.id.text + "/" + container.service;
    if (const auto known = limits_.find(key); known != limits_.end()) return known->second;
    auto job = stack_.job.value_or(core::model::Job());
    if (container.alloc.job_id != job.id || container.alloc.job_version != job.version) {
      const auto reply = call_.api.get("/v1/allocation/" + path_id(container.alloc.id.text));
      const auto found = reply.ok() ? reply->body.root().find("Job") : core::json::Value::Found{};
      job = {};
      if (!found.present || !decode_shown(found.value, job).ok()) return 0;
    }
    auto& limit = limits_[key];
    if (const auto* group = job.group(container.alloc.task_group))
      for (const auto& task : group->tasks)
        if (const auto option = core::from_json<MemoryOption>(core::to_json(task.config));
            task.name == container.service && option.ok() && option->limit_mb > 0)
          limit = static_cast<std::uint64_t>(option->limit_mb) * core::limits::kMiB;
    return limit;
  }

  core::Result<std::string> text_of(const std::vector<ContainerStats>& all) const {
    const ContainerStats headings{"CONTAINER ID", "NAME",    "CPU %",     "MEM USAGE / LIMIT",
                                  "MEM %",        "NET I/O", "BLOCK I/O", "PIDS"};
    std::vector<Row> rows{headings.cells()};
    std::vector<std::string> objects;
    std::string lines;
    for (const auto& one : all) {
      rows.push_back(one.cells());
      lines += objects.emplace_back(core::to_json(one)) + "\n";
    }
    if (is_table()) return call_.table(std::move(rows), {"CONTAINER ID", "BLOCK I/O"}) + "\n";
    if (call_.text("format") == "json") return lines;
    return templated_lines(call_.text("format"), core::to_json(headings), std::move(objects));
  }

  const Call& call_;
  const Stack& stack_;
  std::map<std::string, std::uint64_t> limits_;
  bool has_baseline_ = false, incomplete_ = false;
};

core::Result<int> show_stats(Call& call) {
  TRY(const auto stack, find_stack(call));
  TRY(check_services(stack, call.words));
  StatsPrinter printer(call, stack);
  TRY(poll_progress(std::chrono::seconds(1), [&] { return printer.measure(); }));
  return printer.incomplete() ? 2 : 0;
}

}  // namespace

Command stats_command() {
  return {{"compose stats",
           "Shows what a project's containers use, each second",
           {"[service...]"},
           with_project_flags({flag("all", "Short: -a. Also list containers that do not run."),
                               option("format", "format", "table (the default), json or a Go template."),
                               flag("no-stream", "Print once; exit code 2 if a node did not respond."),
                               flag("no-trunc", "Show whole ids.")})},
          show_stats};
}

}  // namespace cli::compose
