// SPDX-License-Identifier: MPL-2.0
// Does the I/O for core/features/maintenance/client/maintainer.h.
#pragma once

#include <optional>

#include "agent/feature_table.h"
#include "agent/features/maintenance/programs.h"
#include "core/features/maintenance/client/maintainer.h"
#include "net/uv/done.h"
#include "net/uv/lifetime.h"
#include "net/uv/pipe.h"
#include "net/uv/step_driver.h"
#include "net/uv/worker.h"

namespace agent::maintenance {

class MaintenanceRole final : public FeatureRole {
 public:
  MaintenanceRole(const AgentParts& parts, const core::Logger& logger);

  void reload(const config::Config&) override { machine_.tell(Maintainer::Changed{}); }
  const config::Config& config() const { return parts_.config; }
  bool is_allowed() const;

 private:
  using Maintainer = core::maintenance::Maintainer;
  template <class T>
  using Done = net::uv::Done<T>;

  void start(const Maintainer::Observe&, Done<core::maintenance::Host> done);
  void start(const Maintainer::AskOrder&, Done<core::maintenance::Order> done);
  void start(const Maintainer::Report& report, Done<core::Unit> done);
  void start(const Maintainer::NoteAnnounced& note, Done<core::Unit> done);
  void start(const Maintainer::Save& save, Done<core::Unit> done);
  void start(const Maintainer::Prepare& prepare, Done<std::string> done) {
    fetch(prepare, 0, std::move(done));
  }
  void start(const Maintainer::Restart& restart, const Done<core::Unit>& done);
  void start(const Maintainer::Install&, Done<core::Unit> done);
  void start(const Maintainer::RestorePrevious&, Done<core::Unit> done);
  void start(const Maintainer::DeletePrograms&, Done<core::Unit> done);
  void start(const Maintainer::InstallPackage&, Done<core::Unit> done);
  void start(const Maintainer::CloseProxy& close, Done<core::Unit> done);
  void start(const Maintainer::Reboot&, Done<core::Unit> done);

  void delete_unused_uploads(const core::model::StateView& view);
  void fetch(const Maintainer::Prepare& prepare, std::uint64_t offset, Done<std::string> done);
  void fetch_piece(const std::string& digest, std::uint64_t offset, Done<core::Bytes> done);
  template <class Work, class T>
  void in_worker(Work work, Done<T> done);

  AgentParts parts_;
  core::Logger log_;
  std::string folder_;
  net::uv::Descriptor open_folder_{-1};  // by which `node allow` finds the agent
  Programs programs_;
  bool is_on_trial_ = programs_.runs_next();
  std::string obstacle_;
  std::vector<net::uv::Descriptor> package_locks_;  // from the reboot until the agent ends
  std::optional<net::uv::Worker> worker_;           // from its first use
  net::uv::StepDriver<Maintainer> machine_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::maintenance
