// SPDX-License-Identifier: MPL-2.0
#include "agent/server/cluster/regions.h"

#include <algorithm>
#include <set>
#include <utility>

#include "agent/server/cluster/server_tags.h"
#include "core/server/rpc/methods.h"

namespace agent::server {
namespace {

using core::Errc;
using core::Error;
using core::gossip::Change;
using core::gossip::Member;

// Servers tried for one request.
constexpr std::size_t kTried = 3;

net::uv::Address address_of(const ServerTags& server, const Member& member) {
  // If rpc_host is a name, use the address that gossip has, which needs no lookup.
  return {net::uv::is_ip(server.rpc_host) ? server.rpc_host : member.endpoint.ip, server.rpc_port};
}

}  // namespace

std::vector<std::string> Regions::names() const {
  std::set<std::string> found{own_};
  gossip_.members().for_each([&](const Member& member) {
    if (const auto server = server_in(member); server && member.lives()) found.insert(server->region);
  });
  return {found.begin(), found.end()};
}

// Addresses come from gossip, which may be wrong or forged. A server must be of the region that it is asked
// for; with TLS its certificate proves the region that it tells.
net::rpc::ClientPool& Regions::pool_of(const std::string& region) {
  if (const auto known = pools_.find(region); known != pools_.end()) return known->second;
  auto options = options_;
  options.vet = [region](net::rpc::Connection& server, net::uv::Done<core::Unit> done) {
    const auto& told = server.peer().hello.cluster;
    if (told == region) return done(core::Unit{});
    done(Error{Errc::denied,
               "the server belongs to region " + core::quoted(told) + ", not " + core::quoted(region)});
  };
  return pools_.try_emplace(region, loop_, std::move(options), rng_.fork()).first->second;
}

std::vector<net::uv::Address> Regions::servers_of(const std::string& region) {
  std::vector<net::uv::Address> found;
  gossip_.members().for_each([&](const Member& member) {
    const auto tag = member.tags.find("region");
    if (tag == member.tags.end() || tag->second != region || !member.lives() || member.leaving) return;
    if (const auto server = server_in(member)) found.push_back(address_of(*server, member));
  });
  rng_.shuffle(found);
  std::stable_partition(found.begin(), found.end(),
                        [&](const net::uv::Address& server) { return pool_of(region).connected(server); });
  if (found.size() > kTried) found.resize(kTried);
  return found;
}

void Regions::pass_on(const std::string& region, const net::http::Request& request,
                      const net::http::Responder& responder, net::relay::Hooks hooks) {
  const bool reads = request.method == net::http::Method::get || request.method == net::http::Method::head;
  ask(region, request, responder, std::move(hooks),
      reads ? std::make_shared<const net::http::Request>(request) : nullptr);
}

void Regions::pass_to(const std::string& server, std::optional<net::uv::Address> in_raft,
                      const net::http::Request& request, const net::http::Responder& responder,
                      net::relay::Hooks hooks) {
  std::vector<net::uv::Address> found;
  gossip_.members().for_each([&](const Member& member) {
    const auto tags = server_in(member);
    if (!tags || tags->region != own_ || !member.lives()) return;
    if (tags->id.text == server || member.name == server || member.name == server + "." + own_)
      found.push_back(address_of(*tags, member));
  });
  if (in_raft) found.insert(found.begin(), std::move(*in_raft));
  if (found.empty())
    return hooks.on_failed({Errc::not_found, "unknown Nomad server " + core::quoted(server)});
  net::relay::ask(pool_of(own_), core::server::kHttpRequest, std::move(found), request, responder,
                  std::move(hooks));
}

void Regions::ask(const std::string& region, const net::http::Request& request,
                  const net::http::Responder& responder, net::relay::Hooks hooks,
                  const std::shared_ptr<const net::http::Request>& again) {
  auto servers = servers_of(region);
  if (servers.empty()) return hooks.on_failed({Errc::rejected, "No path to region"});
  auto own = hooks;
  own.on_failed = [this, region, responder, hooks = std::move(hooks), again](const Error& error) {
    const bool lost = error.code == Errc::unavailable || error.code == Errc::unknown_fate;
    // After a long wait, all servers that were known at the start may be gone: try those that live now.
    if (again && lost) return ask(region, *again, responder, hooks, nullptr);
    auto told = core::within("region \"" + region + "\"", error);
    if (told.code == Errc::unknown_fate) told.detail += ": the request may or may not have been carried out";
    hooks.on_failed(told);
  };
  net::relay::ask(pool_of(region), core::server::kHttpRequest, std::move(servers), request, responder,
                  std::move(own));
}

void Regions::request(const std::string& region, net::rpc::Method method, core::Bytes body,
                      core::Duration timeout, net::uv::Done<core::Bytes> done) {
  auto servers = servers_of(region);
  if (servers.empty()) return done(Error{Errc::rejected, "No path to region"});
  pool_of(region).request(std::move(servers), method, std::move(body),
                          {.timeout = timeout, .repeatable = true}, std::move(done));
}

void Regions::heard(const core::gossip::MemberEvent& event) {
  if (event.change != Change::failed && event.change != Change::left && event.change != Change::reaped)
    return;
  const auto server = server_in(event.member);
  if (const auto pool = server ? pools_.find(server->region) : pools_.end(); pool != pools_.end())
    pool->second.drop(address_of(*server, event.member),
                      {Errc::unavailable, event.member.name + " " + std::string(to_string(event.change))});
}

}  // namespace agent::server
