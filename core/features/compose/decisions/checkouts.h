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
};
// `known` is empty if an earlier release has deployed the project, or a token that cannot store variables.
// `registered` is null if only volumes are left of the project.
// `next` is the job that would replace the registered one; null if the command registers none, or keeps
// orphans.
CheckoutVerdict judge_checkout(const Project& files, const Checkout& here, const Checkouts& known,
                               const model::Job* registered, const model::Job* next);

}  // namespace core::compose
