// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/oci/images/layer_parents.h"

#include <fcntl.h>
#include <linux/limits.h>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <array>
#include <map>
#include <set>

#include "agent/client/drivers/oci/images/layer.h"
#include "agent/client/executor/rootfs.h"
#include "agent/client/paths/beneath.h"
#include "agent/client/posix.h"
#include "core/base/text/ascii.h"

namespace agent::client::images {
namespace {

constexpr std::string_view kZeroByte("\0", 1);

struct DirectoryLook {
  uid_t uid = 0;
  gid_t gid = 0;
  mode_t mode = 0;
  std::map<std::string, std::string> attributes;
  bool operator==(const DirectoryLook&) const = default;
};

// Unset for anything but a directory.
std::optional<DirectoryLook> look_of(int file) {
  struct stat info {};
  if (::fstat(file, &info) != 0 || !S_ISDIR(info.st_mode)) return std::nullopt;
  DirectoryLook out{info.st_uid, info.st_gid, info.st_mode & 07777, {}};
  const auto path = paths::through(file);
  std::string names(static_cast<std::size_t>(std::max<ssize_t>(::listxattr(path.c_str(), nullptr, 0), 0)),
                    '\0');
  ::listxattr(path.c_str(), names.data(), names.size());
  for (const auto name : core::ascii::fields(names, kZeroByte)) {
    std::string value(XATTR_SIZE_MAX, '\0');
    if (const auto size = ::getxattr(path.c_str(), std::string(name).c_str(), value.data(), value.size());
        size >= 0 && !name.starts_with("trusted."))
      out.attributes.emplace(name, value.substr(0, static_cast<std::size_t>(size)));
  }
  return out;
}

class ParentsLayer {
 public:
  core::Status add(const std::string& directory) {
    TRY(auto tree, paths::find_directory({directory, kLayerTree}));
    const auto list = posix::read_file(directory + "/" + kLayerImplied);
    Layer layer{std::move(tree), {}};
    if (list.ok())
      for (const auto path : core::ascii::fields(*list, kZeroByte)) layer.implied.emplace(path);
    layers_.push_back(std::move(layer));
    return core::ok_status();
  }

  core::Result<bool> write(const std::string& directory) {
    std::map<std::string, Shown> wanted;
    for (std::size_t i = 1; i < layers_.size(); ++i)
      for (const auto& path : layers_[i].implied) {
        const auto its = shown(path);
        if (!its || its->top != i || !its->inherits) continue;
        for (auto above = path; !above.empty() && !wanted.contains(above); above.resize(above.rfind('/')))
          if (const auto parent = shown(above)) wanted.emplace(above, *parent);
      }
    if (wanted.empty()) return false;
    TRY(posix::make_directories(directory + "/" + kLayerTree, 0755));
    TRY(const auto root, paths::find_directory({directory, kLayerTree}));
    // From the leaves, so that no later directory changes the times of its parent.
    for (auto one = wanted.rbegin(); one != wanted.rend(); ++one)
      TRY(create(root.number(), one->first, one->second));
    TRY(posix::replace_file(directory, kLayerBytes, "0", false));
    return true;
  }

 private:
  struct Layer {
    posix::Descriptor tree;
    std::set<std::string> implied;
  };
  // A directory as a container is to see it.
  struct Shown {
    std::size_t top = 0;  // the highest layer that has it
    DirectoryLook look;
    bool inherits = false;  // that layer has another look
    std::array<timespec, 2> times{};
  };

  core::Result<posix::Descriptor> find(std::size_t layer, const std::string& path) const {
    return paths::find(layers_[layer].tree.number(), path.empty() ? "." : path, paths::Links::last);
  }

  // The layers whose directories of this path are merged, from the top. None: the image has no such
  // directory.
  const std::vector<std::size_t>& merged(const std::string& path) {
    if (const auto known = merged_.find(path); known != merged_.end()) return known->second;
    std::vector<std::size_t> candidates, out;
    if (!path.empty()) candidates = merged(path.substr(0, path.rfind('/')));
    for (auto i = layers_.size(); path.empty() && i-- > 0;) candidates.push_back(i);
    for (const auto i : candidates) {
      if (const auto found = find(i, path); found.ok()) {
        if (!paths::find_directory(found->number(), ".").ok()) break;
        out.push_back(i);
        if (::getxattr(paths::through(found->number()).c_str(), kOpaqueAttribute, nullptr, 0) > 0 ||
            find(i, path + "/" + std::string(kOpaqueMarker)).ok())
          break;
      }
      if (!path.empty() && find(i, std::string(path).insert(path.rfind('/') + 1, kWhiteout)).ok()) break;
    }
    return merged_[path] = std::move(out);
  }

  std::optional<Shown> shown(const std::string& path) {
    if (!path.starts_with('/') || merged(path).empty()) return std::nullopt;
    const auto top = merged(path).front();
    const auto found = find(top, path);
    const auto own = found.ok() ? look_of(found->number()) : std::nullopt;
    struct stat info {};
    if (!own || ::fstat(found->number(), &info) != 0) return std::nullopt;
    Shown out{top, *own, false, {info.st_atim, info.st_mtim}};
    for (auto i = top; layers_[top].implied.contains(path) && i-- > 0;) {
      const auto lower = paths::find(layers_[i].tree.number(), path, paths::Links::in_root);
      if (!lower.ok() || layers_[i].implied.contains(path)) continue;
      out.look = look_of(lower->number()).value_or(*own);
      break;
    }
    out.inherits = out.look != *own;
    return out;
  }

  static core::Status create(int root, const std::string& path, const Shown& shown) {
    TRY(const auto made, paths::make_directory(root, path, {.mode = 0755, .uid = {}, .gid = {}}));
    const auto at = paths::through(made.number());
    if (::chown(at.c_str(), shown.look.uid, shown.look.gid) != 0) return posix::failure("chown " + path);
    for (const auto& [name, value] : shown.look.attributes)
      ::setxattr(at.c_str(), name.c_str(), value.data(), value.size(), 0);
    if (::chmod(at.c_str(), shown.look.mode) != 0) return posix::failure("chmod " + path);
    ::utimensat(made.number(), ".", shown.times.data(), 0);
    return core::ok_status();
  }

  std::vector<Layer> layers_;
  std::map<std::string, std::vector<std::size_t>> merged_;
};

}  // namespace

core::Result<bool> make_parents_layer(const std::vector<std::string>& layers, const std::string& directory) {
  ParentsLayer parents;
  for (const auto& layer : layers) TRY(parents.add(layer));
  return parents.write(directory);
}

}  // namespace agent::client::images
