// SPDX-License-Identifier: MPL-2.0
// The cluster's own zone. With the domain "nomad" it has these names, whose last parts may be left out:
//
//   web.service.shop.ns.dc1.dc.nomad       instances of the service `web` of a namespace and datacenter
//   blue.web.service.nomad                 those with the tag `blue`
//   _web._blue.service.nomad               the same as RFC 2782 writes it; _tcp and _udp mean any tag
//   0a000001.addr.nomad                    the address 10.0.0.1, to which SRV records refer
#pragma once

#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "core/dns/message.h"
#include "core/model/alloc/registration.h"

namespace core::dns {

struct Outside {};  // the name is not in the zone
struct Top {};      // the zone itself
struct Parent {};   // has no records, but names below it may; resolvers stop at NXDOMAIN (RFC 8020)
struct Missing {};  // the zone can have no such name
struct Address {
  std::string ip;
};
struct Service {  // the texts are in lower case, except `written`
  std::string name, written, tag, ns = "default", datacenter;
};
using Meaning = std::variant<Outside, Top, Parent, Missing, Address, Service>;

class Zone {
 public:
  // `domain` without dots at its ends.
  explicit Zone(std::string_view domain);

  Meaning meaning(std::string_view name) const;
  // REQUIRES: the question's name has that meaning, which is not a service.
  Reply answer(const Question& question, const Meaning& meaning) const;
  // `instances`: all of the service, in the order in which clients shall try them. Those that fail their
  // checks are left out, unless all do: a faulty check must not take the whole service away.
  Reply answer(const Question& question, const Service& service,
               const std::vector<const model::CheckedRegistration*>& instances) const;

 private:
  // Without answers: that the name does not exist, or has no records of this type.
  Reply finished(Reply reply, bool exists) const;

  std::string domain_;
};

}  // namespace core::dns
