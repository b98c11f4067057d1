// SPDX-License-Identifier: MPL-2.0
// Data that a template needs from outside: a key, the instances of a service, a secret. Templates do not
// fetch it: they return what they need, and are rendered again when it is known.
#pragma once

#include <array>
#include <map>
#include <string>
#include <tuple>

#include "core/template/value.h"

namespace core::tmpl {

struct Need {
  enum class Source {
    key,
    keys,
    services,
    service,
    datacenters,
    nodes,
    node,
    own_node,  // the name of the Consul agent's node
    secret,
    secrets,
    variable,
    variables,
    nomad_services,
    nomad_service,
    connect,  // the instances of a service in the mesh
    ca_leaf,
    ca_roots,
    ingress
  };
  Source source = Source::key;
  std::string path = {};               // key, prefix, name of a service or node, path of a secret
  std::string datacenter = {};         // of Consul; for data of this cluster, a region
  std::string space = {};              // a namespace of this cluster; for Consul, a query such as "ns=team"
  std::string near = {};               // sort by the distance from this node; "_agent" is the agent asked
  std::vector<std::string> data = {};  // what is written to get the secret, "k=v"
  // Of variables: the namespace, job, group and name of the task. Of Consul: first its allocation, last its
  // name.
  std::array<std::string, 4> reader = {};
  // The path or the data contains a secret that the template has read, so messages must not show them. Not
  // compared: the data that is needed is the same.
  bool has_secret = false;

  auto compared() const { return std::tie(source, path, datacenter, space, near, data, reader); }
  friend auto operator<=>(const Need& a, const Need& b) { return a.compared() <=> b.compared(); }
  friend bool operator==(const Need& a, const Need& b) { return a.compared() == b.compared(); }
};
// For messages: "kv.block(shop/name)".
std::string to_text(const Need& need);

// What is known so far. A key, variable or secret that does not exist is Value(). Lists are as the
// functions return them, but services have instances of every status.
using Known = std::map<Need, Value>;

}  // namespace core::tmpl
