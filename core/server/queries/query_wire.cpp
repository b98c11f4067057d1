// SPDX-License-Identifier: MPL-2.0
// A kind with a field list travels as JSON in `arguments`. The members of any other kind travel in those of
// WireQuery (each_shared_member), or as text in `arguments` (the overloads of write_arguments).
#include "core/server/queries/query_wire.h"

#include "core/base/text/integer.h"

namespace core::server {
namespace {

// Calls copy(member of `kind`, member of `wire`) for each member that both have.
template <class Kind, class Wire, class Copy>
void each_shared_member(Kind& kind, Wire& wire, Copy copy) {
  if constexpr (!HasFields<std::remove_const_t<Kind>>) {
    if constexpr (requires { kind.id; }) copy(kind.id, wire.id);
    if constexpr (requires { kind.kind; }) copy(kind.kind, wire.record_kind);
    if constexpr (requires { kind.job; }) copy(kind.job, wire.job);
    if constexpr (requires { kind.status; }) copy(kind.status, wire.status);
    if constexpr (requires { kind.all; }) copy(kind.all, wire.all);
    if constexpr (requires { kind.choose; }) copy(kind.choose, wire.choose);
    if constexpr (requires { kind.resources; }) copy(kind.resources, wire.resources);
    if constexpr (requires { kind.meta; }) copy(kind.meta, wire.resources);
    if constexpr (requires { kind.task_states; }) copy(kind.task_states, wire.task_states);
    if constexpr (requires { kind.type_prefix; }) copy(kind.type_prefix, wire.arguments);
  }
}

template <class AnyQuery, class Wire, class Copy>
void each_option(AnyQuery& query, Wire& wire, Copy copy) {
  copy(query.ns, wire.ns);
  copy(query.prefix, wire.prefix);
  copy(query.stale, wire.stale);
  copy(query.min_index, wire.min_index);
  copy(query.wait, wire.wait);
  copy(query.per_page, wire.per_page);
  copy(query.next_token, wire.next_token);
  copy(query.filter, wire.filter);
  copy(query.reverse, wire.reverse);
  copy(query.shape, wire.shape);
  copy(query.sender.node, wire.node);
  copy(query.sender.secret_id, wire.secret_id);
  copy(query.sender.task, wire.task);
}

template <class Kind>
std::string write_arguments(const Kind& kind) {
  if constexpr (HasFields<Kind>) return to_compact_json(kind);
  return {};
}
template <class Kind>
Status read_arguments(const std::string& text, Kind& kind) {
  if constexpr (HasFields<Kind>) {
    TRY(kind, from_json<Kind>(text.empty() ? "{}" : text));
  }
  return Unit{};
}

std::string write_arguments(const FeatureQuery& kind) { return kind.row().arguments(kind.value()); }

std::string write_arguments(const ListNodes& kind) { return kind.os ? "os" : ""; }
Status read_arguments(const std::string& text, ListNodes& kind) {
  kind.os = text == "os";
  return Unit{};
}

std::string write_arguments(const ListServices& kind) { return kind.versions ? "versions" : ""; }
Status read_arguments(const std::string& text, ListServices& kind) {
  kind.versions = text == "versions";
  return Unit{};
}

std::string write_arguments(const GetService& kind) { return kind.passing ? "passing" : ""; }
Status read_arguments(const std::string& text, GetService& kind) {
  kind.passing = text == "passing";
  return Unit{};
}

std::string write_arguments(const GetJobSubmission& kind) { return std::to_string(kind.version); }
Status read_arguments(const std::string& text, GetJobSubmission& kind) {
  const auto version = parse_integer<std::uint64_t>(text);
  if (!version) return invalid("job version " + quoted(text) + " is not a number");
  kind.version = *version;
  return Unit{};
}

std::string write_arguments(const GetCsiPlugin& kind) {
  if (!kind.namespaces) return "";
  return kind.namespaces->empty() ? "[]" : to_json(*kind.namespaces);
}
Status read_arguments(const std::string& text, GetCsiPlugin& kind) {
  if (text.empty()) return Unit{};
  TRY(kind.namespaces, from_json<std::vector<std::string>>(text));
  return Unit{};
}

}  // namespace

WireQuery to_wire(const Query& query) {
  const auto copy = [](const auto& from, auto& to) { to = from; };
  WireQuery wire;
  wire.name = query.info().name;
  wire.id = query.id();
  each_option(query, wire, copy);
  query.request.visit([&](const auto& kind) {
    wire.arguments = write_arguments(kind);
    each_shared_member(kind, wire, copy);
  });
  return wire;
}

Result<Query> from_wire(WireQuery wire) {
  auto request = QueryRequest::first_where(
      [&]<class Kind>(std::type_identity<Kind>) { return Kind::kInfo.name == wire.name; });
  if (const auto* row = request ? nullptr : QueryRow::find(wire.name)) {
    TRY(auto value, row->decode(wire.id, wire.arguments));
    request = FeatureQuery(*row, std::move(value));
  }
  if (!request) return within("Ask", core::detail::unknown_word(wire.name));
  const auto take = [](auto& to, auto& from) { to = std::move(from); };
  Query query{std::move(*request)};
  each_option(query, wire, take);
  TRY(query.request.visit([&](auto& kind) -> Status {
    TRY(read_arguments(wire.arguments, kind));
    each_shared_member(kind, wire, take);
    return Unit{};
  }));
  return query;
}

}  // namespace core::server
