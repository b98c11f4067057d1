// SPDX-License-Identifier: MPL-2.0
#include "agent/server/queries/kept_answers.h"

#include "core/base/fields.h"
#include "core/base/limits.h"
#include "core/model/shape.h"
#include "store/state/books.h"
#include "store/state/read/reader.h"

namespace agent::server {
namespace {

using core::server::Query;
using core::server::QueryAnswer;

// How long answers are kept after their last use, and how large a kept list, or all kept nodes together, may
// be.
constexpr core::Duration kKeep = std::chrono::seconds(10);
constexpr std::size_t kKeptBytesMax = 16 * core::limits::kMiB;

// The table on which the answer depends, if there is only one.
std::optional<store::state::Table> only_table(core::server::Ask ask) {
  if (ask == core::server::Ask::nodes) return store::state::Table::nodes;
  if (ask == core::server::Ask::evals) return store::state::Table::evals;
  return std::nullopt;
}

}  // namespace

std::string question_of(Query query) {
  query.stale = false;
  query.min_index = 0;
  query.wait = {};
  query.node = {};
  query.secret_id.clear();
  query.task = {};
  return core::to_compact_json(query);
}

KeptAnswers::KeptAnswers(net::uv::Loop& loop) : loop_(loop), timer_(loop, [this] { forget(); }) {}

void KeptAnswers::stay() { timer_.arm(loop_.now() + kKeep); }

void KeptAnswers::forget() {
  lists_.clear();
  nodes_.clear();
  node_bytes_ = 0;
}

const QueryAnswer* KeptAnswers::find(store::Connection& db, const Query& query) {
  const auto table = only_table(query.ask);
  const auto kept = lists_.find(query.ask);
  if (!table || kept == lists_.end() || kept->second.question != question_of(query)) return nullptr;
  const auto index = store::state::last_index(db, *table);
  if (!index.ok() || *index != kept->second.answer.index) return nullptr;
  stay();
  return &kept->second.answer;
}

void KeptAnswers::keep(const Query& query, const QueryAnswer& answer) {
  if (!only_table(query.ask) || !answer.json || answer.json->size() > kKeptBytesMax) return;
  lists_[query.ask] = {question_of(query), answer};
  stay();
}

QueryAnswer KeptAnswers::node(const core::model::Node& node) {
  if (node_bytes_ > kKeptBytesMax) nodes_.clear(), node_bytes_ = 0;
  auto& kept = nodes_[node.id.text];
  if (!kept.json || kept.index != node.modify_index) {
    kept = {node.modify_index, std::make_shared<const std::string>(core::model::node_to_api(node))};
    node_bytes_ += kept.json->size();
  }
  stay();
  QueryAnswer out;
  out.json = kept.json;
  out.index = node.modify_index;
  return out;
}

}  // namespace agent::server
