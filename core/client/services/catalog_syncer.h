// SPDX-License-Identifier: MPL-2.0
// Decides what to send to the servers for this node's services in the cluster's own catalogue. Changes are
// sent at once. The complete list is sent at start, after each failure, and every five minutes to correct any
// difference.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/base/backoff.h"
#include "core/client/services/wanted.h"
#include "core/model/alloc/registration.h"

namespace core::client::services {

class CatalogSyncer {
 public:
  explicit CatalogSyncer(Instant now) : next_whole_(now) {}

  // See ConsulSyncer::set_wanted().
  void set_wanted(const AllocId& alloc, const std::vector<Instance>& instances, std::set<std::string> kept);

  // The next update is the complete list.
  void resend(Instant now) { next_whole_ = now; }

  struct Update {
    bool whole = false;  // `services` is the complete list of this node
    std::vector<model::ServiceRegistration> services;
    std::vector<std::string> removed;
  };
  // REQUIRES: the previous update was answered.
  std::optional<Update> next(Instant now);
  void on_answered(const Status& done, Instant now);
  Instant next_deadline() const {
    return changed_.empty() ? std::max(next_whole_, not_before_) : not_before_;
  }
  bool settled() const { return changed_.empty() && !sent_; }

 private:
  std::map<std::string, model::ServiceRegistration> wanted_;
  std::map<AllocId, std::set<std::string>> kept_;
  std::set<std::string> changed_;  // since the last update
  std::optional<Update> sent_;
  Instant next_whole_, not_before_ = Instant::min();
  Backoff retry_{1s, 30s};
};

}  // namespace core::client::services
