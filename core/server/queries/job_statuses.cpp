// SPDX-License-Identifier: MPL-2.0
#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "core/base/text/integer.h"
#include "core/filter/filter.h"
#include "core/server/queries/view_answers.h"

namespace core::server {
namespace {

struct Listed {
  model::JobPtr job;
  std::vector<model::JobStatus> children;
  Index changed;
  model::DeploymentPtr latest;
};

// The token of a page that begins with this item.
std::string token_of(const Listed& item) {
  return to_string(item.changed) + "." + item.job->ns + "." + item.job->id.text;
}

// Whether the item belongs to the page that begins at `token`, or to a later one. Positions are compared,
// because the item that the token was made from may have changed and moved since.
bool is_on_page(const Listed& item, std::string_view token, bool reverse) {
  const auto take_part = [&token] {
    const auto part = token.substr(0, token.find('.'));
    token.remove_prefix(std::min(part.size() + 1, token.size()));
    return part;
  };
  const auto index = parse_integer<std::uint64_t>(take_part()).value_or(0);
  if (item.changed.value != index) return (item.changed.value < index) != reverse;
  using Name = std::pair<std::string_view, std::string_view>;
  const auto ns = take_part();
  const Name name(item.job->ns, item.job->id.text), first(ns, token);
  return reverse ? name <= first : name >= first;
}

bool comes_first(const Listed& a, const Listed& b) {
  return std::tie(b.changed, a.job->ns, a.job->id) < std::tie(a.changed, b.job->ns, b.job->id);
}

void write_alloc(json::Writer& w, const model::Allocation& alloc) {
  const auto member = [&](const char* name, const auto& value) {
    w.key(name);
    core::encode(w, value);
  };
  w.begin_object();
  member("ID", alloc.id);
  member("Group", alloc.task_group);
  member("ClientStatus", alloc.client_status);
  member("NodeID", alloc.node_id);
  member("JobVersion", alloc.job_version);
  member("FollowupEvalID", *alloc.followup_eval);
  member("HasPausedTask", false);
  // Also there without a deployment: the official web pages read its members.
  w.key("DeploymentStatus");
  w.begin_object();
  member("Canary", alloc.is_canary());
  member("Healthy", alloc.health.healthy);
  w.end_object();
  w.end_object();
}

void write_deployment(json::Writer& w, const model::Deployment& deployment) {
  const auto member = [&](const char* name, const auto& value) {
    w.key(name);
    core::encode(w, value);
  };
  const auto& groups = deployment.groups;
  w.begin_object();
  member("ID", deployment.id);
  member("IsActive", deployment.active());
  member("JobVersion", deployment.job_version);
  member("Status", deployment.status);
  member("StatusDescription", deployment.status_description);
  member("AllAutoPromote", std::all_of(groups.begin(), groups.end(),
                                       [](const auto& group) { return group.second.auto_promote; }));
  member("RequiresPromotion", std::any_of(groups.begin(), groups.end(),
                                          [](const auto& group) { return group.second.awaits_promotion(); }));
  w.end_object();
}

void write_allocs_of(json::Writer& w, const std::vector<model::AllocPtr>& allocs) {
  if (allocs.empty()) return w.null();
  w.begin_array();
  for (const auto& alloc : allocs) write_alloc(w, *alloc);
  w.end_array();
}

void write_status(json::Writer& w, const Listed& item, const model::StateView& view) {
  const auto& job = *item.job;
  const auto member = [&](const char* name, const auto& value) {
    w.key(name);
    core::encode(w, value);
  };
  std::int64_t wanted = 0;
  for (const auto& group : job.groups) wanted += group.count.value_or(1);
  w.begin_object();
  member("ID", job.id);
  member("Namespace", job.ns);
  member("Name", job.name);
  member("Type", job.type);
  member("NodePool", job.node_pool);
  member("Datacenters", job.datacenters);
  member("Priority", job.priority);
  member("Version", job.version);
  member("SubmitTime", job.submit_time);
  member("ModifyIndex", item.changed);
  member("GroupCountSum", wanted);
  // A list, if an empty one, tells clients that the job starts others.
  w.key("ChildStatuses");
  if (item.children.empty() && job.starts_others())
    w.raw("[]");
  else
    core::encode(w, item.children);
  member("ParentID", job.parent_id);
  member("Stop", job.stop);
  member("IsPack", job.meta.contains("pack.name"));
  member("Status", job.status);
  w.key("LatestDeployment");
  if (item.latest)
    write_deployment(w, *item.latest);
  else
    w.null();
  w.key("Allocs");
  write_allocs_of(w, view.allocs_of(key(*item.job)));
  w.end_object();
}

class Statuses {
 public:
  Statuses(const model::StateView& view, const Query& query, const ListJobStatuses& request)
      : view_(view), query_(query), request_(request) {}

  Status collect(const std::optional<filter::Filter>& filter) {
    if (!request_.jobs.empty()) {
      // Each once: a request could otherwise multiply the allocations of one job.
      for (const auto& key : std::set(request_.jobs.begin(), request_.jobs.end()))
        if (const auto job = view_.job(key)) TRY(add(job, filter));
      return Unit{};
    }
    Status status = Unit{};
    view_.each_job([&](const model::JobPtr& job) {
      const bool listed = (query_.ns == "*" || job->ns == query_.ns) &&
                          (request_.children || job->parent_id.empty()) &&
                          job->id.text.starts_with(query_.prefix);
      if (status.ok() && listed) status = add(job, filter);
    });
    return status;
  }

  std::vector<Listed> take() {
    add_children();
    std::sort(found_.begin(), found_.end(), comes_first);
    if (query_.reverse) std::reverse(found_.begin(), found_.end());
    return std::move(found_);
  }

 private:
  Status add(const model::JobPtr& job, const std::optional<filter::Filter>& filter) {
    if (filter) {
      TRY(const bool wanted, filter->matches(*job));
      if (!wanted) return Unit{};
    }
    Listed item{.job = job, .children = {}, .changed = job->modify_index, .latest = nullptr};
    view_.each_brief_of(key(*job), [&](const model::AllocBrief& alloc) {
      item.changed = std::max(item.changed, alloc.modify_index);
    });
    for (const auto& deployment : view_.deployments_of(key(*job)))
      if (!item.latest || item.latest->create_index < deployment->create_index) item.latest = deployment;
    found_.push_back(std::move(item));
    return Unit{};
  }

  void add_children() {
    std::map<model::JobKey, Listed*> parents;
    for (auto& item : found_)
      if (item.job->starts_others()) parents.emplace(key(*item.job), &item);
    if (parents.empty()) return;
    view_.each_job([&](const model::JobPtr& job) {
      if (job->parent_id.empty()) return;
      if (const auto parent = parents.find({job->ns, JobId{job->parent_id}}); parent != parents.end())
        parent->second->children.push_back(job->status);
    });
  }

  const model::StateView& view_;
  const Query& query_;
  const ListJobStatuses& request_;
  std::vector<Listed> found_;
};

}  // namespace

Result<QueryAnswer> view_answer(const model::StateView& view, const ListJobStatuses& request,
                                const Query& query) {
  std::optional<filter::Filter> filter;
  if (!query.filter.empty()) {
    TRY(filter, filter::Filter::parse(query.filter));
  }
  Statuses statuses(view, query, request);
  TRY(statuses.collect(filter));
  const auto found = statuses.take();
  QueryAnswer out;
  json::Writer w;
  w.begin_array();
  bool begun = query.next_token.empty();
  std::uint64_t left = query.per_page == 0 ? ~std::uint64_t{0} : query.per_page;
  for (const auto& item : found) {
    out.index = std::max(out.index, item.changed);
    begun = begun || is_on_page(item, query.next_token, query.reverse);
    if (!begun || !out.next_token.empty()) continue;
    if (left-- == 0) {
      out.next_token = token_of(item);
      continue;
    }
    write_status(w, item, view);
  }
  w.end_array();
  out.json = std::make_shared<const std::string>(w.take());
  return out;
}

}  // namespace core::server
