// SPDX-License-Identifier: MPL-2.0
// Answers that are kept for a while, because dashboards and clients ask for the same again and again: lists
// that depend on a single table, until that table changes, and the JSON of single nodes.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <unordered_map>

#include "core/server/queries/query.h"
#include "net/uv/loop.h"
#include "net/uv/timer.h"
#include "store/sqlite.h"

namespace agent::server {

class KeptAnswers {
 public:
  explicit KeptAnswers(net::uv::Loop& loop);

  // The answer to the same query, if it is still valid; otherwise null.
  const core::server::QueryAnswer* find(store::Connection& db, const core::server::Query& query);
  void keep(const core::server::Query& query, const core::server::QueryAnswer& answer);
  core::server::QueryAnswer node(const core::model::Node& node);

 private:
  void forget();
  void stay();

  net::uv::Loop& loop_;
  struct Kept {
    std::string question;
    core::server::QueryAnswer answer;
  };
  std::map<core::server::Ask, Kept> lists_;
  struct KeptNode {
    core::Index index;
    std::shared_ptr<const std::string> json;
  };
  std::unordered_map<std::string, KeptNode> nodes_;  // by id
  std::size_t node_bytes_ = 0;                       // of JSON made since nodes_ was cleared
  net::uv::Timer timer_;
};

// The query without what does not affect the answer. Equal for queries that can share a read.
std::string question_of(core::server::Query query);

}  // namespace agent::server
