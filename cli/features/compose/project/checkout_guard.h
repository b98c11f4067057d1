// SPDX-License-Identifier: MPL-2.0
// Keeps a command from changing another project of the same name
// (core/features/compose/decisions/checkouts.h). A project's origins are notes of its job. A Nomad variable
// has them too, with the checkouts that have changed nothing, and outlasts the job.
#pragma once

#include "cli/features/compose/project/questions.h"
#include "core/features/compose/decisions/checkouts.h"

namespace cli::project {

class CheckoutGuard {
 public:
  // The references must outlive the object.
  static core::Result<CheckoutGuard> read(const Call& call, const core::compose::Project& files,
                                          const std::optional<core::model::Job>& registered);

  // Errc::conflict if the files are of another origin, unless the user confirms them: with `take_over`, by
  // repeating the folder's name, or in answer to a question.
  core::Result<core::compose::CheckoutVerdict> check(const core::compose::JobChange& change, bool take_over,
                                                     Questions& questions);
  core::Result<core::compose::CheckoutVerdict> check(const core::compose::JobChange& change = {});

  // These two record the checkout, if check() has accepted it as the project's own.
  // Adds it to a job that is registered anyway.
  void note_origin(core::model::Job& next) const;
  // Adds it to the variable, and warns if that fails.
  void remember(bool changes_job) const;

 private:
  CheckoutGuard(const Call& call, const core::compose::Project& files) : call_(call), files_(files) {}
  std::string other_project(const std::string& difference) const;

  const Call& call_;
  const core::compose::Project& files_;
  const core::model::Job* registered_ = nullptr;
  core::compose::Checkouts known_, in_variable_;
  core::compose::Checkout here_;
  bool accepted_ = false;
  bool confirmed_ = false;   // the user has overruled a doubt
  bool takes_over_ = false;  // the earlier origins were those of another project
};

// For a command that changes the registered job without deploying the files.
core::Result<core::compose::CheckoutVerdict> check_checkout(
    const Call& call, const core::compose::Project& files, const std::optional<core::model::Job>& registered);

// Prints a line for each running service that `next` lacks.
void name_removed_services(const Call& call, const core::model::Job& running, const core::model::Job& next,
                           bool dry_run);

}  // namespace cli::project
