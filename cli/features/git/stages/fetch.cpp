// SPDX-License-Identifier: MPL-2.0
// Brings the checkout to the commit of the run.
#include <filesystem>

#include "cli/common/job_file.h"
#include "cli/features/git/stages/remote.h"
#include "cli/features/git/stages/stages.h"
#include "cli/text/plain_text.h"
#include "core/base/text/ascii.h"
#include "core/features/git/model/names.h"

namespace cli::git {
namespace {

// `compose up` asks git which files were deleted, and so needs the history.
core::Status check_out(const Remote& remote, const core::git::Order& order) {
  const std::string folder = core::git::kCheckoutPath;
  for (auto words : {core::git::init_words(order.commit),
                     {"config", "remote.origin.url", order.url},
                     {"fetch", "-q", "--no-tags", "--no-recurse-submodules", "origin",
                      "+refs/heads/" + order.branch + ":refs/followed"},
                     {"checkout", "-q", "--force", "--detach", order.commit.id, "--"},
                     {"clean", "-q", "-ffdx"}})
    TRY(remote.git(folder, std::move(words)));
  return core::ok_status();
}

// A rule for Git LFS may also match files that were committed whole.
bool is_lfs_pointer(const std::filesystem::path& path) {
  constexpr std::uintmax_t kPointerBytes = 1024;  // by the specification of Git LFS
  std::error_code ignored;
  if (std::filesystem::is_symlink(path, ignored) ||
      std::filesystem::file_size(path, ignored) >= kPointerBytes)
    return false;
  const auto text = read_file(path);
  return text.ok() && text->starts_with("version https://git-lfs.");
}

// Says which of the commit's files the checkout lacks. Empty if it is whole.
core::Result<std::string> missing_files(const Remote& remote) {
  const std::string folder = core::git::kCheckoutPath;
  TRY(const auto entries, remote.git(folder, {"ls-files", "-z", "--stage"}));
  for (const auto entry : core::ascii::split(entries, '\0'))
    if (entry.starts_with("160000 "))
      return "the submodule " + core::quoted(entry.substr(entry.find('\t') + 1));
  TRY(const auto large, remote.git(folder, {"ls-files", "-z", ":(attr:filter=lfs)"}));
  for (const auto path : core::ascii::split(large, '\0'))
    if (is_lfs_pointer(std::filesystem::path(folder) / path)) return "the Git LFS file " + core::quoted(path);
  return std::string();
}

}  // namespace

StageResult fetch_stage(Call& call, const core::git::Order& order) {
  call.out(plain_word("==> Fetching " + describe(order.commit) + " of " + order.branch));
  TRY(const auto remote, Remote::open(call.api, order.source, order.url, order.known_hosts, order.has_token));
  // A run that was killed may have left locks, or half a file.
  if (order.attempt > 1) TRY(empty_folder(core::git::kCheckoutPath));
  if (const auto done = check_out(remote, order); !done.ok())
    return core::within("Error fetching the commit", done.error());
  TRY(const auto missing, missing_files(remote));
  if (missing.empty()) return core::git::Outcome::deployed;
  call.err(plain_word("The release would lack " + missing +
                      ", because the cluster fetches neither submodules nor Git LFS. Commit those files "
                      "themselves, or deploy with `nomad compose up`."));
  return core::git::Outcome::refused;
}

}  // namespace cli::git
