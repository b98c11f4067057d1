// SPDX-License-Identifier: MPL-2.0
// Keeps a command from changing another project of the same name
// (core/features/compose/decisions/checkouts.h). The checkouts of a project are stored in a Nomad variable.
#pragma once

#include "cli/call.h"
#include "core/features/compose/decisions/checkouts.h"

namespace cli::project {

class CheckoutGuard {
 public:
  // The references must outlive the object.
  static core::Result<CheckoutGuard> read(const Call& call, const core::compose::Project& files,
                                          const std::optional<core::model::Job>& registered);

  // Errc::conflict if the files are of another project.
  core::Result<core::compose::CheckoutVerdict> check(const core::model::Job* next = nullptr) const;
  // Records this checkout for the project, and warns if that fails. `next` is the job that the command
  // deploys.
  void remember(const core::model::Job& next, bool changes_job) const;

 private:
  CheckoutGuard(const Call& call, const core::compose::Project& files) : call_(call), files_(files) {}

  const Call& call_;
  const core::compose::Project& files_;
  const core::model::Job* registered_ = nullptr;
  core::compose::Checkouts known_;
  core::compose::Checkout here_;
};

// For a command that changes the registered job without deploying the files.
core::Result<core::compose::CheckoutVerdict> check_checkout(
    const Call& call, const core::compose::Project& files, const std::optional<core::model::Job>& registered);

}  // namespace cli::project
