// SPDX-License-Identifier: MPL-2.0
// The templates of one task, from before its start to its end: renders them, watches the data that they need,
// and renders them again after changes. If rendering fails later, the files and the task stay as they are.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>

#include "agent/client/templates/reaction.h"
#include "agent/client/templates/rendering.h"
#include "agent/client/templates/sources.h"
#include "net/uv/lifetime.h"
#include "net/uv/timer.h"
#include "net/uv/worker.h"

namespace agent::client {

class TaskTemplates {
 public:
  using Environment = std::map<std::string, std::string>;
  struct Lent {
    net::uv::Loop& loop;
    net::uv::Worker& worker;
    TemplateSources& sources;
  };
  struct Hooks {
    std::function<void(const std::string& text)> tell;  // message for the user
    std::function<void(const Reaction&)> react;         // files of a running task have changed
  };
  TaskTemplates(Lent lent, core::client::TaskId id, TemplateJob job, core::Rng rng, Hooks hooks);
  ~TaskTemplates();

  // Call before the task starts. `done` is called when all files are written, with the variables from
  // templates with `env`.
  void await(net::uv::Done<Environment> done);
  // The task will not be started after all.
  void give_up() { waiting_ = nullptr; }
  // Call when the task runs. Returns what is to be done after the first rendering, once.
  std::optional<Reaction> take_first();

 private:
  void render();
  void rendered(core::Result<RenderedFiles> result);
  void failed(const core::Error& error);
  void answer(core::Result<Environment> result);
  void hear();
  void wake();
  void arm();
  void tell_missing();
  bool waits_in_vain() const;

  Lent lent_;
  core::client::TaskId id_;
  std::shared_ptr<const TemplateJob> job_;
  Hooks hooks_;
  bool rendering_ = false, again_ = false;
  std::optional<Environment> env_;  // set when all files were written
  bool first_ = false;              // the task is started for the first time
  std::set<core::tmpl::Need> missing_;
  std::set<std::string> told_;  // missing items that were reported
  std::string told_failure_;
  std::optional<core::Instant> tell_at_;
  Quiet quiet_;
  Reactions reactions_;
  net::uv::Done<Environment> waiting_;
  std::shared_ptr<const char> alive_ = std::make_shared<char>();  // a rendering under way ends with it
  net::uv::Timer timer_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::client
