// SPDX-License-Identifier: MPL-2.0
// The part of Call (api.h) that reads: from parameters to a query, and from its answer to a response.
#include "agent/http/api.h"
#include "agent/http/blocking.h"
#include "agent/http/streams.h"
#include "core/base/text/integer.h"
#include "core/filter/filter.h"
#include "core/filter/members.h"

namespace agent::http {
namespace {

using core::Errc;
using core::Error;

template <class Kind>
core::Status read_own_parameters(const Request& request, [[maybe_unused]] Kind& kind) {
  [[maybe_unused]] const auto text = [&](const char* name) {
    return std::string(request.query.get(name).value_or(""));
  };
  if constexpr (std::is_same_v<Kind, cs::GetService>) kind.choose = text("choose");
  if constexpr (std::is_same_v<Kind, cs::ListScalingPolicies>) kind.job = text("job");
  if constexpr (std::is_same_v<Kind, cs::ListEvals>) kind.job = text("job"), kind.status = text("status");
  if constexpr (requires { kind.passing; }) {
    // As in Consul, the parameter needs no value.
    TRY(kind.passing, request.query.get("passing") == "" ? core::Result<bool>(true)
                                                         : bool_parameter(request, "passing", false));
  }
  if constexpr (requires { kind.all; }) {
    TRY(kind.all, bool_parameter(request, "all", false));
  }
  if constexpr (requires { kind.resources; }) {
    TRY(kind.resources, bool_parameter(request, "resources", false));
  }
  if constexpr (requires { kind.task_states; }) {
    TRY(kind.task_states, bool_parameter(request, "task_states", true));
  }
  return core::ok_status();
}

// Whether lists of these objects can contain several namespaces.
bool in_namespaces(const cs::Query& query) {
  return !query.is<cs::ListNodes, cs::GetNode, cs::ListCsiPlugins, cs::GetCsiPlugin, cs::GetVariable,
                   cs::ListRecords, cs::GetRecord>();
}

bool looks_only_at_job_stubs(std::string_view filter) {
  return core::filter::looks_only_at(
      filter, {"ID", "ParentID", "Name", "Namespace", "Datacenters", "NodePool", "Multiregion", "Type",
               "Priority", "Periodic", "ParameterizedJob", "Stop", "Status", "StatusDescription", "Meta",
               "CreateIndex", "ModifyIndex", "JobModifyIndex", "SubmitTime"});
}

// A filter for the namespaces in which the asker has the right.
std::string seen_by(const Asker& asker, Right right, const std::vector<std::string>& namespaces) {
  std::string out;
  for (const auto& name : namespaces)
    if (may_list(asker, right, name))
      out += (out.empty() ? "" : " or ") + ("Namespace == " + filter_value(name));
  return out.empty() ? "Namespace == \"\"" : out;
}

}  // namespace

bool starts_at_zero(const cs::Query& query) {
  return query.is<cs::ListJobs, cs::ListJobAllocs, cs::ListJobEvals, cs::ListEvals, cs::ListEvalAllocs,
                  cs::ListAllocs>();
}

core::Result<core::server::Query> query_from(const Request& request, cs::QueryRequest kind) {
  cs::Query query{std::move(kind)};
  const auto& given = request.query;
  if (const auto ns = given.get("namespace"); ns && !ns->empty()) query.ns = *ns;
  if (const auto prefix = given.get("prefix")) query.prefix = *prefix;
  if (const auto token = given.get("next_token")) query.next_token = *token;
  query.stale = given.has("stale") && *given.get("stale") != "false";
  if (const auto text = given.get("index"); text && !text->empty()) {
    const auto index = core::parse_integer<std::uint64_t>(*text);
    if (!index)
      return Error{Errc::invalid, "Invalid index: the query parameter \"index\" must be a whole number"};
    query.min_index = *index;
  }
  if (const auto text = given.get("wait"); text && !text->empty()) {
    const auto wait = core::parse_duration(*text);
    if (!wait.ok())
      return Error{Errc::invalid,
                   "Invalid wait time: the query parameter \"wait\" must be a duration like 30s"};
    query.wait = *wait;
  }
  if (const auto text = given.get("per_page"); text && !text->empty()) {
    const auto number = core::parse_integer<std::uint64_t>(*text);
    if (!number) return Error{Errc::invalid, "Expect a number for `per_page` query string parameter"};
    query.per_page = *number;
  }
  if (const auto text = given.get("filter"); text && !text->empty()) {
    TRY(core::filter::Filter::parse(*text));
    query.filter = *text;
  }
  TRY(query.reverse, bool_parameter(request, "reverse", false));
  TRY(query.request.visit([&](auto& arguments) { return read_own_parameters(request, arguments); }));
  return query;
}

core::Result<core::server::Query> Call::query(cs::QueryRequest kind) const {
  TRY(auto query, query_from(*request_, std::move(kind)));
  if (!query.is<cs::ListJobs>() || asker_.free() || looks_only_at_job_stubs(query.filter)) {
    narrow(query);
  } else {
    if (!may(asker_, Right::read_job, query.ns))
      return permission_denied(asker_, describe(Right::read_job, query.ns) +
                                           ", because its filter uses fields that the list does not show");
    narrow(query);
    known_as(asker_.identity, Right::read_job).narrow(query);
  }
  end_with_client(responder_, query);
  return query;
}

void Call::narrow(core::server::Query& query) const {
  if (asker_.free()) return;
  if (query.is<cs::ListVariables>())
    query.filter = also_where(listable_variables_filter(asker_), query.filter);
  else if (query.ns == "*" && in_namespaces(query))
    query.filter = also_where(seen_by(asker_, right_, gateway().names(core::model::RecordKind::name_space)),
                              query.filter);
}

void Call::narrow_to_names(core::server::Query& query, Right right) const {
  if (asker_.free()) return;
  std::string seen = "Name == \"\"";
  for (const auto& name : names_with(query.request.as<cs::ListRecords>().kind, right))
    seen += " or Name == " + filter_value(name);
  query.filter = also_where(seen, query.filter);
}

std::vector<std::string> Call::names_with(core::model::RecordKind kind, Right right) const {
  auto names = gateway().names(kind);
  std::erase_if(names, [&](const std::string& name) { return !may(asker_, right, name); });
  return names;
}

void Call::read(cs::QueryRequest kind, std::string_view missing, Wrap wrap) const {
  auto query = this->query(std::move(kind));
  if (!query.ok()) return fail(query.error());
  read(std::move(*query), missing, wrap);
}

void Call::read(core::server::Query query, std::string_view missing, Wrap wrap) const {
  if (old_client()) query.shape = core::model::Shape::v0_1_2;
  end_with_client(responder_, query);
  const bool zero = starts_at_zero(query);
  gateway().query(std::move(query),
                  [call = *this, zero, text = std::string(missing), wrap](const auto& found) {
                    found.ok() ? call.answer(*found, text, wrap, zero) : call.fail(found.error());
                  });
}

void Call::answer(const core::server::QueryAnswer& answer, std::string_view missing, Wrap wrap,
                  bool zero_if_unwritten) const {
  if (!answer.json) {
    auto response = Response::text(404, missing);
    add_meta(response.headers, answer);
    return send(std::move(response));
  }
  net::http::Body body(answer.json);
  if (wrap != nullptr) body = net::http::Body(wrap(answer));
  auto response = Response::json(std::move(body));
  add_meta(response.headers, answer);
  // No write has index 1, which stands for "never".
  if (zero_if_unwritten && answer.index.value <= 1) response.headers.set("X-Nomad-Index", "0");
  if (!answer.next_token.empty()) response.headers.set("X-Nomad-NextToken", answer.next_token);
  if (!pretty(*request_)) return send(std::move(response));
  // Indenting a long list takes seconds.
  const auto plain = std::make_shared<Response>(std::move(response));
  const auto reply = [call = *this, plain](core::Result<std::string> indented) {
    if (indented.ok()) plain->body = net::http::Body(std::move(*indented));
    call.send(std::move(*plain));
  };
  const auto indent = [plain] { return core::json::pretty(plain->body.text()); };
  if (plain->body.text().size() < core::limits::kMiB) return reply(indent());
  if (const auto queued = api_->streams.compressor.submit(indent, reply); !queued.ok()) fail(queued.error());
}

}  // namespace agent::http
