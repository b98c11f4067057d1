// SPDX-License-Identifier: MPL-2.0
#include "cli/contexts.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <filesystem>

#include "cli/common/job_file.h"

namespace cli {

std::string contexts_path(const Context& context) {
  if (const auto base = context.env("XDG_CONFIG_HOME"); !base.empty()) return base + "/nomad/contexts.json";
  const auto home = context.env("HOME");
  return home.empty() ? "" : home + kContextsInHome;
}

core::Result<StoredContexts> read_contexts(const std::string& path) {
  if (::faccessat(AT_FDCWD, path.c_str(), R_OK, AT_EACCESS) != 0) return StoredContexts{};
  TRY(const auto text, read_file(path));
  auto contexts = core::from_json<StoredContexts>(text);
  return contexts.ok() ? contexts : core::within(path, contexts.error());
}

core::Status write_contexts(const std::string& path, const StoredContexts& contexts) {
  if (path.empty()) return core::invalid("cannot locate the contexts file: $HOME is not set");
  std::error_code ignored;
  std::filesystem::create_directories(std::filesystem::path(path).parent_path(), ignored);
  TRY(const auto text, core::json::pretty(core::to_json(contexts)));
  return write_whole(path, text, 0600);
}

core::Result<std::optional<NamedContext>> chosen_context(const Context& context) {
  TRY(const auto contexts, read_contexts(contexts_path(context)));
  const auto named = context.env("NOMAD_CONTEXT");
  const auto found = contexts.all.find(named.empty() ? contexts.current : named);
  if (found != contexts.all.end()) return std::optional<NamedContext>(*found);
  if (named.empty()) return std::optional<NamedContext>();
  return core::invalid("$NOMAD_CONTEXT is " + core::quoted(named) +
                       ", but no such context exists; see `nomad context list`");
}

core::Status write_whole(const std::string& path, std::string_view text, mode_t mode) {
  auto temporary = path + ".XXXXXX";
  const int file = ::mkostemp(temporary.data(), O_CLOEXEC);
  errno = file < 0 ? errno : ENOSPC;  // the cause of a short write
  const bool written = file >= 0 && ::write(file, text.data(), text.size()) == std::ssize(text) &&
                       ::fchmod(file, mode) == 0 && ::fsync(file) == 0 &&
                       ::rename(temporary.c_str(), path.c_str()) == 0;
  const core::Error failure{core::Errc::io, "cannot write " + path + ": " + std::strerror(errno)};
  if (file >= 0) ::close(file);
  if (!written) {
    ::unlink(temporary.c_str());
    return failure;
  }
  const int directory = ::open(std::filesystem::path(path).parent_path().c_str(), O_RDONLY | O_CLOEXEC);
  if (directory >= 0) {
    ::fsync(directory);
    ::close(directory);
  }
  return core::ok_status();
}

}  // namespace cli
