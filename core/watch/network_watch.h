// SPDX-License-Identifier: MPL-2.0
// Decides when a node's own firewall closes the ports of the ingress, and when its name servers are dead.
#pragma once

#include <map>
#include <set>

#include "core/model/node/condition.h"

namespace core::watch {

class NetworkWatch {
 public:
  using Closed = std::map<std::int64_t, std::string>;  // ports, each with the chain that closes it

  // Call it every few seconds, with the ports of the node's proxy. Returns true if the firewall is to be read
  // for them; on_firewall() takes the answer.
  bool wants_firewall(const std::set<std::int64_t>& ports, Instant now);
  void on_firewall(const Closed& closed, Instant now);
  // The outcome of a query that was forwarded for a task.
  void on_query(bool answered, const std::string& servers, Instant now);

  // Brings the node's conditions up to date, and returns whether they have changed.
  bool update(model::Conditions& conditions, Instant now) const;

 private:
  struct Unanswered {
    Instant first, last;
    std::string servers;
    std::uint64_t queries = 0;
  };
  std::set<std::int64_t> ports_;
  Instant read_at_ = Instant::min();  // max() during a reading
  Closed last_read_, closed_;
  std::optional<Unanswered> unanswered_;  // since the last answer
};

}  // namespace core::watch
