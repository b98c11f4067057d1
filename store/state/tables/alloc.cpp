// SPDX-License-Identifier: MPL-2.0
// alloc and alloc_doc. `doc` holds what is decided at placement and never changes: resources, ports and the
// scheduler's metrics. Members with default values are left out.
#include "core/api/v0/task_event.h"
#include "store/state/tables/rows.h"

namespace store::state {
namespace {

using core::encode;
using core::Errc;
using core::Error;

constexpr std::string_view kMetricsKey = ",\"Metrics\":";

std::string doc_of(const model::Allocation& alloc) {
  core::json::Writer w(true);
  w.begin_object();
  w.key("Tasks");
  encode(w, alloc.task_resources);
  w.key("Shared");
  encode(w, alloc.shared);
  if (!alloc.held.empty()) {
    w.key("Held");
    encode(w, alloc.held);
  }
  w.key("Metrics");
  encode(w, alloc.metrics);
  w.end_object();
  return w.take();
}

// The task states in the form that lists of allocations show.
std::optional<std::string> states_json(const model::Allocation& alloc) {
  if (alloc.task_states.empty()) return std::nullopt;
  return model::task_states_to_api(alloc.task_states.unpack());
}

bool any(const model::DesiredTransition& t) {
  return t.migrate || t.reschedule || t.force_reschedule || t.no_shutdown_delay || t.elsewhere || t.surge ||
         t.prefetch;
}

// Members of level 3 are stored only when set, so that a row has the digest that the last release gives it.
std::optional<std::string> transition_json(const model::DesiredTransition& transition) {
  auto text = json_if(any(transition), transition);
  if (text && !transition.surge && !transition.prefetch)
    text = text->substr(0, text->find(R"(,"Surge":)")) + "}";
  return text;
}

// The row borrows texts that live only during the call of `use`.
template <class Use>
Result<std::int64_t> with_row(const model::Allocation& a, const Use& use) {
  return use(AllocRow{.id = a.id.text,
                      .ns = a.ns,
                      .name = a.name,
                      .eval_id = a.eval_id.text,
                      .node_id = a.node_id.text,
                      .node_name = a.node_name,
                      .job_id = a.job_id.text,
                      .job_type = a.job->type,
                      .job_version = a.job_version,
                      .job_modify_index = a.job->job_modify_index.value,
                      .task_group = a.task_group,
                      .desired_status = core::to_word(a.desired_status),
                      .desired_description = *a.desired_description,
                      .desired_transition = transition_json(a.desired_transition),
                      .client_status = core::to_word(a.client_status),
                      .client_description = a.client_description,
                      .task_states = states_json(a),
                      .previous_allocation = a.previous_allocation->text,
                      .next_allocation = a.next_allocation->text,
                      .followup_eval = a.followup_eval->text,
                      .reschedule = json_if(a.reschedule_tracker.has_value(), a.reschedule_tracker),
                      .create_index = a.create_index.value,
                      .modify_index = a.modify_index.value,
                      .alloc_modify_index = a.alloc_modify_index.value,
                      .create_time = a.create_time.ns,
                      .modify_time = a.modify_time.ns,
                      .deployment_id = a.deployment_id->text,
                      .health = json_if(!core::detail::is_zero(a.health), a.health),
                      .preempted = json_if(!a.preempted_allocations.empty(), a.preempted_allocations),
                      .preempted_by = a.preempted_by->text});
}

Status insert_alloc(RowWriter& rows, const model::Allocation& a) {
  TRY(const auto seq, with_row(a, [&](const AllocRow& row) { return rows.insert(kAllocTable, row); }));
  TRY(rows.insert(kAllocDocTable, {.alloc = seq, .doc = doc_of(a)}));
  return core::ok_status();
}

// A transition is always written again: an earlier release may have stored it in another form than the one
// that the digest gets now.
Status update_alloc(RowWriter& rows, const model::Allocation& a, bool only_reported) {
  static const auto kReport = update_of(kAllocTable, {"client_status", "client_description", "task_states",
                                                      "health", "modify_index", "modify_time"});
  TRY(with_row(a, [&](const AllocRow& row) {
    return only_reported && !row.desired_transition ? rows.update(kAllocTable, row, kReport)
                                                    : rows.update(kAllocTable, row);
  }));
  return core::ok_status();
}

Status delete_alloc(RowWriter& rows, const std::string& id) {
  TRY(rows.remove(kAllocDocTable, "alloc = (SELECT seq FROM alloc WHERE id = ?1)", {id}));
  return rows.remove(kAllocTable, "id = ?1", {id});
}

// Offset of the metrics in a document written by doc_of(), where they are the last member. 0 if there are
// none.
std::size_t metrics_begin(std::string_view doc) {
  if (!doc.ends_with("}}")) return 0;
  int depth = 0;
  for (std::size_t i = 0; i < doc.size(); ++i) {
    if (depth == 1 && doc.substr(i).starts_with(kMetricsKey)) return i + kMetricsKey.size();
    if (doc[i] == '{' || doc[i] == '[') ++depth;
    if (doc[i] == '}' || doc[i] == ']') --depth;
    if (doc[i] != '"') continue;
    while (++i < doc.size() && doc[i] != '"')
      if (doc[i] == '\\') ++i;
  }
  return 0;
}

}  // namespace

std::string alloc_columns() { return columns(kAllocTable, "a") + ", " + columns(kAllocDocTable, "d"); }

Result<AllocReader::Read> AllocReader::read(const Query& query, bool outline_ended) {
  TRY(const auto row, read_row(kAllocTable, query));
  const auto behind = width(kAllocTable);
  if (query.is_null(behind))
    return Error{Errc::corrupt, query.path() + ": allocation " + std::string(row.id) +
                                    " is damaged: its JSON document is missing"};
  TRY(const auto document, read_row(kAllocDocTable, query, behind));
  sum_.add(row.digest);
  documents_.add(document.digest);
  Result<Read> out = Read{.alloc = {}, .job_modify_index = {row.job_modify_index}, .job_type = row.job_type};
  auto& a = out->alloc;
  a.id.text = row.id;
  a.ns = row.ns;
  a.name = row.name;
  a.eval_id.text = row.eval_id;
  a.node_id.text = row.node_id;
  a.job_id.text = row.job_id;
  a.task_group = row.task_group;
  TRY(read_word(row.desired_status, a.desired_status));
  TRY(read_word(row.client_status, a.client_status));
  a.next_allocation = core::AllocId{std::string(row.next_allocation)};
  a.create_index = {row.create_index};
  a.modify_index = {row.modify_index};
  a.alloc_modify_index = {row.alloc_modify_index};
  a.create_time = {row.create_time};
  out->whole = !outline_ended || !a.client_terminal();
  if (!out->whole) return out;
  a.node_name = row.node_name;
  a.job_version = row.job_version;
  a.desired_description = std::string(row.desired_description);
  TRY(read_json(row.desired_transition.value_or(""), a.desired_transition));
  a.client_description = row.client_description;
  TRY(read_json(row.task_states.value_or(""), a.task_states));
  a.previous_allocation = core::AllocId{std::string(row.previous_allocation)};
  a.followup_eval = core::EvalId{std::string(row.followup_eval)};
  TRY(read_json(row.reschedule.value_or(""), a.reschedule_tracker));
  if (deployment_->text != row.deployment_id)
    deployment_ = core::DeploymentId{std::string(row.deployment_id)};
  a.deployment_id = deployment_;
  TRY(read_json(row.health.value_or(""), a.health));
  TRY(read_json(row.preempted.value_or(""), a.preempted_allocations));
  a.preempted_by = core::AllocId{std::string(row.preempted_by)};
  a.modify_time = {row.modify_time};
  TRY(read_doc(document.doc, a));
  return out;
}

Status AllocReader::read_doc(std::string_view doc, model::Allocation& out) {
  if (before_metrics_.empty() || !doc.starts_with(before_metrics_) || !doc.ends_with("}}")) {
    const auto begin = metrics_begin(doc);
    if (begin == 0)
      return Error{Errc::corrupt, "the state database is damaged: a stored allocation has no metrics"};
    placed_ = {};
    before_metrics_.clear();
    TRY(read_json(std::string(doc.substr(0, begin - kMetricsKey.size())) + "}", placed_));
    before_metrics_ = doc.substr(0, begin);
  }
  out.task_resources = placed_.tasks;
  out.shared = placed_.shared;
  out.held = placed_.held;
  doc.remove_prefix(before_metrics_.size());
  doc.remove_suffix(1);  // the document's closing brace
  out.metrics = model::Kept<model::AllocMetric>::of(doc);
  return core::ok_status();
}

Status write_alloc(RowWriter& rows, const core::AllocId& id, const Dirty::AllocMark& mark) {
  if (mark.now && !mark.whole) return update_alloc(rows, *mark.now, mark.only_reported);
  if (!mark.fresh) TRY(delete_alloc(rows, id.text));
  return mark.now ? insert_alloc(rows, *mark.now) : core::ok_status();
}

}  // namespace store::state
