// SPDX-License-Identifier: MPL-2.0
// Rules for the identity and vault blocks of a task. Errors have Nomad's texts.
#include <algorithm>
#include <set>

#include "core/model/job/validation.h"

namespace core::model {
namespace {

bool is_identity_name(const std::string& name) {
  const auto fits = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' || c == '_';
  };
  return !name.empty() && name.size() <= 128 && std::all_of(name.begin(), name.end(), fits);
}

void check_token_change(const Keyword<ChangeMode>& mode, const std::string& signal, Faults& faults) {
  if (!mode.empty() && !mode.is(ChangeMode::noop, ChangeMode::restart, ChangeMode::signal))
    faults.add("invalid change_mode: " + mode.text() + "; use noop, restart or signal");
  else if (mode == ChangeMode::signal && signal.empty())
    faults.add("change_signal must be specified when using change_mode=\"signal\"");
  else if (mode != ChangeMode::signal && !signal.empty())
    faults.add("can only use change_signal=" + quoted(signal) + " with change_mode=\"signal\"");
}

bool leaves_task(std::string_view path) {
  return path.starts_with('/') || path == ".." || path.starts_with("../") || path.ends_with("/..") ||
         path.find("/../") != path.npos;
}

void check_identity(const WorkloadIdentity& identity, Faults& faults) {
  if (!is_identity_name(identity.name))
    faults.add("invalid name " + quoted(identity.name) + ". Must match regex ^[a-zA-Z0-9-_]{1,128}$");
  if (std::find(identity.audience.begin(), identity.audience.end(), "") != identity.audience.end())
    faults.add("an empty string is an invalid audience");
  if (identity.ttl < Duration::zero()) faults.add("ttl must be >= 0");
  if (identity.name == kDefaultIdentity && identity.ttl > Duration::zero())
    faults.add("ttl for default identity not yet supported");
  if (!identity.file_path.empty() && !identity.file)
    faults.add("file parameter must be true in order to specify filepath");
  if (leaves_task(identity.file_path)) faults.add("filepath escapes the task's directory");
  check_token_change(identity.change_mode, identity.change_signal, faults);
}

void check_vault(const Task& task, Faults& faults) {
  const auto access = vault_access(task);
  if (!access.ok()) return faults.add("vault: " + access.error().detail);
  if (!*access) return;
  const auto& policies = (*access)->policies;
  if (std::find(policies.begin(), policies.end(), "root") != policies.end())
    faults.add("Can not specify \"root\" policy: remove it from policies in the vault block");
  if ((*access)->cluster != "default")
    faults.add("there is no Vault cluster " + quoted((*access)->cluster) + ": only \"default\" is supported");
  const auto& mode = (*access)->change_mode;
  if (!mode.is(ChangeMode::noop, ChangeMode::restart, ChangeMode::signal))
    faults.add("Unknown change mode " + quoted(mode) +
               "; change_mode in the vault block must be noop, restart or signal");
  if (mode == ChangeMode::signal && (*access)->change_signal.empty())
    faults.add(
        "Signal must be specified when using change mode \"signal\": set change_signal in the vault block");
}

}  // namespace

void check_service_identity(const Service& service, Faults& faults) {
  if (!service.identity) return;
  if (service.identity->audience.empty())
    faults.add("Service identity must provide at least one target aud value: set aud in the identity block");
  auto identity = *service.identity;
  identity.name = "service";  // the node names it after the service
  check_identity(identity, faults);
}

void check_identities(const Task& task, Faults& faults) {
  std::set<std::string> names;
  if (task.identity) names.insert(task.identity->name);
  for (const auto& identity : task.identities)
    if (!names.insert(identity.name).second)
      faults.add("Identity " + quoted(identity.name) + " is given twice");
  for (const auto& identity : identities_of(task)) {
    Faults inner;
    check_identity(identity, inner);
    faults.add_nested("Identity " + quoted(identity.name), inner);
  }
  check_vault(task, faults);
}

}  // namespace core::model
