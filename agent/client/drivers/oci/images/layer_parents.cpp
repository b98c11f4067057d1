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
#include "agent/client/paths/hard_link.h"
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
    Layer layer{std::move(tree), {}, {}};
    if (list.ok())
      for (const auto path : core::ascii::fields(*list, kZeroByte)) layer.implied.emplace(path);
    if (const auto links = posix::read_file(directory + "/" + kLayerLinks); links.ok()) {
      const auto words = core::ascii::fields(*links, kZeroByte);
      for (std::size_t i = 0; i + 1 < words.size(); i += 2) layer.links.emplace(words[i], words[i + 1]);
    }
    layers_.push_back(std::move(layer));
    return core::ok_status();
  }

  core::Result<bool> write(const std::string& directory) {
    std::map<std::string, Shown> wanted;
    std::vector<std::pair<std::size_t, std::string>> links;
    const auto want = [&](std::string path) {
      for (; path.starts_with('/') && !wanted.contains(path); path.resize(path.rfind('/')))
        if (const auto its = shown(path)) wanted.emplace(path, *its);
    };
    for (std::size_t i = 0; i < layers_.size(); ++i) {
      for (const auto& path : layers_[i].implied)
        if (const auto its = i > 0 ? shown(path) : std::nullopt; its && its->top == i && its->inherits)
          want(path);
      for (const auto& [path, target] : layers_[i].links) {
        if (!is_on_top(i, path)) continue;
        want(path.substr(0, path.rfind('/')));
        links.emplace_back(i, path);
      }
    }
    if (wanted.empty() && links.empty()) return false;
    TRY(posix::make_directories(directory + "/" + kLayerTree, 0755));
    TRY(const auto root, paths::find_directory({directory, kLayerTree}));
    for (const auto& [layer, path] : links) {
      const auto [above, name] = paths::split_last("." + path);
      TRY(const auto file, lower_file(layer, layers_[layer].links.at(path)));
      TRY(const auto parent,
          paths::make_directory(root.number(), above, {.mode = 0755, .uid = {}, .gid = {}}));
      TRY(paths::hard_link(file.number(), paths::through(parent.number()) + "/" + name));
    }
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
    std::map<std::string, std::string> links;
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

  // The file that a hard link in `layer` means.
  core::Result<posix::Descriptor> lower_file(std::size_t layer, std::string target) const {
    while (layer-- > 0) {
      if (const auto link = layers_[layer].links.find(target); link != layers_[layer].links.end()) {
        target = link->second;
      } else if (auto file = find(layer, target); file.ok()) {
        if (struct stat info{};
            ::fstat(file->number(), &info) == 0 && (S_ISREG(info.st_mode) || info.st_rdev != 0))
          return file;
        break;
      }
    }
    return core::Error{core::Errc::denied, "a layer has a hard link to " + core::quoted(target) +
                                               ", which is no file of the image"};
  }

  // Whether a container sees this layer's file.
  bool is_on_top(std::size_t layer, const std::string& path) {
    if (!path.starts_with('/')) return false;
    for (const auto i : merged(path.substr(0, path.rfind('/'))))
      if (find(i, path).ok() || find(i, std::string(path).insert(path.rfind('/') + 1, kWhiteout)).ok())
        return i == layer;
    return false;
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
