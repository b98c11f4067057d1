// SPDX-License-Identifier: MPL-2.0
// request: the outcomes of requests that had an id.
#include "core/base/binary.h"
#include "store/state/tables/rows.h"

namespace store::state {
namespace {

using core::Errc;
using core::Error;

core::Bytes name_of(const core::RequestId& id) {
  core::Writer name;
  name.u64(id.high);
  name.u64(id.low);
  return core::Bytes(name.bytes());
}

Status insert_request(RowWriter& rows, const model::SettledRequest& request) {
  const auto* const refused = request.refused.get();
  TRY(rows.insert(kRequestTable, {.entry_index = request.index.value,
                                  .id = {name_of(request.id)},
                                  .error = refused ? core::to_string(refused->code) : "",
                                  .error_detail = refused ? std::string_view(refused->detail) : "",
                                  .evals = json_if(!request.evals.empty(), request.evals),
                                  .eval_create_index = request.eval_create_index.value,
                                  .job_modify_index = request.job_modify_index.value,
                                  .node_modify_index = request.node_modify_index.value}));
  return core::ok_status();
}

Result<model::SettledRequest> read_request(const RequestRow& row) {
  model::SettledRequest out;
  core::Reader name(row.id.bytes);
  TRY(out.id.high, name.u64());
  TRY(out.id.low, name.u64());
  if (!row.error.empty()) {
    const auto code = core::errc_from(row.error);
    if (!code)
      return Error{Errc::corrupt,
                   "a stored request has the unknown error code \"" + std::string(row.error) + "\""};
    out.refused = std::make_shared<const Error>(Error{*code, std::string(row.error_detail)});
  }
  TRY(read_json(row.evals.value_or(""), out.evals));
  out.index = Index{row.entry_index};
  out.eval_create_index = Index{row.eval_create_index};
  out.job_modify_index = Index{row.job_modify_index};
  out.node_modify_index = Index{row.node_modify_index};
  return out;
}

}  // namespace

Status write_requests(RowWriter& rows, const Dirty& dirty) {
  if (dirty.requests_forgotten.value > 0)
    TRY(rows.remove(kRequestTable, "entry_index <= ?1", {dirty.requests_forgotten.value}));
  for (const auto& [id, request] : dirty.requests)
    if (request) TRY(insert_request(rows, *request));
  return core::ok_status();
}

Status load_requests(Connection& db, model::Cluster& cluster, Books& books) {
  Loaded loaded(cluster);
  return load_table(db, kRequestTable, [&](const RequestRow& row) -> Status {
    TRY(auto read, read_request(row));
    auto request = std::make_shared<const model::SettledRequest>(std::move(read));
    const auto index = request->index;
    books.requests.push_back(request);
    loaded.add(index, model::RequestSettled{std::move(request)});
    return core::ok_status();
  });
}

}  // namespace store::state
