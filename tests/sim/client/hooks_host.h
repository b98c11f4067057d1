// SPDX-License-Identifier: MPL-2.0
// Does for core::client::hooks what agent/client/task_hooks does. Templates are rendered by core/template.
#pragma once

#include "core/client/hooks/task_hooks.h"
#include "core/client/start/steps.h"
#include "tests/sim/client/logins_host.h"

namespace sim::client {

class HooksHost {
 public:
  HooksHost(Machine& machine, ClientPort client, LoginsHost& logins,
            core::client::hooks::ConditionOf condition, bool rehearsal);

  // The steps of a start before its driver. `done` gets the failure, if any.
  void prestart(const core::client::StartTask& order, std::function<void(const core::Status&)> done);
  // One step of a prefetch. What it has obtained is valid until the result is destroyed.
  std::shared_ptr<void> rehearse(const core::client::hooks::Prestart& order, Done<core::Unit> done);
  // kSecretLogin if it is not known.
  std::string rehearsed_password(const TaskId& task) const;
  // False if the task is not in its prestart.
  bool cancel(const TaskId& task);
  void tell(core::client::hooks::Input input) { stepper_.tell(std::move(input)); }
  bool empty() const { return stepper_.machine().empty(); }

 private:
  struct Start {
    core::client::StartTask order;
    std::function<void(const core::Status&)> done;
    core::client::StartStep at = core::client::kFirstStartStep;
    core::client::hooks::Env env = {};
  };
  void go_on(const TaskId& task);
  void carry_out(core::client::hooks::Output& out);
  void begin(core::CallId call, const core::client::hooks::Request& request);
  void on_done(const core::client::hooks::PrestartDone& done);
  core::Result<core::client::hooks::SignedToken> sign(const core::client::hooks::SignIdentity& request);
  core::Result<core::client::hooks::RenderedFiles> render(
      const core::client::hooks::RenderTemplates& request);
  core::Result<core::model::AttachmentContents> fetch(const core::client::hooks::FetchAttachments& request);
  core::Result<core::client::hooks::Env> place(const core::client::hooks::PlaceAttachments& request);
  core::Status write(const TaskId& task, bool control, const std::string& path, const std::string& text);

  Machine& machine_;
  ClientPort client_;
  LoginsHost& logins_;
  bool rehearsal_;
  Timers timers_;
  std::map<TaskId, Start> starts_;
  std::set<core::CallId> cancelled_;
  core::Instant last_write_{};
  Stepper<core::client::hooks::TaskHooks> stepper_;
};

}  // namespace sim::client
