// SPDX-License-Identifier: MPL-2.0
// The objects that features keep in a running agent or server. Their feature_table.h says when each starts.
#pragma once

#include <memory>
#include <utility>
#include <vector>

#include "core/base/assert.h"

namespace agent {
namespace config {
struct Config;
}

class FeatureRole {
 public:
  virtual ~FeatureRole() = default;
  // Applies the settings that can change at run time.
  virtual void reload(const config::Config& /*fresh*/) {}
  // Called once per collection interval.
  virtual void set_gauges() {}
};

// Destroys the roles in the reverse order of their start.
class FeatureRoles {
 public:
  FeatureRoles() = default;
  FeatureRoles(const FeatureRoles&) = delete;
  FeatureRoles& operator=(const FeatureRoles&) = delete;
  ~FeatureRoles() {
    while (!roles_.empty()) roles_.pop_back();
  }

  void add(std::unique_ptr<FeatureRole> role) { roles_.push_back(std::move(role)); }
  void reload(const config::Config& fresh) const {
    for (const auto& role : roles_) role->reload(fresh);
  }
  void set_gauges() const {
    for (const auto& role : roles_) role->set_gauges();
  }

  // How a feature finds its own role. REQUIRES: it has started one of this type.
  template <class Role>
  Role& get() const {
    for (const auto& role : roles_)
      if (auto* found = dynamic_cast<Role*>(role.get())) return *found;
    UNREACHABLE();
  }

 private:
  std::vector<std::unique_ptr<FeatureRole>> roles_;
};

}  // namespace agent
