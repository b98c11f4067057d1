// SPDX-License-Identifier: MPL-2.0
#include "agent/client/paths/beneath.h"

#include <fcntl.h>
#include <linux/openat2.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <climits>

#include "agent/client/posix.h"

namespace agent::client::paths {
namespace {

using core::Errc;
using core::Error;
using core::Result;
using core::Status;

// openat2(2) returns EAGAIN if a rename or mount anywhere on the host happened meanwhile. The number of
// attempts is limited, so that a task cannot block the agent by renaming files all the time.
constexpr int kResolveAttempts = 128;

Result<Descriptor> resolve_beneath(int root, const std::string& path, int flags, Links links,
                                   unsigned mode = 0) {
  if (path.find('\0') != std::string::npos) return core::invalid("the path contains a zero byte");
  const auto start = path.find_first_not_of('/');
  const auto relative = start == std::string::npos ? "." : path.substr(start);
  open_how how{};
  how.flags = static_cast<std::uint64_t>(flags | O_CLOEXEC | (links == Links::last ? O_NOFOLLOW : 0));
  how.mode = mode;
  how.resolve = RESOLVE_BENEATH | RESOLVE_NO_MAGICLINKS | (links == Links::follow ? 0 : RESOLVE_NO_SYMLINKS);
  if (links == Links::in_root) how.resolve = RESOLVE_IN_ROOT | RESOLVE_NO_MAGICLINKS;
  for (int attempt = 0; attempt < kResolveAttempts; ++attempt) {
    const auto opened = ::syscall(SYS_openat2, root, relative.c_str(), &how, sizeof how);
    if (opened >= 0) return Descriptor(static_cast<int>(opened));
    if (errno != EAGAIN) break;
  }
  if (errno == ELOOP) return core::invalid("open " + path + ": the path contains a symbolic link");
  if (errno == EXDEV) return core::invalid("open " + path + ": the path escapes its directory");
  return posix::failure("open " + path);
}

// The kernel reads the highest number as "leave it unchanged".
Result<std::uint32_t> owner_number(const std::optional<std::int64_t>& given, const std::string& shown) {
  if (!given || *given < 0) return UINT32_MAX;
  if (*given >= UINT32_MAX)
    return core::invalid("chown " + shown + ": " + std::to_string(*given) + " is not a user or group number");
  return static_cast<std::uint32_t>(*given);
}

}  // namespace

Place place_below(const std::string& root, const std::string& path) {
  ASSERT(path.starts_with(root));
  return {root, path.substr(std::min(path.find_first_not_of('/', root.size()), path.size()))};
}

Result<Descriptor> open_root(const std::string& path) {
  Descriptor root(::open(path.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC));
  if (root.number() < 0) return posix::failure("open " + path);
  return root;
}

Result<Descriptor> find(int root, const std::string& path, Links links) {
  return resolve_beneath(root, path, O_PATH, links);
}

// The root of a volume may be a file.
Result<Descriptor> find(const Place& place, Links links) {
  Descriptor root(::open(place.root.c_str(), O_PATH | O_CLOEXEC));
  if (root.number() < 0) return posix::failure("open " + place.root);
  if (place.path.empty()) return root;
  return find(root.number(), place.path, links);
}

Result<Descriptor> find_exact(const std::string& path) { return find({"/", path}); }

Result<Descriptor> find_directory(int root, const std::string& path) {
  return resolve_beneath(root, path, O_PATH | O_DIRECTORY, Links::refuse);
}

Result<Descriptor> find_directory(const Place& place) {
  TRY(const auto root, open_root(place.root));
  return find_directory(root.number(), place.path);
}

Result<Descriptor> make_directory(int root, const std::string& path, const Owner& owner) {
  TRY(auto at, find_directory(root, "."));
  for (std::size_t start = 0; start < path.size();) {
    const auto end = std::min(path.find('/', start), path.size());
    const auto part = path.substr(start, end - start);
    start = end + 1;
    if (part.empty() || part == ".") continue;
    const bool made = ::mkdirat(at.number(), part.c_str(), 0700) == 0;
    if (!made && errno != EEXIST) return posix::failure("mkdir " + path);
    auto next = find_directory(at.number(), part);
    if (!next.ok()) return core::within("mkdir " + path, std::move(next).error());
    at = std::move(*next);
    if (made) TRY(set_owner(at.number(), owner, path));
  }
  return at;
}

Result<Descriptor> make_directory_in_root(int root, const std::string& path) {
  auto found = resolve_beneath(root, path, O_PATH | O_DIRECTORY, Links::in_root);
  if (found.ok() || found.error().code != Errc::not_found) return found;
  const auto [above, name] = split_last(path);
  if (above == path) return found;
  TRY(const auto parent, make_directory_in_root(root, above));
  return make_directory(parent.number(), name, {.mode = 0755, .uid = {}, .gid = {}});
}

Result<Descriptor> open_file(int root, const std::string& path, int access, Links links) {
  TRY(const auto found, find(root, path, links));
  return open_found(found.number(), access, path);
}

Result<Descriptor> open_found(int found, int access, const std::string& shown) {
  struct stat info {};
  if (::fstat(found, &info) != 0) return posix::failure("stat " + shown);
  if (!S_ISREG(info.st_mode)) return core::invalid(shown + " is not a regular file");
  // Without O_NONBLOCK a task could hold up the agent with a lease on the file.
  Descriptor file(::open(through(found).c_str(), access | O_CLOEXEC | O_NONBLOCK));
  if (file.number() < 0) return posix::failure("open " + shown);
  return file;
}

Result<Descriptor> create_file(int root, const std::string& path, unsigned mode) {
  return resolve_beneath(root, path, O_RDWR | O_CREAT | O_EXCL, Links::refuse, mode & 0777);
}

Result<std::string> read_all(int file, std::size_t bytes_max, const std::string& shown) {
  std::string out;
  char buffer[16384];
  for (;;) {
    const auto n = ::read(file, buffer, sizeof buffer);
    if (n < 0 && errno == EINTR) continue;
    if (n < 0) return posix::failure("read " + shown);
    if (n == 0) return out;
    out.append(buffer, static_cast<std::size_t>(n));
    if (out.size() > bytes_max)
      return Error{Errc::too_large, shown + " is larger than " + std::to_string(bytes_max) + " bytes"};
  }
}

Status replace_file(int directory, const std::string& name, std::string_view content, const Owner& owner,
                    bool synced) {
  ASSERT(name.find('/') == std::string::npos);
  const auto fresh = "." + name.substr(0, NAME_MAX - 5) + ".new";
  ::unlinkat(directory, fresh.c_str(), 0);  // left by an agent that crashed, or created by the task
  {
    TRY(const auto file, create_file(directory, fresh, 0600));
    TRY(posix::write_all(file.number(), content, name));
    TRY(set_owner(file.number(), owner, name));
    if (synced && ::fsync(file.number()) != 0) return posix::failure("sync " + name);
  }
  if (::renameat(directory, fresh.c_str(), directory, name.c_str()) != 0)
    return posix::failure("write " + name);
  return synced ? sync_directory(directory, name) : core::ok_status();
}

Status sync_directory(int directory, const std::string& shown) {
  const Descriptor opened(::open(through(directory).c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  return opened.number() >= 0 && ::fsync(opened.number()) == 0 ? core::ok_status()
                                                               : posix::failure("sync " + shown);
}

std::vector<std::string> list(int directory) { return posix::list(through(directory)); }

Status set_owner(int file, const Owner& owner, const std::string& shown) {
  struct stat info {};
  if (::fstat(file, &info) != 0) return posix::failure("stat " + shown);
  TRY(const auto uid, owner_number(owner.uid, shown));
  TRY(const auto gid, owner_number(owner.gid, shown));
  if ((uid != UINT32_MAX || gid != UINT32_MAX) && ::fchownat(file, "", uid, gid, AT_EMPTY_PATH) != 0)
    return posix::failure("chown " + shown);
  if (S_ISLNK(info.st_mode)) return core::ok_status();
  const unsigned allowed = S_ISDIR(info.st_mode) ? 07777 : 01777;
  if (::chmod(through(file).c_str(), owner.mode & allowed) != 0) return posix::failure("chmod " + shown);
  return core::ok_status();
}

Result<std::string> real_path(int file) {
  std::string path(PATH_MAX, '\0');
  const auto n = ::readlink(through(file).c_str(), path.data(), path.size());
  if (n < 0) return posix::failure("find the path of an open file");
  path.resize(static_cast<std::size_t>(n));
  return path;
}

Result<std::string> exact_path(const Place& place, Links links) {
  TRY(const auto found, find(place, links));
  return real_path(found.number());
}

bool is_inside(int file, int directory) {
  const auto inner = real_path(file), outer = real_path(directory);
  return inner.ok() && outer.ok() && (*outer == "/" || (*inner + "/").starts_with(*outer + "/"));
}

// Before Linux 5.8 there are no ids of mounts, and only the file systems are compared.
bool on_same_mount(int a, int b) {
  struct statx first {
  }, second{};
  return ::statx(a, "", AT_EMPTY_PATH, STATX_MNT_ID, &first) == 0 &&
         ::statx(b, "", AT_EMPTY_PATH, STATX_MNT_ID, &second) == 0 &&
         ((first.stx_mask & STATX_MNT_ID) != 0
              ? first.stx_mnt_id == second.stx_mnt_id
              : first.stx_dev_major == second.stx_dev_major && first.stx_dev_minor == second.stx_dev_minor);
}

std::string through(int file) { return "/proc/self/fd/" + std::to_string(file); }

std::pair<std::string, std::string> split_last(const std::string& path) {
  const auto slash = path.rfind('/');
  if (slash == std::string::npos) return {".", path};
  return {path.substr(0, std::max<std::size_t>(slash, 1)), path.substr(slash + 1)};
}

}  // namespace agent::client::paths
