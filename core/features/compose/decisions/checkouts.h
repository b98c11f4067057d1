// SPDX-License-Identifier: MPL-2.0
// Distinguishes another checkout of a project from a different project with the same name. By default a
// project is named after its folder, so blog/deploy and wiki/deploy both mean the job "deploy". The cluster
// therefore records the checkouts that have deployed a project: its origins. A command from another origin
// must not stop or replace the services that they started.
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
  std::string file = {};  // then also the distinct_file_name() of the first Compose file
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Folder", &Checkout::folder);
    visit("History", &Checkout::history);
    visit("Remote", &Checkout::remote);
    visit("File", &Checkout::file);
  }
};
using Checkouts = std::vector<Checkout>;  // the newest first

// Reduces every spelling of a repository's URL to a name such as "ann/shop". The result never contains
// credentials.
std::string repository_of(std::string_view url);
// Empty for the names that are read by default, so that docker-compose.yml may become compose.yaml.
std::string distinct_file_name(const std::string& name);
std::string describe(const Checkout& checkout);

// True if a known checkout has the same file of the same git repository. Without git, the folder decides.
bool is_among(const Checkout& here, const Checkouts& known);
// The same, but false if the folder has become a git repository since it was recorded.
bool is_recorded(const Checkout& here, const Checkouts& known);
// Adds the checkout unless it is recorded, and drops the oldest of too many.
Checkouts with_checkout(Checkouts known, const Checkout& here);

Checkouts origins_of(const model::Job& job);
void set_origins(model::Job& job, const Checkouts& origins);
// The job's origins, and the checkouts of the project's variable. Those count only if they have one of these
// origins: a token that may not write the variable may have taken the project over.
Checkouts known_checkouts(const model::Job* registered, const Checkouts& in_variable);

inline bool is_named_by_command(const Project& files) {
  return !files.named_after_folder && !files.named_by_file;
}
// True if -p or COMPOSE_PROJECT_NAME only repeats the folder's name. That confirms the folder.
bool repeats_folder_name(const Project& files);

// What a command does with its files.
struct JobChange {
  const model::Job* next = nullptr;  // the job of the files; null if the command does not deploy them
  bool removes = true;               // the registered services that the files lack
  bool replaces = true;              // the others
};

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
// `known` is empty if only earlier releases have deployed the project. `registered` is null if only the
// project's volumes are left.
CheckoutVerdict judge_checkout(const Project& files, const Checkout& here, const Checkouts& known,
                               const model::Job* registered, const JobChange& change = {});

// Whether to warn that the variable could not be written. A token that may not store variables fails on every
// run, so its user is warned only if a confirmation is lost, because no new version of the job has it.
bool warns_of_lost_record(Errc why, bool confirmed, bool changes_job);

std::set<std::string> removed_services(const model::Job& registered, const model::Job& next);

}  // namespace core::compose
