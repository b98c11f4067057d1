// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/client/neighbour_checkers.h"

#include "core/model/job/connect/consul_identity.h"
#include "tests/sim/client/allocs.h"

namespace sim::client {
namespace {

// Retries are at most a minute apart.
constexpr core::Duration kRecoveredWithin = 70s;
constexpr core::Duration kRestartedWithin = 5s, kRefusalKnownWithin = 500ms;

const core::model::Task& main_of(const core::model::Allocation& alloc) {
  return group_of(alloc).tasks.front();
}

bool has_file(const core::model::Task& task, const std::string& path) {
  return std::any_of(task.templates.begin(), task.templates.end(),
                     [&](const auto& file) { return file.destination == path; });
}

bool has_failing_check(const core::model::Allocation& alloc) {
  for (const auto& service : main_of(alloc).services)
    if (!service.checks.empty() && service.checks.front().name == kFailingCheck) return true;
  return false;
}

std::string service_id(const core::model::Allocation& alloc, const std::string& name) {
  return "_nomad-task-" + alloc.id.text + "-" + kMain + "-" + name + "-http";
}

}  // namespace

std::string check_credentials_at_start(const core::client::StartTask& order, Machine& machine) {
  const auto& task = *core::client::task_of(*order.alloc, order.task.task);
  auto& directory = machine.directory(order.task);
  const auto starts = order.task.alloc.text + " starts ";
  const auto now = machine.world.now();
  if (task.identity && !identity_works(directory.env["NOMAD_TOKEN"], machine.world.wall()))
    return starts + "without a valid identity";
  if (!task.attachments.empty() && !task.attachments.front().env.empty() && directory.env["ATTACHED"].empty())
    return starts + "without its attachments";
  if (task.consul.given() && has_consul_identities(*order.alloc) &&
      (machine.consul.token(directory.env["CONSUL_TOKEN"]) == nullptr ||
       directory.files[kConsulTokenFile].text != directory.env["CONSUL_TOKEN"]))
    return starts + "without its Consul token";
  if (!uses_vault(task)) return "";
  const auto& text = directory.env["VAULT_TOKEN"];
  const auto* token = machine.vault.token(text);
  if (token == nullptr || token->revoked || (token->expires <= now && !token->confiscated))
    return starts + "without a valid Vault token";
  if (directory.files[kTokenFile].text != text) return starts + "with another token in its file";
  if (!has_file(task, kPasswordFile)) return "";
  const auto* lease = machine.vault.lease(directory.files[kPasswordFile].text);
  if (lease == nullptr || lease->expires <= now) return starts + "with a lease that has expired";
  return lease->token == text ? "" : starts + "with the lease of an earlier token";
}

std::string check_surroundings(const core::model::Allocation& alloc, const Machine& machine) {
  const auto directory = machine.directories.find(alloc.id);
  if (directory == machine.directories.end()) return alloc.id.text + " runs without its directory";
  if (directory->second.half_migrated) return alloc.id.text + " runs with half of its predecessor's data";
  if (core::client::asks_for_network(alloc) && !machine.networks.contains(alloc.id))
    return alloc.id.text + " runs without its network";
  const bool has_volume = group_of(alloc).volumes.empty() || machine.storage.usable(alloc);
  return has_volume ? "" : alloc.id.text + " runs without its volume";
}

std::string check_credentials_in_use(const core::model::Allocation& alloc, Machine& machine) {
  const TaskId id{alloc.id, kMain};
  if (machine.world.now() - kRecoveredWithin < machine.disturbed_until || !machine.processes.runs(id))
    return "";
  const auto& task = main_of(alloc);
  auto& files = machine.directory(id).files;
  if (task.identity && !identity_works(files[kIdentityFile].text, machine.world.wall()))
    return "the identity of " + alloc.id.text + " has expired in use";
  if (uses_vault(task) && !machine.vault.token_works(files[kTokenFile].text))
    return "the Vault token of " + alloc.id.text + " has expired in use";
  if (has_file(task, kPasswordFile) && !machine.vault.lease_works(files[kPasswordFile].text))
    return "the lease of " + alloc.id.text + " has ended in use, while Vault could be reached";
  return "";
}

std::string check_identity_change(const core::model::Allocation& alloc, const Host* host, Machine& machine) {
  const TaskId id{alloc.id, kMain};
  const auto& identity = main_of(alloc).identity;
  if (host == nullptr || !identity || identity->change_mode != core::model::ChangeMode::restart ||
      is_container(alloc, kMain) || !machine.processes.runs(id))
    return "";
  auto& directory = machine.directory(id);
  const auto& file = directory.files[kIdentityFile];
  const auto age = machine.world.wall() - file.written;
  const bool overdue = age > kRestartedWithin && machine.world.now() - host->up_since() > age;
  return overdue && directory.env["NOMAD_TOKEN"] != file.text
             ? alloc.id.text + " is not restarted for its new identity"
             : "";
}

std::string check_service_health(const core::model::Allocation& alloc, const Host* host, Machine& machine) {
  if (!alloc.is_healthy()) return "";
  if (has_failing_check(alloc)) return alloc.id.text + " is healthy with a failing check";
  const TaskId id{alloc.id, kMain};
  if (host == nullptr || !machine.processes.runs(id)) return "";
  // The agent and the task must be the same ones as at the refusal.
  const auto same_for = std::min(machine.world.now() - host->up_since(), machine.processes.current_run(id));
  for (const auto refused : machine.consul.refusals(service_id(alloc, kRefusedService)))
    if (machine.world.wall() - refused < same_for - kRestartedWithin / 10 &&
        refused + kRefusalKnownWithin < alloc.health.at.at)
      return alloc.id.text + " is healthy although Consul refuses its service";
  return "";
}

std::string check_consul_token(const core::client::services::ConsulAccess::Ask& ask, const std::string& token,
                               Machine& machine) {
  using For = core::client::services::ConsulAccess::Ask::For;
  const auto holder =
      ask.task.alloc.text + "/" +
      (ask.kind == For::task ? std::string(core::model::kConsulIdentity)
                             : std::string(core::model::kServiceIdentityPrefix) + ask.service);
  const auto* issued = machine.consul.token(token);
  if (issued == nullptr)
    return ask.kind == For::proxy || has_consul_identities(machine.servers.allocs().at(ask.task.alloc))
               ? holder + " gets no Consul token"
               : "";
  if (issued->holder != holder) return holder + " gets the Consul token of " + issued->holder;
  return issued->recorded ? "" : holder + " gets a Consul token that is not recorded";
}

// A prestart task may create the secret, so its absence is no failure then.
std::string check_prefetch(const core::model::Allocation& alloc, const Servers& servers) {
  if (!alloc.desired_transition.prefetch) return "";
  const auto done = core::model::prefetched_of(alloc.task_states.unpack());
  if (!done || !done->error.empty()) return "";
  const bool prepared = std::ranges::any_of(group_of(alloc).tasks, [](const core::model::Task& task) {
    return task.lifecycle && task.lifecycle->hook == core::model::LifecycleHook::prestart;
  });
  for (const auto& job : servers.versions(alloc.job_id)) {
    const auto& task = job->groups.front().tasks.front();
    if (job->job_modify_index.value == done->job_modify_index && option_of(task, "image") == kMistypedImage &&
        !(prepared && option_of(task, "auth") == kSecretLogin))
      return alloc.id.text + " reports an image as fetched that does not exist";
  }
  return "";
}

std::string check_released(const TaskId& task, const core::client::Input& report, const Machine& machine) {
  const bool ends = !std::holds_alternative<core::client::TaskStarted>(report) &&
                    !std::holds_alternative<core::client::TaskAttached>(report);
  return ends && (machine.bundles.contains(task) || machine.processes.runs(task))
             ? "the end of " + task.alloc.text + " is reported before its container is gone"
             : "";
}

std::string check_restart_cause(const TaskId& task, const Machine& machine) {
  return has_failing_check(machine.servers.allocs().at(task.alloc))
             ? ""
             : task.alloc.text + " is restarted for a check that passes";
}

std::string check_converged(const core::model::Allocation& alloc, Machine& machine) {
  const TaskId id{alloc.id, kMain};
  const auto& task = main_of(alloc);
  const bool runs = machine.processes.runs(id);
  for (const auto& service : task.services) {
    const auto name = service_id(alloc, service.name);
    const bool registered =
        machine.consul.services().contains(name) || machine.servers.catalog().contains(name);
    if (service.name != kRefusedService && registered != runs)
      return name + (runs ? " is not registered" : " is still registered");
  }
  if (!runs) return "";
  if (const auto versions = machine.servers.versions(alloc.job_id); !versions.empty()) {
    const auto done = core::model::prefetched_of(alloc.task_states.unpack());
    if (!done || done->job_modify_index != versions.back()->job_modify_index.value)
      return alloc.id.text + " has not answered the request to prefetch";
  }
  if (const auto wanted = mounted_revision(alloc);
      !wanted.empty() && machine.directory(id).control[kMountedFile].text != wanted)
    return alloc.id.text + " does not have the last revision of its mount";
  if (has_failing_check(alloc)) return alloc.id.text + " still runs with a failing check";
  if (has_file(task, kKeyFile) && machine.directory(id).read[kKeyFile].text != machine.consul.key())
    return alloc.id.text + " has not read the last value of its key";
  return "";
}

std::string check_nothing_left(const Host& host, const Machine& machine) {
  const auto left = [](const std::string& what) { return "all allocations are gone, but not " + what; };
  if (const auto held = host.leftover(); !held.empty()) return left(held);
  if (const auto mounted = machine.storage.leftover(); !mounted.empty()) return left(mounted);
  if (machine.processes.any_runs()) return left("a process");
  // After a fault a container that has ended may stay, until the driver collects it as a dangling one.
  if (machine.engine.size() > 0 && machine.disturbed_until == core::Instant::min())
    return left("a container");
  if (!machine.bundles.empty()) return left("the files of a container");
  for (const auto* images : {&machine.own_images.ids, &machine.engine_images.owed})
    if (!images->empty()) return left(*images->begin());
  for (const auto& [secret, token] : machine.consul.tokens())
    if (token.works && token.recorded) return left("the Consul token of " + token.holder);
  if (!machine.networks.empty()) return left("the network of " + machine.networks.begin()->text);
  if (!machine.directories.empty())
    return left("the directory of " + machine.directories.begin()->first.text);
  if (!machine.consul.services().empty()) return left(machine.consul.services().begin()->first);
  return machine.servers.catalog().empty() ? "" : left(*machine.servers.catalog().begin());
}

}  // namespace sim::client
