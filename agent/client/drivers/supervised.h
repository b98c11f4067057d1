// SPDX-License-Identifier: MPL-2.0
// The agent's side of a task with a supervisor: started through the executor, or found again by its control
// directory. Used by all drivers that run processes.
//
// To find a task again, the agent tries to lock the lock file. If the lock is held, the supervisor lives, and
// the agent connects to its control socket, with retries until the socket exists. Otherwise the exit file
// says how the task ended. Without that file the task is lost: its remaining processes are killed through the
// control group, and then TaskLost is reported.
#pragma once

#include <memory>
#include <optional>

#include "agent/client/driver.h"
#include "agent/client/drivers/launcher.h"
#include "agent/client/executor/wire.h"
#include "net/uv/stream.h"
#include "net/uv/timer.h"
#include "net/uv/unix_socket.h"

namespace agent::client {

class Supervised final : public RunningTask {
 public:
  // Starts a task. `launch` must be complete.
  static std::unique_ptr<Supervised> start(net::uv::Loop& loop, Launcher& launcher, core::client::TaskId id,
                                           Launch launch, Tell tell);
  // Finds a running task. `handle`: from an earlier TaskStarted, or empty.
  static std::unique_ptr<Supervised> attach(net::uv::Loop& loop, core::client::TaskId id, std::uint64_t run,
                                            std::string control_dir, std::string cgroup,
                                            const core::json::Raw& handle, Tell tell);

  // Commands in the task run as this user, whichever its process has now: a set-user-id program such as sudo
  // is root while it asks for a password.
  void run_commands_as(std::optional<Identity> user) { user_ = std::move(user); }
  void refuse_commands(core::Error why) { user_ = std::move(why); }

  void kill(int signal, core::Duration grace) override;
  core::Status signal(int signal) override;
  void stop_with(const StopRules& rules) override;
  void confine(const std::string& cores) override;
  ReadUse use() const override;
  std::string control_group() const override;
  core::Result<std::unique_ptr<CommandRun>> run_inside(const InsideCommand& command,
                                                       std::function<void(CommandEnd)> done) override;
  core::Result<std::unique_ptr<CommandSession>> open_inside(const InsideCommand& command, bool terminal,
                                                            SessionOutlets outlets) override;

 private:
  Supervised(net::uv::Loop& loop, core::client::TaskId id, std::uint64_t run, std::string control_dir,
             std::string cgroup, Tell tell);

  void begin(Launcher& launcher);
  core::Result<net::uv::Pipe> launch_supervisor(Launcher& launcher);
  void look_for(bool was_started);
  void connect();
  void talk(net::uv::Stream stream);
  void on_bytes(core::ByteView bytes);
  void on_message(const Message& message);
  void on_silence();
  void clear_away(core::client::Input last);
  bool tell_recorded_end();
  void say(core::client::Input input);
  void later(std::function<void()> fn);
  std::string control_path(const char* name) const { return control_dir_ + "/" + name; }

  net::uv::Loop& loop_;
  core::client::TaskId id_;
  std::uint64_t run_ = 0;
  std::string control_dir_, cgroup_;
  Tell tell_;
  bool starting_ = false;  // report TaskStarted, not TaskAttached
  bool running_ = false;   // the start was reported
  bool over_ = false;      // the end was reported
  std::int32_t pid_ = 0;
  core::Result<std::optional<Identity>> user_ = std::optional<Identity>();
  std::optional<Ending> ending_;  // that the supervisor has; unknown for one that was found again
  core::Bytes unread_;
  std::vector<core::Bytes> unsent_;  // messages sent once there is a connection
  std::unique_ptr<net::uv::Deferred> deferred_;
  std::optional<net::uv::Timer> retry_;
  int clearings_ = 0, lock_tries_ = 0;
  std::optional<net::uv::UnixConnect> connect_;
  net::uv::Descriptor directory_{-1};
  std::optional<net::uv::Stream> stream_;
};

Ending ending_of(const StopRules& rules);

// The handle describes the process for users only; the task is found by its control directory.
core::json::Raw handle_of(const Begun& begun);

}  // namespace agent::client
