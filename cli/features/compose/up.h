// SPDX-License-Identifier: MPL-2.0
// Brings services up, for `compose up`, and for what `compose run` depends on.
#pragma once

#include "cli/features/compose/commands.h"
#include "cli/features/compose/project/questions.h"
#include "cli/features/compose/stack.h"

namespace cli::compose {

struct Rollout {
  project::Builds builds = {};
  bool keep_running = false;  // only add services
  bool recreate = false;      // replace the containers even if nothing has changed
  bool remove_orphans = true;
  bool checks_checkout = true;  // see CheckoutGuard
  bool dry_run = false;
  bool foresees = false;       // the dry run fails where the real one would
  bool until_started = false;  // wait until the services have started, not until they are healthy
  std::optional<core::WallTime> deadline = {};
  bool renew_volumes = false;  // renew the anonymous volumes and the image volumes
  bool asks = false;           // ask for confirmation before files are lost
  bool quiet_pull = false, verbose = false;
  Names warned = {};           // the warnings that the command has printed already
  bool take_over = false;      // see CheckoutGuard
  std::string data_from = {};  // the project whose volumes are copied
  mutable project::Questions questions = {};
  project::EnvAccess env = project::EnvAccess::read;  // how the caller has got ReadOptions::stored
  std::function<void(core::model::Job&)> adapt = {};  // the last change of each version
  std::function<core::Status()> provide_images = {};  // in place of the builds
  // In place of `data_from`: makes volumes for the job, once that is known to be acceptable.
  std::function<core::Status(const core::model::Job&)> provide_volumes = {};
  // May refuse the change of a registered project, after its plan.
  std::function<core::Status(const core::model::Job& registered, const core::model::Job& next,
                             const core::model::JobDiff&)>
      check_change = {};

  // Whether only a line for each service is printed.
  bool is_brief(const Call& call) const { return call.context.columns > 0 && !verbose && !dry_run; }
};

struct RolledOut {
  int code = 0;  // the command's exit code
  std::string project;
  Names services;               // those that the options select
  core::Index index;            // of the job's version, if it is new
  Names doubtful_orphans = {};  // see CheckoutVerdict
};

// Registers the services that `options` select, and follows their deployment. Other services of the files
// stay as they are registered.
core::Result<RolledOut> roll_out(Call& call, const core::compose::ReadOptions& options,
                                 const project::LocalFiles& files, Rollout how);

// The job that roll_out() would register, with its pins and the volumes of its images. Changes nothing.
core::Result<core::compose::Translation> job_for_cluster(Call& call,
                                                         const core::compose::ReadOptions& options,
                                                         const project::LocalFiles& files);

// Reads -no-build, -pull and -quiet-build. -pull overrides the pull policy of the selected services.
core::Result<project::Builds> read_build_flags(const Call& call, core::compose::ReadOptions& options,
                                               const project::LocalFiles& files);

// Overrides the number of a service's containers.
void set_scale(core::compose::ReadOptions& options, const std::string& service, const std::string& count);
// Plans the job. An error if it has a service that no node can run.
core::Status check_placement(const Call& call, const core::compose::Project& project, const ReadJob& file);

}  // namespace cli::compose
