// SPDX-License-Identifier: MPL-2.0
// Decides which request to send to Consul next; only one is in flight at a time. Changes are sent at once.
// Every 30 seconds the registered services are read, and differences are corrected. A request that fails is
// retried with a backoff of its own, so that it holds up no other. Only services of this node are removed.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "core/base/backoff.h"
#include "core/client/services/consul_messages.h"
#include "core/client/services/wanted.h"

namespace core::client::services {

class ConsulSyncer {
 public:
  ConsulSyncer(NodeId node, Instant now) : node_(std::move(node)), read_at_(now) {}

  // Sets all services of an allocation. See Wanted for `kept`.
  void set_wanted(const AllocId& alloc, std::vector<Instance> instances, std::set<std::string> kept);

  struct Read {};
  struct Register {
    std::string id, body;
    AllocId alloc;
    std::string task = {}, name = {};
  };
  struct Deregister {
    std::string id;
  };
  using Request = std::variant<Read, Register, Deregister>;
  // REQUIRES: the previous request was answered.
  std::optional<Request> next(Instant now) const;
  // When to call next() again if nothing changes until then.
  Instant next_deadline() const;

  void on_read(const Result<AllInConsul>& services, const Result<ChecksInConsul>& checks, Instant now);
  // Checks that were read between two Reads. If some are missing, Consul was restarted: a Read is due.
  void on_checks(const ChecksInConsul& checks, Instant now);
  void on_registered(const Register& request, const Status& status, Instant now);
  void on_deregistered(const Deregister& request, const Status& status, Instant now);

  // Whether Consul has ever answered.
  bool found() const { return found_; }
  // Whether Consul has answered or failed to answer.
  bool tried() const { return found_ || read_retry_.failures() > 0; }
  // Whether there is nothing left to send.
  bool settled() const { return to_register_.empty() && to_deregister_.empty(); }
  // Whether the last registration of one of the allocation's services has failed.
  bool refuses(const AllocId& alloc) const;
  struct Failure {
    AllocId alloc;
    ServiceError error;
  };
  // New errors to report to users. Each is returned once until it is resolved.
  std::vector<Failure> take_errors() { return std::exchange(errors_, {}); }

 private:
  struct Entry {
    Instance instance;
    std::string body;
    std::string last_error;
  };
  struct Attempt {
    Instant not_before = Instant::min();
    Backoff retry{1s, 30s};
  };
  void report(Entry& entry, const Error& error);
  bool owns(const std::string& id, const InConsul& service) const;

  NodeId node_;
  std::map<std::string, Entry> wanted_;
  std::map<AllocId, std::set<std::string>> kept_;
  std::map<std::string, Attempt> to_register_, to_deregister_;
  std::vector<Failure> errors_;
  Instant read_at_;
  Backoff read_retry_{1s, 30s};  // after a failure nothing else is sent until a Read succeeds
  bool found_ = false;
};

}  // namespace core::client::services
