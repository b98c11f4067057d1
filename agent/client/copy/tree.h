// SPDX-License-Identifier: MPL-2.0
// A directory tree with all that a copy keeps, but for the contents of files. Tasks may change the tree
// meanwhile: no link is followed. Blocking.
#pragma once

#include <sys/stat.h>

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "agent/client/paths/beneath.h"

namespace agent::client::copy {

inline constexpr const char* kWholeTree = ".";

struct Tree {
  paths::Place base;
  // Directories below the base, which are not entries themselves; or only kWholeTree, which is one.
  std::vector<std::string> roots = {kWholeTree};
  // A volume: what cannot be copied is an error. From an ephemeral disk it is left out.
  bool is_volume() const { return roots.size() == 1 && roots[0] == kWholeTree; }
};

struct FileTime {
  std::int64_t seconds = 0;
  std::uint32_t nanoseconds = 0;
  friend bool operator==(const FileTime&, const FileTime&) = default;
};

struct Entry {
  std::string path;  // "./db/base", "alloc/data/db"
  std::uint32_t mode = 0, uid = 0, gid = 0;
  std::uint64_t size = 0;  // of a regular file
  FileTime modified, accessed;
  std::string target;                             // of a symbolic link
  std::string same_as;                            // a hard link: the earlier entry with this inode
  std::map<std::string, std::string> attributes;  // extended ones, which include ACLs and capabilities
};

struct Listing {
  std::vector<Entry> entries;  // a directory comes before its content
  std::uint64_t bytes = 0;     // that the files take on the disk
};

// The host's security policy sets such an attribute, so it is not copied.
bool is_of_host(std::string_view attribute);
// Sockets are left out: they mean nothing without their process.
core::Result<Listing> list_tree(const Tree& tree);
// Without `same_as`. Errc::not_found if it is gone.
core::Result<Entry> read_entry(int parent, const std::string& name, std::string path, struct stat& info);
// Sorted. Unlike paths::list(), fails if the directory cannot be read.
core::Result<std::vector<std::string>> names_in(int directory, const std::string& shown);
// Leaves the time of the last access as it is, where the agent may.
core::Result<paths::Descriptor> open_untouched(int base, const std::string& path, int access);

}  // namespace agent::client::copy
