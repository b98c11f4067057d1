// SPDX-License-Identifier: MPL-2.0
// The instances of the services that were asked for. A service that has some is watched with a blocking
// query, so that questions are answered from memory, also when no server can be reached. After some minutes
// without a question it is forgotten. That a service has no instances is known for a second. If no server
// answers the first query about a service, the copy of the whole catalogue does.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "agent/dns/catalogue_copy.h"
#include "agent/gateway.h"
#include "core/model/alloc/registration.h"
#include "net/uv/lifetime.h"
#include "net/uv/loop.h"

namespace agent::dns {

class Directory {
 public:
  using Instances = dns::Instances;

  Directory(net::uv::Loop& loop, Gateway& gateway);
  ~Directory();

  // `done` may be called before this returns. Errc::busy: too many services are being looked up.
  void find(const std::string& ns, const std::string& service, net::uv::Done<Instances> done);
  std::size_t size() const { return services_.size(); }

 private:
  using Name = ServiceName;
  struct Service;
  void ask(const Name& name, Service& service);
  void heard(const Name& name, const core::Result<core::server::QueryAnswer>& answer);
  void on_time(const Name& name);
  bool make_room();

  net::uv::Loop& loop_;
  Gateway& gateway_;
  CatalogueCopy copy_;
  std::map<Name, std::unique_ptr<Service>> services_;
};

}  // namespace agent::dns
