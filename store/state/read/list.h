// SPDX-License-Identifier: MPL-2.0
// Helpers for the reader_*.cpp files: lists as JSON text, paging, prefixes, indexes of answers.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>

#include "core/filter/filter.h"
#include "store/state/books.h"
#include "store/state/read/reader.h"

namespace store::state {

using core::Result;
using core::Status;
using model::Shape;

// The last index at which the table changed.
Result<Index> table_index(Connection& db, Table table);
// A client that receives index 0 would repeat its blocking query at once, so answers have at least index 1.
inline Index at_least_one(Index index) { return std::max(index, Index{1}); }

// The range of ids in a list: `from` <= id < `below`.
struct Range {
  std::string from, below;
  const char* order = "";  // follows ORDER BY id
};
Range range_of(std::string_view prefix, const ListOptions& options);

// Applies the list's filter expression.
class Chosen {
 public:
  static Result<Chosen> by(const ListOptions& options);
  // True if there is no filter, so that objects need not be decoded.
  bool all() const { return !filter_; }
  template <class T>
  Result<bool> has(const T& object) const {
    return all() ? Result<bool>(true) : filter_->matches(object);
  }

 private:
  std::optional<core::filter::Filter> filter_;
};
// Normalises a UUID prefix: lower case, with hyphens. `what` names the kind of object in error messages.
Result<std::string> uuid_prefix(std::string_view what, std::string_view prefix);
// Node ids need not be UUIDs, so no prefix is refused. Hyphens are added if they are missing.
std::string node_prefix(const std::string& prefix);
// The token of a page of jobs is "<namespace>.<id>"; namespaces contain no dot.
std::string job_token(std::string_view ns, std::string_view id);
model::JobKey first_job(const ListOptions& options);

// Builds a JSON array of at most one page.
class Page {
 public:
  explicit Page(std::size_t per_page) : left_(per_page == 0 ? ~std::size_t{0} : per_page) { out_ = "["; }

  // Returns false if the page is full; the next page then begins at `key`.
  bool begin_item(std::string_view key) {
    if (left_ == 0) {
      next_token_ = key;
      return false;
    }
    --left_;
    if (out_.size() > 1) out_ += ',';
    return true;
  }
  // Append the item's JSON here.
  std::string& out() { return out_; }

  Answer finish(Index index) && {
    out_ += ']';
    return {.json = std::move(out_), .index = at_least_one(index), .next_token = std::move(next_token_)};
  }

 private:
  std::string out_;
  std::size_t left_;
  std::string next_token_;
};

// Converts the answer to the API version asked for.
Result<Answer> shaped(Answer answer, Shape shape);
Answer missing(Index index);

// failed.cpp: failed placements, for clients that expect them in the list of allocations. For a job,
// blocked evaluations are left out, because they only repeat the failures of an earlier evaluation.
Status append_failed(Connection& db, const core::EvalId& eval, Page& page);
Status append_failed(Connection& db, const model::JobKey& job, Page& page);
// Not found if the id is not that of a failed placement.
Result<Answer> get_failed(Connection& db, const core::AllocId& id);

// Loads the job versions that are embedded in allocations. Caches one, as neighbouring allocations mostly
// share it.
class EmbeddedJobs {
 public:
  explicit EmbeddedJobs(Connection& db) : db_(db) {}
  // The API object of the job as it was when this version was current.
  Result<std::string_view> json(const model::JobKey& key, Index job_modify_index);
  // The same, decoded: the API shows some of it in the allocation's own members.
  Result<model::JobPtr> job(const model::JobKey& key, Index job_modify_index);

 private:
  Status load(const model::JobKey& key, Index job_modify_index);

  Connection& db_;
  model::JobKey key_;
  Index job_modify_index_;
  std::string json_;
  model::JobPtr decoded_;
};

}  // namespace store::state
