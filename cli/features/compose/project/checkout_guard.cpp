// SPDX-License-Identifier: MPL-2.0
#include "cli/features/compose/project/checkout_guard.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <array>

#include "cli/features/compose/project/requests.h"
#include "core/base/text/ascii.h"
#include "core/features/compose/job_kind.h"
#include "net/uv/processes/child.h"

namespace cli::project {
namespace {

using core::compose::Checkout;
using core::compose::Checkouts;

constexpr std::size_t kCheckoutsRemembered = 16;
constexpr const char* kCheckoutsItem = "list";

std::string checkouts_path(const std::string& project) { return "compose/" + project + "/checkouts"; }

// Runs git in the folder, and returns the last line of its output. Empty if git is not installed, or fails.
std::string ask_git(const std::string& folder, std::vector<std::string> words) {
  using net::uv::Child;
  words.insert(words.begin(), {"git", "-C", folder});
  auto git = Child::start({std::move(words), {}, {Child::kNull, Child::kOutput, Child::kNull}});
  if (!git.ok()) return "";
  const auto output = git->read_all();
  if (!output.ok() || !git->wait().ok()) return "";
  const auto lines = core::ascii::fields(*output, "\n");
  return lines.empty() ? "" : std::string(lines.back());
}

std::string folder_on_this_host(const std::string& folder) {
  std::array<char, 256> host{};
  ::gethostname(host.data(), host.size() - 1);
  return host.data() + (":" + folder);
}

void add_git_facts(const core::compose::Project& files, Checkout& out) {
  const auto& folder = files.directory;
  const auto file =
      files.files.empty() ? "" : ask_git(folder, {"ls-files", "--full-name", "--", files.files.front()});
  if (file.empty()) return;
  const auto path = " /" + file.substr(0, file.rfind('/') + 1);
  if (ask_git(folder, {"rev-parse", "--is-shallow-repository"}) == "false")
    if (const auto first = ask_git(folder, {"rev-list", "--max-parents=0", "--first-parent", "HEAD"});
        !first.empty())
      out.history = first + path;
  if (const auto remote = core::compose::repository_of(ask_git(folder, {"config", "remote.origin.url"}));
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
    out.known_ = std::move(*known);
  // The name is free again once neither the job nor a volume is left.
  if (out.registered_ == nullptr && !out.known_.empty())
    if (const auto volumes = host_volumes(call);
        volumes.ok() && std::ranges::count(*volumes, files.name, &ProjectVolume::created_by) == 0)
      out.known_.clear();
  out.here_.folder = folder_on_this_host(files.directory);
  if (!is_among(out.here_, out.known_)) add_git_facts(files, out.here_);
  return out;
}

core::Result<core::compose::CheckoutVerdict> CheckoutGuard::check(const core::model::Job* next) const {
  auto verdict = judge_checkout(files_, here_, known_, registered_, next);
  if (verdict.difference.empty()) return verdict;
  return core::Error{
      core::Errc::conflict,
      fmt::format(
          "This project is named {0} after its folder, and the cluster seems to have another project of that "
          "name{1}: {2}.\n"
          "If they are two projects, give this one a name of its own with 'name:' in its Compose file. It "
          "then gets its own, empty volumes.\n"
          "Only if they are the same, confirm that once: nomad compose -p {3} up\nNothing was changed.",
          core::quoted(files_.name), known_.empty() ? "" : ", from " + known_.front().folder,
          verdict.difference, files_.name)};
}

void CheckoutGuard::remember(const core::model::Job& next, bool changes_job) const {
  if (is_among(here_, known_)) return;
  auto all = known_;
  all.insert(all.begin(), here_);
  all.resize(std::min(all.size(), kCheckoutsRemembered));
  const auto path = checkouts_path(files_.name);
  const auto stored =
      store_variable(call_, "variable " + path, path, {{kCheckoutsItem, core::to_compact_json(all)}});
  if (stored.ok()) return;
  const auto& error = stored.error();
  if (!warns_of_lost_record(files_, error.code, confirms_folder(files_, here_, known_, registered_, &next),
                            changes_job))
    return;
  call_.err(fitted(
      fmt::format("Warning: cannot record this folder, which tells the project from others named {}: {}",
                  core::quoted(files_.name),
                  error.code == core::Errc::denied ? "allow the token to read and write the variable " +
                                                         path + ", or give the project a unique 'name:'"
                                                   : error.detail),
      call_.context.columns));
}

core::Result<core::compose::CheckoutVerdict> check_checkout(
    const Call& call, const core::compose::Project& files,
    const std::optional<core::model::Job>& registered) {
  if (!files.named_after_folder) return core::compose::CheckoutVerdict();
  TRY(const auto guard, CheckoutGuard::read(call, files, registered));
  return guard.check();
}

}  // namespace cli::project
