// SPDX-License-Identifier: MPL-2.0
#include "cli/job/list.h"

#include <algorithm>

#include "cli/feature.h"
#include "core/model/alloc/job_health.h"

namespace cli {
namespace {

using HealthOfJobs = std::map<core::model::JobKey, core::model::JobHealth>;

std::string kind_of(const JobStub& job) {
  return job.type + (job.periodic ? "/periodic" : job.parameterized ? "/parameterized" : "");
}

// Empty if the request fails.
HealthOfJobs health_of_jobs(const Call& call) {
  HealthOfJobs out;
  const auto all =
      call.read<std::vector<core::model::JobHealth>>("", "/v1/jobs/health", {{"include_children", "true"}});
  if (all.ok())
    for (const auto& job : *all) out[{job.ns, job.job_id}] = job;
  return out;
}

// A run that has ended is judged in its parent's health.
bool is_troubled(const JobStub& job, const HealthOfJobs& health) {
  const auto found = health.find({job.ns, job.id});
  return found != health.end() && needs_attention(found->second.health) &&
         (job.parent.empty() || job.status != core::model::JobStatus::dead);
}

// Removes the runs of the listed periodic and parameterized jobs, but for those in trouble. Returns how many
// each of those jobs has.
std::map<core::model::JobKey, std::size_t> fold_runs(std::vector<JobStub>& jobs, const HealthOfJobs& health) {
  std::map<core::model::JobKey, std::size_t> runs;
  for (const auto& job : jobs)
    if (job.parent.empty() && (job.periodic || job.parameterized)) runs[{job.ns, job.id}] = 0;
  std::erase_if(jobs, [&](const JobStub& job) {
    const auto parent = runs.find({job.ns, core::JobId{job.parent}});
    if (parent == runs.end()) return false;
    ++parent->second;
    return !is_troubled(job, health);
  });
  return runs;
}

void add_url_column(const Call& call, const std::vector<JobStub>& jobs, std::vector<Row>& rows) {
  UrlsByJob urls;
  for (const auto add : feature_hooks(&Feature::add_urls)) add(call, urls);
  if (std::ranges::none_of(jobs, [&](const JobStub& job) { return urls.contains({job.ns, job.id.text}); }))
    return;
  rows[0].emplace_back("URL");
  for (std::size_t i = 0; i < jobs.size(); ++i) {
    const auto& own = urls[{jobs[i].ns, jobs[i].id.text}];
    rows[i + 1].push_back((own.empty() ? "-" : own.front()) +
                          (own.size() > 1 ? " +" + std::to_string(own.size() - 1) : ""));
  }
}

}  // namespace

core::Result<int> list_jobs(const Call& call) {
  constexpr auto kFailing = "Error querying jobs";
  TRY(const auto reply, call.get(kFailing, "/v1/jobs"));
  if (call.as_data()) return call.show_data(reply.body.root());
  TRY(auto jobs, call.shown<std::vector<JobStub>>(kFailing, reply.body.root()));
  std::sort(jobs.begin(), jobs.end(), [](const JobStub& a, const JobStub& b) { return a.id < b.id; });
  if (jobs.empty()) return call.old ? 0 : (call.out("No running jobs"), 0);
  const auto health = call.old ? HealthOfJobs() : health_of_jobs(call);
  const auto listed = jobs.size();
  std::map<core::model::JobKey, std::size_t> runs;
  if (call.on_terminal() && !call.has("verbose")) runs = fold_runs(jobs, health);
  if (call.on_terminal())
    std::stable_partition(jobs.begin(), jobs.end(),
                          [&](const JobStub& job) { return is_troubled(job, health); });
  std::vector<Row> rows{{"ID", "Type", "Priority", "Status"}};
  if (!call.old) rows[0].push_back("Submit Date");
  const bool everywhere = !call.old && call.api.name_space() == "*";
  if (everywhere) rows[0].insert(rows[0].begin() + 1, "Namespace");
  if (!health.empty()) rows[0].push_back("Health");
  for (const auto& job : jobs) {
    Row row{job.id.text, kind_of(job), std::to_string(job.priority), job_status_text(job)};
    if (const auto count = runs[{job.ns, job.id}]; count > 0)
      row[0] += " (" + std::to_string(count) + (count == 1 ? " run)" : " runs)");
    if (!call.old) row.push_back(absolute_time(job.submit_time));
    if (const auto found = health.find({job.ns, job.id}); !health.empty())
      row.push_back(found == health.end() ? "" : health_text(found->second));
    if (everywhere) row.insert(row.begin() + 1, job.ns);
    rows.push_back(std::move(row));
  }
  std::vector<std::string_view> may_go{"Priority", "Submit Date", "Type"};
  if (!health.empty()) may_go.emplace_back("Status");
  if (call.on_terminal() && !call.looks_back()) add_url_column(call, jobs, rows);
  call.out(call.table(std::move(rows), std::move(may_go)));
  if (jobs.size() < listed)
    call.say("\n'nomad status JOB' lists the runs of a job, and -verbose those of all.");
  return 0;
}

}  // namespace cli
