// SPDX-License-Identifier: MPL-2.0
// Caches answers for a while, because dashboards and clients repeat their queries: some lists, until
// their tables change, and the JSON of single objects.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>

#include "core/model/view.h"
#include "core/server/queries/query.h"
#include "net/uv/loop.h"
#include "net/uv/timer.h"
#include "store/sqlite.h"

namespace agent::server {

class KeptAnswers {
 public:
  explicit KeptAnswers(net::uv::Loop& loop);

  // The last change of the tables that the query reads; none if its answers are not kept.
  static std::optional<core::Index> version_of(store::Connection& db, const core::server::Query& query);
  // The answer to the same query, if it is still valid; otherwise null.
  const core::server::QueryAnswer* find(const core::server::Query& query, core::Index version);
  // `version`: from before the read.
  void keep(const core::server::Query& query, core::Index version, const core::server::QueryAnswer& answer);
  // Answers a query for a single object from memory, where a change is visible at once; the database may be
  // seconds behind. Nullopt: the database has to answer, also that the object is missing.
  std::optional<core::server::QueryAnswer> object(const core::model::StateView& view,
                                                  const core::server::Query& query);

 private:
  using Json = std::shared_ptr<const std::string>;
  // The objects of the state are immutable, so their JSON is valid for as long as they are the same.
  using Objects = std::pair<std::shared_ptr<const void>, std::shared_ptr<const void>>;

  template <class Encode>
  Json encoded(Objects objects, Encode encode);
  Json job_json(const core::model::JobPtr& job);
  std::optional<core::server::QueryAnswer> alloc(const core::model::StateView& view, const core::AllocId& id);
  void forget();
  void stay();

  net::uv::Loop& loop_;
  struct Kept {
    core::Index version;
    core::server::QueryAnswer answer;
  };
  std::map<std::string, Kept> lists_;  // by cache_key()
  std::size_t list_bytes_ = 0;         // of JSON kept since lists_ was cleared
  struct Encoded {
    Objects objects;
    Json json;
  };
  std::unordered_map<const void*, Encoded> objects_;  // by the first of its objects
  std::size_t object_bytes_ = 0;                      // of JSON made since objects_ was cleared
  net::uv::Timer timer_;
};

// The query without what does not affect the answer. Equal for queries that can share a read.
std::string cache_key(const core::server::Query& query);

}  // namespace agent::server
