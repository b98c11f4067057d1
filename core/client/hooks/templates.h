// SPDX-License-Identifier: MPL-2.0
// The templates of each task, from before its first start until it is dead: renders them, follows the data
// that they need, renders them again after changes, and carries out their change_mode. If a rendering fails
// after the files were written once, the files and the task stay as they are.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "core/client/hooks/reaction.h"
#include "core/client/hooks/restart_turns.h"
#include "core/client/hooks/template_sources.h"
#include "core/client/hooks/vault_secrets.h"

namespace core::client::hooks {

class Templates {
 public:
  // All references must outlive the object.
  Templates(Context& context, TemplateSources& sources, VaultSecrets& secrets, RestartTurns& turns)
      : context_(context), sources_(sources), secrets_(secrets), turns_(turns), renders_(context.outbox) {}

  void prestart(const Prestart& in, const model::Task& spec);
  // Empty while a file is missing or outdated.
  std::optional<Readiness> readiness(const TaskId& task) const;
  // The task starts with the files as they are now.
  void released(const TaskId& task);
  void started(const TaskTransition& in, const model::Task& spec);
  void exited(const TaskId& task);
  void forget(const TaskId& task);
  void request_render(const TaskId& task, RenderCause cause);
  // Finds out what keeps the files of a running task from being current.
  void note_troubles(const TaskId& task);

  void on_reply(const Replied& reply);
  void wake();
  std::optional<Instant> next_deadline() const { return deadlines_.next(); }
  bool empty() const { return tasks_.empty() && renders_.empty() && deadlines_.empty(); }

 private:
  enum class Phase { down, awaiting_files, starting, running };
  struct Task {
    model::AllocPtr alloc;
    const std::vector<model::Template>* files = nullptr;  // owned by `alloc`
    Debounce debounce;
    Reactions reactions;
    Phase phase = Phase::down;
    RenderCause during_render = RenderCause::none;
    std::optional<Env> env = {};        // set once all files were written
    std::optional<Error> failure = {};  // of the last rendering
    std::vector<bool> final = {};
    std::optional<WallTime> running_since = {};
    std::set<tmpl::Need> missing = {};
    std::string reported = {};  // the last event about missing data or a failure
    std::optional<Instant> report_at = {};
    bool first_render = false;  // scripts with run_on_first_render are still to run
  };

  Task& add(const TaskId& id, const model::AllocPtr& alloc, const model::Task& spec);
  void render(const TaskId& id, Task& task);
  void on_rendered(const TaskId& id, Task& task, RenderedFiles files);
  void on_failure(const TaskId& id, Task& task, const Error& error);
  void report(const TaskId& id, Task& task, model::EventCause cause, std::string text);
  void report_missing(const TaskId& id, Task& task);
  void react(const TaskId& id, const Reaction& reaction);
  void run_script(const TaskId& id, const model::ChangeScript& script);
  void on_script_ended(const RunScript& run, const Result<ScriptExit>& exit);
  void schedule(const TaskId& id, const Task& task);

  Context& context_;
  TemplateSources& sources_;
  VaultSecrets& secrets_;
  RestartTurns& turns_;
  std::map<TaskId, Task> tasks_;
  Waits<TaskId, Request> renders_;
  std::map<CallId, RunScript> scripts_;
  Deadlines<TaskId> deadlines_;
};

}  // namespace core::client::hooks
