// SPDX-License-Identifier: MPL-2.0
#include "agent/client/templates/task_templates.h"

#include <algorithm>
#include <utility>

#include "core/base/containers/deadlines.h"

namespace agent::client {
namespace {

// Missing data is reported only if the start is delayed for longer than this.
constexpr core::Duration kTellAfter = std::chrono::seconds(3);
constexpr std::size_t kNamesTold = 3;
constexpr const char* kReadable =
    "beyond the variables of its job, its group and itself, a task needs a policy (acl policy apply -job)";
constexpr core::Duration kQuietMin = std::chrono::seconds(5), kQuietMax = std::chrono::minutes(4);

// All templates are rendered together, so the longest times apply.
Quiet quiet_of(const std::vector<core::model::Template>& templates) {
  core::Duration min{}, max{};
  for (const auto& wanted : templates) {
    min = std::max(min, wanted.wait && wanted.wait->min ? *wanted.wait->min : kQuietMin);
    max = std::max(max, wanted.wait && wanted.wait->max ? *wanted.wait->max : kQuietMax);
  }
  return {min, max};
}

}  // namespace

TaskTemplates::TaskTemplates(Lent lent, core::client::TaskId id, TemplateJob job, core::Rng rng, Hooks hooks)
    : lent_(lent),
      id_(std::move(id)),
      job_(std::make_shared<const TemplateJob>(std::move(job))),
      hooks_(std::move(hooks)),
      quiet_(quiet_of(job_->templates)),
      reactions_(rng),
      timer_(lent.loop, [this] { wake(); }) {
  render();
}

TaskTemplates::~TaskTemplates() { lent_.sources.forget(id_); }

void TaskTemplates::await(net::uv::Done<Environment> done) {
  waiting_ = std::move(done);
  if (rendering_) return;
  if (env_) return lent_.loop.defer(lifetime_.guard([this] { answer(*env_); }));
  if (!told_failure_.empty()) render();
}

std::optional<Reaction> TaskTemplates::take_first() {
  if (!std::exchange(first_, false)) return std::nullopt;
  Reaction out;
  for (const auto& file : job_->templates)
    if (file.change_mode == "script" && file.change_script && file.change_script->run_on_first_render)
      out.scripts.push_back(*file.change_script);
  return out.scripts.empty() ? std::nullopt : std::optional(std::move(out));
}

void TaskTemplates::answer(core::Result<Environment> result) {
  const auto done = std::exchange(waiting_, nullptr);
  if (!done) return;
  reactions_.forget();
  done(std::move(result));
}

void TaskTemplates::render() {
  quiet_.rendered();
  again_ = rendering_;
  if (rendering_) return;
  const auto submitted = lent_.worker.submit(
      [job = job_, alive = std::weak_ptr(alive_), known = lent_.sources.known_to(id_),
       now = lent_.loop.wall()]() -> core::Result<RenderedFiles> {
        auto mine = *job;
        mine.outside.now = now;
        mine.abandoned = [alive] { return alive.expired(); };
        return render_files(mine, known);
      },
      lifetime_.guard([this](core::Result<RenderedFiles> result) { rendered(std::move(result)); }));
  if (!submitted.ok()) return failed(submitted.error());
  rendering_ = true;
}

void TaskTemplates::rendered(core::Result<RenderedFiles> result) {
  rendering_ = false;
  if (!result.ok()) {
    failed(result.error());
    return again_ ? render() : arm();
  }
  missing_ = std::move(result->missing);
  lent_.sources.follow(id_, std::move(result->needs), lifetime_.guard([this] { hear(); }));
  auto next = *job_;
  next.done.resize(next.templates.size());
  std::vector<const core::model::Template*> changed;
  for (std::size_t i = 0; i < next.templates.size(); ++i) {
    if (result->changed[i]) changed.push_back(&job_->templates[i]);
    next.done[i] = next.templates[i].once && result->written[i];
  }
  if (waiting_ == nullptr) reactions_.changed(changed, lent_.loop.now());
  if (missing_.empty()) next.running_since.reset();
  if (next.done != job_->done || next.running_since != job_->running_since)
    job_ = std::make_shared<const TemplateJob>(std::move(next));
  if (missing_.empty()) {
    first_ |= !env_ && waiting_ != nullptr;
    env_ = std::move(result->env);
    tell_at_.reset();
    if (!again_) answer(*env_);
  } else if (!env_ && !tell_at_) {
    tell_at_ = lent_.loop.now() + kTellAfter;
  }
  if (again_) return render();
  if (waits_in_vain()) {
    tell_at_.reset();
    failed({core::Errc::denied, to_text(*missing_.begin()) + " is not permitted: " + kReadable});
  } else {
    told_failure_.clear();
  }
  arm();
}

// While other data is missing, the template may only ask for a forbidden path because a part of it is empty.
bool TaskTemplates::waits_in_vain() const {
  return !missing_.empty() && std::all_of(missing_.begin(), missing_.end(), [this](const auto& need) {
    return lent_.sources.denies(id_, need);
  });
}

// The files that exist stay as they are.
void TaskTemplates::failed(const core::Error& error) {
  const bool is_new = std::exchange(told_failure_, error.detail) != error.detail;
  if (!env_ && waiting_ != nullptr) return answer(error);
  if (is_new) hooks_.tell("Template failed, its file stays as it was: " + error.detail);
  if (env_) answer(*env_);
}

void TaskTemplates::hear() {
  if (!env_) return render();
  quiet_.news(lent_.loop.now());
  arm();
}

void TaskTemplates::arm() {
  const auto next =
      core::earlier(core::earlier(quiet_.next_deadline(), reactions_.next_deadline()), tell_at_);
  if (next)
    timer_.arm(*next);
  else
    timer_.disarm();
}

void TaskTemplates::wake() {
  const auto now = lent_.loop.now();
  if (tell_at_ && *tell_at_ <= now) tell_missing();
  if (const auto due = quiet_.next_deadline(); due && *due <= now) render();
  const auto reaction = reactions_.take(now);
  arm();
  if (reaction) hooks_.react(*reaction);
}

void TaskTemplates::tell_missing() {
  tell_at_ = lent_.loop.now() + kTellAfter;
  std::set<std::string> names;
  for (const auto& need : missing_)
    names.insert(to_text(need) + (lent_.sources.denies(id_, need) ? " (not permitted)" : ""));
  if (names.empty() || names == told_) return;
  std::string text;
  std::size_t told = 0;
  for (const auto& name : names)
    if (told++ < kNamesTold) text += (text.empty() ? "Missing: " : ", ") + name;
  if (names.size() > kNamesTold) text += ", and " + std::to_string(names.size() - kNamesTold) + " more";
  told_ = std::move(names);
  hooks_.tell(text);
}

}  // namespace agent::client
