// SPDX-License-Identifier: MPL-2.0
// Carries out core::client::Prefetch: reads the job's newest version from the servers, and fetches the images
// and artifacts of the allocation's group, one after another. Images go to their engine; artifacts stay in
// the control directories of the old tasks, from where the new ones take them.
#pragma once

#include "agent/client/task_start.h"
#include "agent/gateway.h"

namespace agent::client {

class Prefetcher {
 public:
  using ReadJob = std::function<void(const core::model::JobKey&, net::uv::Done<core::model::JobPtr>)>;
  struct Parts {
    ReadJob read_job;
    MakeStep fetch_artifacts;
    // Returns the driver of a task of this allocation, which has the new job. Null: the node does not have
    // the driver.
    std::function<Driver*(const core::model::AllocPtr&, const std::string& task)> driver_of;
    std::function<TaskSpec(const core::model::AllocPtr&, const std::string& task)> spec_of;
    Tell tell;
  };
  Prefetcher(net::uv::Loop& loop, Parts parts) : loop_(loop), parts_(std::move(parts)) {}

  void begin(const core::client::Prefetch& order);
  void cancel(const core::AllocId& alloc) { runs_.erase(alloc); }

 private:
  struct Run {
    core::model::AllocPtr alloc;  // null until the job is read
    std::size_t next = 0;         // two steps for each task
    std::unique_ptr<SetupStep> step;
    net::uv::Lifetime lifetime;
  };
  void on_job(const core::client::Prefetch& order, const core::Result<core::model::JobPtr>& job);
  void advance(const core::AllocId& id);
  void finish(const core::AllocId& id, const std::optional<SetupFailure>& failure);

  net::uv::Loop& loop_;
  Parts parts_;
  std::map<core::AllocId, Run> runs_;
};

// Reads jobs with this node's credentials. `servers` must outlive the result.
Prefetcher::ReadJob job_reader(Gateway& servers, const core::model::Node& node);

}  // namespace agent::client
