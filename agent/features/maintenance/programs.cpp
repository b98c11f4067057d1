// SPDX-License-Identifier: MPL-2.0
#include "agent/features/maintenance/programs.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cstdio>
#include <filesystem>

#include "agent/client/networks/program.h"
#include "agent/client/posix.h"
#include "agent/features/maintenance/server/uploads.h"
#include "agent/process/origin.h"
#include "agent/run.h"
#include "core/base/text/ascii.h"
#include "core/base/version.h"

namespace agent::maintenance {
namespace {

namespace fs = std::filesystem;
namespace posix = client::posix;

constexpr const char* kPackageName = "nomad-cpp";
constexpr core::Duration kPackageTimeout = std::chrono::minutes(10);

struct TriedRelease {
  std::string release = {};
  core::FeatureLevel level = {};
  std::string refusal = {};  // of the configuration
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Release", &TriedRelease::release);
    visit("FeatureLevel", &TriedRelease::level);
    visit("Refusal", &TriedRelease::refusal);
  }
};

std::string running_program() {
  constexpr std::string_view kReplaced = " (deleted)";
  std::error_code ignored;
  std::string path = fs::read_symlink("/proc/self/exe", ignored);
  if (path.ends_with(kReplaced)) path.resize(path.size() - kReplaced.size());
  return path;
}

core::Result<std::string> run(const std::vector<std::string>& command,
                              core::Duration patience = std::chrono::minutes(2)) {
  TRY(const auto end, client::run_program(command,
                                          {"PATH=" + client::program_path(), "LC_ALL=C",
                                           "DEBIAN_FRONTEND=noninteractive", "NOMAD_IS_UPGRADED=1"},
                                          "", {.patience = patience, .errors_apart = true}));
  if (end.code == 0) return std::string(core::ascii::trim(end.out));
  constexpr int kSignalled = 128;
  const std::string said(core::ascii::trim(end.err.empty() ? end.out : end.err));
  return core::Error{
      core::Errc::io,
      (end.code > kSignalled ? "it has crashed" : "it has ended with " + std::to_string(end.code)) +
          (said.empty() ? "" : ": " + said)};
}

core::Result<std::string> run_tool(std::vector<std::string> command,
                                   core::Duration patience = std::chrono::minutes(2)) {
  const auto path = client::find_system_program(command[0]);
  if (path.empty()) return core::Error{core::Errc::not_found, "there is no program " + command[0]};
  const auto name = std::exchange(command[0], path);
  const auto said = run(command, patience);
  return said.ok() ? said : core::within(name, said.error());
}

core::Result<TriedRelease> try_release(const std::string& program, std::vector<std::string> files) {
  files.insert(files.begin(), {program, "executor", "try-release"});
  const auto said = run(files);
  auto tried = said.ok() ? core::from_json<TriedRelease>(*said) : said.error();
  if (tried.ok() && !tried->release.empty()) return tried;
  return core::invalid("the file is incomplete, does not run here, or is not nomad of release 0.6 or later" +
                       (said.ok() ? "" : ": " + said.error().detail));
}

// The return to the old program relies on it.
core::Status check_unit_restarts() {
  const auto groups = posix::read_file("/proc/self/cgroup");
  if (has_launcher() || !groups.ok()) return core::ok_status();
  std::string unit;
  for (const auto part : core::ascii::fields(*groups, "/\n"))
    if (part.ends_with(".service")) unit = part;
  if (unit.empty()) return core::invalid("the agent's unit of systemd cannot be found");
  TRY(const auto restart, run_tool({"systemctl", "show", "--property=Restart", "--value", unit}));
  if (restart == "on-failure" || restart == "always") return core::ok_status();
  return core::invalid("nothing would start the old agent again: set Restart=on-failure in " + unit);
}

core::Status sync_path(const std::string& path) {
  const net::uv::Descriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  return file.number() >= 0 && ::fsync(file.number()) == 0 ? core::ok_status()
                                                           : posix::failure("sync " + path);
}

core::Status rename_durably(const std::string& from, const std::string& to) {
  if (::rename(from.c_str(), to.c_str()) != 0) return posix::failure("rename " + from + " to " + to);
  return sync_path(fs::path(to).parent_path());
}

core::Status remove_folder(const std::string& path) {
  std::error_code failed;
  fs::remove_all(path, failed);
  return failed ? core::Error{core::Errc::io, "cannot delete " + path + ": " + failed.message()}
                : core::ok_status();
}

}  // namespace

// The next program runs under the arguments of the installed one, whose name a link beside it has.
Programs::Programs() : installed_(running_program()) {
  if (const fs::path path(installed_); path.parent_path().filename() == ".nomad-next") {
    std::error_code ignored;
    installed_ = fs::read_symlink(path.parent_path() / "installed", ignored);
  }
}

bool Programs::runs_next() const { return running_program() == next(); }
bool Programs::has_next() const { return posix::exists(next()); }
bool Programs::has_previous() const { return posix::exists(previous()); }

bool Programs::is_packaged() const {
  const auto files = posix::read_file(std::string("/var/lib/dpkg/info/") + kPackageName + ".list");
  return files.ok() && files->find("\n" + installed_ + "\n") != std::string::npos;
}

core::Status Programs::add_piece(std::uint64_t offset, core::ByteView bytes) const {
  if (offset == 0) {
    TRY(remove_folder(next_folder()));
    TRY(posix::make_directories(next_folder(), 0755));
  }
  const net::uv::Descriptor file(::open(fetched().c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600));
  if (file.number() < 0) return posix::failure("write " + fetched());
  return posix::write_all(file.number(), bytes, fetched());
}

core::Result<std::string> Programs::unpack(const core::maintenance::ProgramFile& file) const {
  if (!file.package) return fetched();
  TRY(const auto name, run_tool({"dpkg-deb", "--field", fetched(), "Package"}));
  if (name != kPackageName)
    return core::invalid("the package is " + core::quoted(name) + ", not " + kPackageName);
  TRY(sync_path(fetched()));
  TRY(run_tool({"dpkg-deb", "--extract", fetched(), next_folder() + "/tree"}));
  return next_folder() + "/tree/usr/bin/nomad";
}

core::Result<std::string> Programs::prepare(const core::maintenance::ProgramFile& file,
                                            core::FeatureLevel level,
                                            const std::vector<std::string>& configuration) const {
  TRY(check_unit_restarts());
  TRY(const auto digest, server::digest_of_file(fetched()));
  if (digest != file.digest) return core::Error{core::Errc::corrupt, "the file was damaged on its way"};
  TRY(const auto program, unpack(file));
  if (::chmod(program.c_str(), 0755) != 0) return posix::failure("chmod " + program);
  TRY(const auto tried, try_release(program, configuration));
  if (tried.level < level)
    return core::invalid("release " + tried.release +
                         " cannot read the data of this cluster, which has release " +
                         core::release_of(level));
  // Flags may complete a configuration that no release accepts by itself.
  if (!tried.refusal.empty() && check_configuration(configuration).ok())
    return core::invalid("the new program refuses the configuration: " + tried.refusal);
  TRY(const auto new_digest, server::digest_of_file(program));
  TRY(const auto running_digest, server::digest_of_file("/proc/self/exe"));
  TRY(const auto installed_digest, server::digest_of_file(installed_));
  if (new_digest != running_digest || new_digest != installed_digest) {
    TRY(sync_path(program));
    if (::symlink(installed_.c_str(), (next_folder() + "/installed").c_str()) != 0)
      return posix::failure("link " + installed_);
    TRY(rename_durably(program, next()));
  }
  TRY(remove_folder(next_folder() + "/tree"));
  return tried.release;
}

core::Status Programs::install() const {
  TRY(posix::make_directories(previous_folder(), 0700));
  if (!has_previous() && ::link(installed_.c_str(), previous().c_str()) != 0)
    return posix::failure("keep " + installed_);
  TRY(sync_path(previous_folder()));
  return rename_durably(next(), installed_);
}

core::Status Programs::restore_previous() const {
  TRY(rename_durably(previous(), installed_));
  return delete_others();
}

core::Status Programs::install_package() const {
  const auto done = run_tool({"dpkg", "--force-confold", "--install", fetched()}, kPackageTimeout);
  if (done.ok()) return core::ok_status();
  const bool locked = done.error().detail.find("lock") != std::string::npos;
  return core::Error{locked ? core::Errc::busy : core::Errc::io,
                     done.error().detail + ". Run there: sudo dpkg --install " + fetched()};
}

core::Status Programs::delete_others() const {
  for (const auto& path : {previous_folder(), next_folder()})
    if (posix::exists(path)) TRY(remove_folder(path));
  return core::ok_status();
}

int try_release_main(int argc, char** argv) {
  const auto checked = check_configuration({argv + 1, argv + argc});
  const TriedRelease own{std::string(core::kOwnVersion), core::kOwnLevel,
                         checked.ok() ? "" : checked.error().detail};
  return std::puts(core::to_json(own).c_str()) < 0 ? 1 : 0;
}

core::Status reboot_machine() {
  TRY(posix::exists("/run/systemd/system") ? run_tool({"systemctl", "reboot"}) : run_tool({"reboot"}));
  return core::ok_status();
}

}  // namespace agent::maintenance
