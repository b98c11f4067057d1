// SPDX-License-Identifier: MPL-2.0
// Evaluations with those that led to them or followed, and how many there are.
#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "agent/http/access/acl_answers.h"
#include "agent/http/request_body.h"
#include "agent/http/routes.h"
#include "core/base/fields.h"
#include "core/base/limits.h"

namespace agent::http {
namespace {

using core::server::QueryAnswer;

// The members of a related evaluation that the answer has, and its links to others.
struct RelatedEval {
  std::string id, type, triggered_by, ns, job_id, node_id, deployment_id, status, status_description;
  std::int64_t priority = 0;
  core::Timestamp wait_until;
  std::string next, previous, blocked;
  core::Index create_index, modify_index;
  core::WallTime create_time, modify_time;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &RelatedEval::id);
    visit("Priority", &RelatedEval::priority);
    visit("Type", &RelatedEval::type);
    visit("TriggeredBy", &RelatedEval::triggered_by);
    visit("Namespace", &RelatedEval::ns);
    visit("JobID", &RelatedEval::job_id);
    visit("NodeID", &RelatedEval::node_id);
    visit("DeploymentID", &RelatedEval::deployment_id);
    visit("Status", &RelatedEval::status);
    visit("StatusDescription", &RelatedEval::status_description);
    visit("WaitUntil", &RelatedEval::wait_until);
    visit("NextEval", &RelatedEval::next);
    visit("PreviousEval", &RelatedEval::previous);
    visit("BlockedEval", &RelatedEval::blocked);
    visit("CreateIndex", &RelatedEval::create_index);
    visit("ModifyIndex", &RelatedEval::modify_index);
    visit("CreateTime", &RelatedEval::create_time);
    visit("ModifyTime", &RelatedEval::modify_time);
  }
};

// Those of the job that are linked with the evaluation, directly or through others.
std::vector<RelatedEval> related_to(const std::string& id, const std::vector<RelatedEval>& of_job) {
  std::set<std::string> linked{id};
  for (std::size_t before = 0; before != linked.size();) {
    before = linked.size();
    for (const auto& eval : of_job) {
      const bool joins = linked.contains(eval.id) || linked.contains(eval.next) ||
                         linked.contains(eval.previous) || linked.contains(eval.blocked);
      if (!joins) continue;
      for (const auto& other : {eval.id, eval.next, eval.previous, eval.blocked})
        if (!other.empty()) linked.insert(other);
    }
  }
  std::vector<RelatedEval> out;
  for (const auto& eval : of_job)
    if (eval.id != id && linked.contains(eval.id)) out.push_back(eval);
  return out;
}

struct DeleteBody {
  std::vector<core::EvalId> evals;
  std::string filter;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("EvalIDs", &DeleteBody::evals);
    visit("Filter", &DeleteBody::filter);
  }
};

std::string deletion_answer(std::size_t count, core::Index index) {
  return "{\"Count\":" + std::to_string(count) + ",\"Index\":" + core::to_string(index) + "}";
}

// Deletes all that the query finds, page after page. `before`: how many are gone already.
void remove_found(const Call& call, core::server::Query query, std::size_t before) {
  call.gateway().query(query, [call, query, before](const core::Result<QueryAnswer>& found) {
    if (!found.ok()) return call.fail(found.error());
    const auto evals =
        core::from_json<std::vector<RelatedEval>>(*found->json, {.bytes = found->json->size()});
    if (!evals.ok()) return call.fail(evals.error());
    if (evals->empty()) return call.ok(deletion_answer(before, found->index));
    core::server::DeleteEvals command;
    for (const auto& eval : *evals) command.evals.push_back(core::EvalId{eval.id});
    auto rest = query;
    rest.next_token = found->next_token;
    call.submit(std::move(command), [call, rest = std::move(rest), count = before + evals->size()](
                                        const core::Result<core::server::Answer>& answer) {
      if (!answer.ok()) return call.fail(answer.error());
      if (!rest.next_token.empty()) return remove_found(call, rest, count);
      call.ok(deletion_answer(count, answer->index), answer->index);
    });
  });
}

}  // namespace

core::Status delete_evaluations(const Call& call) {
  TRY(auto body, body_as<DeleteBody>(call));
  if (!body.evals.empty() && !body.filter.empty())
    return core::invalid("evals cannot be deleted by both ID and filter");
  if (const auto count = body.evals.size(); count != 0) {
    call.write(core::server::DeleteEvals{std::move(body.evals)},
               [count](const core::server::Answer& answer) { return deletion_answer(count, answer.index); });
    return core::ok_status();
  }
  if (body.filter.empty()) return core::invalid("evals must be deleted by either ID or filter");
  TRY(auto query, call.query(cs::ListEvals{}));
  query.filter = body.filter;
  query.per_page = core::limits::kReapIdsMax;
  remove_found(call, std::move(query), 0);
  return core::ok_status();
}

core::Status evaluation(const Call& call) {
  constexpr std::string_view kMissing = "eval not found";
  const auto related = bool_parameter(call.request(), "related", false);
  if (!related.ok()) return core::invalid(related.error().detail);
  if (!*related) {
    call.read(cs::GetEval{call.id()}, kMissing);
    return core::ok_status();
  }
  TRY(auto query, call.query(cs::GetEval{call.id()}));
  call.gateway().query(std::move(query), [call, kMissing](const core::Result<QueryAnswer>& found) {
    if (!found.ok()) return call.fail(found.error());
    if (!found->json) return call.fail(404, kMissing);
    const auto eval = core::from_json<RelatedEval>(*found->json, {.bytes = found->json->size()});
    if (!eval.ok()) return call.fail(eval.error());
    core::server::Query of_job{.request = cs::ListJobEvals{eval->job_id}, .ns = eval->ns};
    call.gateway().query(std::move(of_job), [call, found = *found](const core::Result<QueryAnswer>& others) {
      if (!others.ok()) return call.fail(others.error());
      const std::string_view listed = others->json ? *others->json : std::string_view("[]");
      const auto all = core::from_json<std::vector<RelatedEval>>(listed, {.bytes = listed.size()});
      if (!all.ok()) return call.fail(all.error());
      const auto linked = related_to(call.id(), *all);
      call.ok(with_member(*found.json, "RelatedEvals", linked.empty() ? "[]" : core::to_json(linked)), found);
    });
  });
  return core::ok_status();
}

core::Status count_evaluations(const Call& call) {
  // A count of 0 would hide that the asker may count in no namespace that exists.
  if (!call.asker().free() && call.ns() == "*" &&
      call.names_with(core::model::RecordKind::name_space, call.right()).empty())
    return permission_denied(call.asker(), describe(call.right(), "*"));
  TRY(auto query, call.query(cs::ListEvals{}));
  call.read(std::move(query), "", [](const QueryAnswer& answer) {
    const auto all = core::json::parse(*answer.json, {.bytes = answer.json->size()});
    const auto count = all.ok() ? all->root().size() : 0;
    return "{\"Count\":" + std::to_string(count) + ",\"Index\":" + core::to_string(answer.index) +
           ",\"LastContact\":" + std::to_string(answer.last_contact.count()) +
           ",\"KnownLeader\":" + (answer.known_leader ? "true" : "false") + "}";
  });
  return core::ok_status();
}

}  // namespace agent::http
