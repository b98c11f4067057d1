// SPDX-License-Identifier: MPL-2.0
// Carries out the requests of core::client::container::ContainerTracker.
//
//   <state_dir>/kept/<name>/record   a KeptContainer; beside it, what its driver keeps
#pragma once

#include "agent/client/driver.h"
#include "core/base/log.h"
#include "core/client/container/tracker.h"
#include "net/uv/lazy_worker.h"
#include "net/uv/step_driver.h"

namespace agent::client {

struct KeptDirectory {
  std::string state_dir;
  core::model::KeptContainer record;

  std::string path() const { return state_dir + "/kept/" + record.name; }
  // Creates it if need be, and stores the record durably. Blocking.
  core::Result<paths::Descriptor> save() const;
};

// Blocking.
std::vector<core::model::KeptContainer> read_kept_records(const std::string& state_dir);

class KeptContainers {
 public:
  // The container is in use as long as this lives.
  class Use {
   public:
    Use(KeptDirectory kept, std::function<void()> release)
        : directory(std::move(kept)), release_(std::move(release)) {}
    Use(const Use&) = delete;
    Use& operator=(const Use&) = delete;
    ~Use() { release_(); }
    const KeptDirectory directory;

   private:
    std::function<void()> release_;
  };
  using Ask = std::function<void(core::model::FindObsoleteContainers, net::uv::Done<core::Bytes>)>;
  using Remove = std::function<void(const std::string& name, net::uv::Done<core::Unit>)>;

  KeptContainers(net::uv::Loop& loop, std::string state_dir, core::Logger logger);
  // Call before the loop runs.
  void ask_with(Ask ask) { ask_ = std::move(ask); }
  void remove_with(const std::string& engine, Remove remove) { removers_[engine] = std::move(remove); }

  // For a start. Null if the task gets a new container for each run.
  std::unique_ptr<Use> take(const TaskSpec& spec, const std::string& engine);
  // For a run of an earlier agent. Null also if that has not recorded one.
  std::unique_ptr<Use> resume(const TaskSpec& spec, const std::string& engine);
  void drop_all(std::function<void()> done);

 private:
  using ContainerTracker = core::client::container::ContainerTracker;
  std::unique_ptr<Use> use(core::model::KeptContainer container);
  void carry_out(ContainerTracker::Output& out);
  void begin(core::CallId call, const core::model::FindObsoleteContainers& request);
  void begin(core::CallId call, const ContainerTracker::Remove& request);

  std::string state_dir_;
  core::Logger log_;
  Ask ask_;
  std::map<std::string, Remove> removers_;
  std::function<void()> dropped_;
  net::uv::LazyWorker removals_;
  net::uv::StepDriver<ContainerTracker> machine_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::client
