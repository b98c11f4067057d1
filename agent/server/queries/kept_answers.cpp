// SPDX-License-Identifier: MPL-2.0
#include "agent/server/queries/kept_answers.h"

#include "core/base/fields.h"
#include "core/base/json_text.h"
#include "core/base/limits.h"
#include "core/model/shape.h"
#include "core/server/queries/query_wire.h"
#include "store/state/books.h"
#include "store/state/read/reader.h"

namespace agent::server {
namespace {

using core::server::Query;
using core::server::QueryAnswer;

// The cache is emptied this long after its first entry, or after the last use of a list. The size limit is
// for all lists together, and for all objects.
constexpr core::Duration kKeep = std::chrono::seconds(10);
constexpr std::size_t kKeptBytesMax = 16 * core::limits::kMiB;

// The tables on which the answer depends; none if it is not kept.
std::vector<store::state::Table> tables_read_by(const Query& query) {
  using enum store::state::Table;
  if (query.is<core::server::ListNodes>()) return {nodes};
  if (query.is<core::server::ListEvals>()) return {evals};
  if (query.is<core::server::ListJobAllocs, core::server::ListNodeAllocs>() &&
      query.shape == core::model::Shape::current)
    return {allocs, jobs, job_versions};
  return {};
}

std::shared_ptr<const std::string> shared_json(std::string json) {
  return std::make_shared<const std::string>(core::json::with_controls_escaped(std::move(json)));
}

QueryAnswer answer_at(core::Index index, std::shared_ptr<const std::string> json) {
  return {.json = std::move(json), .index = index, .next_token = {}};
}

}  // namespace

std::string cache_key(const Query& query) {
  auto wire = core::server::to_wire(query);
  wire.stale = false;
  wire.min_index = 0;
  wire.wait = {};
  wire.node = {};
  wire.secret_id.clear();
  wire.task = {};
  return core::to_compact_json(wire);
}

KeptAnswers::KeptAnswers(net::uv::Loop& loop) : loop_(loop), timer_(loop, [this] { forget(); }) {}

void KeptAnswers::stay() { timer_.arm(loop_.now() + kKeep); }

void KeptAnswers::forget() {
  lists_.clear();
  objects_.clear();
  list_bytes_ = object_bytes_ = 0;
}

std::optional<core::Index> KeptAnswers::version_of(store::Connection& db, const Query& query) {
  std::optional<core::Index> version;
  for (const auto table : tables_read_by(query)) {
    const auto index = store::state::last_index(db, table);
    if (!index.ok()) return std::nullopt;
    version = std::max(version.value_or(*index), *index);
  }
  return version;
}

const QueryAnswer* KeptAnswers::find(const Query& query, core::Index version) {
  const auto kept = lists_.find(cache_key(query));
  if (kept == lists_.end() || kept->second.version != version) return nullptr;
  stay();
  return &kept->second.answer;
}

void KeptAnswers::keep(const Query& query, core::Index version, const QueryAnswer& answer) {
  if (!answer.json || answer.json->size() > kKeptBytesMax) return;
  auto key = cache_key(query);
  if (list_bytes_ > kKeptBytesMax) lists_.clear(), list_bytes_ = 0;
  list_bytes_ += key.size() + sizeof(Kept) + answer.json->size();
  lists_[std::move(key)] = {version, answer};
  stay();
}

template <class Encode>
KeptAnswers::Json KeptAnswers::encoded(Objects objects, Encode encode) {
  const auto* const key = objects.first.get();
  if (const auto kept = objects_.find(key); kept != objects_.end() && kept->second.objects == objects)
    return kept->second.json;
  auto json = shared_json(encode());
  if (object_bytes_ > kKeptBytesMax) objects_.clear(), object_bytes_ = 0;
  object_bytes_ += json->size();
  objects_[key] = {std::move(objects), json};
  if (!timer_.armed()) stay();
  return json;
}

KeptAnswers::Json KeptAnswers::job_json(const core::model::JobPtr& job) {
  return encoded({job, nullptr}, [&] { return core::model::job_to_api(*job); });
}

// Only the database knows whether an earlier version of a job is stable or tagged.
std::optional<QueryAnswer> KeptAnswers::alloc(const core::model::StateView& view, const core::AllocId& id) {
  const auto identity = view.alloc_identity(id);
  if (!identity) return std::nullopt;
  const auto found = view.alloc(id);
  const auto job = found->job ? view.job(found->job_key()) : nullptr;
  if (!job || job->job_modify_index != found->job->job_modify_index) return std::nullopt;
  return answer_at(found->modify_index, encoded({identity, job}, [&] {
                     return core::model::alloc_to_api(*found, *job_json(job));
                   }));
}

std::optional<QueryAnswer> KeptAnswers::object(const core::model::StateView& view, const Query& query) {
  namespace cs = core::server;
  if (query.info().source != cs::ReadFrom::row || query.shape != core::model::Shape::current)
    return std::nullopt;
  const std::string id(query.id());
  if (query.is<cs::GetAlloc>()) return alloc(view, core::AllocId{id});
  if (const auto job = query.is<cs::GetJob>() ? view.job({query.ns, {id}}) : nullptr)
    return answer_at(job->modify_index, job_json(job));
  if (const auto node = query.is<cs::GetNode>() ? view.node({id}) : nullptr)
    return answer_at(node->modify_index,
                     encoded({node, nullptr}, [&] { return core::model::node_to_api(*node); }));
  if (const auto summary = query.is<cs::GetJobSummary>() ? view.summary({query.ns, {id}}) : nullptr)
    return answer_at(summary->modify_index, shared_json(core::to_json(*summary)));
  if (const auto eval = query.is<cs::GetEval>() ? view.eval({id}) : nullptr)
    return answer_at(eval->modify_index, shared_json(core::model::eval_to_api(*eval)));
  return std::nullopt;
}

}  // namespace agent::server
