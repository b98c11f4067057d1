// SPDX-License-Identifier: MPL-2.0
// Rules for tasks, their resources and logs, and the ports of a group and its tasks.
#include <set>

#include "core/base/limits.h"
#include "core/model/job/resources/device.h"
#include "core/model/job/resources/held.h"
#include "core/model/job/signals.h"
#include "core/model/job/validation.h"
#include "core/model/job/zero_bytes.h"

namespace core::model {
namespace {

void check_devices(const Resources& r, Faults& faults) {
  const auto requests = device_requests(r);
  if (!requests.ok()) return faults.add("device: " + requests.error().detail);
  for (const auto& request : *requests) {
    Faults inner;
    if (request.name.empty())
      inner.add("device name must be given as one of the following: type, vendor/type, or vendor/type/name");
    if (request.count < 1) inner.add("count must be at least 1; got " + std::to_string(request.count));
    check_constraints(request.constraints, inner);
    check_affinities(request.affinities, inner);
    faults.add_nested("device " + quoted(request.name), inner);
  }
}

void check_resources(const Resources& r, Faults& faults) {
  if (r.cores < 0) faults.add("cores value (" + std::to_string(r.cores) + ") cannot be negative");
  if (r.cores > limits::kNodeCoresMax)
    faults.add("cores value (" + std::to_string(r.cores) + ") is more than any machine has");
  if (r.cores > 0 && r.cpu > 0) faults.add("Task can only ask for 'cpu' or 'cores' resource, not both.");
  if (r.cores <= 0 && r.cpu < limits::kCpuMin)
    faults.add("minimum CPU value is " + std::to_string(limits::kCpuMin) + "; got " + std::to_string(r.cpu));
  if (r.memory_mb < limits::kMemoryMbMin)
    faults.add("minimum MemoryMB value is " + std::to_string(limits::kMemoryMbMin) + "; got " +
               std::to_string(r.memory_mb) + "; raise memory in the resources block");
  if (r.cpu > limits::kResourceMax || r.memory_mb > limits::kResourceMax)
    faults.add("maximum CPU or MemoryMB value is " + std::to_string(limits::kResourceMax));
  if (r.memory_max_mb != 0 && r.memory_max_mb != kNoMemoryLimit && r.memory_max_mb < r.memory_mb)
    faults.add("MemoryMaxMB value (" + std::to_string(r.memory_max_mb) +
               ") should be larger than MemoryMB value (" + std::to_string(r.memory_mb) +
               "); in the resources block, raise memory_max or lower memory");
  check_devices(r, faults);
  if (r.disk_mb != 0)
    faults.add("Task can't ask for disk resources, they have to be specified at the task group level.");
}

void check_logs(const LogConfig& logs, const TaskGroup& group, Faults& faults) {
  if (logs.max_files < 1)
    faults.add("minimum number of files is 1; got " + std::to_string(logs.max_files) +
               "; raise max_files in the logs block");
  if (logs.max_file_size_mb < 1)
    faults.add("minimum file size is 1MB; got " + std::to_string(logs.max_file_size_mb) +
               "; raise max_file_size in the logs block");
  if (logs.max_files < 1 || logs.max_file_size_mb < 1 || !group.ephemeral_disk) return;
  const auto disk = group.ephemeral_disk->size_mb;
  const bool fits =
      logs.max_files < disk && logs.max_file_size_mb < disk && logs.max_files * logs.max_file_size_mb < disk;
  if (!fits)
    faults.add("log storage (" + std::to_string(logs.max_files) + " files of " +
               std::to_string(logs.max_file_size_mb) + " MB) must be less than requested disk capacity (" +
               std::to_string(disk) +
               " MB); raise size in the ephemeral_disk block, or lower max_files or max_file_size in the "
               "logs block");
}

void check_task_constraints(const Task& task, Faults& faults) {
  check_constraints(task.constraints, faults);
  for (std::size_t i = 0; i < task.constraints.size(); ++i) {
    const auto& operand = task.constraints[i].operand;
    if (operand == "distinct_hosts" || operand == "distinct_property")
      faults.add("Constraint " + std::to_string(i + 1) + " has disallowed Operand at task level: " + operand +
                 "; move the constraint to the group or the job");
  }
}

class PortBook {  // the port labels and host ports in use
 public:
  explicit PortBook(Faults& faults) : faults_(faults) {}

  void add(const std::vector<NetworkResource>& networks, const std::string& owner) {
    for (const auto& network : networks) {
      for (const auto& port : network.reserved_ports) {
        add_label(port, owner);
        add_static(port, owner);
      }
      for (const auto& port : network.dynamic_ports) add_label(port, owner);
    }
  }

 private:
  void add_label(const Port& port, const std::string& owner) {
    if (!labels_.emplace(owner, port.label).second)
      faults_.add("Port label " + port.label + " already in use by " + owner);
    if (port.to < -1)
      faults_.add("Port \"" + port.label + "\" cannot be mapped to negative value " +
                  std::to_string(port.to));
    if (port.to > kPortMax)
      faults_.add("Port \"" + port.label + "\" cannot be mapped to a port (" + std::to_string(port.to) +
                  ") greater than " + std::to_string(kPortMax));
    if (!port.protocol.empty() && !port.protocol.known())
      faults_.add("Port " + quoted(port.label) + " has the protocol " + quoted(port.protocol) +
                  "; use \"tcp\" or \"udp\", or leave it out for both");
    if (port.count < 0 || port.count > limits::kPortRangeMax)
      faults_.add("Port " + quoted(port.label) + " has the count " + std::to_string(port.count) +
                  ", which is not between 1 and " + std::to_string(limits::kPortRangeMax));
    else if (port.count > 1 && std::max(port.value, port.to) > kPortMax - port.count + 1)
      faults_.add("Port " + quoted(port.label) + " is a range that ends after " + std::to_string(kPortMax));
  }
  void add_static(const Port& port, const std::string& owner) {
    if (port.value < 1 || port.value > kPortMax)
      return faults_.add("Port " + port.label + " (" + std::to_string(port.value) +
                         ") is not between 1 and " + std::to_string(kPortMax));
    if (port.count > limits::kPortRangeMax) return;
    for (const auto protocol : {PortProtocol::tcp, PortProtocol::udp}) {
      if (!port.carries(protocol)) continue;
      auto& ranges = taken_[{port.host_network, protocol}];
      const auto next = ranges.lower_bound(port.value);
      if (next != ranges.end() && next->second.first <= port.last())
        return faults_.add("Static port " + std::to_string(std::max(port.value, next->second.first)) +
                           " already reserved by " + next->second.owner);
      ranges[port.last()] = {port.value, owner + ":" + port.label};
    }
  }

  struct Taken {
    std::int64_t first = 0;
    std::string owner;
  };

  Faults& faults_;
  std::set<std::pair<std::string, std::string>> labels_;
  // By host network and protocol, then by the last port of each range.
  std::map<std::pair<std::string, PortProtocol>, std::map<std::int64_t, Taken>> taken_;
};

void check_lifecycle(const Task& task, Faults& faults) {
  if (!task.lifecycle) return;
  const auto& hook = task.lifecycle->hook;
  Faults inner;
  if (hook.empty())
    inner.add("no lifecycle hook provided");
  else if (!hook.known())
    inner.add("invalid hook: " + hook.text() +
              "; hook in the lifecycle block must be prestart, poststart or poststop");
  else if (hook == LifecycleHook::poststop && task.lifecycle->sidecar)
    inner.add("a poststop task cannot be a sidecar: it starts after the main tasks have stopped");
  faults.add_nested("Lifecycle", inner);
  if (task.leader) faults.add("a task with a lifecycle hook cannot be the leader");
}

void check_artifacts(const Task& task, Faults& faults) {
  for (std::size_t i = 0; i < task.artifacts.size(); ++i) {
    Faults inner;
    check_artifact(task.artifacts[i], inner);
    faults.add_nested("Artifact " + std::to_string(i + 1), inner);
  }
}

void check_actions(const std::vector<Action>& actions, Faults& faults) {
  std::set<std::string_view> names;
  for (const auto& action : actions) {
    Faults inner;
    if (action.command.empty()) inner.add("command cannot be empty");
    if (action.name.empty() || action.name.size() > limits::kActionNameMax ||
        action.name.find_first_of(" \t\r\n\v\f") != std::string::npos)
      inner.add("invalid name '" + action.name + "'");
    faults.add_nested("Action " + action.name, inner);
    if (!names.insert(action.name).second) faults.add("Action " + action.name + " defined multiple times");
  }
}

}  // namespace

void check_task(const Task& task, const TaskGroup& group, Faults& faults) {
  if (task.name.empty()) faults.add("Missing task name");
  if (task.name.find_first_of("/\\") != std::string::npos) faults.add("Task name cannot include slashes");
  if (task.name.find('\0') != std::string::npos) faults.add("Task name cannot include null characters");
  if (const auto place = zero_byte_in(task); !place.empty() && place != "Name")
    faults.add(place + " must not contain a zero byte");
  if (task.driver.empty()) faults.add("Missing task driver");
  if (task.kill_timeout < Duration::zero())
    faults.add("KillTimeout must be a positive value: kill_timeout is negative");
  if (task.shutdown_delay < Duration::zero())
    faults.add("ShutdownDelay must be a positive value: shutdown_delay is negative");
  if (task.resources)
    check_resources(*task.resources, faults);
  else
    faults.add("Missing task resources");
  if (task.log_config)
    check_logs(*task.log_config, group, faults);
  else
    faults.add("Missing Log Config");
  if (task.dispatch_payload) check_dispatch_payload(*task.dispatch_payload, faults);
  check_task_constraints(task, faults);
  check_affinities(task.affinities, faults);
  if (task.restart_policy) check_restart(*task.restart_policy, faults, true);
  check_identities(task, faults);
  check_secrets(task, faults);
  check_attach_blocks(task, faults);
  check_templates(task.templates, task.vault.given(), faults);
  check_services(task.services, group, task.name, faults);
  if (!task.kill_signal.empty() && !signal_number(task.kill_signal))
    faults.add("kill_signal " + quoted(task.kill_signal) + " is not a signal");
  check_lifecycle(task, faults);
  check_artifacts(task, faults);
  check_actions(task.actions, faults);
  check_volume_mounts(task, group, faults);
  check_csi_plugin(task, faults);
}

// Labels must be unique within the group's networks and within each task's. Host ports must be unique over
// all of them, because all tasks of the group run on one node.
void check_ports(const TaskGroup& group, Faults& faults) {
  PortBook book(faults);
  book.add(group.networks, "taskgroup network");
  for (const auto& task : group.tasks)
    if (task.resources) book.add(task.resources->networks, task.name);
}

}  // namespace core::model
