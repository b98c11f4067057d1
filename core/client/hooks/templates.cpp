// SPDX-License-Identifier: MPL-2.0
#include "core/client/hooks/templates.h"

#include <algorithm>
#include <format>

#include "core/base/text/join.h"
#include "core/model/alloc/proxy.h"
#include "core/model/job/ingress.h"

namespace core::client::hooks {
namespace {

// Missing data is reported only if it delays a start for longer than this.
constexpr Duration kReportMissingAfter = 3s;
constexpr std::size_t kMissingShown = 3;
constexpr Duration kDefaultWaitMin = 5s, kDefaultWaitMax = 4min;

// The names are shown to users. Only data that has changed is named; if none has, it was a secret of Vault.
std::vector<std::string> source_names(const std::set<tmpl::Need>& changed) {
  using Source = tmpl::Need::Source;
  std::vector<std::string> out;
  for (const auto& need : changed) {
    if (out.size() == kMissingShown) break;
    const auto kind = need.has_secret                        ? std::string_view()
                      : need.source == Source::variable      ? model::kVariableSource
                      : need.source == Source::nomad_service ? "service "
                      : need.source == Source::key           ? "Consul key "
                      : need.source == Source::service       ? "Consul service "
                                                             : std::string_view();
    out.push_back(kind.empty() ? to_text(need) : std::string(kind) + need.path);
  }
  if (out.empty()) out.emplace_back("a secret or a file");
  return out;
}

// A job's `wait` is kept within the node's bounds; without one the node's applies. All templates of a task
// are rendered together, so the longest times count.
Debounce debounce_of(const std::vector<model::Template>& files, const Settings& node) {
  Duration min{}, max{};
  for (const auto& file : files) {
    auto wait = file.wait.value_or(node.wait);
    if (file.wait && wait.min && node.wait_bounds.min) wait.min = std::max(*wait.min, *node.wait_bounds.min);
    if (file.wait && wait.max && node.wait_bounds.max) wait.max = std::min(*wait.max, *node.wait_bounds.max);
    min = std::max(min, wait.min.value_or(kDefaultWaitMin));
    max = std::max(max, wait.max.value_or(kDefaultWaitMax));
  }
  return {min, max};
}

// A proxy of the ingress follows its files, so old routes are better than none. The files of other tasks may
// hold secrets whose leases have ended.
bool may_start_from_earlier_files(const model::Allocation& alloc, const std::vector<model::Template>& files) {
  return model::is_proxy(alloc) && std::ranges::none_of(files, [](const auto& file) { return file.env; });
}

}  // namespace

// ---- the task's life cycle -----------------------------------------------------------------------

Templates::Task& Templates::add(const TaskId& id, const model::AllocPtr& alloc, const model::Task& spec) {
  Task task{.alloc = alloc,
            .files = &spec.templates,
            .debounce = debounce_of(spec.templates, context_.settings),
            .reactions = Reactions(context_.rng.fork())};
  task.final.resize(spec.templates.size());
  return tasks_.emplace(id, std::move(task)).first->second;
}

void Templates::prestart(const Prestart& in, const model::Task& spec) {
  if (spec.templates.empty()) return;
  if (spec.restart_policy && spec.restart_policy->render_templates.value_or(false)) forget(in.task);
  if (in.run == 1 && !in.alloc->previous_allocation->empty() && restarts_in_turn(spec))
    turns_.inherit(in.task.alloc);
  const auto found = tasks_.find(in.task);
  auto& task = found != tasks_.end() ? found->second : add(in.task, in.alloc, spec);
  task.phase = Phase::awaiting_files;
  task.running_since.reset();
  task.reported.clear();
  if (!task.missing.empty()) task.report_at = context_.now.at + kReportMissingAfter;
  if (!task.env || task.debounce.next_deadline()) request_render(in.task, RenderCause::urgent);
  schedule(in.task, task);
}

// Data that has gone missing since the files were written does not keep a task from restarting, unless it is
// a secret whose lease has ended.
std::optional<Readiness> Templates::readiness(const TaskId& id) const {
  const auto found = tasks_.find(id);
  if (found == tasks_.end()) return Env{};
  const auto& task = found->second;
  if (renders_.in_call(id)) return std::nullopt;
  if (task.env) return secrets_.awaited(id) ? std::nullopt : std::optional<Readiness>(*task.env);
  if (!task.failure) return std::nullopt;
  return PrestartFailure{kTemplateEvent, within("Template failed", *task.failure), false};
}

void Templates::released(const TaskId& id) {
  const auto found = tasks_.find(id);
  if (found == tasks_.end()) return;
  auto& task = found->second;
  ASSERT(task.env && !renders_.in_call(id));
  task.phase = Phase::starting;
  task.reactions.forget();
  schedule(id, task);
}

void Templates::started(const TaskTransition& in, const model::Task& spec) {
  if (spec.templates.empty()) return;
  if (!tasks_.contains(in.task)) {
    auto& adopted = add(in.task, in.alloc, spec);
    adopted.running_since = in.started_at;
    render(in.task, adopted);
  }
  auto& task = tasks_.at(in.task);
  task.phase = Phase::running;
  if (std::exchange(task.first_render, false))
    for (const auto& file : *task.files)
      if (file.change_mode == model::ChangeMode::script && file.change_script &&
          file.change_script->run_on_first_render)
        run_script(in.task, *file.change_script);
  note_troubles(in.task);
  schedule(in.task, task);
}

void Templates::exited(const TaskId& id) {
  const auto found = tasks_.find(id);
  if (found == tasks_.end()) return;
  found->second.phase = Phase::down;
  schedule(id, found->second);
}

void Templates::forget(const TaskId& id) {
  const auto gone = tasks_.extract(id);
  if (!gone) return;
  renders_.clear(id);
  deadlines_.erase(id);
  sources_.follow(id, gone.mapped().alloc, {});
  secrets_.follow(id, {});
}

// ---- rendering -----------------------------------------------------------------------------------

void Templates::request_render(const TaskId& id, RenderCause cause) {
  const auto found = tasks_.find(id);
  if (found == tasks_.end() || cause == RenderCause::none) return;
  auto& task = found->second;
  if (renders_.in_call(id))
    task.during_render = std::max(task.during_render, cause);
  else if (cause == RenderCause::urgent || !task.env ||
           (task.phase == Phase::awaiting_files && !task.missing.empty()))
    render(id, task);
  else
    task.debounce.changed(context_.now.at);
  schedule(id, task);
}

void Templates::render(const TaskId& id, Task& task) {
  ASSERT(!renders_.in_call(id));
  task.debounce.reset();
  RenderTemplates request{id, task.alloc, {}, task.final, task.running_since};
  sources_.add_known(id, request.known);
  secrets_.add_known(id, request.known);
  renders_.call(id, std::move(request));
}

void Templates::on_reply(const Replied& reply) {
  if (const auto script = scripts_.extract(reply.call))
    return on_script_ended(script.mapped(), reply.as<ScriptExit>());
  const auto id = renders_.take_caller(reply.call);
  if (!id) return;
  auto& task = tasks_.at(*id);
  auto files = reply.as<RenderedFiles>();
  files.ok() ? on_rendered(*id, task, std::move(*files)) : on_failure(*id, task, files.error());
  context_.touch(*id, std::exchange(task.during_render, RenderCause::none));
  schedule(*id, task);
}

void Templates::on_rendered(const TaskId& id, Task& task, RenderedFiles files) {
  ASSERT(files.written.size() == task.files->size() && files.changed.size() == task.files->size());
  const auto changed_sources = sources_.take_changed(id);
  sources_.follow(id, task.alloc, files.needs);
  secrets_.follow(id, files.needs);
  std::vector<const model::Template*> changed;
  for (std::size_t i = 0; i < task.files->size(); ++i) {
    if (files.changed[i]) changed.push_back(&(*task.files)[i]);
    task.final[i] = (*task.files)[i].once && files.written[i];
  }
  task.reactions.changed(changed, context_.now.at);
  if (task.env && std::ranges::any_of(
                      changed, [](const auto* file) { return file->change_mode != model::ChangeMode::noop; }))
    context_.to_client.push_back(TemplateChanged{id, source_names(changed_sources)});
  if (task.failure && task.env && files.missing.empty())
    context_.emit(id, kTemplateEvent, "Template renders again", model::EventCause::none);
  task.missing = std::move(files.missing);
  if (task.missing.empty()) {
    task.first_render |= !task.env && task.phase == Phase::awaiting_files;
    task.env = std::move(files.env);
    task.running_since.reset();
    task.report_at.reset();
    task.reported.clear();
  } else if (!task.report_at) {
    task.report_at = context_.now.at + kReportMissingAfter;
  }
  if (files.earlier_files && may_start_from_earlier_files(*task.alloc, *task.files)) task.env.emplace();
  task.failure.reset();
  // While other data is missing, a template may ask for a forbidden path only because a part of it is empty.
  const auto denied = [&](const tmpl::Need& need) { return sources_.denied(id, need); };
  if (task.missing.empty() || !std::all_of(task.missing.begin(), task.missing.end(), denied)) return;
  task.report_at.reset();
  on_failure(id, task,
             {Errc::denied, to_text(*task.missing.begin()) +
                                " is not permitted: beyond the variables of its job, its group and itself, a "
                                "task needs a policy (acl policy apply -job)"});
}

// A failure before the first start fails the task instead (readiness()).
void Templates::on_failure(const TaskId& id, Task& task, const Error& error) {
  task.failure = error;
  if (task.env || task.phase != Phase::awaiting_files)
    report(id, task, model::EventCause::template_failure,
           "Template failed, and its file stays as it was: " + error.detail);
}

void Templates::report(const TaskId& id, Task& task, model::EventCause cause, std::string text) {
  if (std::exchange(task.reported, text) != text) context_.emit(id, kTemplateEvent, std::move(text), cause);
}

void Templates::report_missing(const TaskId& id, Task& task) {
  task.report_at.reset();
  if (task.missing.empty() || (task.env && task.phase != Phase::awaiting_files)) return;
  std::set<std::string> all;
  for (const auto& need : task.missing)
    all.insert(to_text(need) + (sources_.denied(id, need) ? " (not permitted)" : ""));
  std::vector<std::string> names(all.begin(), all.end());
  if (names.size() > kMissingShown) {
    names.resize(kMissingShown);
    names.push_back(std::format("and {} more", all.size() - kMissingShown));
  }
  report(id, task, model::EventCause::obstacle, std::format("Missing: {}", join(names, ", ")));
}

// Only the first cause counts: a sealed Vault also makes secrets go missing, and a refusal fails the
// rendering.
void Templates::note_troubles(const TaskId& id) {
  const auto found = tasks_.find(id);
  if (found == tasks_.end()) return;
  const auto& task = found->second;
  std::optional<model::Condition> source, missing, failed;
  auto query = secrets_.failure(id);
  if (!query) query = sources_.failure(id);
  if (query) {
    const auto& need = query->need;
    const auto name =
        is_secret(need) && !need.has_secret ? "Vault secret " + need.path : source_names({need}).front();
    source = {
        .subject = name,
        .detail = "a template cannot read " + name + (need.has_secret ? "" : ": " + query->error.detail)};
  } else if (!task.missing.empty()) {
    const auto names = source_names(task.missing);
    missing = {
        .subject = names.front(),
        .detail = std::format(
            "a template needs {}, which {}; its file stays as it was", join(names, ", "),
            task.failure && task.failure->code == Errc::denied ? "the task may not read" : "does not exist")};
  } else if (task.failure) {
    failed = {.detail = "a template fails, and its file stays as it was: " + task.failure->detail};
  }
  const auto now = context_.now.at;
  context_.troubles.note(id, model::ConditionKind::template_source, std::move(source), now);
  context_.troubles.note(id, model::ConditionKind::template_missing, std::move(missing), now);
  context_.troubles.note(id, model::ConditionKind::template_failed, std::move(failed), now);
}

// ---- change_mode ---------------------------------------------------------------------------------

// A task that has no process yet is told of changes once it has one.
void Templates::schedule(const TaskId& id, const Task& task) {
  auto next = earlier(task.debounce.next_deadline(), task.report_at);
  if (task.phase == Phase::running) next = earlier(next, task.reactions.next_deadline());
  next ? deadlines_.set(id, *next) : deadlines_.erase(id);
}

void Templates::wake() {
  const auto now = context_.now.at;
  for (const auto& id : deadlines_.take_due(now)) {
    auto& task = tasks_.at(id);
    if (task.report_at && *task.report_at <= now) report_missing(id, task);
    if (const auto due = task.debounce.next_deadline(); due && *due <= now) render(id, task);
    if (task.phase == Phase::running)
      if (const auto reaction = task.reactions.take(now)) react(id, *reaction);
    schedule(id, task);
  }
}

void Templates::react(const TaskId& id, const Reaction& reaction) {
  if (reaction.restart)
    return context_.to_client.push_back(RestartAsked{
        .alloc = id.alloc, .task = id.task, .reason = "Template with change_mode restart re-rendered"});
  for (const auto& signal : reaction.signals) {
    context_.emit(id, kTemplateEvent, "Template re-rendered", model::EventCause::none);
    context_.to_client.push_back(SignalAsked{.alloc = id.alloc, .task = id.task, .signal = signal});
  }
  for (const auto& script : reaction.scripts) run_script(id, script);
  if (reaction.restart_in_turn) turns_.request(id);
}

void Templates::run_script(const TaskId& id, const model::ChangeScript& script) {
  scripts_.emplace(context_.outbox.call(RunScript{id, script}), RunScript{id, script});
}

void Templates::on_script_ended(const RunScript& run, const Result<ScriptExit>& exit) {
  const auto name = "Script " + quoted(run.script.command) + " of a changed template ";
  if (exit.ok() && !exit->timed_out && exit->code == 0)
    return context_.emit(run.task, kTemplateEvent, name + "was run");
  const auto cause = !exit.ok()        ? exit.error().detail
                     : exit->timed_out ? "the script timed out after " + format_duration(run.script.timeout)
                                       : std::format("exit code {}", exit->code);
  if (!run.script.fail_on_error) return context_.emit(run.task, kTemplateEvent, name + "failed: " + cause);
  context_.to_client.push_back(
      TaskUnhealthy{.task = run.task, .reason = name + "failed: " + cause, .for_good = true});
}

}  // namespace core::client::hooks
