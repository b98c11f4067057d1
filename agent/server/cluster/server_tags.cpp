// SPDX-License-Identifier: MPL-2.0
#include "agent/server/cluster/server_tags.h"

#include "core/base/feature_level.h"
#include "core/base/fields.h"
#include "core/base/text/integer.h"
#include "core/base/version.h"
#include "net/uv/address.h"

namespace agent::server {
namespace {

constexpr const char* kRole = "nomad";
// Followed by a type of jobs. A server that schedules all types has no such tag.
constexpr std::string_view kOff = "no_scheduler_";

void encode_member(core::json::Writer& w, const core::gossip::Member& member) {
  const auto text = [&](std::string_view key, std::string_view value) {
    w.key(key);
    w.string(value);
  };
  w.begin_object();
  text("Name", member.name);
  text("Addr", member.endpoint.ip);
  w.key("Port");
  w.int64(member.endpoint.port);
  w.key("Tags");
  core::encode(w, member.tags);
  text("Status", to_string(member.standing()));
  for (const auto* key :
       {"ProtocolMin", "ProtocolMax", "ProtocolCur", "DelegateMin", "DelegateMax", "DelegateCur"}) {
    w.key(key);
    w.int64(1);
  }
  w.end_object();
}

}  // namespace

std::string ServerTags::rpc_address() const { return net::uv::join_host_port(rpc_host, rpc_port); }

core::gossip::Tags to_tags(const ServerTags& server) {
  core::gossip::Tags tags{{"role", kRole},
                          {"region", server.region},
                          {"dc", server.datacenter},
                          {"build", server.build},
                          {"release", std::string(core::kOwnVersion)},
                          {"feature_level", to_string(core::kOwnLevel)},
                          {"id", server.id.text},
                          {"rpc_addr", server.rpc_host},
                          {"port", std::to_string(server.rpc_port)},
                          {"vsn", "1"},
                          {"mvn", "1"},
                          {"raft_vsn", "3"}};
  if (server.expect == 1) tags["bootstrap"] = "1";
  if (server.expect > 0) tags["expect"] = std::to_string(server.expect);
  return with_loading(with_schedulers_off(std::move(tags), server.schedulers_off), server.loading);
}

core::gossip::Tags with_loading(core::gossip::Tags tags, bool loading) {
  if (loading)
    tags["loading"] = "1";
  else
    tags.erase("loading");
  return tags;
}

core::gossip::Tags with_schedulers_off(core::gossip::Tags tags, const std::set<std::string>& types) {
  std::erase_if(tags, [](const auto& tag) { return tag.first.starts_with(kOff); });
  for (const auto& type : types) tags[std::string(kOff) + type] = "1";
  return tags;
}

std::optional<ServerTags> server_in(const core::gossip::Member& member) {
  const auto tag = [&](const char* key) {
    const auto it = member.tags.find(key);
    return it == member.tags.end() ? std::string() : it->second;
  };
  if (tag("role") != kRole) return std::nullopt;
  ServerTags out;
  out.region = tag("region");
  out.datacenter = tag("dc");
  out.build = tag("build");
  out.loading = !tag("loading").empty();
  out.id.text = tag("id");
  out.rpc_host = tag("rpc_addr");
  if (out.rpc_host.empty()) out.rpc_host = member.endpoint.ip;
  const auto port = core::parse_integer<decltype(out.rpc_port)>(tag("port"));
  const auto expect = core::parse_integer<decltype(out.expect)>(tag("expect").empty() ? "0" : tag("expect"));
  if (out.id.empty() || out.region.empty() || !port || !expect) return std::nullopt;
  out.rpc_port = *port;
  out.expect = *expect;
  for (const auto& [key, value] : member.tags)
    if (key.starts_with(kOff)) out.schedulers_off.insert(key.substr(kOff.size()));
  return out;
}

std::vector<core::server::FailedServer> failed_servers(const core::gossip::MemberTable& members,
                                                       const std::string& region) {
  std::vector<core::server::FailedServer> out;
  members.for_each([&](const core::gossip::Member& member) {
    const auto server = member.lives() ? std::nullopt : server_in(member);
    if (server && server->region == region)
      out.push_back({.id = server->id, .name = member.name.substr(0, member.name.rfind("." + region))});
  });
  return out;
}

std::string member_json(const core::gossip::Member& member) {
  core::json::Writer w;
  encode_member(w, member);
  return w.take();
}

std::string members_json(const core::gossip::MemberTable& members) {
  core::json::Writer w;
  w.begin_array();
  members.for_each([&](const core::gossip::Member& member) { encode_member(w, member); });
  w.end_array();
  return w.take();
}

}  // namespace agent::server
