// SPDX-License-Identifier: MPL-2.0
#include "agent/client/templates/consul_answers.h"

#include <algorithm>

#include "core/base/fields.h"
#include "core/base/limits.h"
#include "core/base/text/base64.h"
#include "core/base/text/integer.h"
#include "core/template/answers.h"

namespace agent::client {
namespace {

using core::Errc;
using core::Error;
using core::tmpl::Need;
using core::tmpl::Value;

struct Pair {
  std::string key, value;  // `value` is in base64
  std::uint64_t create_index = 0, modify_index = 0, lock_index = 0, flags = 0;
  std::string session;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Key", &Pair::key);
    visit("Value", &Pair::value);
    visit("CreateIndex", &Pair::create_index);
    visit("ModifyIndex", &Pair::modify_index);
    visit("LockIndex", &Pair::lock_index);
    visit("Flags", &Pair::flags);
    visit("Session", &Pair::session);
  }
};
struct CatalogNode {
  std::string id, name, address, datacenter;
  std::map<std::string, std::string> addresses, meta;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &CatalogNode::id);
    visit("Node", &CatalogNode::name);
    visit("TaggedAddresses", &CatalogNode::addresses);
    visit("Address", &CatalogNode::address);
    visit("Datacenter", &CatalogNode::datacenter);
    visit("Meta", &CatalogNode::meta);
  }
};
struct CatalogWeights {
  std::int64_t passing = 1, warning = 1;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Passing", &CatalogWeights::passing);
    visit("Warning", &CatalogWeights::warning);
  }
};
struct TaggedAddress {
  std::string address;
  std::int64_t port = 0;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Address", &TaggedAddress::address);
    visit("Port", &TaggedAddress::port);
  }
};

struct CatalogService {
  std::string id, name, address;
  std::int64_t port = 0;
  std::vector<std::string> tags;
  CatalogWeights weights;
  std::map<std::string, TaggedAddress> addresses;
  std::map<std::string, std::string> meta;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &CatalogService::id);
    visit("Service", &CatalogService::name);
    visit("Address", &CatalogService::address);
    visit("Port", &CatalogService::port);
    visit("Tags", &CatalogService::tags);
    visit("Meta", &CatalogService::meta);
    visit("Weights", &CatalogService::weights);
    visit("TaggedAddresses", &CatalogService::addresses);
  }
};
struct CatalogCheck {
  std::string id, name, status, notes, output;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("CheckID", &CatalogCheck::id);
    visit("Name", &CatalogCheck::name);
    visit("Status", &CatalogCheck::status);
    visit("Notes", &CatalogCheck::notes);
    visit("Output", &CatalogCheck::output);
  }
};
struct HealthEntry {
  CatalogNode node;
  CatalogService service;
  std::vector<CatalogCheck> checks;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Node", &HealthEntry::node);
    visit("Service", &HealthEntry::service);
    visit("Checks", &HealthEntry::checks);
  }
};
struct NodeEntry {
  CatalogNode node;
  std::map<std::string, CatalogService> services;  // by id
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Node", &NodeEntry::node);
    visit("Services", &NodeEntry::services);
  }
};

// The worst status of all checks. Maintenance mode is a check too.
std::string status_of(const std::vector<CatalogCheck>& checks) {
  const auto any = [&](auto is) { return std::any_of(checks.begin(), checks.end(), is); };
  if (any([](const auto& check) {
        return check.id == "_node_maintenance" || check.id.starts_with("_service_maintenance:");
      }))
    return "maintenance";
  for (const std::string status : {"critical", "warning"})
    if (any([&](const auto& check) { return check.status == status; })) return status;
  return "passing";
}

template <class T>
core::Result<T> read_as(const std::string& body) {
  TRY(const auto document, core::json::parse(body, {.bytes = 64 * core::limits::kMiB}));
  T out;
  TRY(core::decode(document.root(), out));
  return out;
}

core::Result<std::string> decoded(const Pair& pair) {
  auto out = core::from_base64(pair.value);
  if (!out) return Error{Errc::corrupt, "Consul's value of " + pair.key + " is not base64"};
  return std::move(*out);
}

core::Result<Value> read_keys(const Need& need, const std::string& body) {
  TRY(const auto pairs, read_as<std::vector<Pair>>(body));
  Value::List out;
  for (const auto& pair : pairs) {
    TRY(const auto text, decoded(pair));
    out.push_back(core::tmpl::key_pair(
        pair.key, text, need.path,
        {pair.create_index, pair.modify_index, pair.lock_index, pair.flags, pair.session}));
  }
  return Value(std::move(out), core::tmpl::type::kPairs);
}

core::tmpl::Instance facts_of(HealthEntry entry) {
  core::tmpl::Instance out{.name = std::move(entry.service.name),
                           .id = std::move(entry.service.id),
                           .node = std::move(entry.node.name),
                           .node_address = std::move(entry.node.address),
                           .address = std::move(entry.service.address),
                           .datacenter = std::move(entry.node.datacenter),
                           .port = entry.service.port,
                           .tags = std::move(entry.service.tags),
                           .meta = std::move(entry.service.meta),
                           .node_meta = std::move(entry.node.meta),
                           .status = status_of(entry.checks),
                           .node_id = std::move(entry.node.id),
                           .node_addresses = std::move(entry.node.addresses),
                           .weight_passing = entry.service.weights.passing,
                           .weight_warning = entry.service.weights.warning};
  for (const auto& [tag, at] : entry.service.addresses) out.tagged_addresses[tag] = {at.address, at.port};
  for (const auto& check : entry.checks)
    out.checks.push_back({check.id, check.name, check.status, check.notes, check.output});
  return out;
}

core::tmpl::CatalogNode facts_of(const CatalogNode& node) {
  return {node.id, node.name, node.address, node.datacenter, node.addresses, node.meta};
}

core::Result<Value> read_instances(const std::string& body) {
  TRY(auto entries, read_as<std::vector<HealthEntry>>(body));
  Value::List out;
  for (auto& entry : entries) out.push_back(core::tmpl::instance(facts_of(std::move(entry))));
  return Value(std::move(out), core::tmpl::type::kServices);
}

core::Result<Value> read_nodes(const Need& need, const std::string& body) {
  TRY(const auto nodes, read_as<std::vector<CatalogNode>>(body));
  std::vector<core::tmpl::CatalogNode> out;
  for (const auto& node : nodes) out.push_back(facts_of(node));
  return core::tmpl::nodes(std::move(out), !need.near.empty());
}

// Consul answers `null` for a node that it does not know.
core::Result<Value> read_node(const std::string& body) {
  if (body.starts_with("null")) return Value();
  TRY(const auto entry, read_as<NodeEntry>(body));
  std::vector<core::tmpl::Instance> instances;
  for (const auto& [id, service] : entry.services) instances.push_back(facts_of({entry.node, service, {}}));
  return core::tmpl::node_with(facts_of(entry.node), std::move(instances));
}

core::Result<Value> read_own_node(const std::string& body) {
  TRY(const auto document, core::json::parse(body));
  auto value = document.root();
  for (const auto* member : {"Config", "NodeName"}) {
    const bool there = value.kind() == core::json::Kind::object && value.find(member).present;
    if (!there) return Error{Errc::corrupt, "the Consul agent's response has no node name"};
    value = value.find(member).value;
  }
  std::string name;
  TRY(core::decode(value, name));
  return Value(std::move(name));
}

core::Result<Value> read_catalog(const std::string& body) {
  using TagsByName = std::map<std::string, std::vector<std::string>>;
  TRY(const auto read, read_as<TagsByName>(body));
  std::map<std::string, std::set<std::string>> out;
  for (const auto& [name, tags] : read) out[name] = {tags.begin(), tags.end()};
  return core::tmpl::catalog(out);
}

// An object with the names that Consul's Go client gives its members, for those that differ from the JSON.
Value certificate_of(core::json::Value object) {
  constexpr std::pair<std::string_view, std::string_view> kNames[] = {{"ID", "ID"},
                                                                      {"Name", "Name"},
                                                                      {"RootCertPEM", "RootCert"},
                                                                      {"Active", "Active"},
                                                                      {"SerialNumber", "SerialNumber"},
                                                                      {"CertPEM", "CertPEM"},
                                                                      {"PrivateKeyPEM", "PrivateKeyPEM"},
                                                                      {"Service", "Service"},
                                                                      {"ServiceURI", "ServiceURI"},
                                                                      {"ValidAfter", "ValidAfter"},
                                                                      {"ValidBefore", "ValidBefore"}};
  Value::Record out;
  for (const auto& [name, member] : kNames)
    if (const auto found = object.find(member); found.present)
      out.fields.emplace_back(name, core::tmpl::from_json(found.value).bare());
  return {std::move(out), core::tmpl::type::kAny};
}

core::Result<Value> read_certificates(const Need& need, const std::string& body) {
  using core::json::Kind;
  TRY(const auto document, core::json::parse(body));
  const Error unreadable{Errc::corrupt, "Consul's answer has no certificate"};
  if (document.root().kind() != Kind::object) return unreadable;
  if (need.source == Need::Source::ca_leaf) return certificate_of(document.root());
  const auto roots = document.root().find("Roots");
  if (!roots.present || roots.value.kind() != Kind::array) return unreadable;
  Value::List out;
  for (std::size_t i = 0; i < roots.value.size(); ++i)
    if (roots.value.element(i).kind() == Kind::object) out.push_back(certificate_of(roots.value.element(i)));
  return Value(std::move(out), core::tmpl::type::kAnys);
}

core::Result<Value> read(const Need& need, const std::string& body) {
  switch (need.source) {
    case Need::Source::key: {
      TRY(const auto pairs, read_as<std::vector<Pair>>(body));
      if (pairs.empty()) return Value();
      TRY(auto text, decoded(pairs[0]));
      return Value(std::move(text));
    }
    case Need::Source::keys:
      return read_keys(need, body);
    case Need::Source::ca_leaf:
    case Need::Source::ca_roots:
      return read_certificates(need, body);
    case Need::Source::service:
    case Need::Source::connect:
      return read_instances(body);
    case Need::Source::datacenters: {
      TRY(auto names, read_as<std::vector<std::string>>(body));
      std::sort(names.begin(), names.end());
      return core::tmpl::texts(std::move(names));
    }
    case Need::Source::nodes:
      return read_nodes(need, body);
    case Need::Source::node:
      return read_node(body);
    case Need::Source::own_node:
      return read_own_node(body);
    default:
      return read_catalog(body);
  }
}

}  // namespace

std::optional<std::string> consul_target(const Need& need, std::uint64_t index, core::Duration wait) {
  std::string out;
  const auto path = net::http::percent_encode(need.path, true);
  if (need.source == Need::Source::key)
    out = "/v1/kv/" + path + "?";
  else if (need.source == Need::Source::keys)
    out = "/v1/kv/" + path + "?recurse=true&";
  else if (need.source == Need::Source::services)
    out = "/v1/catalog/services?";
  else if (need.source == Need::Source::service)
    out = "/v1/health/service/" + path + "?";
  else if (need.source == Need::Source::connect)
    out = "/v1/health/connect/" + path + "?";
  else if (need.source == Need::Source::ca_leaf)
    out = "/v1/agent/connect/ca/leaf/" + net::http::percent_encode(need.path) + "?";
  else if (need.source == Need::Source::ca_roots)
    out = "/v1/agent/connect/ca/roots?";
  else if (need.source == Need::Source::nodes)
    out = "/v1/catalog/nodes?";
  else if (need.source == Need::Source::node)
    out = "/v1/catalog/node/" + path + "?";
  else if (need.source == Need::Source::datacenters)  // these two have no blocking queries
    return "/v1/catalog/datacenters";
  else if (need.source == Need::Source::own_node)
    return "/v1/agent/self";
  else
    return std::nullopt;
  if (!need.datacenter.empty()) out += "dc=" + net::http::percent_encode(need.datacenter) + "&";
  if (!need.space.empty()) out += need.space + "&";
  if (!need.near.empty()) out += "near=" + net::http::percent_encode(need.near) + "&";
  const bool of_agent = need.source == Need::Source::ca_leaf || need.source == Need::Source::ca_roots;
  return out + (of_agent ? "index=" : "stale=true&index=") + std::to_string(index) +
         "&wait=" + std::to_string(std::chrono::duration_cast<std::chrono::seconds>(wait).count()) + "s";
}

core::Result<SourceData> consul_answer(const Need& need, const net::http::Response& response) {
  SourceData out;
  const auto index = response.headers.find("X-Consul-Index");
  out.index = index ? core::parse_integer<std::uint64_t>(*index).value_or(0) : 0;
  const bool of_keys = need.source == Need::Source::key || need.source == Need::Source::keys;
  if (response.status == 404 && of_keys) {
    if (need.source == Need::Source::keys) out.value = core::tmpl::key_pairs({}, need.path);
    return out;
  }
  if (response.status != 200)
    return Error{Errc::unavailable, "Consul answers " + std::to_string(response.status) + ": " +
                                        response.body.text().substr(0, 200)};
  TRY(out.value, read(need, response.body.text()));
  return out;
}

}  // namespace agent::client
