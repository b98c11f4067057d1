// SPDX-License-Identifier: MPL-2.0
// As under Docker Compose, the container of a project's service lasts until the service is changed, recreated
// or removed. Its node keeps it between runs, also for the next allocation of the instance, and asks the
// servers which of those that do not run are obsolete.
#pragma once

#include "core/model/caller.h"
#include "core/model/view.h"

namespace core::model {

// Keys of a group's meta.
// Changes when the group's containers are to be replaced.
inline constexpr const char* kRecreatedMeta = "compose_recreated";
// Changes when those that have ended are to start again.
inline constexpr const char* kStartedMeta = "compose_started";
// In a stopped group: its earlier count, or "global".
inline constexpr const char* kStoppedMeta = "compose_stopped";
// The nodes of its instances when they were last stopped: their ids by index, with commas between them.
inline constexpr const char* kNodesMeta = "compose_nodes";

// A key of a task's meta. It changes with the services that the task is restarted with.
inline constexpr const char* kDependenciesMeta = "compose_dependencies";

// How many instances it had; 0 if it is not stopped.
std::int64_t stopped_count(const TaskGroup& group);
// The node that kNodesMeta has for the allocation of this name.
std::optional<NodeId> noted_node(const TaskGroup& group, std::string_view alloc_name);
// Whether `next` differs from `previous` only in the marks that start the same containers again.
bool only_restarts(const Job& previous, const Job& next);

struct KeptContainer {
  std::string name = {};    // unique on its node
  std::string engine = {};  // "docker", "podman", or empty without one
  std::string ns = {};
  JobId job = {};
  std::string group = {}, task = {};
  std::string instance = {};    // the name of its allocations
  std::string definition = {};  // a digest of all that the job says about it
  AllocId alloc = {};           // the last one that had it
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Name", &KeptContainer::name);
    visit("Engine", &KeptContainer::engine);
    visit("Namespace", &KeptContainer::ns);
    visit("JobID", &KeptContainer::job);
    visit("TaskGroup", &KeptContainer::group);
    visit("Task", &KeptContainer::task);
    visit("Instance", &KeptContainer::instance);
    visit("Definition", &KeptContainer::definition);
    visit("AllocID", &KeptContainer::alloc);
  }
};

// Without its name and engine. Unset if the task gets a new container for each run.
std::optional<KeptContainer> kept_container_of(const Allocation& alloc, const Task& task);

struct FindObsoleteContainers {  // answer: their names, as a list
  static constexpr const char* kName = "Alloc.FindObsoleteContainers";
  static constexpr std::uint16_t kMethod = 240;
  static constexpr auto kCaller = Caller::node;
  std::vector<KeptContainer> idle;
  NodeId node = {};
  std::string secret_id = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Idle", &FindObsoleteContainers::idle);
    visit("NodeID", &FindObsoleteContainers::node);
    visit("SecretID", &FindObsoleteContainers::secret_id);
  }
};
std::vector<std::string> obsolete_containers(const StateView& view, const FindObsoleteContainers& asked);

}  // namespace core::model
