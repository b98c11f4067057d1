// SPDX-License-Identifier: MPL-2.0
// The step function that carries out Prefetch. It reads the job's newest version, and rehearses the start of
// each task of the group: the steps that fetch artifacts and the image, and before them those that give the
// tokens, secrets and variables that these name. A rehearsal changes nothing for the running tasks.
//
// Guarantees: a version is reported as fetched only if each of its downloads that can be named has
// succeeded; its images are held until the old allocation ends.
#pragma once

#include <deque>
#include <map>
#include <variant>

#include "core/base/calls.h"
#include "core/client/start/steps.h"

namespace core::client {

class Prefetches {
 public:
  struct ReadJob {  // response: model::JobPtr
    model::JobKey job;
  };
  // The steps of one task share their variables. What a step has obtained is kept until it is dropped.
  struct Rehearse {         // response: Outcome
    model::AllocPtr alloc;  // with the new version of the job
    std::string task;
    StartStep what;  // `driver`: only the image; `permission`: only whether the group's ports are free
  };
  struct Outcome {
    std::optional<Error> error = {};
    bool recoverable = false;
  };
  using Request = std::variant<ReadJob, Rehearse>;
  using Replied = Reply<std::variant<model::JobPtr, Outcome>>;
  using Input = std::variant<Prefetch, ReleaseAlloc, Replied, Woke>;
  using Wake = Woke;
  struct Output {
    std::vector<CallId> dropped;  // calls whose work is to be stopped or let go; before `started`
    std::vector<Call<Request>> started;
    std::vector<PrefetchEnded> ended;
  };

  [[nodiscard]] Output step(const Input& input, Now now);
  std::optional<Instant> next_deadline() const { return deadlines_.next(); }
  bool empty() const { return runs_.empty(); }

 private:
  struct Planned {
    Rehearse request;
    bool must_succeed = true;
  };
  struct Run {
    Prefetch order;
    CallId reading = 0, rehearsing = 0;  // 0: none
    Index version = {};                  // the JobModifyIndex that is being fetched
    std::deque<Planned> left = {};       // the first is under way
    std::vector<CallId> values = {}, images = {};
  };

  void on(const Prefetch& in);
  void on(const ReleaseAlloc& in);
  void on(const Replied& in);
  void on(const Woke&) {}
  CallId call(Request request);
  void on_job(Run& run, const Result<model::JobPtr>& job);
  void plan(Run& run, const model::JobPtr& job);
  void go_on(Run& run);
  void on_outcome(Run& run, const Outcome& outcome);
  void finish(Run& run, const Outcome& outcome);
  void drop(std::vector<CallId>& calls);
  void drop_all(Run& run);

  Instant now_ = {};
  Output out_;
  CallId last_call_ = 0;
  std::map<AllocId, Run> runs_;
  Deadlines<AllocId> deadlines_;  // of a step that waits for values, or of the hold on the images
};

}  // namespace core::client
