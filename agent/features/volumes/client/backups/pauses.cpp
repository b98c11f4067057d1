// SPDX-License-Identifier: MPL-2.0
#include "agent/features/volumes/client/backups/pauses.h"

#include <algorithm>
#include <csignal>

#include "agent/client/executor/cgroup.h"
#include "agent/client/posix.h"
#include "core/base/text/ascii.h"

namespace agent::client {
namespace {

constexpr const char* kFrozenList = "frozen";

const char* freezer_word(bool frozen) {
  if (find_cgroup_tree().v2()) return frozen ? "1" : "0";
  return frozen ? "FROZEN" : "THAWED";
}

core::Result<std::string> freezer_file(const std::string& group) {
  const auto& tree = find_cgroup_tree();
  if (group.size() < 2 || !tree.can_gather())
    return core::Error{core::Errc::unsupported, "the task has no control group"};
  return tree.v2() ? tree.unified + group + "/cgroup.freeze"
                   : tree.legacy.at("freezer") + group + "/freezer.state";
}

}  // namespace

bool is_frozen(const std::string& group) {
  return freezer_file(group).ok() && Cgroup::at(find_cgroup_tree(), group).frozen();
}

Pauses::Pauses(net::uv::Loop& loop, std::string directory) : loop_(loop), directory_(std::move(directory)) {
  const auto left = posix::read_file(directory_ + "/" + kFrozenList);
  if (!left.ok() || left->empty()) return;
  for (const auto file : core::ascii::fields(*left, "\n"))
    (void)posix::write_file(std::string(file), freezer_word(false));
  (void)note();
}

Pauses::~Pauses() {
  while (!frozen_.empty()) thaw(std::string(frozen_.begin()->first));
}

core::Status Pauses::note() const {
  std::string text;
  for (const auto& [run, one] : frozen_) text += one.file + "\n";
  TRY(posix::make_directories(directory_, 0700));
  return posix::replace_file(directory_, kFrozenList, text, false);
}

core::Status Pauses::freeze(const std::string& run, const std::string& group) {
  TRY(const auto file, freezer_file(group));
  if (std::ranges::any_of(frozen_,
                          [&](const auto& one) { return one.first == run && one.second.file == file; }))
    return posix::write_file(file, freezer_word(true));
  TRY(auto alive, net::uv::pipe_to_child(loop_));
  const net::uv::ProcessOptions options{
      .file = "/bin/sh",
      .args = {"sh", "-c", R"(read -r _; echo "$1" >"$2")", "thaw", freezer_word(false), file},
      .env = std::vector<std::string>(),
      .cwd = "/",
      .stdio = {alive.theirs.number(), -1, -1},
      .detached = true};
  TRY(auto waker, net::uv::Process::spawn(loop_, options, [](net::uv::ProcessExit) {}));
  frozen_.emplace(run, Frozen{file, std::move(alive), std::move(waker)});
  TRY(note());
  return posix::write_file(file, freezer_word(true));
}

void Pauses::thaw(const std::string& run) {
  if (!frozen_.contains(run)) return;
  while (auto node = frozen_.extract(run)) {
    auto& one = node.mapped();
    if (std::ranges::none_of(frozen_, [&](const auto& other) { return other.second.file == one.file; }))
      (void)posix::write_file(one.file, freezer_word(false));  // fails if the task has ended
    (void)one.waker.kill(SIGKILL);
  }
  (void)note();
}

}  // namespace agent::client
