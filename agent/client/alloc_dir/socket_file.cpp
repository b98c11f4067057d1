// SPDX-License-Identifier: MPL-2.0
#include "agent/client/alloc_dir/socket_file.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <utility>

#include "agent/client/posix.h"

namespace agent::client {

core::Result<SocketFile> SocketFile::open(net::uv::Loop& loop, const Place& directory,
                                          const std::string& name, const Owner& owner,
                                          net::uv::UnixListener::OnConnection on_connection) {
  const auto path = directory.path + "/" + name;
  TRY(auto place, paths::find_directory(directory));
  const int at = place.number();
  if (::unlinkat(at, name.c_str(), 0) != 0 && errno != ENOENT) return posix::failure("remove " + path);
  TRY(auto listener,
      net::uv::UnixListener::listen(loop, paths::through(at) + "/" + name, std::move(on_connection)));
  TRY(const auto socket, paths::find(at, name));
  if (struct stat info{}; ::fstat(socket.number(), &info) != 0 || !S_ISSOCK(info.st_mode))
    return core::invalid("a task has replaced the socket " + path);
  TRY(paths::set_owner(socket.number(), owner, path));
  return SocketFile(std::move(place), std::move(listener));
}

}  // namespace agent::client
