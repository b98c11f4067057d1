// SPDX-License-Identifier: MPL-2.0
#include "agent/http/node/client_snapshot.h"

#include "agent/client/alloc_dir/alloc_data.h"
#include "agent/client/copy/copy_source.h"
#include "agent/http/routes.h"
#include "core/client/disks/local_data.h"
#include "core/server/rpc/data_source.h"
#include "net/secure/keys.h"

namespace agent::http {
namespace {

using core::Errc;
using core::Error;
using core::Result;

// The data is in the first of them that is not empty.
using Holders = std::vector<client::AllocDir>;

bool has_data_token(const Call& call, OwnNode& own, const core::AllocId& alloc) {
  const auto token = call.request().headers.find(client::kDataTokenHeader).value_or("");
  return net::secure::same_secret(token, core::server::data_token(own.node.node().secret_id, alloc));
}

Result<Holders> holders_of(OwnNode& own, const core::model::AllocPtr& alloc) {
  std::vector<core::client::LocalAlloc> here{{alloc, true, own.node.task_states(alloc->id)}};
  for (const auto& [name, state] : here[0].tasks)
    here[0].done &= state.state == core::model::TaskStatus::dead;
  for (const auto& [other, done] : own.node.allocs_of(alloc->job_key()))
    if (other->id != alloc->id && other->name == alloc->name)
      here.push_back({other, done, own.node.task_states(other->id)});
  const auto ids = core::client::holders_of_data(*alloc, here);
  if (!ids) return Error{Errc::busy, "cannot migrate the allocation's data: its tasks are still running"};
  Holders holders;
  for (const auto& id : *ids) holders.push_back(own.node.directory(id));
  return holders;
}

Result<client::copy::CopySource::Offer> offer_of_disk(OwnNode& own, const core::AllocId& id) {
  const auto alloc = own.node.alloc(id);
  if (!alloc) return Error{Errc::not_found, "the allocation's data is no longer on this node"};
  TRY(const auto holders, holders_of(own, alloc));
  client::copy::CopySource::Offer offer;
  for (const auto& holder : holders) offer.trees.push_back({{holder.path(), ""}, client::data_roots(*alloc)});
  return offer;
}

}  // namespace

void serve_copy(const Call& call) {
  auto* own = call.api().own_node;
  auto* source = own != nullptr ? own->node.copy_source() : nullptr;
  const auto& id = call.id();
  const core::AllocId subject{id.substr(0, id.find('.'))};  // an allocation, a move or a pairing
  if (source == nullptr || !has_data_token(call, *own, subject)) return call.fail(403, "Permission denied");
  const auto find = [own, source, id, subject](bool last) {
    return id == subject.text || !source->find_volume ? offer_of_disk(*own, {id})
                                                      : source->find_volume(id, last);
  };
  const auto respond = [call](Result<core::Bytes> answer) {
    // The asker tries again after all errors but this one and Errc::too_large.
    if (!answer.ok() && answer.error().code == Errc::permission)
      return call.fail({Errc::unsupported, answer.error().detail});
    if (!answer.ok()) return call.fail(answer.error());
    Response response;
    response.headers.set("Content-Type", "application/octet-stream");
    response.body = std::move(*answer);
    call.send(std::move(response));
  };
  if (id == subject.text + client::copy::kStandbySuffix && source->serve_standby)
    return source->serve_standby(subject.text, call.request().body, respond);
  source->serve(id, core::server::data_token(own->node.node().secret_id, subject), call.request().body, find,
                respond);
}

bool refuse_collected_data(const Call& call) {
  const core::AllocId id{call.id()};
  auto* own = call.api().own_node;
  if (own == nullptr || own->node.alloc(id) || !has_data_token(call, *own, id)) return false;
  call.fail(404, "the allocation's data is no longer on this node");
  return true;
}

void client_snapshot(const Call& call, OwnNode& own, const core::model::AllocPtr& alloc) {
  if (!call.is(net::http::Method::get)) return call.invalid_method();
  if (!has_data_token(call, own, alloc->id)) return call.fail(403, "Permission denied");
  const auto holders = holders_of(own, alloc);
  if (!holders.ok()) return call.fail(409, holders.error().detail);
  call.ok(core::to_json(client::DataOffer{.in_passes = own.node.copy_source() != nullptr}));
}

}  // namespace agent::http
