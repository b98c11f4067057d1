// SPDX-License-Identifier: MPL-2.0
// job and job_version. The `doc` of a version is the job without the members that change while the version is
// current. For the current version those are in `job`; for older versions, job_version has their last values.
// Members with default values are left out too: jobs are written far more often than read, and most members
// have defaults.
#include <algorithm>

#include "core/model/alloc/chain.h"
#include "store/state/tables/rows.h"

namespace store::state {
namespace {

using core::Errc;
using core::Error;

Status put_job(RowWriter& rows, const model::Job& job, const model::JobSummary& summary,
               std::string_view stub, Put how) {
  TRY(rows.put(how, kJobTable,
               {.ns = job.ns,
                .id = job.id.text,
                .parent_id = job.parent_id,
                .type = job.type,
                .priority = job.priority,
                .version = job.version,
                .stop = job.stop,
                .status = core::to_word(job.status),
                .status_description = job.status_description,
                .submit_time = job.submit_time.ns,
                .create_index = job.create_index.value,
                .modify_index = job.modify_index.value,
                .job_modify_index = job.job_modify_index.value,
                .summary = core::to_json(summary),
                .summary_index = summary.modify_index.value,
                .stub = stub,
                .launched = job.launched.ns}));
  return core::ok_status();
}

// Calls `use` with an existing row. An update needs also the columns that it does not write, because the
// digest covers the whole row.
template <class Table, class Use>
Status with_stored(Connection& db, const Table& table, std::string_view sql, std::initializer_list<Bound> key,
                   Use use) {
  TRY(auto rows, db.query_all(sql, key));
  TRY(const bool found, rows.step());
  if (!found)
    return Error{Errc::corrupt,
                 db.path() + ": table " + std::string(table.name) + ": lacks a row that was written"};
  TRY(const auto row, read_row(table, rows));
  use(row);
  return core::ok_status();
}

// For changes of the job's status that leave its specification as it is.
Status update_status(RowWriter& rows, const model::Job& job, const model::JobSummary& summary) {
  static const auto kSelect = select_sql(kJobTable) + " WHERE namespace = ?1 AND id = ?2";
  std::string stub;
  TRY(with_stored(rows.db(), kJobTable, kSelect, {job.ns, job.id.text},
                  [&](const JobRow& row) { stub = row.stub; }));
  return put_job(rows, job, summary, stub, Put::update);
}

Status put_version(RowWriter& rows, const model::JobKey& key, const Version& v, std::string_view doc,
                   MaybeText submission, Put how) {
  const auto tag = json_if(v.tag.has_value(), v.tag);
  TRY(rows.put(how, kVersionTable,
               {.ns = key.ns,
                .job_id = key.id.text,
                .job_modify_index = v.job_modify_index.value,
                .version = v.number,
                .listed = v.listed,
                .stable = v.stable,
                .status = core::to_word(v.status),
                .status_description = v.status_description,
                .modify_index = v.modify_index.value,
                .doc = doc,
                .submission = submission,
                .tag = tag}));
  return core::ok_status();
}

Status insert_version(RowWriter& rows, const model::JobKey& key, const Version& v) {
  ASSERT(v.body != nullptr);
  const auto doc =
      core::to_compact_json(*v.body, {"Status", "StatusDescription", "Stable", "VersionTag", "ModifyIndex"});
  return put_version(rows, key, v, doc, v.submission ? MaybeText(*v.submission) : std::nullopt, Put::insert);
}

const std::string& select_version() {
  static const auto kSelect =
      select_sql(kVersionTable) + " WHERE namespace = ?1 AND job_id = ?2 AND job_modify_index = ?3";
  return kSelect;
}

Status update_version(RowWriter& rows, const model::JobKey& key, const Version& v) {
  std::string doc;
  std::optional<std::string> submission;
  TRY(with_stored(rows.db(), kVersionTable, select_version(), {key.ns, key.id.text, v.job_modify_index.value},
                  [&](const VersionRow& row) {
                    doc = row.doc;
                    submission = row.submission;
                  }));
  return put_version(rows, key, v, doc, submission, Put::update);
}

Status write_versions(RowWriter& rows, const JobWrites& job) {
  const auto& key = job.key;
  for (const auto index : job.mark.dropped)
    TRY(rows.remove(kVersionTable, "namespace = ?1 AND job_id = ?2 AND job_modify_index = ?3",
                    {key.ns, key.id.text, index.value}));
  for (const auto& version : job.versions)
    TRY(version.stored ? update_version(rows, key, version) : insert_version(rows, key, version));
  return core::ok_status();
}

Result<Version> read_version(const VersionRow& row) {
  Version v{.job_modify_index = {row.job_modify_index},
            .number = row.version,
            .listed = row.listed,
            .body = nullptr,
            .status_description = std::string(row.status_description),
            .stable = row.stable,
            .tag = {},
            .modify_index = {row.modify_index},
            .stored = true,
            .changed = false};
  TRY(read_word(row.status, v.status));
  TRY(read_json(row.tag.value_or(""), v.tag));
  return v;
}

// Loads the data of jobs that the documents do not contain.
Status load_current(Connection& db, model::Cluster& cluster, Books& books) {
  Loaded loaded(cluster);
  TRY(auto rows, db.query(select_sql(kJobTable)));
  return load_table(db, kJobTable, std::move(rows), [&](const JobRow& row) -> Status {
    const model::JobKey key{std::string(row.ns), {std::string(row.id)}};
    auto& book = books.jobs[key];
    TRY(read_json(row.summary, book.summary));
    cluster.put(book.summary);
    auto* const version = book.version({row.job_modify_index});
    if (version == nullptr || !version->listed || version != &book.versions.back())
      return Error{Errc::corrupt,
                   db.path() + ": job " + key.id.text + " is damaged: its current version is missing"};
    TRY(version->body, load_version(db, key, version->job_modify_index));
    auto job = *version->body;
    TRY(read_word(row.status, job.status));
    job.status_description = row.status_description;
    job.modify_index = {row.modify_index};
    job.launched = {row.launched};
    if (!job.dispatch_token.empty())
      books.jobs[{job.ns, {job.parent_id}}].dispatched.emplace(job.dispatch_token, job.id);
    for (const auto& first : model::jobs_followed(job)) books.jobs[{job.ns, first}].followers.insert(job.id);
    const auto index = job.modify_index;
    loaded.add(index, model::JobChanged{std::make_shared<const model::Job>(std::move(job))});
    return core::ok_status();
  });
}

}  // namespace

Status write_job(RowWriter& rows, const JobWrites& job) {
  const auto& mark = job.mark;
  TRY(write_versions(rows, job));
  if (mark.now && !mark.whole) return update_status(rows, *mark.now, job.summary);
  if (mark.now)
    return put_job(rows, *mark.now, job.summary, model::job_stub_of_version(*mark.now),
                   mark.fresh ? Put::insert : Put::update);
  if (!mark.fresh) TRY(rows.remove(kJobTable, "namespace = ?1 AND id = ?2", {job.key.ns, job.key.id.text}));
  return core::ok_status();
}

Status load_jobs(Connection& db, model::Cluster& cluster, Books& books) {
  {
    TRY(auto rows, db.query(select_sql(kVersionTable) + " ORDER BY namespace, job_id, job_modify_index"));
    TRY(load_table(db, kVersionTable, std::move(rows), [&](const VersionRow& row) -> Status {
      TRY(auto version, read_version(row));
      const model::JobKey key{std::string(row.ns), {std::string(row.job_id)}};
      books.jobs[key].versions.push_back(std::move(version));
      return core::ok_status();
    }));
  }
  return load_current(db, cluster, books);
}

Result<model::JobPtr> load_version(Connection& db, const model::JobKey& job, Index job_modify_index) {
  TRY(auto rows, db.query(select_version(), job.ns, job.id.text, job_modify_index.value));
  TRY(const bool found, rows.step());
  if (!found)
    return Error{Errc::corrupt, db.path() + ": job " + job.id.text + " lacks the version of index " +
                                    to_string(job_modify_index)};
  TRY(const auto row, read_row(kVersionTable, rows));
  TRY(auto read, read_job(row));
  return std::make_shared<const model::Job>(std::move(read));
}

Result<std::string> load_submission(Connection& db, const model::JobKey& job, Index job_modify_index) {
  TRY(auto rows, db.query(select_version(), job.ns, job.id.text, job_modify_index.value));
  TRY(const bool found, rows.step());
  if (!found) return std::string();
  TRY(const auto row, read_row(kVersionTable, rows));
  return std::string(row.submission.value_or(""));
}

Result<model::Job> read_job(const VersionRow& row) {
  model::Job job;
  TRY(read_json(row.doc, job));
  TRY(read_word(row.status, job.status));
  job.status_description = row.status_description;
  job.stable = row.stable;
  TRY(read_json(row.tag.value_or(""), job.version_tag));
  job.modify_index = {row.modify_index};
  return job;
}

}  // namespace store::state
