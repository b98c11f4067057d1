// SPDX-License-Identifier: MPL-2.0
#include "agent/http/node/client_snapshot.h"

#include <algorithm>

#include "agent/client/alloc_dir/alloc_data.h"
#include "core/base/text/integer.h"
#include "core/server/rpc/data_source.h"
#include "net/secure/keys.h"

namespace agent::http {
namespace {

using core::Errc;
using core::Error;
using core::Result;

void send_piece(const Call& call, OwnNode& own, const core::model::AllocPtr& alloc, std::string path) {
  const auto offset = core::parse_integer<std::uint64_t>(call.request().query.get("offset").value_or("0"));
  if (!offset) return call.fail(400, "offset must be a number");
  if (!client::is_data(client::data_roots(*alloc), path))
    return call.fail(403, path + " is outside the directories that are migrated");
  const auto submitted = own.files.submit([dir = own.node.directory(alloc->id), path = std::move(path),
                                           at = *offset] { return client::read_data(dir, path, at); },
                                          [call](Result<core::Bytes> piece) {
                                            if (!piece.ok()) return call.fail(piece.error());
                                            Response response;
                                            response.headers.set("Content-Type", "application/octet-stream");
                                            response.body = std::move(*piece);
                                            call.send(std::move(response));
                                          });
  if (!submitted.ok()) call.fail(submitted.error());
}

void send_list(const Call& call, OwnNode& own, const core::model::AllocPtr& alloc) {
  const auto submitted = own.files.submit(
      [dir = own.node.directory(alloc->id), roots = client::data_roots(*alloc)]() -> Result<std::string> {
        TRY(const auto list, client::list_data(dir, roots));
        return core::to_compact_json(list);
      },
      [call](Result<std::string> list) { list.ok() ? call.ok(std::move(*list)) : call.fail(list.error()); });
  if (!submitted.ok()) call.fail(submitted.error());
}

bool has_data_token(const Call& call, OwnNode& own, const core::AllocId& alloc) {
  const auto token = call.request().headers.find(client::kDataTokenHeader).value_or("");
  return net::secure::same_secret(token, core::server::data_token(own.node.node().secret_id, alloc));
}

}  // namespace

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
  const auto states = own.node.task_states(alloc->id);
  if (std::any_of(states.begin(), states.end(),
                  [](const auto& item) { return item.second.state != core::model::TaskStatus::dead; }))
    return call.fail(409, "cannot migrate the allocation's data: its tasks are still running");
  std::string path(call.request().query.get("path").value_or(""));
  path.empty() ? send_list(call, own, alloc) : send_piece(call, own, alloc, std::move(path));
}

}  // namespace agent::http
