// SPDX-License-Identifier: MPL-2.0
#include "agent/features/volumes/client/backups/restic_process.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

#include "agent/client/artifacts/confinement.h"
#include "agent/client/executor/signals.h"
#include "agent/client/networks/program.h"
#include "agent/client/posix.h"
#include "agent/features/volumes/client/backups/confined.h"

namespace agent::client {
namespace {

constexpr off_t kResticOutputRoom = off_t{64} << 20, kResticErrorRoom = off_t{64} << 10;

// restic's output is collected in a memfd of limited size. With a pipe, an interrupted restic would die of
// SIGPIPE at its next message, before it has removed its lock.
core::Result<net::uv::Descriptor> collecting_file(off_t room) {
  net::uv::Descriptor file(::memfd_create("restic", MFD_CLOEXEC | MFD_ALLOW_SEALING));
  if (file.number() < 0 || ::ftruncate(file.number(), room) != 0 ||
      ::fcntl(file.number(), F_ADD_SEALS, F_SEAL_GROW) != 0)
    return posix::failure("create a file for the output of restic");
  return file;
}

std::string collected_text(const net::uv::Descriptor& file) {
  std::string text(static_cast<std::size_t>(std::max<off_t>(::lseek(file.number(), 0, SEEK_CUR), 0)), '\0');
  text.resize(
      static_cast<std::size_t>(std::max<ssize_t>(::pread(file.number(), text.data(), text.size(), 0), 0)));
  return text;
}

}  // namespace

core::Result<std::string> find_restic() {
  auto file = find_system_program("restic");
  if (!file.empty()) return file;
  return core::Error{core::Errc::not_found,
                     "restic is not installed on the volume's node: apt install restic"};
}

core::Result<std::unique_ptr<ResticProcess>> ResticProcess::start(net::uv::Loop& loop,
                                                                  const ResticCommand& command, Done done) {
  TRY(const auto program, find_restic());
  std::unique_ptr<ResticProcess> self(new ResticProcess());
  TRY(self->output_, collecting_file(kResticOutputRoom));
  TRY(self->errors_, collecting_file(kResticErrorRoom));
  net::uv::ProcessOptions options{
      .file = "/proc/self/exe",
      .args = {"nomad", "executor", kConfined, std::to_string(::getpid())},
      .env = fetching_environment(),
      .cwd = command.directory,
      .stdio = {command.input, command.output >= 0 ? command.output : self->output_.number(),
                self->errors_.number()},
      .detached = true};
  options.args.insert(options.args.end(), command.rules.begin(), command.rules.end());
  options.args.insert(options.args.end(), {"--", program});
  options.args.insert(options.args.end(), command.arguments.begin(), command.arguments.end());
  options.env->insert(options.env->end(), command.environment.begin(), command.environment.end());
  self->done_ = std::move(done);
  const auto on_exit = [&loop, &process = *self](net::uv::ProcessExit exit) {
    process.ended_ = true;
    const core::client::backups::ResticEnd end{exit.signal != 0 ? 128 + exit.signal : exit.status,
                                               collected_text(process.output_),
                                               collected_text(process.errors_)};
    loop.defer(process.lifetime_.guard([done = std::move(process.done_), end]() mutable { done(end); }));
  };
  TRY(auto started, net::uv::Process::spawn(loop, options, self->lifetime_.guard(on_exit)));
  self->process_.emplace(std::move(started));
  return self;
}

core::Result<core::client::backups::Progress> ResticProcess::progress() const {
  clockid_t clock{};
  timespec used{};
  if (ended_ || ::clock_getcpuclockid(process_->pid(), &clock) != 0 || ::clock_gettime(clock, &used) != 0)
    return core::Error{core::Errc::not_found, "restic has ended"};
  return core::client::backups::Progress{
      posix::bytes_transferred(process_->pid()),
      std::chrono::seconds(used.tv_sec) + std::chrono::nanoseconds(used.tv_nsec),
      core::client::backups::retries_in(collected_text(errors_))};
}

ResticProcess::~ResticProcess() {
  if (process_ && !ended_) signal_process_group(process_->pid(), SIGINT);
}

}  // namespace agent::client
