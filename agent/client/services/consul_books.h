// SPDX-License-Identifier: MPL-2.0
// Decides which services must be registered in Consul, and which request to send next; only one is sent at a
// time. Changes are sent at once. Every 30 seconds, and after each failure, the registered services are read
// from Consul and differences are corrected. Only services of this node are ever removed. No I/O.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "agent/client/services/consul_messages.h"
#include "agent/client/services/wanted.h"
#include "core/base/time.h"

namespace agent::client::services {

class ConsulBooks {
 public:
  ConsulBooks(core::NodeId node, core::Instant now) : node_(std::move(node)), next_(now) {}

  // Sets all services of an allocation. See Wanted for `kept`.
  void want(const core::AllocId& alloc, std::vector<Instance> instances, std::set<std::string> kept);

  struct Look {};  // read the registered services; answered by looked()
  struct Put {     // register a service; answered by put()
    std::string id, body;
  };
  struct Drop {  // remove a service; answered by dropped()
    std::string id;
  };
  using Request = std::variant<Look, Put, Drop>;
  // REQUIRES: the previous request was answered.
  std::optional<Request> next(core::Instant now);
  // When to call next() again if nothing changes until then.
  core::Instant next_deadline() const { return next_; }

  void looked(const core::Result<AllInConsul>& there, const core::Result<ChecksInConsul>& checks,
              core::Instant now);
  // Checks that were read between two Looks. If some are missing, Consul was restarted: the next Look is due.
  void saw(const ChecksInConsul& checks, core::Instant now);
  void put(const Put& what, const core::Status& done, core::Instant now);
  void dropped(const Drop& what, const core::Status& done, core::Instant now);

  // Whether Consul has ever answered.
  bool found() const { return found_; }
  // Whether Consul has answered or failed to answer.
  bool tried() const { return found_ || failures_ > 0; }
  // Whether there is nothing left to send.
  bool settled() const { return to_put_.empty() && to_drop_.empty(); }
  struct Complaint {
    core::AllocId alloc;
    Trouble trouble;
  };
  // New errors to report to users. Each is returned once until it is resolved.
  std::vector<Complaint> take_complaints() { return std::exchange(complaints_, {}); }

 private:
  struct Entry {
    Instance instance;
    std::string body;
    std::string told;  // the last reported error
  };
  void complain(Entry& entry, const core::Error& error);
  void succeeded(core::Instant now);
  void failed(core::Instant now);
  bool ours(const std::string& id, const InConsul& there) const;
  bool has_checks(const Instance& instance, const ChecksInConsul& checks) const;

  core::NodeId node_;
  std::map<std::string, Entry> wanted_;
  std::map<core::AllocId, std::set<std::string>> kept_;
  std::set<std::string> to_put_, to_drop_;
  std::vector<Complaint> complaints_;
  core::Instant next_;       // when to read the services
  bool looking_due_ = true;  // they must be read before any other request
  bool found_ = false;
  int failures_ = 0;  // consecutive failures
};

}  // namespace agent::client::services
