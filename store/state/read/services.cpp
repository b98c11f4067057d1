// SPDX-License-Identifier: MPL-2.0
// The cluster's own service catalogue: service names with the tags of all their instances, or with their
// versions. Single instances are answered from memory (core/server/queries/view_answers.h).
#include <algorithm>
#include <map>
#include <set>

#include "store/state/read/list.h"
#include "store/state/tables/rows.h"

namespace store::state {
namespace {

using Services = std::vector<model::ServiceRegistration>;

// The instances that the options select, sorted by namespace, name and id.
Result<Services> selected_services(Connection& db, const ListOptions& options) {
  TRY(const auto chosen, Chosen::by(options));
  TRY(auto rows, db.query(select_sql(kServiceTable) +
                              " WHERE (?1 = '*' OR namespace = ?1) AND substr(name, 1, length(?2)) = ?2"
                              " ORDER BY namespace, name, id",
                          options.ns, options.prefix));
  Services out;
  for (;;) {
    TRY(const bool more, rows.step());
    if (!more) return out;
    TRY(const auto row, read_row(kServiceTable, rows));
    TRY(auto service, read_service(row));
    TRY(const bool wanted, chosen.has(service));
    if (wanted) out.push_back(std::move(service));
  }
}

// A page's token is the name of its first service; in a list of all namespaces, "namespace.name".
bool is_before_page(const model::ServiceRegistration& service, const ListOptions& options) {
  const std::string_view token = options.next_token;
  if (token.empty()) return false;
  using Place = std::pair<std::string_view, std::string_view>;
  const auto dot = options.ns == "*" ? token.find('.') : token.npos;
  const auto first =
      dot == token.npos ? Place(service.ns, token) : Place(token.substr(0, dot), token.substr(dot + 1));
  const Place own(service.ns, service.service_name);
  return options.reverse ? own > first : own < first;
}

struct NamedService {
  std::string name;
  std::set<std::string> tags;
};

void encode_names(core::json::Writer& w, const std::vector<NamedService>& services) {
  w.begin_array();
  for (const auto& service : services) {
    w.begin_object();
    w.key("ServiceName");
    w.string(service.name);
    w.key("Tags");
    w.begin_array();
    for (const auto& tag : service.tags) w.string(tag);
    w.end_array();
    w.end_object();
  }
  w.end_array();
}

}  // namespace

Result<Answer> list_services(Connection& db, const ListOptions& options) {
  TRY(auto transaction, Transaction::begin(db, Transaction::Kind::read));
  TRY(const auto index, table_index(db, Table::services));
  TRY(auto all, selected_services(db, options));
  if (options.reverse) std::reverse(all.begin(), all.end());
  std::vector<std::pair<std::string, std::vector<NamedService>>> by_namespace;
  std::size_t listed = 0;
  std::string next_token;
  for (const auto& service : all) {
    if (is_before_page(service, options)) continue;
    const bool new_namespace = by_namespace.empty() || by_namespace.back().first != service.ns;
    if (new_namespace || by_namespace.back().second.back().name != service.service_name) {
      if (options.per_page > 0 && listed++ == options.per_page) {
        next_token = (options.ns == "*" ? service.ns + "." : "") + service.service_name;
        break;
      }
      if (new_namespace) by_namespace.emplace_back().first = service.ns;
      by_namespace.back().second.push_back({service.service_name, {}});
    }
    by_namespace.back().second.back().tags.insert(service.tags.begin(), service.tags.end());
  }
  core::json::Writer w;
  w.begin_array();
  for (const auto& [ns, names] : by_namespace) {
    w.begin_object();
    w.key("Namespace");
    w.string(ns);
    w.key("Services");
    encode_names(w, names);
    w.end_object();
  }
  w.end_array();
  return Answer{.json = w.take(), .index = at_least_one(index), .next_token = std::move(next_token)};
}

Result<Answer> list_service_versions(Connection& db) {
  TRY(auto transaction, Transaction::begin(db, Transaction::Kind::read));
  TRY(const auto index, table_index(db, Table::services));
  TRY(auto rows,
      db.query("SELECT namespace, name, count(*), max(modify_index) FROM service GROUP BY namespace, name"));
  core::json::Writer w;
  w.begin_array();
  for (;;) {
    TRY(const bool more, rows.step());
    if (!more) break;
    w.begin_object();
    w.key("Namespace");
    w.string(rows.text(0));
    w.key("ServiceName");
    w.string(rows.text(1));
    w.key("Instances");
    w.int64(rows.integer(2));
    w.key("ModifyIndex");
    w.int64(rows.integer(3));
    w.end_object();
  }
  w.end_array();
  return Answer{.json = w.take(), .index = at_least_one(index), .next_token = {}};
}

}  // namespace store::state
