// SPDX-License-Identifier: MPL-2.0
#include <algorithm>

#include "core/base/json_members.h"
#include "core/base/text/integer.h"
#include "store/state/read/list.h"
#include "store/state/tables/rows.h"

namespace store::state {
namespace {

// Selects job versions joined with their job.
std::string select_versions() {
  return "SELECT " + columns(kJobTable, "j") + ", " + columns(kVersionTable, "v") +
         " FROM job j JOIN job_version v ON v.namespace = j.namespace AND v.job_id = j.id WHERE j.namespace "
         "= ?1 AND "
         "j.id = ?2";
}

// For the current version, members that change are stored in the job's own row.
Status take_current(model::Job& job, const JobRow& row) {
  TRY(read_word(row.status, job.status));
  job.status_description = row.status_description;
  job.modify_index = {row.modify_index};
  return core::ok_status();
}

Result<model::Job> read_version_of_job(const Query& query) {
  TRY(const auto row, read_row(kJobTable, query));
  TRY(const auto version, read_row(kVersionTable, query, width(kJobTable)));
  TRY(auto job, read_job(version));
  if (version.job_modify_index == row.job_modify_index) {
    TRY(take_current(job, row));
  }
  return job;
}

Result<bool> is_chosen(Connection& db, const JobRow& row, const Chosen& chosen) {
  if (chosen.all()) return true;
  TRY(const auto version,
      load_version(db, {std::string(row.ns), {std::string(row.id)}}, {row.job_modify_index}));
  auto job = *version;
  TRY(take_current(job, row));
  return chosen.has(job);
}

std::string select_jobs(const ListOptions& options) {
  const std::string from_here = options.reverse ? "<=" : ">=", order = options.reverse ? " DESC" : "";
  return select_sql(kJobTable) + " WHERE (namespace, id) " + from_here +
         " (?1, ?2) AND id >= ?3 AND id < ?4"
         " AND (?5 = '*' OR namespace = ?5) ORDER BY namespace" +
         order + ", id" + order;
}

// `meta` is JSON text; empty: the list was asked for without it.
void append_job_stub(std::string& out, const JobRow& row, std::string_view meta) {
  core::json::Writer w;
  {
    core::JsonMembers stub(w, row.stub);
    if (!meta.empty()) stub.raw("Meta", meta);
    stub.text("Status", row.status)
        .text("StatusDescription", row.status_description)
        .add("ModifyIndex", row.modify_index)
        .raw("JobSummary", row.summary);
  }
  out += w.view();
}

}  // namespace

std::string job_token(std::string_view ns, std::string_view id) {
  return std::string(ns).append(".").append(id);
}

model::JobKey first_job(const ListOptions& options) {
  const auto dot = options.next_token.find('.');
  if (dot != std::string::npos)
    return {options.next_token.substr(0, dot), {options.next_token.substr(dot + 1)}};
  if (options.reverse) return {"\xff", {""}};  // sorts after all others
  return {options.ns == "*" ? "" : options.ns, {options.prefix}};
}

Result<Answer> list_jobs(Connection& db, const ListOptions& options) {
  const auto first = first_job(options);
  const auto range = range_of(options.prefix, {});
  TRY(const auto chosen, Chosen::by(options));
  TRY(auto transaction, Transaction::begin(db, Transaction::Kind::read));
  TRY(const auto jobs, table_index(db, Table::jobs));
  TRY(const auto summaries, table_index(db, Table::job_summary));
  Page page(options.per_page);
  TRY(auto rows,
      db.query(select_jobs(options), first.ns, first.id.text, range.from, range.below, options.ns));
  for (;;) {
    TRY(const bool more, rows.step());
    if (!more) break;
    TRY(const auto row, read_row(kJobTable, rows));
    TRY(const bool wanted, is_chosen(db, row, chosen));
    if (!wanted) continue;
    if (!page.begin_item(job_token(row.ns, row.id))) break;
    std::string meta;
    if (options.resources) {
      TRY(const auto version,
          load_version(db, {std::string(row.ns), {std::string(row.id)}}, {row.job_modify_index}));
      meta = core::to_json(version->meta);
    }
    append_job_stub(page.out(), row, meta);
  }
  return std::move(page).finish(std::max(jobs, summaries));
}

Result<Answer> get_job(Connection& db, const model::JobKey& job, Shape shape) {
  {
    TRY(auto row,
        db.query(select_versions() + " AND v.job_modify_index = j.job_modify_index", job.ns, job.id.text));
    TRY(const bool found, row.step());
    if (found) {
      TRY(const auto read, read_version_of_job(row));
      return Answer{.json = model::job_to_api(read, shape), .index = read.modify_index};
    }
  }
  TRY(const auto index, table_index(db, Table::jobs));
  return missing(index);
}

Result<Answer> list_job_versions(Connection& db, const model::JobKey& job, const ListOptions& options) {
  TRY(const auto chosen, Chosen::by(options));
  TRY(auto transaction, Transaction::begin(db, Transaction::Kind::read));
  Page page(0);
  Index newest;
  {
    TRY(auto rows,
        db.query(select_versions() + " AND v.listed ORDER BY v.job_modify_index DESC", job.ns, job.id.text));
    for (;;) {
      TRY(const bool more, rows.step());
      if (!more) break;
      TRY(const auto version, read_version_of_job(rows));
      newest = std::max(newest, version.modify_index);
      TRY(const bool wanted, chosen.has(version));
      if (!wanted) continue;
      page.begin_item({});
      page.out() += model::job_to_api(version);
    }
  }
  if (newest != Index{}) return std::move(page).finish(newest);
  TRY(const auto index, table_index(db, Table::job_versions));
  return missing(index);
}

Result<Answer> get_job_submission(Connection& db, const model::JobKey& job, std::uint64_t version) {
  {
    TRY(auto rows,
        db.query(select_versions() + " AND v.listed AND v.version = ?3", job.ns, job.id.text, version));
    TRY(const bool found, rows.step());
    if (found) {
      TRY(const auto row, read_row(kVersionTable, rows, width(kJobTable)));
      model::JobSubmission submission;
      TRY(read_json(row.submission.value_or(""), submission));
      Answer answer{.json = {}, .index = {row.job_modify_index}};
      answer.found = row.submission.has_value();
      core::json::Writer w;
      core::JsonMembers(w, core::to_json(submission))
          .add("Namespace", job.ns)
          .add("JobID", job.id)
          .add("Version", row.version)
          .add("JobModifyIndex", row.job_modify_index);
      answer.json = w.take();
      return answer;
    }
  }
  TRY(const auto index, table_index(db, Table::job_versions));
  return missing(index);
}

Result<std::optional<JobCounts>> count_jobs(Connection& db, core::Index known, std::size_t jobs_max) {
  TRY(auto transaction, Transaction::begin(db, Transaction::Kind::read));
  TRY(const auto jobs, table_index(db, Table::jobs));
  TRY(const auto summaries, table_index(db, Table::job_summary));
  JobCounts out{.index = std::max(jobs, summaries)};
  if (out.index <= known) return std::optional<JobCounts>();
  TRY(auto statuses, db.query("SELECT status, count(*) FROM job GROUP BY status"));
  for (;;) {
    TRY(const bool more, statuses.step());
    if (!more) break;
    model::JobStatus status{};
    TRY(read_word(statuses.text(0), status));
    out.by_status[status] += static_cast<std::size_t>(statuses.integer(1));
  }
  TRY(auto rows,
      db.query(select_sql(kJobTable) + " ORDER BY parent_id != '', namespace, id LIMIT ?1", jobs_max));
  for (;;) {
    TRY(const bool more, rows.step());
    if (!more) break;
    TRY(const auto row, read_row(kJobTable, rows));
    TRY(read_json(row.summary, out.jobs.emplace_back()));
  }
  return std::optional(std::move(out));
}

Result<Answer> get_job_summary(Connection& db, const model::JobKey& job) {
  {
    TRY(auto rows,
        db.query(select_sql(kJobTable) + " WHERE namespace = ?1 AND id = ?2", job.ns, job.id.text));
    TRY(const bool found, rows.step());
    if (found) {
      TRY(const auto row, read_row(kJobTable, rows));
      return Answer{.json = std::string(row.summary), .index = at_least_one({row.summary_index})};
    }
  }
  TRY(const auto index, table_index(db, Table::job_summary));
  return missing(index);
}

// ---- jobs inside allocations -------------------------------------------------------------------------

Status EmbeddedJobs::load(const model::JobKey& key, Index job_modify_index) {
  if (job_modify_index_ == job_modify_index && key_ == key) return core::ok_status();
  auto version = load_version(db_, key, job_modify_index);
  if (!version.ok()) return within("an allocation of job " + key.id.text, std::move(version).error());
  key_ = key;
  job_modify_index_ = job_modify_index;
  json_.clear();
  decoded_ = std::move(version).value();
  return core::ok_status();
}

Result<std::string_view> EmbeddedJobs::json(const model::JobKey& key, Index job_modify_index) {
  TRY(load(key, job_modify_index));
  if (json_.empty()) json_ = model::job_to_api(*decoded_);
  return std::string_view(json_);
}

Result<model::JobPtr> EmbeddedJobs::job(const model::JobKey& key, Index job_modify_index) {
  TRY(load(key, job_modify_index));
  return decoded_;
}

}  // namespace store::state
