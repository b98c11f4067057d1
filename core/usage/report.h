// SPDX-License-Identifier: MPL-2.0
// What tasks and nodes have used over a time, in the API's form. A node makes a report of its own database,
// and a server merges those of all nodes.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/base/fields.h"
#include "core/base/time.h"
#include "core/usage/traffic.h"

namespace core::usage {

// The use of one instance, or of several: then the means and peaks are those of a single instance.
struct Use {
  double seconds = 0;            // that were measured, added up over the instances
  double cpu = 0, cpu_peak = 0;  // MHz: the mean, and the highest mean of a stored interval
  double memory_mb = 0, memory_peak_mb = 0;
  double throttled_seconds = 0;
  std::uint64_t oom_kills = 0;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Seconds", &Use::seconds);
    visit("CPU", &Use::cpu);
    visit("CPUPeak", &Use::cpu_peak);
    visit("MemoryMB", &Use::memory_mb);
    visit("MemoryPeakMB", &Use::memory_peak_mb);
    visit("ThrottledSeconds", &Use::throttled_seconds);
    visit("OOMKills", &Use::oom_kills);
  }
  void add(const Use& other);
  // From 0 to 1.
  double throttled_share() const;
};

struct Point {
  Timestamp time;  // the beginning of its step
  Use use;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Time", &Point::time);
    visit("Use", &Point::use);
  }
};

struct Size {
  std::int64_t cpu = 0, memory_mb = 0, memory_max_mb = 0, cores = 0;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("CPU", &Size::cpu);
    visit("MemoryMB", &Size::memory_mb);
    visit("MemoryMaxMB", &Size::memory_max_mb);
    visit("Cores", &Size::cores);
  }
  friend bool operator==(const Size&, const Size&) = default;
};

// The use of those instances that have the newest reservation. Older ones say nothing about whether it fits.
struct Fit {
  Size reserved;
  std::uint64_t index = 0;  // the CreateIndex of the newest allocation
  Use use;
  double cpu_busy = 0;         // MHz that the busiest instance stayed within for 95 % of its time
  double longest_seconds = 0;  // for which one instance was measured
  std::uint64_t runs = 0;      // instances
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Reserved", &Fit::reserved);
    visit("Index", &Fit::index);
    visit("Use", &Fit::use);
    visit("CPUBusy", &Fit::cpu_busy);
    visit("LongestSeconds", &Fit::longest_seconds);
    visit("Runs", &Fit::runs);
  }
  void add(const Fit& other);
};

// Other values for a task's `resources` block.
struct Advice {
  std::int64_t cpu = 0, memory_mb = 0;  // 0: as it is
  std::vector<std::string> reasons = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("CPU", &Advice::cpu);
    visit("MemoryMB", &Advice::memory_mb);
    visit("Reasons", &Advice::reasons);
  }
};

struct InstanceUsage {
  std::string alloc, name, node;
  bool running = false;
  Use use;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("AllocID", &InstanceUsage::alloc);
    visit("Name", &InstanceUsage::name);
    visit("NodeName", &InstanceUsage::node);
    visit("Running", &InstanceUsage::running);
    visit("Use", &InstanceUsage::use);
  }
};

struct TaskUsage {
  std::string ns, job, group, task;  // the runs of a periodic or parameterized job count for that job
  std::uint64_t running = 0;         // instances
  Use use;
  Fit fit;
  std::optional<Advice> advice;
  std::vector<Point> points;  // oldest first; steps without a measurement are left out
  std::vector<InstanceUsage> instances;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Namespace", &TaskUsage::ns);
    visit("JobID", &TaskUsage::job);
    visit("TaskGroup", &TaskUsage::group);
    visit("Task", &TaskUsage::task);
    visit("Running", &TaskUsage::running);
    visit("Use", &TaskUsage::use);
    visit("Current", &TaskUsage::fit);
    visit("Advice", &TaskUsage::advice);
    visit("Points", &TaskUsage::points);
    visit("Instances", &TaskUsage::instances);
  }
};

// The use of a whole machine.
struct NodeUsage {
  std::string id, name;
  Size capacity, allocated;  // now
  Use use;
  std::vector<Point> points;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &NodeUsage::id);
    visit("Name", &NodeUsage::name);
    visit("Capacity", &NodeUsage::capacity);
    visit("Allocated", &NodeUsage::allocated);
    visit("Use", &NodeUsage::use);
    visit("Points", &NodeUsage::points);
  }
};

struct SilentNode {
  std::string id, name, reason;  // the first two are empty if the token may not see the node
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &SilentNode::id);
    visit("Name", &SilentNode::name);
    visit("Reason", &SilentNode::reason);
  }
};

struct Report {
  Timestamp from, to;
  Duration step{};
  std::vector<TaskUsage> tasks;  // ordered by namespace, job, group and task
  std::vector<NodeUsage> nodes;
  std::vector<SilentNode> silent;
  std::uint64_t not_asked = 0;          // nodes of a large cluster that are not known to have run the job
  std::vector<RouteUsage> routes = {};  // of the ingress
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("From", &Report::from);
    visit("To", &Report::to);
    visit("Step", &Report::step);
    visit("Tasks", &Report::tasks);
    visit("Nodes", &Report::nodes);
    visit("NoAnswer", &Report::silent);
    visit("NotAsked", &Report::not_asked);
    visit("Routes", &Report::routes);
  }
};

// Adds the use of more instances to that of their task in `tasks`, which stays ordered.
void merge_task(std::vector<TaskUsage>& tasks, TaskUsage more);
// Whether all figures are possible, and the points lie in `range`'s time, in order. Nodes are not trusted.
bool is_plausible(const Report& report, const Report& range);
// Rounds the figures and adds the advice. Orders the instances of each task, and cuts a long list: first
// those that run, then by OOM kills and by memory.
void finish_report(Report& report);

std::string report_to_json(const Report& report);
Result<Report> report_from_json(std::string_view text);

}  // namespace core::usage
