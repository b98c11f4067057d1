// SPDX-License-Identifier: MPL-2.0
// The cluster's own service catalogue: service names with the tags of all their instances, or with their
// versions. Single instances are answered from memory (core/server/service_answers.h).
#include <map>
#include <set>

#include "store/state/reader_list.h"
#include "store/state/rows.h"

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
  TRY(const auto all, selected_services(db, options));
  std::map<std::string, std::vector<NamedService>> by_namespace;
  std::size_t listed = 0;
  std::string next_token;
  for (const auto& service : all) {
    if (service.service_name < options.next_token) continue;
    auto& names = by_namespace[service.ns];
    if (names.empty() || names.back().name != service.service_name) {
      if (options.per_page > 0 && listed++ == options.per_page) {
        next_token = service.service_name;
        break;
      }
      names.push_back({service.service_name, {}});
    }
    names.back().tags.insert(service.tags.begin(), service.tags.end());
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
