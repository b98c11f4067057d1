// SPDX-License-Identifier: MPL-2.0
#include "agent/client/alloc_dir/pinned_mounts.h"

#include <sys/mount.h>
#include <sys/stat.h>
#include <unistd.h>

#include "agent/client/alloc_dir/host_mounts.h"
#include "agent/client/paths/mounts_below.h"
#include "agent/client/paths/remove_tree.h"
#include "agent/client/posix.h"
#include "core/base/text/plain_name.h"

namespace agent::client {
namespace {

using core::Status;

constexpr std::string_view kPropagating = ".shared";  // ends the name of such a mount
constexpr paths::Owner kAgentsOwn{.mode = 0700, .uid = {}, .gid = {}};

std::string pins_of(const std::string& alloc) {
  const auto [above, name] = paths::split_last(alloc);
  return above + "/." + name + ".mounts";
}

bool has_pins(const std::string& directory) {
  const auto [above, name] = paths::split_last(directory);
  const auto parent = paths::open_root(above);
  return parent.ok() && paths::is_mount_point(parent->number(), name);
}

Status detach_pins(const std::string& directory) {
  TRY(const auto pins, paths::open_root(directory));
  for (const auto& name : paths::list(pins.number())) {
    if (!name.ends_with(kPropagating) || !paths::is_mount_point(pins.number(), name)) continue;
    TRY(const auto pin, paths::find(pins.number(), name));
    TRY(paths::make_private(pin.number(), name));
  }
  const auto [above, name] = paths::split_last(directory);
  TRY(const auto parent, paths::open_root(above));
  return paths::unmount(parent.number(), name);
}

Status release_pins(const std::string& directory) {
  if (!has_pins(directory)) return core::ok_status();
  return in_host_mounts([&] { return detach_pins(directory); }, [&] { return !has_pins(directory); });
}

}  // namespace

Pins::Pins(const std::string& alloc, const std::string& task)
    : directory_(pins_of(alloc) + "/" + core::plain_name(task, "")) {}

std::string Pins::add(std::string exact, const paths::BindRules& rules) {
  auto name = std::to_string(pins_.size()) + std::string(rules.propagates ? kPropagating : "");
  pins_.push_back({name, std::move(exact), rules});
  return directory_ + "/" + name;
}

Status Pins::mount() const {
  TRY(release());
  const auto [all, task] = paths::split_last(directory_);
  const auto [above, name] = paths::split_last(all);
  TRY(const auto root, paths::open_root(above));
  TRY(const auto parent, paths::make_directory(root.number(), name, kAgentsOwn));
  TRY(paths::remove_tree(parent.number(), task));
  TRY(const auto links, paths::make_directory(parent.number(), task, kAgentsOwn));
  for (const auto& pin : pins_)
    if (::symlinkat(pin.exact.c_str(), links.number(), pin.name.c_str()) != 0)
      return posix::failure("link " + directory_ + "/" + pin.name);
  if (::geteuid() != 0) return check_links_suffice();
  const auto mounted = in_host_mounts([&] { return mount_here(); }, [&] { return has_pins(directory_); });
  const bool may_not_mount =
      !mounted.ok() && mounted.error().code == core::Errc::permission && !has_pins(directory_);
  return may_not_mount ? check_links_suffice() : mounted;
}

Status Pins::check_links_suffice() const {
  for (const auto& pin : pins_)
    if (pin.rules.read_only && may_have_submounts(pin.exact))
      return core::Error{
          core::Errc::denied,
          "the mounts below " + pin.exact + " cannot be made read-only: the agent lacks the right to mount"};
  return core::ok_status();
}

Status Pins::mount_here() const {
  TRY(const auto links, paths::open_root(directory_));
  TRY(paths::mount_new(links.number(), "nomad-mounts", "tmpfs", MS_NOSUID | MS_NODEV, "size=64k,mode=0700",
                       directory_));
  TRY(const auto top, paths::open_root(directory_));
  for (const auto& pin : pins_) {
    TRY(const auto source, paths::find_exact(pin.exact));
    struct stat info {};
    if (::fstat(source.number(), &info) != 0) return posix::failure("stat " + pin.exact);
    TRY(const auto target, S_ISDIR(info.st_mode) ? paths::make_directory(top.number(), pin.name, kAgentsOwn)
                                                 : paths::create_file(top.number(), pin.name, 0600));
    TRY(paths::bind(source.number(), target.number(), pin.rules, pin.exact));
  }
  return core::ok_status();
}

Status Pins::release() const { return release_pins(directory_); }

Status remove_pins(const std::string& alloc) {
  const auto all = pins_of(alloc);
  const auto directory = paths::open_root(all);
  if (!directory.ok()) return core::ok_status();
  for (const auto& task : paths::list(directory->number())) TRY(release_pins(all + "/" + task));
  return paths::remove_tree(all);
}

}  // namespace agent::client
