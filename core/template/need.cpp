// SPDX-License-Identifier: MPL-2.0
#include "core/template/need.h"

namespace core::tmpl {

std::string to_text(const Need& need) {
  if (need.has_secret) return to_text({.source = need.source, .path = "<secret>", .data = need.data});
  const auto at = need.datacenter.empty() ? "" : "@" + need.datacenter;
  switch (need.source) {
    case Need::Source::key:
      return "kv.block(" + need.path + at + ")";
    case Need::Source::keys:
      return "kv.list(" + need.path + at + ")";
    case Need::Source::services:
      return "catalog.services" + (at.empty() ? "" : "(" + at + ")");
    case Need::Source::service:
      return "health.service(" + need.path + at + ")";
    case Need::Source::datacenters:
      return "catalog.datacenters";
    case Need::Source::nodes:
      return "catalog.nodes" + (at.empty() ? "" : "(" + at + ")");
    case Need::Source::node:
      return "catalog.node(" + need.path + at + ")";
    case Need::Source::own_node:
      return "catalog.node";
    case Need::Source::secret:
      return (need.data.empty() ? "vault.read(" : "vault.write(") + need.path + ")";
    case Need::Source::secrets:
      return "vault.list(" + need.path + ")";
    case Need::Source::variable:
      return "nomad.var.block(" + need.path + "@" + (need.space.empty() ? "default" : need.space) + "." +
             (need.datacenter.empty() ? "global" : need.datacenter) + ")";
    case Need::Source::variables:
      return "nomad.var.list(" + need.path + ")";
    case Need::Source::nomad_services:
      return "nomad.services";
    case Need::Source::nomad_service:
      return "nomad.service(" + need.path + ")";
    case Need::Source::ingress:
      return "nomad.ingress(" + need.path + ")";
    case Need::Source::connect:
      return "health.connect(" + need.path + at + ")";
    case Need::Source::ca_leaf:
      return "connect.caleaf(" + need.path + ")";
    case Need::Source::ca_roots:
      return "connect.caroots";
  }
  UNREACHABLE();
}

}  // namespace core::tmpl
