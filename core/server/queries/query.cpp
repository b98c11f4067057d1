// SPDX-License-Identifier: MPL-2.0
#include "core/server/queries/query.h"

template class core::OneOf<core::server::QueryKinds>;

#include "core/base/calls.h"

namespace core::server {

QueryRequest get_request(ObjectKind kind, std::string id) {
  switch (kind) {
    case ObjectKind::node:
      return GetNode{std::move(id)};
    case ObjectKind::alloc:
      return GetAlloc{std::move(id)};
    case ObjectKind::eval:
      return GetEval{std::move(id)};
    case ObjectKind::deployment:
      return GetDeployment{std::move(id)};
  }
  UNREACHABLE();
}

QueryRequest list_request(ObjectKind kind) {
  switch (kind) {
    case ObjectKind::node:
      return ListNodes{};
    case ObjectKind::alloc:
      return ListAllocs{};
    case ObjectKind::eval:
      return ListEvals{};
    case ObjectKind::deployment:
      return ListDeployments{};
  }
  UNREACHABLE();
}

const QueryInfo& Query::info() const {
  return *request.visit(Overloaded{[](const FeatureQuery& kind) { return kind.row().info; },
                                   []<class Kind>(const Kind&) { return &Kind::kInfo; }});
}

std::string_view Query::id() const {
  return request.visit([]<class Kind>(const Kind& kind) -> std::string_view {
    if constexpr (std::is_same_v<Kind, PlanJob>)
      return kind.job.id.text;
    else if constexpr (std::is_same_v<Kind, FeatureQuery>)
      return kind.row().id(kind.value());
    else if constexpr (requires { kind.id; })
      return kind.id;
    else
      return {};
  });
}

WatchKey watch_key(const Query& query) {
  const auto& info = query.info();
  switch (info.watch) {
    case Watch::all:
      return {info.topic, ""};
    case Watch::id:
      return {info.topic, std::string(query.id())};
    case Watch::namespaced_id:
      return {info.topic, watch_id({query.ns, JobId{std::string(query.id())}})};
  }
  UNREACHABLE();
}

}  // namespace core::server
