// SPDX-License-Identifier: MPL-2.0
// /v1/problems: what needs a person, as far as the token may read it.
#include "agent/client/usage/node_watch.h"
#include "agent/http/own_node.h"
#include "agent/http/routes.h"
#include "agent/http/streams.h"
#include "core/health/leaderless.h"

namespace agent::http {
namespace {

bool may_read_problem(const Asker& asker, const core::health::Problem& problem) {
  using core::health::ObjectKind;
  if (asker.free()) return true;
  if (problem.kind == ObjectKind::job || problem.kind == ObjectKind::route)
    return may(asker, Right::read_job, problem.ns);
  if (problem.kind != ObjectKind::certificate && !problem.ns.empty())
    return may(asker, Right::host_volume_read, problem.ns);
  return may(asker, problem.kind == ObjectKind::node ? Right::node_read : Right::operator_read, "");
}

core::Status answer_problems(const Call& call, const cs::QueryAnswer& found) {
  TRY(auto problems,
      core::from_json<std::vector<core::health::Problem>>(*found.json, {.bytes = found.json->size()}));
  const std::string ns(call.request().query.get("namespace").value_or("*"));
  std::erase_if(problems, [&](const core::health::Problem& problem) {
    return !may_read_problem(call.asker(), problem) || (ns != "*" && !problem.ns.empty() && problem.ns != ns);
  });
  // Whether there is a leader is public.
  if (!found.known_leader) {
    const auto* own = call.api().own_node;
    const bool tells = own != nullptr && own->watch != nullptr && may(call.asker(), Right::node_read, "");
    problems.insert(problems.begin(),
                    core::health::leaderless_problem(tells ? own->watch->awaiting_servers() : 0));
  }
  core::json::Writer w;
  w.begin_array();
  for (const auto& problem : problems) core::encode(w, problem);
  w.end_array();
  auto answer = found;
  answer.json = std::make_shared<const std::string>(w.take());
  call.answer(answer, "");
  return core::ok_status();
}

}  // namespace

core::Status list_problems(const Call& call) {
  // An empty list would say that all is well.
  if (const auto& asker = call.asker();
      !may(asker, Right::history, "") && !may(asker, Right::operator_read, ""))
    return permission_denied(asker,
                             describe(Right::history, "") + ", or " + describe(Right::operator_read, ""));
  TRY(auto query, call.query(cs::ListProblems{call.api().streams.loop.wall(), core::kOwnLevel}));
  call.gateway().query(std::move(query), [call](const core::Result<cs::QueryAnswer>& found) {
    const auto answered = found.ok() ? answer_problems(call, *found) : core::Status(found.error());
    if (!answered.ok()) call.fail(answered.error());
  });
  return core::ok_status();
}

}  // namespace agent::http
