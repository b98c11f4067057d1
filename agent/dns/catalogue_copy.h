// SPDX-License-Identifier: MPL-2.0
// A copy of all services of the cluster, for when no server answers. It watches a list with a version of each
// service, and reads only those that have changed. So that many agents cost the servers little, it pauses
// after each round: for a second, and a millisecond more for each instance.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "agent/gateway.h"
#include "core/model/alloc/registration.h"
#include "net/uv/lifetime.h"
#include "net/uv/loop.h"
#include "net/uv/timer.h"

namespace agent::dns {

using ServiceName = std::pair<std::string, std::string>;  // namespace, service
// With only the members that DNS answers need, and the modify index.
using Instances = std::shared_ptr<const std::vector<core::model::CheckedRegistration>>;

core::server::Query query_of(const ServiceName& name);
core::Result<Instances> instances_in(const core::Result<core::server::QueryAnswer>& answer);

class CatalogueCopy {
 public:
  // `gateway` must outlive the object.
  CatalogueCopy(net::uv::Loop& loop, Gateway& gateway);

  // Null if the service had no instances when the servers were last heard.
  Instances find(const ServiceName& name) const;
  // The name of a service that differs only in case; `name` itself if there is none.
  ServiceName spelling_of(const ServiceName& name) const;

 private:
  void go_on();
  void listed(const core::Result<core::server::QueryAnswer>& answer);
  void read(const core::Result<core::server::QueryAnswer>& answer);
  void proceed();

  net::uv::Loop& loop_;
  Gateway& gateway_;
  std::map<ServiceName, Instances> services_;
  std::vector<ServiceName> changed_;  // still to be read in this round
  core::Index index_;                 // of the list
  core::Duration pause_{};
  net::uv::Timer timer_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::dns
