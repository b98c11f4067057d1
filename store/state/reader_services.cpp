// SPDX-License-Identifier: MPL-2.0
// The cluster's own service catalogue: service names with the tags of all their instances, and single
// instances.
#include <algorithm>
#include <map>
#include <set>

#include "core/base/digest.h"
#include "core/base/integer.h"
#include "store/state/reader_list.h"
#include "store/state/rows.h"

namespace store::state {
namespace {

using core::Errc;
using core::Error;
using Services = std::vector<model::ServiceRegistration>;

// Instances that match the condition, sorted by namespace, name and id.
Result<Services> services_where(Connection& db, const std::string& condition, std::string_view first,
                                std::string_view second, const ListOptions& options) {
  TRY(const auto chosen, Chosen::by(options));
  TRY(auto rows, db.query(select_sql(kServiceTable) + " WHERE " + condition + " ORDER BY namespace, name, id",
                          first, second));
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

struct Choice {
  std::size_t count = 0;
  std::string key;
};

// Parses "<count>|<key>", for example "3|key".
Result<Choice> parse_choice(const std::string& text) {
  const auto bar = text.find('|');
  const auto count = core::parse_integer<std::size_t>(std::string_view(text).substr(0, bar));
  if (bar == std::string::npos || !count || *count == 0 || bar + 1 == text.size())
    return core::invalid(
        "failed to choose services: expected a number, \"|\" and a key, as in \"3|web\"; got " +
        core::quoted(text));
  return Choice{*count, text.substr(bar + 1)};
}

// Rendezvous hashing: the same key always gets the same instances, and few of them change when instances come
// or go.
void choose(Services& services, const Choice& choice) {
  if (services.size() <= choice.count) return;
  std::vector<std::pair<core::Bytes, std::size_t>> order;
  for (std::size_t i = 0; i < services.size(); ++i)
    order.emplace_back(core::sha256(choice.key + services[i].id), i);
  std::sort(order.rbegin(), order.rend());
  Services out;
  for (std::size_t i = 0; i < choice.count; ++i) out.push_back(std::move(services[order[i].second]));
  services = std::move(out);
}

Answer paged(Services services, const ListOptions& options, Index index) {
  if (options.reverse) std::reverse(services.begin(), services.end());
  Page page(options.per_page);
  for (const auto& service : services) {
    const bool before = options.reverse ? service.id > options.next_token : service.id < options.next_token;
    if (!options.next_token.empty() && before) continue;
    if (!page.begin_item(service.id)) break;
    page.out() += core::to_json(service);
  }
  return std::move(page).finish(index);
}

// Pages begin at an id, and the instances of several services are not in that order.
Services by_id(Services services) {
  std::sort(services.begin(), services.end(), [](const auto& a, const auto& b) { return a.id < b.id; });
  return services;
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
  TRY(const auto all, services_where(db, "(?1 = '*' OR namespace = ?1) AND substr(name, 1, length(?2)) = ?2",
                                     options.ns, options.prefix, options));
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

Result<Answer> get_service(Connection& db, const std::string& name, const std::string& choice,
                           const ListOptions& options) {
  TRY(auto transaction, Transaction::begin(db, Transaction::Kind::read));
  TRY(const auto index, table_index(db, Table::services));
  // With both cases in one condition, SQLite would read all rows.
  const auto* condition = options.ns == "*" ? "?1 = '*' AND name = ?2" : "namespace = ?1 AND name = ?2";
  TRY(auto services, services_where(db, condition, options.ns, name, options));
  if (!choice.empty()) {
    TRY(const auto parsed, parse_choice(choice));
    choose(services, parsed);
  }
  return paged(std::move(services), options, index);
}

Result<Answer> list_alloc_services(Connection& db, const core::AllocId& alloc, const ListOptions& options) {
  TRY(auto transaction, Transaction::begin(db, Transaction::Kind::read));
  TRY(const auto index, table_index(db, Table::services));
  TRY(const auto there, db.get_integer("SELECT 1 FROM alloc WHERE id = ?1", alloc.text));
  if (!there) return missing(index);
  TRY(auto services, services_where(db, "alloc_id = ?1 AND ?2 = ''", alloc.text, "", options));
  return paged(by_id(std::move(services)), options, index);
}

Result<Answer> list_job_services(Connection& db, const model::JobKey& job, const ListOptions& options) {
  TRY(auto transaction, Transaction::begin(db, Transaction::Kind::read));
  TRY(const auto index, table_index(db, Table::services));
  TRY(const auto there,
      db.get_integer("SELECT 1 FROM job WHERE namespace = ?1 AND id = ?2", job.ns, job.id.text));
  if (!there) return missing(index);
  TRY(auto services, services_where(db, "namespace = ?1 AND job_id = ?2", job.ns, job.id.text, options));
  return paged(by_id(std::move(services)), options, index);
}

}  // namespace store::state
