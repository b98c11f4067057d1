// SPDX-License-Identifier: MPL-2.0
// Opens and writes files below a trusted directory, by paths that a job or a task can influence. The kernel
// resolves each path with openat2(2), so it cannot leave the directory, whatever a task changes meanwhile. A
// leading "/" means the directory itself.
//
// Errc::invalid: the path leads out of the directory, passes a link that is not followed, or names the wrong
// kind of file. Blocking.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/result.h"
#include "net/uv/pipe.h"

namespace agent::client::paths {

using net::uv::Descriptor;

// A path, split where trust ends.
struct Place {
  std::string root;  // a directory whose path only the operator can change
  std::string path;  // relative to the root
};
// REQUIRES: `path` begins with `root`.
Place place_below(const std::string& root, const std::string& path);

enum class Links {
  refuse,
  follow,   // relative links that stay below the directory
  last,     // a link at the end is opened itself; others are refused
  in_root,  // all, with the directory as their root: for the files of an image
};

struct Owner {
  unsigned mode = 0644;
  std::optional<std::int64_t> uid, gid;  // unset or negative: unchanged
};

// ---- descriptors without access to the content (O_PATH); opening has no effect on devices and FIFOs ----

// Opens a trusted directory, and follows the operator's links.
core::Result<Descriptor> open_root(const std::string& path);
core::Result<Descriptor> find(int root, const std::string& path, Links links = Links::refuse);
core::Result<Descriptor> find(const Place& place, Links links = Links::refuse);
// For a result of exact_path() that another process has sent: no part of it may be a link.
core::Result<Descriptor> find_exact(const std::string& path);
core::Result<Descriptor> find_directory(int root, const std::string& path);
core::Result<Descriptor> find_directory(const Place& place);
// Creates the directory and its missing parents. Those that it creates get the owner and exactly the mode.
core::Result<Descriptor> make_directory(int root, const std::string& path, const Owner& owner);

// The same in the root file system of a container, whose links are followed. New directories have mode 0755.
core::Result<Descriptor> make_directory_in_root(int root, const std::string& path);

// ---- content ----

// Opens a regular file. `access`: O_RDONLY, O_WRONLY or O_RDWR.
core::Result<Descriptor> open_file(int root, const std::string& path, int access,
                                   Links links = Links::refuse);
// The same for a result of find(). `shown` is its name in errors.
core::Result<Descriptor> open_found(int found, int access, const std::string& shown);
// Opens a new file for reading and writing. Errc::conflict if the name is taken.
core::Result<Descriptor> create_file(int root, const std::string& path, unsigned mode);
core::Result<std::string> read_all(int file, std::size_t bytes_max, const std::string& shown);
// Writes a new file and renames it to `name`, so an existing file of that name is never opened.
core::Status replace_file(int directory, const std::string& name, std::string_view content,
                          const Owner& owner, bool synced = false);
core::Status sync_directory(int directory, const std::string& shown);
// Names in the directory, sorted; empty if it cannot be read.
std::vector<std::string> list(int directory);
// Only a directory gets a set-user-id or set-group-id bit. A link gets no mode.
core::Status set_owner(int file, const Owner& owner, const std::string& shown);

// ---- what a descriptor is ----

// The file's absolute path, without links.
core::Result<std::string> real_path(int file);
core::Result<std::string> exact_path(const Place& place, Links links = Links::refuse);
// Whether the file is the directory or below it.
bool is_inside(int file, int directory);
bool on_same_mount(int a, int b);
// A path to the open file, for calls that take no descriptor. Valid in this process while it is open.
std::string through(int file);

// "a/b/c" is {"a/b", "c"}, and "c" is {".", "c"}.
std::pair<std::string, std::string> split_last(const std::string& path);

}  // namespace agent::client::paths
