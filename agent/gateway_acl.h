// SPDX-License-Identifier: MPL-2.0
// An agent's knowledge of whether its cluster enforces ACLs. It is a fact of the cluster
// (core/model/access/acl_enforcement.h), so that an agent whose own configuration lacks `acl` is no way
// around them.
#pragma once

#include "net/uv/done.h"

namespace agent {

class ClusterAcl {
 public:
  virtual ~ClusterAcl() = default;

  // Whether the cluster enforces ACLs, as far as this agent knows.
  virtual bool enforced() const = 0;
  // False if enforced() may be out of date.
  virtual bool current() const = 0;
  // Asks the cluster, and answers once, maybe before it returns. After a success, enforced() is what the
  // agent acts on.
  virtual void refresh(net::uv::Done<core::Unit> done) = 0;
};

}  // namespace agent
