// SPDX-License-Identifier: MPL-2.0
#include "cli/features/compose/project/checkout_guard.h"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <format>

#include "cli/features/compose/project/git_files.h"
#include "cli/features/compose/project/requests.h"
#include "core/features/compose/job_kind.h"
#include "core/features/compose/job_notes.h"

namespace cli::project {
namespace {

using core::compose::Checkout;
using core::compose::Checkouts;

constexpr const char* kCheckoutsItem = "list";

std::string checkouts_path(const std::string& project) { return "compose/" + project + "/checkouts"; }

std::string folder_on_this_host(const std::string& folder) {
  std::array<char, 256> host{};
  ::gethostname(host.data(), host.size() - 1);
  return host.data() + (":" + folder);
}

void add_git_facts(const core::compose::Project& files, Checkout& out) {
  const auto& folder = files.directory;
  const auto file =
      files.files.empty() ? "" : git_line(folder, {"ls-files", "--full-name", "--", files.files.front()});
  if (file.empty()) return;
  const auto name_begins = file.rfind('/') + 1;
  const auto path = " /" + file.substr(0, name_begins);
  out.file = core::compose::distinct_file_name(file.substr(name_begins));
  if (git_line(folder, {"rev-parse", "--is-shallow-repository"}) == "false")
    if (const auto first = git_line(folder, {"rev-list", "--max-parents=0", "--first-parent", "HEAD"});
        !first.empty())
      out.history = first + path;
  if (const auto remote = core::compose::repository_of(git_line(folder, {"config", "remote.origin.url"}));
      !remote.empty())
    out.remote = remote + path;
}

}  // namespace

core::Result<CheckoutGuard> CheckoutGuard::read(const Call& call, const core::compose::Project& files,
                                                const std::optional<core::model::Job>& registered) {
  CheckoutGuard out(call, files);
  if (registered && is_from_compose(*registered)) out.registered_ = &*registered;
  TRY(auto items, read_variable(call, "Error reading the project's checkouts", checkouts_path(files.name)));
  if (auto known = core::from_json<Checkouts>(items[kCheckoutsItem]); known.ok())
    out.in_variable_ = std::move(*known);
  // The name is free again once neither the job nor a volume is left.
  if (out.registered_ == nullptr && !out.in_variable_.empty())
    if (const auto volumes = host_volumes(call);
        volumes.ok() && std::ranges::count(*volumes, files.name, &ProjectVolume::created_by) == 0)
      out.in_variable_.clear();
  out.known_ = known_checkouts(out.registered_, out.in_variable_);
  out.here_.folder = folder_on_this_host(files.directory);
  add_git_facts(files, out.here_);
  return out;
}

std::string CheckoutGuard::other_project(const std::string& difference) const {
  return std::format("the cluster seems to have another project named {}{}: {}", core::quoted(files_.name),
                     known_.empty() ? "" : ", from " + core::quoted(describe(known_.front())), difference);
}

core::Result<core::compose::CheckoutVerdict> CheckoutGuard::check(const core::compose::JobChange& change,
                                                                  bool take_over, Questions& questions) {
  auto verdict = judge_checkout(files_, here_, known_, registered_, change);
  const bool confirms = take_over || repeats_folder_name(files_);
  takes_over_ = !verdict.difference.empty();
  if (takes_over_ && confirms)
    questions.warn(call_, other_project(verdict.difference) + ". These files take it over");
  else if (takes_over_ && questions.asks())
    TRY(questions.confirm(
        call_,
        {other_project(verdict.difference) +
         ". These files would replace its services, remove those that they lack, and get its "
         "volumes. If they are two projects, give this one a name of its own"},
        "Take the project over?"));
  else if (takes_over_)
    return core::Error{
        core::Errc::conflict,
        std::format(
            "These files are refused, because {}.\n"
            "If they are two projects, give this one a name of its own with {}. It then gets its own, "
            "empty volumes.\n"
            "Only if they are the same, confirm that once: add --take-over to your 'nomad compose up'.\n"
            "Nothing was changed.",
            other_project(verdict.difference),
            is_named_by_command(files_) ? "-p" : "'name:' in its Compose file")};
  confirmed_ = takes_over_ || (confirms && !known_.empty() && !is_among(here_, known_));
  if (confirmed_) verdict = {};
  // To start a dependency for `compose run` proves nothing about the other services.
  accepted_ = verdict.doubtful_orphans.empty() && (change.replaces || !verdict.unconfirmed);
  return verdict;
}

core::Result<core::compose::CheckoutVerdict> CheckoutGuard::check(const core::compose::JobChange& change) {
  Questions none;
  return check(change, false, none);
}

void CheckoutGuard::note_origin(core::model::Job& next) const {
  core::compose::note_level(next, core::kOwnLevel);
  if (!accepted_) return;
  const bool keeps_others = registered_ != nullptr && !takes_over_;
  set_origins(next,
              with_checkout(keeps_others ? core::compose::origins_of(*registered_) : Checkouts(), here_));
}

void CheckoutGuard::remember(bool changes_job) const {
  if (!accepted_ || (!takes_over_ && is_recorded(here_, in_variable_))) return;
  const auto all = with_checkout(takes_over_ && changes_job ? Checkouts() : known_, here_);
  const auto path = checkouts_path(files_.name);
  const auto stored =
      store_variable(call_, "variable " + path, path, {{kCheckoutsItem, core::to_compact_json(all)}});
  if (stored.ok()) return;
  const auto& error = stored.error();
  if (!core::compose::warns_of_lost_record(error.code, confirmed_, changes_job)) return;
  call_.err(fitted(
      std::format("Warning: cannot record this folder, which tells the project from others named {}: {}",
                  core::quoted(files_.name),
                  error.code == core::Errc::denied
                      ? "allow the token to read and write the variable " + path +
                            ", or confirm the folder again with its next change"
                      : error.detail),
      call_.context.columns));
}

core::Result<core::compose::CheckoutVerdict> check_checkout(
    const Call& call, const core::compose::Project& files,
    const std::optional<core::model::Job>& registered) {
  if (is_named_by_command(files)) return core::compose::CheckoutVerdict();
  TRY(auto guard, CheckoutGuard::read(call, files, registered));
  return guard.check();
}

void name_removed_services(const Call& call, const core::model::Job& running, const core::model::Job& next,
                           bool dry_run) {
  for (const auto& name : core::compose::removed_services(running, next))
    call.say((dry_run ? "==> Would remove service " : "==> Removing service ") + name);
}

}  // namespace cli::project
