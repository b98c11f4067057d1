// SPDX-License-Identifier: MPL-2.0
#include "agent/client/templates/cluster_answers.h"

#include "agent/client/feature_table.h"
#include "core/model/access/variable.h"
#include "core/model/alloc/registration.h"
#include "core/template/answers.h"

namespace agent::client {
namespace {

using core::tmpl::Need;
using core::tmpl::Value;

struct NamedTags {
  std::string name;
  std::vector<std::string> tags;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ServiceName", &NamedTags::name);
    visit("Tags", &NamedTags::tags);
  }
};
struct Namespaced {
  std::vector<NamedTags> services;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Services", &Namespaced::services);
  }
};

std::optional<core::server::QueryRequest> request_for(const Need& need) {
  switch (need.source) {
    case Need::Source::nomad_service:
      return core::server::GetService{need.path};
    case Need::Source::nomad_services:
      return core::server::ListServices{};
    case Need::Source::variable:
      return core::server::GetVariable{need.path};
    case Need::Source::variables:
      return core::server::ListVariables{};
    default:
      break;
  }
  std::optional<core::server::QueryRequest> out;
  each_table([&](const FeatureTable& table) {
    if (!out && table.template_query != nullptr) out = table.template_query(need);
  });
  return out;
}

core::tmpl::VariableFacts facts_of(const core::model::VariableMeta& meta) {
  return {.ns = meta.ns,
          .path = meta.path,
          .create_index = meta.create_index.value,
          .modify_index = meta.modify_index.value,
          .create_time = meta.create_time.ns,
          .modify_time = meta.modify_time.ns};
}

Value variable_list(const std::vector<core::model::VariableMeta>& all) {
  Value::List out;
  for (const auto& one : all) out.push_back(core::tmpl::variable_meta(facts_of(one)));
  return {std::move(out), core::tmpl::type::kAnys};
}

}  // namespace

std::optional<core::server::Query> cluster_query(const Need& need, std::uint64_t index, core::Duration wait) {
  auto request = request_for(need);
  if (!request) return std::nullopt;
  core::server::Query out{.request = std::move(*request), .stale = true, .min_index = index, .wait = wait};
  if (need.source == Need::Source::variables) out.prefix = need.path;
  if (!need.space.empty()) out.ns = need.space;
  out.sender.task = {need.reader[0], need.reader[1], need.reader[2], need.reader[3]};
  return out;
}

core::Result<Value> cluster_answer(const Need& need, const std::string* answered) {
  if (need.source == Need::Source::variable) {
    if (answered == nullptr) return Value();
    core::model::OpenVariable variable;
    TRY(const auto document, core::json::parse(*answered));
    TRY(core::decode(document.root(), variable));
    return core::tmpl::variable(facts_of(variable), variable.items);
  }
  if (need.source == Need::Source::ingress) {
    if (answered == nullptr) return Value();
    TRY(auto text, core::from_json<std::string>(*answered, {.bytes = answered->size()}));
    return Value(std::move(text));
  }
  const std::string_view json = answered == nullptr ? "[]" : std::string_view(*answered);
  if (need.source == Need::Source::variables) {
    TRY(const auto all, core::from_json<std::vector<core::model::VariableMeta>>(json));
    return variable_list(all);
  }
  if (need.source == Need::Source::nomad_service) {
    TRY(auto all, core::from_json<std::vector<core::model::CheckedRegistration>>(json));
    Value::List out;
    for (auto& one : all)
      out.push_back(core::tmpl::instance({.name = std::move(one.service_name),
                                          .id = std::move(one.id),
                                          .node = one.node_id.text,
                                          .node_address = one.address,
                                          .address = std::move(one.address),
                                          .datacenter = std::move(one.datacenter),
                                          .port = one.port,
                                          .tags = std::move(one.tags),
                                          .meta = std::move(one.meta),
                                          .status = one.failing ? "critical" : "passing",
                                          .job = one.job_id.text,
                                          .alloc = one.alloc_id.text}));
    return Value(std::move(out), core::tmpl::type::kServices);
  }
  TRY(const auto spaces, core::from_json<std::vector<Namespaced>>(json));
  std::map<std::string, std::set<std::string>> out;
  for (const auto& space : spaces)
    for (const auto& service : space.services)
      out[service.name].insert(service.tags.begin(), service.tags.end());
  return core::tmpl::catalog(out);
}

}  // namespace agent::client
