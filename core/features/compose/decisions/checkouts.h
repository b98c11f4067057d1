// SPDX-License-Identifier: MPL-2.0
// Distinguishes another checkout of a project from a different project with the same name. By default a
// project is named after its folder, so blog/deploy and wiki/deploy both mean the job "deploy". The cluster
// therefore records the checkouts that have deployed a project. A command from an unknown checkout must not
// stop the services that they started.
#pragma once

#include <set>

#include "core/features/compose/read/project.h"
#include "core/model/job/job.h"

namespace core::compose {

struct Checkout {
  std::string folder;  // "HOST:PATH"
  // If git tracks the Compose file: the first commit, and the end of the remote's URL. Each is followed by
  // the project's path in the repository. A shallow clone does not know its first commit.
  std::string history = {}, remote = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Folder", &Checkout::folder);
    visit("History", &Checkout::history);
    visit("Remote", &Checkout::remote);
  }
};
using Checkouts = std::vector<Checkout>;  // the newest first

// Reduces every spelling of a repository's URL to a name such as "ann/shop". The result never contains
// credentials.
std::string repository_of(std::string_view url);
// True if a known checkout has the same folder or the same git repository as `here`.
bool is_among(const Checkout& here, const Checkouts& known);

struct CheckoutVerdict {
  std::string difference = {};  // why the files belong to another project; empty if there is no sign of that
  // Registered services that the files lack, when it is unconfirmed that the files belong to the same
  // project.
  std::set<std::string> doubtful_orphans = {};
  bool unconfirmed = false;  // the project has recorded checkouts, and this is not one of them

  // True if the command may stop a `compose run` job of the service. Such a service need not be in the
  // project's job.
  bool may_end(const Project& files, const std::string& service) const;
};
// Decides whether the files belong to the registered project of their name.
// `known` is empty if the project was deployed by an earlier release, or with a token that cannot store
// variables. `registered` is null if only the project's volumes are left. `next` is the job that would
// replace the registered one; null if the command registers none, or keeps orphans.
CheckoutVerdict judge_checkout(const Project& files, const Checkout& here, const Checkouts& known,
                               const model::Job* registered, const model::Job* next);

// True if the command passes the check only because the user has named the project explicitly. That is how a
// user confirms that a folder belongs to the project.
bool confirms_folder(const Project& files, const Checkout& here, const Checkouts& known,
                     const model::Job* registered, const model::Job* next);
// Whether to warn that a checkout could not be recorded. A token that may not store variables fails on every
// run, so its user is warned only if the record matters: the command confirms a folder, or changes a project
// that is named after its folder.
bool warns_of_lost_record(const Project& files, Errc why, bool confirms, bool changes_job);

}  // namespace core::compose
