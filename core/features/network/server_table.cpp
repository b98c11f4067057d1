// SPDX-License-Identifier: MPL-2.0
// What the feature `network` adds to a server.
#include "core/features/network/model/peer_news.h"
#include "core/features/network/model/update.h"
#include "core/features/network/server/directory.h"
#include "core/features/network/server/name_addresses.h"
#include "core/features/network/server/network_command.h"
#include "core/features/network/server/subnets.h"
#include "core/server/duties/usual.h"
#include "core/server/feature_rows.h"

namespace core::server {
namespace {

constexpr CommandRow kNetworkCommands[] = {command_row<SwitchNetwork>()};
constexpr RpcRequest kNetworkRequests[] = {request_row<model::WatchPeers>(),
                                           request_row<model::FetchNames>()};

NameDirectory& names_of(State& s) { return s.features.get<NameDirectory>(); }

void rebuild_names(State& s) { names_of(s).rebuild(*s.view); }

void follow_names(State& s, const Applied& input, Output& out) {
  if (input.replaced) return rebuild_names(s);
  if (names_of(s).follow(input.changes, *s.view))
    for (const auto ticket : s.reads.take_watching({Topic::names, {}})) out.woken.push_back(ticket);
  if (s.duties) s.duties->features.get<NameAddresses>().follow(names_of(s), *s.view, s.now);
}

void rebuild_addresses(State& s) {
  s.duties->features.get<NameAddresses>().rebuild(names_of(s), *s.view, s.now);
}

void address_names(State& s, Output&) {
  auto& addresses = s.duties->features.get<NameAddresses>();
  const bool starved = addresses.starved() > 0;
  auto event = addresses.advance(names_of(s), s.now);
  if (!starved && addresses.starved() > 0)
    LOG(s.log, error, "the cluster network has no free address for the names of new groups and services");
  propose_for(s, addresses, std::move(event));
}

void rebuild_subnets(State& s) {
  s.duties->features.get<Subnets>().rebuild(*s.view, s.config.network_range, s.now);
}

constexpr Duty kNetworkDuties[] = {
    {rebuild_addresses, ignore_change, address_names, FeatureDuty<NameAddresses>::next, Duty::Order::last},
    {rebuild_subnets, FeatureDuty<Subnets>::on_change, FeatureDuty<Subnets>::advance,
     FeatureDuty<Subnets>::next, Duty::Order::last}};

void forget_peers(const model::StateView& restored, Takeover& trial) {
  for (auto& node : trial.written_off) {
    if (restored.record(model::peer_key(node->id))) trial.records[model::peer_key(node->id)] = nullptr;
    auto attributes = node->attributes.to_map();
    std::erase_if(attributes, [](const auto& one) { return one.first.starts_with(model::kPeerAttributes); });
    auto isolated = *node;
    isolated.attributes = attributes;
    node = std::make_shared<const model::Node>(std::move(isolated));
  }
}

}  // namespace

extern const FeatureTable kNetworkTable{.commands = kNetworkCommands,
                                        .requests = kNetworkRequests,
                                        .duties = kNetworkDuties,
                                        .check_report = check_presence,
                                        .isolate_trial = forget_peers,
                                        .start = rebuild_names,
                                        .on_applied = follow_names};

}  // namespace core::server
