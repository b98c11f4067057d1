// SPDX-License-Identifier: MPL-2.0
// Runs the scripts that templates name for a change (change_mode = "script"), inside their tasks.
#pragma once

#include <functional>
#include <list>
#include <memory>

#include "agent/client/driver.h"
#include "core/model/job/template.h"
#include "net/uv/lifetime.h"
#include "net/uv/loop.h"

namespace agent::client {

class ChangeScripts {
 public:
  struct Hooks {
    std::function<core::Result<std::unique_ptr<CommandRun>>(
        const core::client::TaskId& task, InsideCommand command, std::function<void(CommandEnd)> done)>
        run_inside;
    std::function<void(core::client::Input)> tell;
  };
  ChangeScripts(net::uv::Loop& loop, Hooks hooks) : loop_(loop), hooks_(std::move(hooks)) {}

  // An event tells users how it ended. If the script has `fail_on_error`, its failure is the task's.
  void run(const core::client::TaskId& task, const core::model::ChangeScript& script);

 private:
  void ended(const core::client::TaskId& task, const core::model::ChangeScript& script,
             const std::string& failure);

  net::uv::Loop& loop_;
  Hooks hooks_;
  std::list<std::unique_ptr<CommandRun>> running_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::client
