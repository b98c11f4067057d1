// SPDX-License-Identifier: MPL-2.0
// Rules for the `secret` blocks of a task.
#include <algorithm>
#include <set>

#include "core/model/job/validation.h"

namespace core::model {
namespace {

void check_secret(const SecretSource& secret, const Task& task, Faults& faults) {
  const auto is_letter = [](unsigned char c) { return std::isalnum(c) != 0 || c == '_'; };
  if (secret.name.empty() || !std::ranges::all_of(secret.name, is_letter))
    faults.add("the secret's name may contain only letters, digits and \"_\"");
  if (secret.path.empty()) faults.add("secret path cannot be empty");
  const bool vault = secret.provider == "vault";
  if (!vault && secret.provider != "nomad")
    return faults.add("provider must be \"nomad\" or \"vault\", not " + quoted(secret.provider) +
                      ": plugins are not supported by this release");
  if (vault && !task.vault.given()) faults.add("the secret uses Vault, but the task has no vault block");
  if (!secret.env.empty()) faults.add(secret.provider + " provider cannot use the env block");
  for (const auto& [key, value] : secret.config) {
    if (key != (vault ? "engine" : "namespace")) faults.add("config has no setting " + quoted(key));
    if (key == "engine" && value != "kv" && value != "kv_v2")
      faults.add("engine must be \"kv\" or \"kv_v2\", not " + quoted(value));
  }
}

}  // namespace

void check_secrets(const Task& task, Faults& faults) {
  std::set<std::string_view> names;
  for (const auto& secret : task.secrets) {
    Faults inner;
    check_secret(secret, task, inner);
    if (!names.insert(secret.name).second) inner.add("the secret is defined twice");
    faults.add_nested("Secret " + secret.name, inner);
  }
}

}  // namespace core::model
