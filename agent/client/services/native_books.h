// SPDX-License-Identifier: MPL-2.0
// Decides what to send to the servers for this node's services in the cluster's own catalogue. Changes are
// sent at once. The complete list is sent at start, after each failure, and every five minutes to correct any
// difference. No I/O.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "agent/client/services/wanted.h"
#include "core/base/time.h"
#include "core/model/alloc/registration.h"

namespace agent::client::services {

class NativeBooks {
 public:
  explicit NativeBooks(core::Instant now) : next_whole_(now) {}

  // See ConsulBooks::want().
  void want(const core::AllocId& alloc, const std::vector<Instance>& instances, std::set<std::string> kept);

  // The next update is the complete list.
  void resend(core::Instant now) { next_whole_ = now; }

  struct Update {
    bool whole = false;  // `services` is the complete list of this node
    std::vector<core::model::ServiceRegistration> services;
    std::vector<std::string> removed;
  };
  // REQUIRES: the previous update was answered.
  std::optional<Update> next(core::Instant now);
  void answered(const core::Status& done, core::Instant now);
  core::Instant next_deadline() const { return std::max(next_whole_, not_before_); }
  bool settled() const { return changed_.empty() && !sent_; }

 private:
  std::map<std::string, core::model::ServiceRegistration> wanted_;
  std::map<core::AllocId, std::set<std::string>> kept_;
  std::set<std::string> changed_;  // since the last update
  std::optional<Update> sent_;
  core::Instant next_whole_, not_before_ = core::Instant::min();
  int failures_ = 0;  // consecutive failures
};

}  // namespace agent::client::services
