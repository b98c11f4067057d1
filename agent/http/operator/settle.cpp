// SPDX-License-Identifier: MPL-2.0
// /v1/settle and /v1/job/ID/settle: wait until nothing is left to do (core/server/queries/open_work.h).
#include "agent/http/routes.h"
#include "core/base/text/integer.h"
#include "core/server/queries/open_work.h"

namespace agent::http {
namespace {

bool may_read_item(const Asker& asker, const cs::OpenItem& item) {
  if (asker.free() || item.kind == "index") return true;
  if (!item.job.empty()) return may(asker, Right::read_job, item.ns);
  if (!item.ns.empty()) return may(asker, Right::host_volume_read, item.ns);
  return may(asker, item.kind == "node" ? Right::node_read : Right::operator_read, "");
}

core::Status answer_settlement(const Call& call, cs::QueryAnswer answer) {
  if (!answer.json) return core::Error{core::Errc::not_found, "job not found"};
  TRY(auto found, core::from_json<cs::Settlement>(*answer.json));
  found.more |=
      std::erase_if(found.open, [&](const auto& item) { return !may_read_item(call.asker(), item); }) > 0;
  answer.index = found.index;
  call.ok(core::to_json(found), answer);
  return core::ok_status();
}

core::Status settle(const Call& call, std::string job) {
  const auto& parameters = call.request().query;
  const auto since = core::parse_integer<std::uint64_t>(parameters.get("since").value_or("0"));
  if (!since) return core::invalid("since must be an index");
  TRY(auto query, call.query(cs::Settle{std::move(job), {*since}}));
  const bool only_looks = parameters.get("wait") && query.wait <= core::Duration::zero();
  query.min_index = only_looks ? 0 : cs::Settle::kBlocks.value;
  call.gateway().query(std::move(query), [call](const core::Result<cs::QueryAnswer>& found) {
    const auto answered = found.ok() ? answer_settlement(call, *found) : core::Status(found.error());
    if (!answered.ok()) call.fail(answered.error());
  });
  return core::ok_status();
}

}  // namespace

core::Status settle_job(const Call& call) { return settle(call, call.id()); }
core::Status settle_cluster(const Call& call) { return settle(call, ""); }

}  // namespace agent::http
