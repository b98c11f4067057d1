// SPDX-License-Identifier: MPL-2.0
#include "agent/client/artifacts/deliver.h"

#include <fnmatch.h>
#include <sys/stat.h>

#include "agent/client/artifacts/fetch.h"
#include "agent/client/artifacts/place.h"
#include "agent/client/paths/beneath.h"
#include "agent/client/posix.h"

namespace agent::client {
namespace {

using core::Errc;
using core::Error;
using core::Status;

// Changes only files that the fetching user owns: tasks can put other files into the work directory.
Status give_to_owner(int directory, const FetchOrder& order) {
  for (const auto& name : paths::list(directory)) {
    TRY(const auto entry, paths::find(directory, name, paths::Links::last));
    struct stat info {};
    if (::fstat(entry.number(), &info) != 0) return posix::failure("stat " + name);
    if (S_ISDIR(info.st_mode)) TRY(give_to_owner(entry.number(), order));
    if (info.st_uid != order.uid) continue;
    TRY(paths::set_owner(entry.number(),
                         {.mode = info.st_mode, .uid = order.owner_uid, .gid = order.owner_gid}, name));
  }
  return core::ok_status();
}

core::Result<paths::Descriptor> make_destination(int base, const std::string& path, const FetchOrder& order) {
  return paths::make_directory(base, path, {.mode = 0755, .uid = order.owner_uid, .gid = order.owner_gid});
}

// The one path that a pattern such as "app-*/bin" matches.
core::Result<std::string> expand_part(int content, const std::string& pattern) {
  std::string path;
  for (std::size_t begin = 0; begin < pattern.size();) {
    const auto end = std::min(pattern.find('/', begin), pattern.size());
    auto name = pattern.substr(begin, end - begin);
    begin = end + 1;
    if (name.find_first_of("*?[") != std::string::npos && !paths::find(content, path + name).ok()) {
      TRY(const auto directory, paths::find_directory(content, path + "."));
      auto names = paths::list(directory.number());
      std::erase_if(names,
                    [&](const std::string& one) { return ::fnmatch(name.c_str(), one.c_str(), 0) != 0; });
      if (names.size() > 1)
        return core::invalid(core::quoted(pattern) + " matches more than one path in the artifact");
      if (!names.empty()) name = names.front();
    }
    path += name + (end < pattern.size() ? "/" : "");
  }
  return path;
}

// In mode "file" the destination is the path of the file itself.
Status deliver_file(int from, const std::string& name, const Fetched& what, const FetchOrder& order) {
  if (what.mode == core::model::ArtifactMode::dir)
    return core::invalid(
        "the artifact is a single file, but mode \"dir\" needs an archive, a directory or a repository");
  const auto [parent, new_name] = paths::split_last(
      what.mode == core::model::ArtifactMode::file ? what.destination : what.destination + "/");
  TRY(const auto target, make_destination(what.base, parent, order));
  return move_entry(from, name, target.number(), new_name.empty() ? name : new_name);
}

}  // namespace

Status deliver(const Fetched& what, const FetchOrder& order) {
  const bool is_file = paths::find_directory(what.work, kFetchedFile).ok();
  TRY(auto content, paths::find_directory(what.work, is_file ? kFetchedFile : kFetchedTree));
  if (order.uid != order.owner_uid) TRY(give_to_owner(content.number(), order));
  if (!what.part.empty()) {
    TRY(const auto part, expand_part(content.number(), what.part));
    if (!paths::find(content.number(), part).ok())
      return Error{Errc::not_found,
                   "the path " + core::quoted(what.part) + " does not exist in the artifact"};
    auto directory = paths::find_directory(content.number(), part);
    if (!directory.ok()) {
      const auto [above, name] = paths::split_last(part);
      TRY(const auto parent, paths::find_directory(content.number(), above));
      return deliver_file(parent.number(), name, what, order);
    }
    content = std::move(*directory);
  }
  if (is_file || what.mode == core::model::ArtifactMode::file) {
    const auto names = paths::list(content.number());
    if (names.size() != 1 || paths::find_directory(content.number(), names.front()).ok())
      return core::invalid("mode \"file\" needs a single file, but the artifact is not one");
    return deliver_file(content.number(), names.front(), what, order);
  }
  TRY(const auto target, make_destination(what.base, what.destination, order));
  return move_all(content.number(), target.number());
}

}  // namespace agent::client
