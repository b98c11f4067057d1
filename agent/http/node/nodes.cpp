// SPDX-License-Identifier: MPL-2.0
#include "agent/http/node/nodes.h"

#include "agent/http/request_body.h"
#include "agent/http/routes.h"
#include "agent/http/streaming/long_list.h"
#include "core/base/fields.h"
#include "core/model/node/last_drain.h"

namespace agent::http {
namespace {

using core::NodeId;
using core::server::Answer;
namespace json = core::json;

// Clients before v0.8 switch draining on and off by a query parameter and send no body.
core::Result<core::server::DrainNode> old_drain(const Call& call, NodeId node) {
  const auto text = call.request().query.get("enable");
  if (!text || text->empty())
    return core::Error{core::Errc::invalid,
                       "missing enable value: the query parameter \"enable\" must be true or false"};
  const auto enable = bool_parameter(call.request(), "enable", false);
  if (!enable.ok())
    return core::Error{core::Errc::invalid,
                       "invalid enable value: the query parameter \"enable\" must be true or false"};
  core::server::DrainNode command{.node = std::move(node), .drain = std::nullopt, .mark_eligible = !*enable};
  if (!*enable) return command;
  command.meta = {{core::model::kDrainMode, "true"}};
  command.drain = core::model::DrainStrategy{
      .deadline = core::Duration(-1), .ignore_system_jobs = false, .force_deadline = {}, .started_at = {}};
  return command;
}

core::Result<core::server::DrainNode> drain_in(const Call& call, NodeId node) {
  if (call.request().body.empty()) return old_drain(call, std::move(node));
  TRY(auto body, body_as<DrainBody>(call));
  return core::server::DrainNode{.node = std::move(node),
                                 .drain = body.drain,
                                 .mark_eligible = body.mark_eligible,
                                 .secret_id = {},
                                 .meta = std::move(body.meta)};
}

}  // namespace

std::string node_answer(const Answer& answer) {
  json::Writer w;
  w.begin_object();
  w.key("EvalIDs");
  core::encode(w, answer.eval_ids);
  w.key("EvalCreateIndex");
  w.uint64(answer.eval_create_index.value);
  w.key("NodeModifyIndex");
  w.uint64(answer.node_modify_index.value);
  w.key("HeartbeatTTL");
  w.uint64(0);
  w.key("NumNodes");
  w.uint64(answer.nodes);
  w.key("Index");
  w.uint64(answer.index.value);
  w.key("LastContact");
  w.uint64(0);
  w.key("KnownLeader");
  w.boolean(false);
  if (!answer.warnings.empty()) {
    w.key("Warnings");
    core::encode(w, answer.warnings);
  }
  w.end_object();
  return w.take();
}

// Lists the node's allocations, without those of jobs that the asker may not read.
core::Status node_allocations(const Call& call) {
  TRY(auto query, query_from(call.request(), cs::ListNodeAllocs{call.id()}));
  query.ns = "*";
  call.known_as(call.asker().identity, Right::read_job).narrow(query);
  read_long_list(call, std::move(query));
  return core::ok_status();
}

core::Status drain_node(const Call& call) {
  TRY(auto command, drain_in(call, NodeId{call.id()}));
  call.write(std::move(command), node_answer);
  return core::ok_status();
}

core::Status set_eligibility(const Call& call) {
  TRY(auto document, call.body());
  TRY(check_names(call, document.root(), {"Eligibility"}));
  std::string word;
  if (document.root().kind() == json::Kind::object)
    if (const auto found = document.root().find("Eligibility");
        found.present && found.value.kind() == json::Kind::string)
      word = found.value.string();
  const auto eligibility = core::from_word<core::model::Eligibility>(word);
  if (!eligibility)
    return core::Error{core::Errc::rejected, "invalid scheduling eligibility \"" + word + "\""};
  call.write(core::server::SetEligibility{.node = NodeId{call.id()}, .eligibility = *eligibility},
             node_answer);
  return core::ok_status();
}

void evaluate_node(const Call& call) {
  call.write(core::server::EvaluateNode{NodeId{call.id()}}, node_answer);
}
void purge_node(const Call& call) { call.write(core::server::PurgeNode{NodeId{call.id()}}, node_answer); }

}  // namespace agent::http
