// SPDX-License-Identifier: MPL-2.0
// The protocol between an agent and a task's supervisor over a Unix socket, and the files that the supervisor
// leaves for a later agent. After an upgrade, a new agent talks to supervisors of the previous version. So
// every message starts with a version, and the files are text.
//
// A message is a u32 length and then that many bytes: u8 version, u8 kind, body.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "core/base/bytes.h"
#include "core/base/result.h"
#include "core/oci/runtime_config.h"

namespace agent::client {

// Files in a task's control directory, which only the agent's user can enter.
inline constexpr const char* kControlSocket = "control";
inline constexpr const char* kLockFile = "lock";    // locked while the supervisor lives
inline constexpr const char* kBegunFile = "begun";  // written before the task's first instruction
inline constexpr const char* kExitFile = "exit";    // written durably before the end is reported
inline constexpr const char* kStopFile = "stop";    // an Ending that replaces that of the Launch

struct Identity {  // if absent, the agent's own user
  std::uint32_t uid = 0;
  std::uint32_t gid = 0;
  std::vector<std::uint32_t> groups;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("uid", &Identity::uid);
    visit("gid", &Identity::gid);
    visit("groups", &Identity::groups);
  }
};

struct Bind {
  std::string from;  // on the host
  std::string to;    // inside the task's root, "/bin"
  bool read_only = true;
  // `from` must exist and have no link in it (paths::exact_path). Otherwise it is a path of the system: a
  // link is created again, and what does not exist is skipped.
  bool exact = false;
  bool devices = true;  // device files in it can be opened
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("from", &Bind::from);
    visit("to", &Bind::to);
    visit("read_only", &Bind::read_only);
    visit("exact", &Bind::exact);
    visit("devices", &Bind::devices);
  }
};

// An isolated task has its own root directory, PID namespace and mounts.
struct Isolation {
  std::string root;  // directory on the host, without links
  std::vector<Bind> binds;
  bool private_pids = true;
  bool private_ipc = true;
  std::uint64_t capabilities = 0;  // the most that the task can ever have
  std::uint64_t ambient = 0;       // those of them that a user other than root has
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("root", &Isolation::root);
    visit("binds", &Isolation::binds);
    visit("private_pids", &Isolation::private_pids);
    visit("private_ipc", &Isolation::private_ipc);
    visit("capabilities", &Isolation::capabilities);
    visit("ambient", &Isolation::ambient);
  }
};

struct CgroupLimits {
  std::uint64_t cpu_shares = 0;         // 0: none of these limits are set
  std::uint64_t memory_bytes = 0;       // the task is killed above this
  std::uint64_t memory_soft_bytes = 0;  // memory above this is reclaimed first; 0: none
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("cpu_shares", &CgroupLimits::cpu_shares);
    visit("memory_bytes", &CgroupLimits::memory_bytes);
    visit("memory_soft_bytes", &CgroupLimits::memory_soft_bytes);
  }
};

// A volume that gets the image's files at `target` if it is empty.
struct VolumeSeed {
  std::string directory, target;
  bool shared = false;  // other containers may use it
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("directory", &VolumeSeed::directory);
    visit("target", &VolumeSeed::target);
    visit("shared", &VolumeSeed::shared);
  }
};

// A task that an OCI runtime starts; see container.h. The runtime makes its control group.
struct ContainerLaunch {
  std::string runtime, states;  // the program, and its directory for all containers
  std::string id;
  std::string bundle;   // an empty directory in memory, since the environment is written there
  std::string scratch;  // a directory for what the container writes
  std::vector<VolumeSeed> volumes;
  std::vector<std::string> layers;  // from the bottom
  core::oci::RuntimeConfig config;
  std::string filter_cache;  // where to keep the seccomp filter that crun compiles; empty: nowhere
  bool terminal = false, open_input = false;
  bool keeps_scratch = false;  // for later runs; otherwise it is empty
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("runtime", &ContainerLaunch::runtime);
    visit("states", &ContainerLaunch::states);
    visit("id", &ContainerLaunch::id);
    visit("bundle", &ContainerLaunch::bundle);
    visit("scratch", &ContainerLaunch::scratch);
    visit("volumes", &ContainerLaunch::volumes);
    visit("layers", &ContainerLaunch::layers);
    visit("config", &ContainerLaunch::config);
    visit("filter_cache", &ContainerLaunch::filter_cache);
    visit("terminal", &ContainerLaunch::terminal);
    visit("open_input", &ContainerLaunch::open_input);
    visit("keeps_scratch", &ContainerLaunch::keeps_scratch);
  }
};

// How a supervisor ends its task without an agent.
struct Ending {
  std::int32_t kill_signal = 0;       // for the end of a lease
  std::int32_t shutdown_signal = 15;  // for a shutdown of the machine
  std::int64_t shutdown_grace_ms = 5000;
  friend bool operator==(const Ending&, const Ending&) = default;
};

// Everything that a supervisor needs. It is sent once over the socket and never written to disk or a command
// line, because the environment may contain secrets.
struct Launch {
  std::uint64_t run = 0;
  std::string control_dir;
  std::string command;            // see find_command()
  std::vector<std::string> args;  // without argv[0]
  std::vector<std::string> env;   // "KEY=value"
  std::string alloc_dir;          // on the host; contains logs_dir, and task_dir unless isolated
  std::string task_dir;           // where commands are searched; "/" if isolated
  std::string work_dir;           // empty: task_dir
  std::string logs_dir;
  std::string log_name;              // files are named <log_name>.stdout.0 ...
  std::uint32_t log_files_max = 10;  // 0: the task's output is discarded
  std::uint64_t log_file_bytes_max = 10 << 20;
  std::optional<Identity> user;
  std::optional<Isolation> isolation;
  std::string cgroup;  // name below "nomad/"; empty: none
  std::optional<CgroupLimits> limits;
  std::string network;             // file of a network namespace to join; empty: the supervisor's
  std::string hostname;            // empty: the node's
  std::string cores;               // cores that the task may use, "0-3"; empty: all
  std::int32_t oom_score_adj = 0;  // 0 to 1000: the higher, the sooner the kernel kills the task for memory
  std::optional<ContainerLaunch> container = {};  // instead of command, user, isolation, limits and network
  std::int32_t kill_signal = 0;                   // for the end of a lease
  std::int32_t shutdown_signal = 15;              // for a shutdown of the machine
  std::int64_t shutdown_grace_ms = 5000;
  std::uint64_t lease_ends_ns = 0, lease_grace_ns = 0;  // as in a LeaseNote

  Ending ending() const { return {kill_signal, shutdown_signal, shutdown_grace_ms}; }
  void end_with(const Ending& ending) {
    kill_signal = ending.kill_signal;
    shutdown_signal = ending.shutdown_signal;
    shutdown_grace_ms = ending.shutdown_grace_ms;
  }
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("run", &Launch::run);
    visit("control_dir", &Launch::control_dir);
    visit("command", &Launch::command);
    visit("args", &Launch::args);
    visit("env", &Launch::env);
    visit("task_dir", &Launch::task_dir);
    visit("logs_dir", &Launch::logs_dir);
    visit("log_name", &Launch::log_name);
    visit("log_files_max", &Launch::log_files_max);
    visit("log_file_bytes_max", &Launch::log_file_bytes_max);
    visit("user", &Launch::user);
    visit("isolation", &Launch::isolation);
    visit("cgroup", &Launch::cgroup);
    visit("limits", &Launch::limits);
    visit("network", &Launch::network);
    visit("hostname", &Launch::hostname);
    visit("cores", &Launch::cores);
    visit("work_dir", &Launch::work_dir);
    visit("oom_score_adj", &Launch::oom_score_adj);
    visit("alloc_dir", &Launch::alloc_dir);
    visit("container", &Launch::container);
    visit("kill_signal", &Launch::kill_signal);
    visit("lease_ends_ns", &Launch::lease_ends_ns);
    visit("lease_grace_ns", &Launch::lease_grace_ns);
    visit("shutdown_signal", &Launch::shutdown_signal);
    visit("shutdown_grace_ms", &Launch::shutdown_grace_ms);
  }
};

// ---- messages from the agent
struct Stop {  // sends `signal`, then SIGKILL after `grace_ms`
  std::int32_t signal = 0;
  std::uint32_t grace_ms = 0;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("signal", &Stop::signal);
    visit("grace_ms", &Stop::grace_ms);
  }
};
struct Deliver {
  std::int32_t signal = 0;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("signal", &Deliver::signal);
  }
};
// ---- messages from the supervisor
struct Begun {
  std::uint64_t run = 0;
  std::int32_t pid = 0;           // of the task, in the host's PID namespace
  std::uint64_t start_ticks = 0;  // since boot; together with the pid it identifies the process
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("run", &Begun::run);
    visit("pid", &Begun::pid);
    visit("start_ticks", &Begun::start_ticks);
  }
};
struct Refused {  // the task could not be started; nothing runs
  bool recoverable = false;
  std::string why;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("recoverable", &Refused::recoverable);
    visit("why", &Refused::why);
  }
};
struct Ended {
  std::uint64_t run = 0;
  std::int32_t exit_code = 0;
  std::int32_t signal = 0;
  bool oom_killed = false;
  bool interrupted = false;  // by a shutdown or the end of its lease; earlier releases do not send this
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("run", &Ended::run);
    visit("exit_code", &Ended::exit_code);
    visit("signal", &Ended::signal);
    visit("oom_killed", &Ended::oom_killed);
  }
};
using Message = std::variant<Launch, Stop, Deliver, Begun, Refused, Ended>;

inline constexpr std::size_t kMessageBytesMax = 8 << 20;  // arguments and environment may reach 2 MiB each

core::Bytes encode(const Message& message);
// Decodes one message without its length. Errc::corrupt if it is invalid.
core::Result<Message> decode_message(core::ByteView bytes);
// Removes the first complete message from `buffer`; returns nothing if there is none yet.
core::Result<std::optional<Message>> take_message(core::Bytes& buffer);

// The text of the files. `begun` includes the boot id, because process ids are reused after a reboot.
std::string begun_text(const Begun& begun, std::string_view boot_id);
core::Result<Begun> parse_begun(std::string_view text, std::string_view boot_id);
std::string ended_text(const Ended& ended);
core::Result<Ended> parse_ended(std::string_view text);
std::string ending_text(const Ending& ending);
core::Result<Ending> parse_ending(std::string_view text);

}  // namespace agent::client
