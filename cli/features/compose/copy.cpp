// SPDX-License-Identifier: MPL-2.0
// `compose cp`. The same two scripts run on this machine and in the container, connected by `exec`.
#include <fcntl.h>
#include <unistd.h>

#include <array>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <filesystem>

#include "cli/alloc/remote_command.h"
#include "cli/common/alloc_files.h"
#include "cli/features/compose/commands.h"
#include "cli/features/compose/stack.h"
#include "net/uv/processes/child.h"

namespace cli::compose {
namespace {

// $1: the source. Prints a line with its kind, mode and owner, and then its content.
constexpr const char* kSendScript = R"sh(set -e
facts=$(stat -Lc '%a %u:%g' "$1")
if [ ! -d "$1" ]; then exec <"$1"; echo "file $facts"; exec cat; fi
echo "folder $facts"
exec tar -C "$1" -cf - .)sh";

// $1: the target; $2: the source's name; $3: set if owners are kept; $4: options of tar. A file is written in
// place, because it may be a mount.
constexpr const char* kReceiveScript = R"sh(set -e
read -r kind mode owner
to=$1
[ ! -d "$to" ] || to=$to/$2
if [ -e "$to" ]; then mode=$(stat -Lc %a "$to"); else mode=${mode#"${mode%???}"}; fi
if [ "$kind" = folder ]; then
  [ -d "$to" ] || mkdir "$to"
  tar -C "$to" --numeric-owner $4 -xf -
else
  cat >"$to"
  [ -z "$3" ] || [ "$(id -u)" != 0 ] || chown -- "$owner" "$to"
fi
[ "$(stat -Lc %a "$to")" = "$mode" ] || chmod -- "$mode" "$to")sh";

// A download is unpacked into a new folder first, and this script moves it into place. So it follows no
// symbolic link from an earlier download, and replaces nothing if it is interrupted. $1: the download; $2:
// the target.
constexpr const char* kPlaceScript = R"sh(
[ -d "$1" ] && [ -d "$2" ] && [ ! -L "$2" ] || exec mv -T "$1" "$2"
exec find "$1" -mindepth 1 -maxdepth 1 -exec cp -a --remove-destination -t "$2" {} +)sh";

struct CopyEnd {
  std::string service;  // empty: this machine
  std::string path;     // begins with "/" or "./"

  std::string name() const {
    const auto last =
        std::filesystem::path(path.substr(0, path.find_last_not_of('/') + 1)).filename().string();
    return last.empty() || last == ".." ? "." : last;
  }
};

CopyEnd copy_end(const std::string& word) {
  const auto colon = word.find(':');
  if (colon == std::string::npos || word.find('/') < colon)
    return {"", word.starts_with('/') ? word : "./" + word};
  return {word.substr(0, colon), (word[colon + 1] == '/' ? "" : "/") + word.substr(colon + 1)};
}

// Runs both scripts. During the copy, this process's stdin or stdout is a pipe to the local script.
core::Status copy_with(const Call& call, const Container& container, const CopyEnd& from, const CopyEnd& to) {
  const bool uploads = from.service.empty(), owners = call.has("archive");
  const std::vector<std::string> send{"sh", "-c", kSendScript, "cp", from.path},
      receive{
          "sh",    "-c",        kReceiveScript,    "cp",
          to.path, from.name(), owners ? "1" : "", owners ? "" : uploads ? "-o" : "-o --no-same-permissions"};
  const RemoteCommand remote{.path = "/v1/client/allocation/" + path_id(container.alloc.id.text) + "/exec",
                             .parameters = {{"task", container.service},
                                            {"tty", "false"},
                                            {"user", call.has("user") ? call.text("user") : "0"},
                                            {"command", core::to_json(uploads ? receive : send)}},
                             .input = uploads};
  std::array<int, 2> ends{};
  if (::pipe2(ends.data(), O_CLOEXEC) != 0) return core::Error{core::Errc::io, std::strerror(errno)};
  net::uv::Descriptor reading(ends[0]), writing(ends[1]);
  using net::uv::Child;
  TRY(auto local, uploads ? Child::start({send, {}, {STDIN_FILENO, writing.number()}})
                          : Child::start({receive, {}, {reading.number()}}));
  const int stream = uploads ? STDIN_FILENO : STDOUT_FILENO, saved = ::dup(stream);
  ::dup2((uploads ? reading : writing).number(), stream);
  for (auto* end : {&reading, &writing}) *end = net::uv::Descriptor(-1);
  int code = 0;
  const auto ran = on_node(call.api, container.alloc.node_id, [&](const Api& agent) -> core::Status {
    TRY(code, run_remotely(agent, remote, call.context.ui));
    return core::ok_status();
  });
  std::fflush(stdout);
  saved < 0 ? ::close(stream) : ::dup2(saved, stream);
  ::close(saved);
  const auto local_exit = local.wait();
  if (!ran.ok()) return core::within("Error copying", ran.error());
  if (code == 0 && local_exit.ok()) return core::ok_status();
  return core::Error{core::Errc::io, code == 126 || code == 127
                                         ? "Error copying: the image needs sh, stat, cat and tar"
                                         : "Error copying " + from.path};
}

core::Status download_copy(const Call& call, const Container& container, const CopyEnd& from,
                           std::string to) {
  std::error_code problem;
  while (to.size() > 1 && to.ends_with('/')) to.pop_back();
  if (std::filesystem::is_directory(to, problem)) to += "/" + from.name();
  auto staging = to.substr(0, to.rfind('/')) + "/.nomad-cp-XXXXXX";
  if (::mkdtemp(staging.data()) == nullptr)
    return core::Error{core::Errc::io, "Error copying to " + to + ": " + std::strerror(errno)};
  auto copied = copy_with(call, container, from, {"", staging + "/copy"});
  if (copied.ok())
    if (auto placing = net::uv::Child::start({{"sh", "-c", kPlaceScript, "cp", staging + "/copy", to}});
        !placing.ok() || !placing->wait().ok())
      copied = core::Error{core::Errc::io, "Error copying to " + to};
  std::filesystem::remove_all(staging, problem);
  return copied;
}

core::Result<int> copy_files(Call& call) {
  const auto from = copy_end(call.word(0)), to = copy_end(call.word(1));
  if (from.service.empty() == to.service.empty())
    return call.misused("Exactly one of the two must be SERVICE:PATH");
  if (call.word(0) == "-" || call.word(1) == "-")
    return call.misused("For an archive in a pipe, run tar with 'nomad compose exec -T'");
  TRY(const auto stack, find_own_stack(call));
  call.words = {from.service + to.service};
  TRY(const auto first, running_container(call, stack));
  TRY(const auto all,
      to.service.empty() || call.has("index") ? std::vector{first} : containers_of(call, stack.name));
  std::signal(SIGPIPE, SIG_IGN);
  for (const auto& one : all)
    if (one.service == first.service && one.state() == Container::State::running)
      TRY(to.service.empty() ? download_copy(call, one, from, to.path) : copy_with(call, one, from, to));
  return 0;
}

}  // namespace

Command copy_command() {
  return {
      {"compose cp",
       "Copies a file or a folder to or from the containers of a service",
       {"source", "target"},
       with_project_flags(
           {flag("archive", "Short: -a. Keep the owners; on this machine that needs root."),
            number("index", "The container's number, from 1. Default: from the first, and to all."),
            option("user", "user", "Short: -u. The user in the container. Default: root.")}),
       "One of the two is SERVICE:PATH. If the target is a folder, the source is copied into it; FOLDER/. "
       "copies a folder's content. The container must run, and its image needs sh, stat, cat and tar."},
      copy_files};
}

}  // namespace cli::compose
