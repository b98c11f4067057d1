// SPDX-License-Identifier: MPL-2.0
// TaskHooks with one task, whose calls the test answers by hand.
#pragma once

#include <catch2/catch.hpp>

#include "core/client/hooks/task_hooks.h"
#include "tests/support/builders.h"

namespace test::hooks {

using namespace core;
using namespace core::client::hooks;
using core::client::TaskTransition;

inline model::AllocPtr alloc_with(const std::function<void(model::Task&)>& change,
                                  const std::string& id = "a1") {
  auto job = JobBuilder().build();
  change(job.groups.front().tasks.front());
  return AllocBuilder(std::make_shared<const model::Job>(std::move(job)), NodeBuilder().share())
      .id(id)
      .share();
}

inline model::Template file_with(const std::string& change_mode) {
  model::Template file;
  file.change_mode = change_mode;
  file.splay = {};
  return file;
}

struct Rig {
  explicit Rig(model::AllocPtr of, Settings settings = {.vault = Settings::Vault{}})
      : alloc(std::move(of)),
        task{alloc->id, "server"},
        machine(std::move(settings), [this](const auto&, auto) { return condition; }, Rng(1), {}) {}

  void feed(const Input& input) {
    auto out = machine.step(input, now);
    for (auto& call : out.calls.started) calls.emplace(call.id, std::move(call.request));
    for (const auto call : out.calls.cancelled) calls.erase(call);
    to_client.insert(to_client.end(), out.to_client.begin(), out.to_client.end());
    for (auto& one : out.done) done = std::move(one.result);
  }
  void pass(Duration time) {
    now = {now.at + time, now.wall + time};
    feed(client::Woke{});
  }
  void prestart(Stage stage) {
    done.reset();
    feed(Prestart{task, 1, alloc, stage});
  }
  void transition(TaskTransition::Kind kind) { feed(TaskTransition{kind, task, alloc, now.wall}); }

  template <class Kind>
  std::vector<Kind> open() const {
    std::vector<Kind> found;
    for (const auto& [id, request] : calls)
      if (const auto* one = std::get_if<Kind>(&request)) found.push_back(*one);
    return found;
  }
  // Answers the oldest open call of this kind, and returns its request.
  template <class Kind>
  Kind answer(Result<Response> response = Response()) {
    const auto call = std::find_if(calls.begin(), calls.end(),
                                   [](const auto& one) { return std::holds_alternative<Kind>(one.second); });
    REQUIRE(call != calls.end());
    const auto taken = calls.extract(call);
    feed(Replied{taken.key(), std::move(response)});
    return std::get<Kind>(taken.mapped());
  }
  // Returns the path of the request.
  std::string vault_says(const std::string& json) { return answer<CallVault>(Response(json)).request.path; }
  // Of a task with one template.
  RenderTemplates render(std::set<tmpl::Need> needs, std::set<tmpl::Need> missing, bool changed = false) {
    const bool complete = missing.empty();
    return answer<RenderTemplates>(Response(RenderedFiles{{complete}, {changed}, needs, missing, {}}));
  }
  template <class Kind>
  std::vector<Kind> told() const {
    std::vector<Kind> found;
    for (const auto& input : to_client)
      if (const auto* one = std::get_if<Kind>(&input)) found.push_back(*one);
    return found;
  }

  model::AllocPtr alloc;
  client::TaskId task;
  client::Now now{Instant(1h), {Duration(1h).count()}};
  AllocCondition condition = AllocCondition::healthy;
  TaskHooks machine;
  std::map<CallId, Request> calls;
  std::vector<client::Input> to_client;
  std::optional<Readiness> done;
};

}  // namespace test::hooks
