// SPDX-License-Identifier: MPL-2.0
// Tells another checkout of a project from another project with the same name. By default a project is named
// after its folder, so blog/deploy and wiki/deploy both mean the job "deploy". The cluster therefore
// remembers the checkouts that have deployed a project, and a command from any other one must not end what
// they started.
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

// "ann/shop" for all spellings of a repository's URL. It never has the credentials.
std::string repository_of(std::string_view url);
// Whether they have the same folder or the same repository.
bool is_among(const Checkout& here, const Checkouts& known);

struct CheckoutVerdict {
  std::string difference = {};  // why the files are those of another project; empty if nothing says so
  // Registered services that the files lack, although nothing shows that they are of the same project.
  std::set<std::string> doubtful_orphans = {};
  bool unconfirmed = false;  // the project has known checkouts, and this is none of them

  // For the jobs of `compose run`, whose service need not be in the project's job.
  bool may_end(const Project& files, const std::string& service) const;
};
// `known` is empty if an earlier release has deployed the project, or a token that cannot store variables.
// `registered` is null if only volumes are left of the project.
// `next` is the job that would replace the registered one; null if the command registers none, or keeps
// orphans.
CheckoutVerdict judge_checkout(const Project& files, const Checkout& here, const Checkouts& known,
                               const model::Job* registered, const model::Job* next);

// Whether only the explicit name lets a command go on, which is how a user confirms a folder.
bool confirms_folder(const Project& files, const Checkout& here, const Checkouts& known,
                     const model::Job* registered, const model::Job* next);
// Whether to warn that a checkout was not recorded. A token without the right fails on every run, so it is
// warned only where the record matters: if it confirms a folder, or changes a project that has no own name.
bool warns_of_lost_record(const Project& files, Errc why, bool confirms, bool changes_job);

}  // namespace core::compose
