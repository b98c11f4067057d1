// SPDX-License-Identifier: MPL-2.0
// Carries out the requests of core::client::Prefetches. Images go to their back end; artifacts stay in the
// control directories of the old tasks, from where the new ones take them.
#pragma once

#include "agent/client/task_start.h"
#include "agent/gateway.h"
#include "core/client/start/prefetches.h"
#include "net/uv/step_driver.h"

namespace agent::client {

class Prefetcher {
 public:
  using ReadJob = std::function<void(const core::model::JobKey&, net::uv::Done<core::model::JobPtr>)>;
  struct Parts {
    ReadJob read_job;
    StartSteps steps;  // those that can be rehearsed
    // Returns the driver of a task of this allocation, which has the new job. Null: the node does not have
    // the driver.
    std::function<Driver*(const core::model::AllocPtr&, const std::string& task)> driver_of;
    std::function<TaskSpec(const core::model::AllocPtr&, const std::string& task)> spec_of;
    Tell tell;
  };
  Prefetcher(net::uv::Loop& loop, Parts parts);

  void begin(const core::client::Prefetch& order);
  void cancel(const core::AllocId& alloc);

 private:
  using Machine = core::client::Prefetches;
  struct Rehearsal {
    std::shared_ptr<TaskSpec> spec;  // shared by the steps of a task
    std::unique_ptr<SetupStep> work;
  };
  void carry_out(Machine::Output& out);
  void start(core::CallId call, const Machine::ReadJob& request);
  void start(core::CallId call, const Machine::Rehearse& request);

  Parts parts_;
  std::map<core::CallId, Rehearsal> rehearsals_;
  net::uv::StepDriver<Machine> machine_;
};

// Reads jobs with this node's credentials. `servers` must outlive the result.
Prefetcher::ReadJob job_reader(Gateway& servers, const core::model::Node& node);

}  // namespace agent::client
