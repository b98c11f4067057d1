// SPDX-License-Identifier: MPL-2.0
// Brings the checkout to the commit of the run.
#include <filesystem>

#include "cli/features/git/stages/remote.h"
#include "cli/features/git/stages/stages.h"
#include "cli/text/plain_text.h"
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

// The files of these would be missing, or be mere pointers, in a release that otherwise looks whole.
core::Status check_complete(const Remote& remote) {
  const std::string folder = core::git::kCheckoutPath;
  TRY(const auto modes, remote.git(folder, {"ls-files", "--stage"}));
  TRY(const auto large, remote.git(folder, {"ls-files", ":(attr:filter=lfs)"}));
  if (!large.empty() || modes.starts_with("160000 ") || modes.find("\n160000 ") != std::string::npos)
    return core::invalid("the submodules and the files of Git LFS are not fetched");
  return core::ok_status();
}

}  // namespace

StageResult fetch_stage(Call& call, const core::git::Order& order) {
  call.out(plain_word("==> Fetching " + describe(order.commit) + " of " + order.branch));
  TRY(const auto remote, Remote::open(call.api, order.source, order.url, order.known_hosts, order.has_token));
  // A run that was killed may have left locks, or half a file.
  if (order.attempt > 1) TRY(empty_folder(core::git::kCheckoutPath));
  if (const auto done = check_out(remote, order); !done.ok())
    return core::within("Error fetching the commit", done.error());
  if (const auto whole = check_complete(remote); !whole.ok()) call.err("Warning: " + whole.error().detail);
  return core::git::Outcome::deployed;
}

}  // namespace cli::git
