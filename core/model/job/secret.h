// SPDX-License-Identifier: MPL-2.0
// A `secret` block: a variable or a Vault secret whose items a task interpolates as ${secret.NAME.KEY}. It is
// read once, before the task's first start.
#pragma once

#include <map>
#include <string>

#include "core/base/fields.h"

namespace core::model {

struct SecretSource {
  std::string name, provider, path;           // provider: "nomad" or "vault"
  std::map<std::string, std::string> config;  // "namespace" of a variable; "engine" of a Vault secret
  std::map<std::string, std::string> env;     // only for Nomad's plugins, which this release does not run
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Name", &SecretSource::name);
    visit("Provider", &SecretSource::provider);
    visit("Path", &SecretSource::path);
    visit("Config", &SecretSource::config);
    visit("Env", &SecretSource::env);
  }
  friend bool operator==(const SecretSource& a, const SecretSource& b) { return same_fields(a, b); }
};

}  // namespace core::model
