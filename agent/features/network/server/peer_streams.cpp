// SPDX-License-Identifier: MPL-2.0
#include "agent/features/network/server/peer_streams.h"

#include "core/features/network/model/peer_news.h"
#include "core/server/rpc/methods.h"
#include "core/server/rpc/rpc_rights.h"

namespace agent::server {

PeerStreams::PeerStreams(net::uv::Loop& loop, ServerDriver& driver) : loop_(loop), driver_(driver) {
  driver_.on_peer_changes([this](const core::server::Applied& applied) { send(applied); });
}

void PeerStreams::serve(net::rpc::Dispatcher& dispatcher) {
  dispatcher.on_request(core::model::WatchPeers::kMethod, net::rpc::kAgents,
                        [this](const net::rpc::Inbound& inbound) { on_request(inbound); });
}

void PeerStreams::on_request(const net::rpc::Inbound& inbound) {
  const auto asked = core::from_json<core::model::WatchPeers>(inbound.body);
  if (!asked.ok()) return inbound.reply.fail(asked.error());
  driver_.work().run(core::server::Lane::watches,
                     [this, asked = *asked, from = inbound.peer.address.ip, reply = inbound.reply] {
                       if (!reply.cancelled()) open(asked, from, reply);
                     });
}

void PeerStreams::open(const core::model::WatchPeers& asked, const std::string& from,
                       const net::rpc::Reply& reply) {
  const auto& view = *driver_.view();
  if (const auto known = core::server::check_node(view, asked.node, asked.secret_id); !known.ok())
    return reply.fail(known.error());
  auto news = feed_.first_news(view, driver_.cluster_id(), asked.known);
  constexpr std::string_view kMapped = "::ffff:";
  news.seen = from.substr(from.starts_with(kMapped) ? kMapped.size() : 0);
  const auto number = ++opened_;
  streams_.emplace(number, Stream{asked.node, reply});
  reply.on_cancelled(lifetime_.guard(
      [this, number] { loop_.defer(lifetime_.guard([this, number] { streams_.erase(number); })); }));
  (void)reply.item(core::to_compact_json(news));
}

// A stream fails by itself when too much is queued. The node then opens another.
void PeerStreams::send(const core::server::Applied& applied) {
  const auto news = feed_.news_of(applied, driver_.cluster_id());
  if (!news) return;
  const auto item = core::to_compact_json(*news);
  std::erase_if(streams_, [&](const auto& one) {
    const auto& [node, reply] = one.second;
    if (reply.cancelled()) return true;
    const bool gone = (!news->removed.empty() || news->whole) && !applied.view->node(node);
    if (gone)
      reply.fail({core::Errc::not_found, "node not found"});
    else
      (void)reply.item(item);
    return gone;
  });
}

}  // namespace agent::server
