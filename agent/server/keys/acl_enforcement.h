// SPDX-License-Identifier: MPL-2.0
// Whether a server enforces ACLs: if its configuration enables them, or the cluster's state says so
// (core/model/access/acl_enforcement.h). A server whose configuration enables them also sees to it that the
// state says so, as soon as all servers can store that, and again after a restore.
#pragma once

#include "agent/gateway_acl.h"
#include "agent/server/forwarder.h"
#include "agent/server/queries/queries.h"
#include "agent/server/server_driver.h"
#include "net/uv/lifetime.h"
#include "net/uv/timer.h"

namespace agent::server {

class AclEnforcement final : public ClusterAcl {
 public:
  // All references must outlive the object.
  AclEnforcement(net::uv::Loop& loop, ServerDriver& driver, Forwarder& forwarder, Queries& queries,
                 bool configured, core::Logger logger);

  bool enforced() const override { return configured_ || recorded(); }
  // True once this server has caught up with a leader. Before, its state may be empty or long out of date.
  bool current() const override { return caught_up_; }
  // Fails without a leader.
  void refresh(net::uv::Done<core::Unit> done) override;

 private:
  bool recorded() const;
  void reconcile();
  void record();

  net::uv::Loop& loop_;
  ServerDriver& driver_;
  Forwarder& forwarder_;
  Queries& queries_;
  const bool configured_;
  core::Logger log_;
  bool caught_up_ = false;
  net::uv::Timer timer_;  // not armed while a request is under way
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::server
