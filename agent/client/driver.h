// SPDX-License-Identifier: MPL-2.0
// The interface of task drivers. A driver reports whether this node can run its tasks, starts them, and finds
// tasks that an earlier agent started. Destroying a RunningTask does not stop the task.
//
// Results are reported as inputs of core::client, through a Tell. It is never called before the call that
// causes the result has returned, nor after the RunningTask is destroyed.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "agent/client/paths/beneath.h"
#include "core/base/bytes.h"
#include "core/client/conditions/task_watch.h"
#include "core/client/env/env.h"
#include "core/client/io.h"
#include "core/client/network/task_address.h"
#include "core/container/exec_changes.h"
#include "core/model/image/content.h"
#include "core/model/node/node.h"
#include "core/oci/healthcheck.h"

namespace net::uv {
class Worker;
}

namespace agent::client {

namespace images {
class Supply;
}

// Absolute paths on the host. Tasks can replace all but `control`, so these are opened through place().
struct TaskDirs {
  std::string shared;  // alloc/, shared by all tasks of the group
  std::string task;
  std::string local, secrets;
  std::string logs;
  std::string control;  // for the agent only; the task cannot reach it

  // The allocation's directory, which contains the others.
  std::string alloc() const { return task.substr(0, task.rfind('/')); }
  // REQUIRES: `path` begins with alloc().
  paths::Place place(const std::string& path) const { return paths::place_below(alloc(), path); }
};

// A directory of the host that is mounted in the task.
struct TaskVolume {
  std::string from, to;  // path on the host, path in the task
  bool read_only = false;
  std::string propagation = "private";
  std::string trusted = {};  // the beginning of `from` that no task can change; empty: all of it
  bool populate = false;     // see VolumeMount

  paths::Place place() const { return paths::place_below(trusted.empty() ? from : trusted, from); }
};

// The task's network settings.
struct TaskNetwork {
  std::string name_space;                 // file of the group's network namespace; empty: the node's network
  std::string hostname;                   // empty: none was requested
  core::model::Dns dns;                   // empty: the node's settings
  std::string ip;                         // the group's address in its namespace
  std::string resolver_file, hosts_file;  // replacements for files in /etc; empty: unchanged
  std::string interface = {}, ipv6 = {};  // in the group's namespace
  std::string gateway = {};               // the node's address, as seen from there
  std::string remapped_root = {};         // "UID.GID" of root in containers, if the engine has userns-remap
  // The servers for a bridge that names none, if the agent answers its tasks (networks/task_dns.h).
  std::vector<std::string> cluster_dns = {};
};

// A setup step that is running. Destroying the object cancels it.
class SetupStep {
 public:
  virtual ~SetupStep() = default;
};

// How a task is stopped. An update in place can change this while the task runs.
struct StopRules {
  std::string signal = {};      // its kill_signal; empty: the image's or the driver's
  core::Duration timeout = {};  // its kill_timeout, as the node limits it
  friend bool operator==(const StopRules&, const StopRules&) = default;
};

struct TaskSpec {
  core::client::TaskId id;
  std::uint64_t run = 0;
  core::model::AllocPtr alloc;              // owns the object that `task` points to
  const core::model::Task* task = nullptr;  // never null
  core::model::Resources resources;
  core::client::TaskEnv env;
  TaskDirs dirs;
  bool own_root = false;  // see Driver::has_own_root(): the task sees /alloc, /local and /secrets
  std::vector<TaskVolume> volumes = {};
  TaskNetwork network = {};
  std::string cores = {};  // cores that the task may use, "0-3"; empty: all
  StopRules stop = {};     // in place of those of `task`
  // The task does not start: what it needs is fetched, while the allocation's older version still runs.
  bool prefetching = false;
  std::string previous_control = {};  // of the task that it replaces, if that was on this node
  // The lease that the task has at the time of the call.
  std::function<std::optional<core::client::Lease>()> current_lease = [] {
    return std::optional<core::client::Lease>();
  };
  // For a driver whose start takes long: call this before the last step. See LaunchGate::await().
  std::function<std::unique_ptr<SetupStep>(std::function<void()> go)> await_launch =
      [](const std::function<void()>&) { return std::unique_ptr<SetupStep>(); };
  images::Supply* image_supply = nullptr;             // of pushed images and registry logins; may be null
  std::map<std::string, paths::Place> seedable = {};  // the volumes that attachments may seed, by label
};

// Whether a text of a task, with `replaced` as its value, would be the same for another allocation.
inline bool is_known_beforehand(std::string_view written, std::string_view replaced) {
  const auto has = [&](const char* part) { return written.find(part) != written.npos; };
  return replaced.find("${") == replaced.npos && !has("ALLOC_ID") && !has("NOMAD_ADDR") && !has("_PORT");
}

// Resource use of a task, as totals. The caller computes rates.
struct TaskUse {
  std::uint64_t cpu_user_ns = 0, cpu_system_ns = 0;
  std::uint64_t throttled_periods = 0, throttled_ns = 0;
  std::uint64_t rss_bytes = 0, cache_bytes = 0, swap_bytes = 0;
  std::uint64_t memory_bytes = 0, memory_max_bytes = 0, kernel_bytes = 0, kernel_max_bytes = 0;
  bool by_cgroup = false;                      // all values above are set; otherwise only rss and cpu times
  std::map<std::int32_t, std::uint64_t> pids;  // process id -> resident bytes
  std::uint64_t oom_kills = 0;                 // known only from a control group
  std::optional<core::client::StoppedProcess> stopped = {};
};

using core::client::TaskAddress;

// Reads files in /proc and control groups, so call it on a worker and not on the loop. Returns an error if
// the task has ended.
using ReadUse = std::function<core::Result<TaskUse>()>;

// A command that runs inside a task, with its files, user and limits. Destroying the CommandRun ends the
// command.
struct InsideCommand {
  std::vector<std::string> words;
  std::map<std::string, std::string> env;
  core::Duration timeout{};
  bool from_image = false;  // the image's HEALTHCHECK instead of `words`; only for containers
  core::container::ExecChanges changes = {};  // likewise
};
struct CommandEnd {
  std::int64_t exit_code = 0;  // or 128 plus the signal that ended it
  bool timed_out = false;
  std::string output;  // only the beginning
};
class CommandRun {
 public:
  virtual ~CommandRun() = default;
};

// The same for an interactive session. No function is called before the call that starts the session has
// returned.
struct SessionOutlets {
  // Null asks for a detached command, which only containers run: it has neither input nor output, the session
  // ends with 0 once it has started, and it outlives the session and the agent.
  std::function<void(bool is_stderr, core::ByteView bytes)> output;  // valid only during the call
  std::function<void(core::Result<std::int64_t> exit_code)>
      ended;                          // called once, after all output; only this one may destroy the session
  std::function<void()> input_taken;  // called after input() returned false
};
class CommandSession {
 public:
  virtual ~CommandSession() = default;
  // Returns false if the command reads slowly; continue after input_taken.
  virtual bool input(core::Bytes bytes) = 0;
  virtual void end_input() = 0;
  // Sets the size of the terminal, if there is one.
  virtual void resize(std::uint16_t rows, std::uint16_t columns) = 0;
  // Stops reading output for a while. A command that writes much will block.
  virtual void pause() = 0;
  virtual void resume() = 0;
};

class RunningTask {
 public:
  virtual ~RunningTask() = default;
  // Sends `signal`, and SIGKILL after `grace`. TaskExited follows.
  virtual void kill(int signal, core::Duration grace) = 0;
  virtual core::Status signal(int signal) = 0;
  // The task need not start any more. A driver whose start takes long should soon report TaskStartFailed;
  // others may ignore this.
  virtual void give_up_start() {}
  // The task has a lease, and no process holds it. A driver without supervisors starts one.
  virtual void guard_lease() {}
  // Replaces TaskSpec::stop, also for a shutdown and the end of a lease. Cheap if nothing has changed.
  virtual void stop_with(const StopRules&) {}
  // Restricts the task to these processor cores.
  virtual void confine(const std::string& /*cores*/) {}
  // Null if the task is not running.
  virtual ReadUse use() const = 0;
  // The path of the control group that has the task's processes and no others; empty if there is none.
  virtual std::string control_group() const { return {}; }
  // The HEALTHCHECK of a running container's image.
  virtual core::oci::Healthcheck healthcheck() const { return {}; }
  // Empty: the node's address.
  virtual std::optional<TaskAddress> address() const { return std::nullopt; }
  // Errc::unsupported if the driver cannot run commands.
  virtual core::Result<std::unique_ptr<CommandRun>> run_inside(const InsideCommand&,
                                                               std::function<void(CommandEnd)> /*done*/) {
    return core::Error{core::Errc::unsupported, kNoCommands};
  }
  // Ignores `command.timeout`. With `terminal`, all output is reported as stdout.
  virtual core::Result<std::unique_ptr<CommandSession>> open_inside(const InsideCommand&, bool /*terminal*/,
                                                                    SessionOutlets) {
    return core::Error{core::Errc::unsupported, kNoCommands};
  }

 private:
  static constexpr const char* kNoCommands = "the task's driver does not support exec";
};

struct SetupFailure {
  core::Error error;
  bool recoverable = false;                          // a retry may succeed
  std::optional<core::model::TaskEvent> event = {};  // shown to the user; unset: a driver failure
};
struct SetupOutlets {
  std::function<void(std::string type, std::string text)>
      tell;                                               // reports progress to the user, as a task event
  std::function<void(std::optional<SetupFailure>)> done;  // called once, last; never before MakeStep returns
};
// An image that a driver finds or pulls without a task.
struct ImageQuery {
  std::string image;
  bool refresh = false;  // ask the registry even if the node has the image
  core::model::RegistryLogin login = {};
};
// Neither is called before the call that gets them has returned.
struct LookupOutlets {
  std::function<void(const std::string&)> progress;
  std::function<void(const core::Result<core::model::ImageFacts>&)> done;
};

using Tell = std::function<void(core::client::Input)>;

class Driver {
 public:
  virtual ~Driver() = default;
  virtual std::string_view name() const = 0;
  // The driver's attributes and health for the node. May block.
  virtual core::model::DriverInfo fingerprint() = 0;
  // Starts the slow part of the fingerprint, such as `java -version`, on the worker, and calls `done` when
  // fingerprint() knows its result. Returns false if the driver has no such part. Called once.
  virtual bool probe(net::uv::Worker&, const std::function<void()>& /*done*/) { return false; }
  // Tasks see /alloc, /local and /secrets instead of paths on the host.
  virtual bool has_own_root() const = 0;
  // Tasks run from an image and get none of the agent's environment variables.
  virtual bool has_own_image() const { return false; }
  // Called once when the node exists, before the loop runs. A driver whose fingerprint may change calls
  // `changed` then.
  virtual void begin(const core::NodeId&, std::function<void()> /*changed*/) {}
  // Fetches the task's image. Null if there is nothing to fetch.
  virtual std::unique_ptr<SetupStep> prefetch(TaskSpec, SetupOutlets) { return nullptr; }
  // Finds or pulls an image, without a task.
  virtual core::Result<std::unique_ptr<SetupStep>> look_up(const std::string& /*ns*/, const ImageQuery&,
                                                           LookupOutlets) {
    return core::Error{core::Errc::unsupported, "the driver runs no images"};
  }
  // Reports TaskStarted and later TaskExited, or TaskStartFailed.
  virtual std::unique_ptr<RunningTask> start(TaskSpec spec, Tell tell) = 0;
  // Reports TaskAttached and later TaskExited, or one of TaskExited, TaskNeverStarted and TaskLost.
  virtual std::unique_ptr<RunningTask> attach(TaskSpec spec, const core::json::Raw& handle, Tell tell) = 0;
};

}  // namespace agent::client
