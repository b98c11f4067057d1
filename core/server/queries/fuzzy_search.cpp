// SPDX-License-Identifier: MPL-2.0
#include <algorithm>
#include <map>

#include "core/base/text/text_search.h"
#include "core/filter/filter.h"
#include "core/server/queries/view_answers.h"

namespace core::server {
namespace {

constexpr std::array<std::string_view, 17> kFuzzyContexts{
    "jobs",       "groups",  "tasks",   "services",       "images",     "commands",
    "classes",    "allocs",  "nodes",   "namespaces",     "node_pools", "evals",
    "deployment", "plugins", "volumes", "scaling_policy", "vars"};

char small(char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c; }

struct Hit {
  std::size_t at = 0;
  std::string id;
  std::vector<std::string> scope;
};

class Fuzzy {
 public:
  Fuzzy(const model::StateView& view, const FuzzySearch& request) : view_(view), request_(request) {
    std::transform(request.text.begin(), request.text.end(), std::back_inserter(text_), small);
  }

  void search() {
    view_.each_job([&](const model::JobPtr& job) {
      if (reads(job->ns)) look_at(*job);
    });
    if (request_.nodes)
      view_.each_node([&](const model::NodePtr& node) { note("nodes", node->name, {node->id.text}); });
    for (const auto& name : request_.namespaces) note("namespaces", name, {});
    for (const auto& name : request_.pools) note("node_pools", name, {});
    view_.each_eval([&](const model::EvalPtr& eval) {
      if (reads(eval->ns)) note_id("evals", eval->id.text);
    });
    view_.each_deployment([&](const model::DeploymentPtr& deployment) {
      if (reads(deployment->ns)) note_id("deployment", deployment->id.text);
    });
    if (request_.plugins && wants("plugins"))
      for (const auto& [id, plugin] : model::csi_plugins(view_)) note("plugins", id, {});
    if (wants("volumes"))
      model::each_csi_volume(view_, [&](const model::CsiVolume& volume, const model::RecordPtr&) {
        if (among(request_.of_volumes, volume.ns)) note("volumes", volume.id, {volume.ns});
      });
    if (wants("scaling_policy")) look_at_policies();
  }

  // In the query's namespace, among those that its filter selects.
  Status search_variables(const Query& query) {
    if (!wants("vars")) return Unit{};
    TRY(const auto listable,
        filter::Filter::parse(query.filter.empty() ? "Path is not empty" : query.filter));
    view_.each_variable([&](const auto& variable) {
      const auto& [ns, path] = variable->key;
      if ((query.ns != "*" && query.ns != ns) || model::is_internal(variable->key)) return;
      const auto listed = listable.matches(model::VariableMeta{.ns = ns, .path = path});
      if (listed.ok() && *listed) note("vars", path, {ns, path});
    });
    return Unit{};
  }

  std::string json(Index index) {
    json::Writer w;
    w.begin_object();
    w.key("Matches");
    w.begin_object();
    for (auto& [context, hits] : hits_) {
      std::sort(hits.begin(), hits.end(), [](const Hit& a, const Hit& b) {
        return std::forward_as_tuple(a.at, a.id.size(), a.id, a.scope) <
               std::forward_as_tuple(b.at, b.id.size(), b.id, b.scope);
      });
      w.key(context);
      w.begin_array();
      for (std::size_t i = 0; i < std::min<std::size_t>(hits.size(), request_.results_max); ++i)
        write(w, hits[i]);
      w.end_array();
    }
    w.end_object();
    w.key("Truncations");
    w.begin_object();
    for (const auto& [context, hits] : hits_) {
      w.key(context);
      w.boolean(hits.size() > request_.results_max);
    }
    w.end_object();
    w.key("Index");
    w.uint64(index.value);
    w.key("LastContact");
    w.uint64(0);
    w.key("KnownLeader");
    w.boolean(true);
    w.end_object();
    return w.take();
  }

 private:
  using Scope = std::vector<std::string>;

  bool wants(std::string_view context) const {
    return request_.context == "all" || request_.context == context;
  }
  static bool among(const std::vector<std::string>& names, const std::string& name) {
    return std::find(names.begin(), names.end(), name) != names.end();
  }
  bool reads(const std::string& ns) const { return among(request_.of_jobs, ns); }

  void add(std::string_view context, Hit hit) {
    if (wants(context)) hits_[std::string(context)].push_back(std::move(hit));
  }
  std::size_t find_in(const std::string& name) {
    lowered_.resize(name.size());
    std::transform(name.begin(), name.end(), lowered_.begin(), small);
    return find_text(lowered_, text_);
  }
  void note(std::string_view context, const std::string& name, Scope scope) {
    if (!wants(context)) return;
    if (const auto at = find_in(name); at < name.size())
      add(context, {.at = at, .id = name, .scope = std::move(scope)});
  }

  // UUIDs are found by their beginning.
  void note_id(std::string_view context, const std::string& id) {
    if (id.starts_with(text_)) add(context, {.at = 0, .id = id, .scope = {}});
  }

  void look_at_policies() {
    const auto answer = view_answer(view_, {.request = ListScalingPolicies{}, .ns = "*", .prefix = text_});
    if (!answer.ok()) return;
    const auto list = json::parse(*answer->json, {.bytes = answer->json->size()});
    for (std::size_t i = 0; list.ok() && i < list->root().size(); ++i) {
      const auto policy = list->root().element(i);
      if (reads(std::string(policy.find("Target").value.find("Namespace").value.string())))
        note_id("scaling_policy", std::string(policy.find("ID").value.string()));
    }
  }

  void look_at(const model::Job& job) {
    const auto& ns = job.ns;
    const auto& id = job.id.text;
    note("jobs", job.name, {ns, id});
    for (const auto& group : job.groups) {
      note("groups", group.name, {ns, id});
      for (const auto& service : group.services) note("services", service.name, {ns, id, group.name});
      for (const auto& task : group.tasks) look_at(task, {ns, id, group.name});
    }
    if (wants("allocs")) look_at_allocs(job);
  }

  void look_at_allocs(const model::Job& job) {
    std::string name;
    view_.each_brief_of(key(job), [&](const model::AllocBrief& alloc) {
      alloc.write_name(name);
      if (const auto at = find_in(name); at < name.size())
        add("allocs", {.at = at, .id = name, .scope = {job.ns, alloc.id().text}});
    });
  }

  void look_at(const model::Task& task, const Scope& group) {
    note("tasks", task.name, group);
    auto within = group;
    within.push_back(task.name);
    for (const auto& service : task.services) note("services", service.name, within);
    for (const auto& [key, context] :
         {std::pair{"image", "images"}, {"command", "commands"}, {"class", "classes"}}) {
      const auto value = task.config.find(key);
      if (value == task.config.end()) continue;
      if (const auto text = from_json<std::string>(value->second.text); text.ok())
        note(context, *text, within);
    }
  }

  static void write(json::Writer& w, const Hit& hit) {
    w.begin_object();
    w.key("ID");
    w.string(hit.id);
    if (!hit.scope.empty()) {
      w.key("Scope");
      core::encode(w, hit.scope);
    }
    w.end_object();
  }

  const model::StateView& view_;
  const FuzzySearch& request_;
  std::string text_;
  std::string lowered_;  // the name under comparison; a member, so that its memory is reused
  std::map<std::string, std::vector<Hit>> hits_;
};

}  // namespace

bool is_fuzzy_context(std::string_view name) {
  return name == "all" ||
         std::find(kFuzzyContexts.begin(), kFuzzyContexts.end(), name) != kFuzzyContexts.end();
}

Result<QueryAnswer> view_answer(const model::StateView& view, const FuzzySearch& request,
                                const Query& query) {
  Fuzzy fuzzy(view, request);
  fuzzy.search();
  TRY(fuzzy.search_variables(query));
  QueryAnswer out;
  out.index = view.index();
  out.json = std::make_shared<const std::string>(fuzzy.json(out.index));
  return out;
}

}  // namespace core::server
