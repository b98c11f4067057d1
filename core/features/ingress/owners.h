// SPDX-License-Identifier: MPL-2.0
// Decides which namespace owns each host and TCP port. It is the first namespace that requests it, for as
// long as one of its jobs that is not stopped requests it. A wildcard and the hosts that it matches have the
// same owner.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/features/ingress/records.h"

namespace core::ingress {

class Owners {
 public:
  explicit Owners(const Book& book);
  // Grants the job the requested hosts and ports that no other namespace owns. Later calls take this grant
  // into account.
  Claim grant(const model::JobKey& job, const RequestedRoutes& requested);

 private:
  void add(const Claim& claim);
  bool is_foreign(const std::string& host, const std::string& ns) const;
  std::string port_refusal(std::int64_t port, const std::string& ns) const;

  ProxyPorts proxy_;
  std::map<std::string, std::string> hosts_;
  std::map<std::string, std::set<std::string>> below_;  // by wildcard: the namespaces of the hosts it matches
  std::map<std::int64_t, std::string> ports_;
};

// The hosts and ports that the job and its registered instances request now. Tags count only while the
// ingress is enabled, since they may be meant for another proxy. Unset if the job needs no claim.
std::optional<RequestedRoutes> current_requested_routes(const model::StateView& view,
                                                        const model::JobKey& job, bool enabled);

// For a job that is being registered: Errc::rejected if it cannot get a host or a port, else its warnings.
Result<std::vector<std::string>> check_job(const model::Job& job, const model::StateView& view);

}  // namespace core::ingress
