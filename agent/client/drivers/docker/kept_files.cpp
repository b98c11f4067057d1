// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/docker/kept_files.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>

#include "agent/client/paths/remove_tree.h"
#include "agent/client/posix.h"
#include "core/base/digests/digest.h"
#include "core/base/text/ascii.h"

namespace agent::client::docker {
namespace {

constexpr const char *kMountLinks = "mounts", *kCreatedWith = "created", *kRunMarkFile = "container_run";

struct CreatedWith {
  std::string sources;
  std::vector<std::string> restrictions;
  std::string paths = {};  // one a line; `sources` is their digest
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Sources", &CreatedWith::sources);
    visit("Restrictions", &CreatedWith::restrictions);
    visit("Paths", &CreatedWith::paths);
  }
};

std::string link_name(const std::string& target) { return core::to_hex(core::digest({target})); }

core::Result<CreatedWith> created_with(const KeptDirectory& kept) {
  TRY(const auto directory, paths::open_root(kept.path()));
  TRY(const auto file, paths::open_file(directory.number(), kCreatedWith, O_RDONLY));
  TRY(const auto text, paths::read_all(file.number(), 1 << 20, kCreatedWith));
  return core::from_json<CreatedWith>(text);
}

// In the Btrfs pool a volume's directory changes its name, but a container cannot change its mounts.
std::string last_part_for(const KeptDirectory& kept, const std::string& link, const std::string& source) {
  if (const auto before = created_with(kept); before.ok())
    for (const auto path : core::ascii::split(before->paths, '\n'))
      if (auto [above, last] = paths::split_last(std::string(path)); above.ends_with(link)) return last;
  return paths::split_last(source).second;
}

}  // namespace

// Podman gives a volume that is to be filled to the container's user at each start, with all its files,
// unless the last part of its path is a link. So that is one whenever the volume has files.
KeptMounts::KeptMounts(KeptDirectory kept, const TaskSpec& spec, core::container::Spec& container)
    : kept_(std::move(kept)) {
  for (const auto& name : container.rights.cap_drop) restrictions_.insert("cap_drop " + name);
  for (const auto& option : container.rights.security_options) restrictions_.insert(link_name(option));
  if (container.limits.pids > 0) restrictions_.insert("pids_limit " + std::to_string(container.limits.pids));
  if (container.limits.oom_score_adj >= 0) restrictions_.insert("oom_score_adj");
  const bool podman = kept_.record.engine == "podman";
  for (auto& mount : container.mounts) {
    if (mount.kind != core::container::Mount::Kind::bind) continue;
    const auto name = link_name(mount.target);
    const auto may_be_filled = [&](const TaskVolume& one) {
      return one.populate && one.from == mount.source;
    };
    if (podman && std::ranges::any_of(spec.volumes, may_be_filled)) {
      const auto real = paths::exact_path({mount.source, ""});  // a volume in the Btrfs pool is a link itself
      const auto [above, last] = paths::split_last(real.ok() ? *real : mount.source);
      mount.source = mount.populate
                         ? add(name, above) + "/" + last
                         : add(name + "/" + last_part_for(kept_, name, mount.source), mount.source);
    } else if (mount.source.find(spec.id.alloc.text) != std::string::npos) {
      mount.source = add(name, mount.source);
    }
    sources_ += mount.source + "\n";
  }
  if (auto& name_space = container.network.name_space; !name_space.empty())
    name_space = add("network", name_space);
}

std::string KeptMounts::add(const std::string& name, const std::string& source) {
  links_[name] = source;
  return kept_.path() + "/" + kMountLinks + "/" + name;
}

core::Status KeptMounts::link(bool reused) const {
  TRY(const auto directory, kept_.save());
  const auto sources = link_name(sources_);
  if (reused) {
    TRY(const auto before, created_with(kept_));
    if (before.sources != sources) return core::Error{core::Errc::conflict, "its mounts have changed"};
    if (!std::ranges::includes(before.restrictions, restrictions_))
      return core::Error{core::Errc::conflict, "the node restricts containers further now"};
  } else {
    const CreatedWith created{sources, {restrictions_.begin(), restrictions_.end()}, sources_};
    TRY(paths::replace_file(directory.number(), kCreatedWith, core::to_json(created), {}, true));
  }
  TRY(paths::remove_tree(directory.number(), kMountLinks));
  for (const auto& [name, source] : links_) {
    const auto [above, last] = paths::split_last(kMountLinks + ("/" + name));
    TRY(const auto parent,
        paths::make_directory(directory.number(), above, {.mode = 0700, .uid = {}, .gid = {}}));
    if (::symlinkat(source.c_str(), parent.number(), last.c_str()) != 0)
      return posix::failure("link " + source);
  }
  return core::ok_status();
}

// A file in their place, because an engine creates a source that is missing.
core::Status bar_start(const KeptDirectory& kept) {
  TRY(const auto directory, paths::open_root(kept.path()));
  TRY(paths::remove_tree(directory.number(), kMountLinks));
  return paths::replace_file(directory.number(), kMountLinks, "", {});
}

core::Status write_mark(const std::string& control_dir, const RunMark& mark) {
  TRY(posix::make_directories(control_dir, 0700));
  return posix::replace_file(control_dir, kRunMarkFile, core::to_json(mark), false);
}

std::optional<RunMark> read_mark(const TaskSpec& spec) {
  const auto text = posix::read_file(spec.dirs.control + "/" + kRunMarkFile);
  const auto mark = text.ok() ? core::from_json<RunMark>(*text) : text.error();
  return mark.ok() && mark->run == spec.run ? std::optional(*mark) : std::nullopt;
}

}  // namespace agent::client::docker
