// SPDX-License-Identifier: MPL-2.0
#include "store/state/read/from_view.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "core/base/json_members.h"
#include "store/state/read/list.h"

namespace store::state {
namespace {

namespace cs = core::server;

// A page of at most so many rows gets its memory at once.
constexpr std::size_t kRowsReservedMax = 1000;

// Makes a page of the objects that it is given.
class ViewPage {
 public:
  ViewPage(Chosen chosen, std::size_t per_page)
      : chosen_(std::move(chosen)), page_(per_page), reserved_rows_(std::min(per_page, kRowsReservedMax)) {}

  bool filters() const { return !chosen_.all(); }

  // Adds the object if the filter chooses it; `write` encodes it. False: the page takes no more.
  template <class T, class Write>
  bool add(const T& object, std::string_view token, const Write& write) {
    if (filters()) {
      const auto wanted = chosen_.has(object);
      if (!wanted.ok()) status_ = wanted.error();
      if (!wanted.ok() || !*wanted) return wanted.ok();
    }
    if (!page_.begin_item(token)) return false;
    write(row_);
    // Rows are of similar sizes: this saves copying a page each time it grows.
    if (page_.out().size() == 1) page_.out().reserve(reserved_rows_ * row_.view().size() * 9 / 8);
    page_.out() += row_.view();
    row_.clear();
    return true;
  }

  Result<Answer> finish(Index index) && {
    TRY(std::move(status_));
    return std::move(page_).finish(index);
  }

 private:
  Chosen chosen_;
  Page page_;
  std::size_t reserved_rows_;
  core::json::Writer row_;
  Status status_ = core::ok_status();
};

bool add_row(ViewPage& page, const model::Evaluation& eval) {
  return page.add(eval, eval.id.text, [&](core::json::Writer& w) { w.raw(model::eval_to_api(eval)); });
}

bool add_row(ViewPage& page, const model::Deployment& deployment) {
  return page.add(deployment, deployment.id.text,
                  [&](core::json::Writer& w) { w.raw(core::to_json(deployment)); });
}

template <class AllocList>
bool add_row(ViewPage& page, const model::Allocation& alloc, const AllocList& request) {
  return page.add(alloc, alloc.id.text, [&](core::json::Writer& w) {
    model::write_alloc_stub(w, alloc, alloc.job->type, request.resources, request.task_states);
  });
}

bool add_row(ViewPage& page, const model::Node& node, const cs::ListNodes& request) {
  const auto write = [&](core::json::Writer& w) {
    w.raw(model::node_stub_to_api(node, request.resources, request.os));
  };
  if (!page.filters()) return page.add(node, node.id.text, write);
  auto shown = node;
  shown.secret_id.clear();  // with it, a filter could be used to guess the secret letter by letter
  return page.add(shown, node.id.text, write);
}

struct AnswerFromView {
  const model::StateView& view;
  const cs::Query& query;

  Index index_of(Table table) const { return view.table_index(static_cast<std::size_t>(table)); }
  bool in_namespace(const std::string& ns) const { return query.ns == "*" || ns == query.ns; }
  model::JobKey job(const std::string& id) const { return {query.ns, core::JobId{id}}; }
  std::string first_id(const std::string& prefix) const { return std::max(prefix, query.next_token); }

  // What is older belongs to an earlier job with this id. 0 if the job was purged.
  Index registered_at(const std::string& id) const {
    const auto current = view.job(job(id));
    return current ? current->create_index : Index{};
  }

  Result<ViewPage> begin() const {
    TRY(auto chosen, Chosen::by({.filter = query.filter}));
    return ViewPage(std::move(chosen), query.per_page);
  }

  bool is_before_page(const std::string& id) const {
    return !query.next_token.empty() && (query.reverse ? id > query.next_token : id < query.next_token);
  }

  // The page of a job's evaluations or deployments, which are in the order of their ids.
  template <class T>
  Result<Answer> list_of(std::vector<std::shared_ptr<const T>> objects, Table table) const {
    TRY(auto page, begin());
    if (query.reverse) std::ranges::reverse(objects);
    for (const auto& object : objects)
      if (!is_before_page(object->id.text) && !add_row(page, *object)) break;
    return std::move(page).finish(index_of(table));
  }

  // The page of those allocations of a job or an evaluation that `pick` chooses. There may be very many, so
  // only their ids are collected.
  template <class Owner, class AllocList>
  Result<Answer> allocs_of(const Owner& owner, const model::PickAlloc& pick, const AllocList& request) const {
    TRY(auto page, begin());
    std::vector<core::AllocId> ids;
    view.each_brief_of(owner, [&](const model::AllocBrief& alloc) {
      if (!pick(alloc)) return;
      if (auto id = alloc.id(); !is_before_page(id.text)) ids.push_back(std::move(id));
    });
    std::sort(ids.begin(), ids.end());
    if (query.reverse) std::ranges::reverse(ids);
    for (const auto& id : ids)
      if (!add_row(page, *view.alloc(id), request)) break;
    return std::move(page).finish(index_of(Table::allocs));
  }

  Result<Answer> operator()(const cs::ListJobs& request) const {
    TRY(auto page, begin());
    const auto first = first_job({.prefix = query.prefix, .ns = query.ns, .next_token = query.next_token});
    view.scan_jobs(first, [&](const model::Job& one) {
      if (!in_namespace(one.ns)) return one.ns < query.ns;
      if (!one.id.text.starts_with(query.prefix)) return query.ns == "*" || one.id.text < query.prefix;
      return page.add(one, job_token(one.ns, one.id.text), [&](core::json::Writer& w) {
        const auto summary = view.summary(model::key(one));
        core::JsonMembers stub(w, model::job_stub_of_version(one));
        if (request.meta) stub.add("Meta", one.meta);
        stub.add("Status", one.status)
            .text("StatusDescription", one.status_description)
            .add("ModifyIndex", one.modify_index)
            .raw("JobSummary", summary ? core::to_json(*summary) : "");
      });
    });
    return std::move(page).finish(std::max(index_of(Table::jobs), index_of(Table::job_summary)));
  }

  Result<Answer> operator()(const cs::ListNodes& request) const {
    const auto prefix = node_prefix(query.prefix);
    TRY(auto page, begin());
    view.scan_nodes(first_id(prefix), [&](const model::Node& node) {
      return node.id.text.starts_with(prefix) && add_row(page, node, request);
    });
    return std::move(page).finish(index_of(Table::nodes));
  }

  Result<Answer> operator()(const cs::ListEvals& request) const {
    TRY(const auto prefix, uuid_prefix("eval", query.prefix));
    TRY(auto page, begin());
    view.scan_evals(first_id(prefix), [&](const model::Evaluation& eval) {
      if (!eval.id.text.starts_with(prefix)) return false;
      const bool wanted = in_namespace(eval.ns) && (request.job.empty() || eval.job_id.text == request.job) &&
                          (request.status.empty() || core::to_word(eval.status) == request.status);
      return !wanted || add_row(page, eval);
    });
    return std::move(page).finish(index_of(Table::evals));
  }

  Result<Answer> operator()(const cs::ListJobEvals& request) const {
    return list_of(view.evals_of(job(request.id)), Table::evals);
  }

  Result<Answer> operator()(const cs::ListDeployments&) const {
    TRY(const auto prefix, uuid_prefix("deployment", query.prefix));
    TRY(auto page, begin());
    view.scan_deployments(first_id(prefix), [&](const model::Deployment& one) {
      return one.id.text.starts_with(prefix) && (!in_namespace(one.ns) || add_row(page, one));
    });
    return std::move(page).finish(index_of(Table::deployments));
  }

  std::vector<model::DeploymentPtr> deployments_of(const std::string& id, bool all) const {
    auto found = view.deployments_of(job(id));
    const auto since = all ? Index{} : registered_at(id);
    std::erase_if(found, [&](const auto& one) { return one->create_index < since; });
    return found;
  }

  Result<Answer> operator()(const cs::ListJobDeployments& request) const {
    return list_of(deployments_of(request.id, request.all), Table::deployments);
  }

  Result<Answer> operator()(const cs::GetLatestDeployment& request) const {
    const auto found = deployments_of(request.id, false);
    if (found.empty()) return Answer{.json = "null", .index = at_least_one(index_of(Table::deployments))};
    const auto& latest = **std::ranges::max_element(found, {}, &model::Deployment::create_index);
    return Answer{.json = core::to_json(latest), .index = latest.modify_index};
  }

  Result<Answer> operator()(const cs::GetDeployment& request) const {
    const auto found = view.deployment(core::DeploymentId{request.id});
    if (!found) return missing(index_of(Table::deployments));
    return Answer{.json = core::to_json(*found), .index = found->modify_index};
  }

  Result<Answer> operator()(const cs::ListAllocs& request) const {
    TRY(const auto prefix, uuid_prefix("alloc", query.prefix));
    TRY(auto page, begin());
    view.scan_allocs(first_id(prefix), [&](const model::Allocation& alloc) {
      return alloc.id.text.starts_with(prefix) && (!in_namespace(alloc.ns) || add_row(page, alloc, request));
    });
    return std::move(page).finish(index_of(Table::allocs));
  }

  Result<Answer> operator()(const cs::ListJobAllocs& request) const {
    const auto since = request.all ? Index{} : registered_at(request.id);
    const auto is_current = [&](const model::AllocBrief& alloc) { return alloc.create_index >= since; };
    return allocs_of(job(request.id), is_current, request);
  }

  Result<Answer> operator()(const cs::ListEvalAllocs& request) const {
    const auto any = [](const model::AllocBrief&) { return true; };
    return allocs_of(core::EvalId{request.id}, any, request);
  }

  Result<Answer> operator()(const cs::ListDeploymentAllocs& request) const {
    const auto deployment = view.deployment(core::DeploymentId{request.id});
    const auto is_deployed = [&](const model::AllocBrief& alloc) {
      return deployment && *alloc.read().deployment_id == deployment->id;
    };
    return allocs_of(deployment ? deployment->job_key() : model::JobKey{}, is_deployed, request);
  }

  template <class Kind>
  Result<Answer> operator()(const Kind&) const {
    UNREACHABLE();
  }
};

}  // namespace

bool view_can_answer(const cs::Query& query) {
  if (query.is<cs::ListAllocs>()) return !query.reverse;
  if (query.shape != Shape::current) return false;
  if (query.is<cs::ListJobs, cs::ListNodes, cs::ListEvals, cs::ListDeployments>()) return !query.reverse;
  return query.is<cs::ListJobEvals, cs::ListJobDeployments, cs::GetLatestDeployment, cs::GetDeployment,
                  cs::ListJobAllocs, cs::ListEvalAllocs, cs::ListDeploymentAllocs>();
}

Result<Answer> answer_from_view(const model::StateView& view, const cs::Query& query) {
  ASSERT(view_can_answer(query));
  return query.request.visit(AnswerFromView{view, query});
}

}  // namespace store::state
