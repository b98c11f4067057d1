// SPDX-License-Identifier: MPL-2.0
#include "cli/features/machines/launcher.h"

#include <fcntl.h>
#include <unistd.h>

#include <array>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <utility>

#include "agent/run.h"
#include "cli/common/job_file.h"
#include "cli/common/progress.h"
#include "cli/contexts.h"
#include "core/base/text/ascii.h"
#include "core/base/text/integer.h"
#include "net/uv/processes/child.h"

namespace cli::enroll {
namespace {

constexpr int kLogPipeBytes = 1 << 20;
constexpr core::Duration kChildPoll = std::chrono::milliseconds(100);
constexpr core::Duration kAgentEndPoll = std::chrono::milliseconds(50);
constexpr int kAgentEndPolls = 1200;
constexpr std::size_t kLastLines = 8;
constexpr std::string_view kOwnUnitMark = "# Written by `nomad cluster`.\n";
constexpr const char* kUnitPath = "/etc/systemd/system/nomad.service";
constexpr const char* kTasksUnitPath = "/etc/systemd/system/nomad-tasks.service";
constexpr const char* kHandoverUnitPath = "/etc/systemd/system/nomad-handover.service";
constexpr const char* kScopesPath = "/etc/systemd/system/libpod-.scope.d/nomad.conf";
constexpr const char* kScopesText = "[Unit]\nBefore=nomad-tasks.service\n";  // see podman-scopes.conf
constexpr const char* kDropInPath = "/etc/systemd/system/nomad.service.d/cluster.conf";

volatile std::sig_atomic_t caught_signal = 0;
volatile std::sig_atomic_t trial_seconds = 0, trial_is_new = 0;  // see agent::kLauncherVariable

std::string own_program() {
  std::error_code ignored;
  return std::filesystem::read_symlink("/proc/self/exe", ignored);
}

// Starts a process in its own process group, so that signals from the terminal reach it only through this
// process.
core::Result<net::uv::Child> start_apart(const std::vector<std::string>& command) {
  using net::uv::Child;
  return Child::start(
      {command, {}, {Child::kNull, Child::kOutput, Child::kOutput}, Child::Own::group, SIGTERM});
}

core::Result<std::string> run_program(const std::vector<std::string>& command) {
  TRY(auto child, start_apart(command));
  TRY(const auto output, child.read_all());
  std::string reported(core::ascii::trim(output));
  if (child.wait().ok()) return reported;
  return core::Error{core::Errc::io, command[0] + " " + command[1] + ": " + reported};
}

core::Status write_drop_in(const char* path, const std::string& text) {
  std::error_code ignored;
  std::filesystem::create_directories(std::filesystem::path(path).parent_path(), ignored);
  return write_whole(path, std::string(kOwnUnitMark) + text, 0644);
}

class Foreground final : public Launcher {
 public:
  Foreground(const Call& call, std::string configuration)
      : call_(call), configuration_(std::move(configuration)) {}
  ~Foreground() override { agent_.let_run(); }  // it gets SIGTERM when this process ends

  core::Status check() override { return core::ok_status(); }
  core::Status start() override {
    ::setenv(agent::kLauncherVariable, std::to_string(::getpid()).c_str(), 1);
    struct sigaction action {};
    action.sa_sigaction = [](int, siginfo_t* info, void*) {
      trial_seconds = info->si_value.sival_int;
      trial_is_new = 1;
    };
    action.sa_flags = SA_RESTART | SA_SIGINFO;
    ::sigaction(agent::kTrialSignal, &action, nullptr);
    TRY(agent_, start_apart({program_, "agent", "-config", configuration_}));
    ::fcntl(agent_.output(), F_SETPIPE_SZ, kLogPipeBytes);
    return core::ok_status();
  }
  bool runs() override { return agent_.runs(); }
  std::string log_tail() override {
    const auto log = new_log({});
    const auto lines = core::ascii::fields(log, "\n");
    std::string out;
    for (const auto line : std::span(lines).last(std::min(kLastLines, lines.size())))
      out.append(line).append("\n");
    return out;
  }
  void undo() override {
    agent_.signal(SIGKILL);
    agent_.wait();
  }
  core::Status keep() override { return core::ok_status(); }
  int follow() override {
    new_log({});  // the log of the start would push the instructions off the screen
    for (;;) {
      const int code = await_end();
      if (is_stopping_ || std::exchange(trial_seconds, 0) == 0 || !start().ok()) return code;
    }
  }

 private:
  int await_end() {
    for (bool more = true; more;) {
      more = agent_.runs();
      if (const int number = caught_signal; number != 0) {
        caught_signal = 0;
        is_stopping_ = is_stopping_ || number != SIGHUP;
        agent_.signal(number);
      }
      if (std::exchange(trial_is_new, 0) != 0)
        trial_ends_ = std::chrono::steady_clock::now() + std::chrono::seconds(trial_seconds);
      if (more && trial_seconds != 0 && std::chrono::steady_clock::now() > trial_ends_)
        agent_.signal(SIGKILL);
      call_.context.ui.raw_err(new_log(more ? kChildPoll : core::Duration()));
    }
    const auto exit = agent_.wait();
    return exit.signal != 0 ? 1 : static_cast<int>(exit.status);
  }

  // Reads the agent's new output. Waits up to `patience` for the first byte.
  std::string new_log(core::Duration patience) {
    std::string out;
    for (auto piece = agent_.read(patience); piece.ok() && !piece->empty();
         piece = agent_.read(core::Duration()))
      out += *piece;
    return out;
  }

  const Call& call_;
  std::string configuration_;
  std::string program_ = own_program();  // an upgrade replaces the file
  net::uv::Child agent_;
  bool is_stopping_ = false;
  std::chrono::steady_clock::time_point trial_ends_;
};

class Service final : public Launcher {
 public:
  explicit Service(std::string configuration) : configuration_(std::move(configuration)) {}

  core::Status check() override {
    if (::access("/run/systemd/system", F_OK) != 0)
      return core::invalid(
          "This machine does not run systemd. Add -foreground, and run that command from the machine's "
          "service manager.");
    if (::geteuid() != 0)
      return core::invalid("Installing the systemd service needs root: use sudo, or -foreground with -dir.");
    if ((own_program() + configuration_).find_first_of(" \t\n\"'\\%$;") != std::string::npos)
      return core::invalid("The systemd service needs paths without spaces and quotes: " + own_program() +
                           ", " + configuration_);
    if (runs()) return core::invalid("The service nomad runs already. Stop it first: systemctl stop nomad");
    return core::ok_status();
  }
  core::Status start() override {
    const auto command = own_program() + " agent -config " + configuration_;
    TRY(const auto unit, run_program({"systemctl", "show", "-p", "LoadState", "-p", "ExecStart", "nomad"}));
    if (unit.find("LoadState=not-found") != std::string::npos) {
      TRY(write_whole(kUnitPath, std::string(kOwnUnitMark) + unit_text(command), 0644));
      TRY(write_whole(kTasksUnitPath, std::string(kOwnUnitMark).append(agent::packaged_tasks_unit()), 0644));
      TRY(write_whole(kHandoverUnitPath, std::string(kOwnUnitMark).append(agent::packaged_handover_unit()),
                      0644));
      TRY(write_drop_in(kScopesPath, kScopesText));
    } else if (unit.find("argv[]=" + command + " ;") == std::string::npos) {
      TRY(write_drop_in(kDropInPath, "[Service]\nExecStart=\nExecStart=" + command + "\n"));
    }
    TRY(run_program({"systemctl", "daemon-reload"}));
    TRY(run_program({"systemctl", "start", "nomad"}));
    return core::ok_status();
  }
  bool runs() override { return run_program({"systemctl", "is-active", "nomad"}).ok(); }
  std::string log_tail() override {
    const auto log =
        run_program({"journalctl", "-u", "nomad", "-o", "cat", "-n", std::to_string(2 * kLastLines)});
    return log.ok() ? *log : "";
  }
  void undo() override {
    (void)run_program({"systemctl", "disable", "--now", "nomad"});
    (void)run_program({"systemctl", "stop", "nomad-tasks", "nomad-handover"});
    (void)run_program({"systemctl", "reset-failed", "nomad"});
    for (const char* path : {kUnitPath, kTasksUnitPath, kHandoverUnitPath, kScopesPath, kDropInPath})
      if (const auto text = read_file(path); text.ok() && text->starts_with(kOwnUnitMark)) ::unlink(path);
    for (const char* path : {kScopesPath, kDropInPath})
      ::rmdir(std::filesystem::path(path).parent_path().c_str());
    (void)run_program({"systemctl", "daemon-reload"});
  }
  core::Status keep() override {
    TRY(run_program({"systemctl", "enable", "nomad"}));
    return core::ok_status();
  }
  int follow() override { return 0; }

 private:
  // The package's systemd unit, without the lines about files that only the package has.
  static std::string unit_text(const std::string& command) {
    std::string out;
    for (const auto line : core::ascii::split(agent::packaged_unit(), '\n')) {
      if (line.starts_with("ExecStart=")) out += "ExecStart=" + command + "\n";
      if (line.find('@') == line.npos && !line.starts_with('#')) out.append(line).append("\n");
    }
    return out;
  }

  std::string configuration_;
};

// Paths are resolved as the process sees them, since it may have other mounts or another directory.
bool is_agent_of(const std::filesystem::path& process, const std::string& configuration) {
  std::ifstream file(process / "cmdline");
  std::vector<std::string> words;
  for (std::string word; std::getline(file, word, '\0');) words.push_back(std::move(word));
  if (words.size() < 3 || words[1] != "agent") return false;
  for (std::size_t i = 2; i < words.size(); ++i) {
    const auto equals = words[i].find('=');
    if (const auto flag = words[i].substr(0, equals); flag != "-config" && flag != "--config") continue;
    const auto path = equals != std::string::npos ? words[i].substr(equals + 1)
                      : i + 1 < words.size()      ? words[i + 1]
                                                  : "";
    const auto seen = process.string() + (path.starts_with('/') ? "/root" : "/cwd/") + path;
    std::error_code ignored;
    for (const auto& ours : {configuration, configuration + "/cluster.hcl"})
      if (std::filesystem::equivalent(seen, ours, ignored)) return true;
  }
  return false;
}

std::vector<pid_t> agents_of(const std::string& configuration) {
  std::vector<pid_t> out;
  std::error_code failed;
  for (std::filesystem::directory_iterator at("/proc", failed), end; !failed && at != end;
       at.increment(failed))
    if (const auto pid = core::parse_integer<pid_t>(at->path().filename().string());
        pid && is_agent_of(*at, configuration))
      out.push_back(*pid);
  return out;
}

bool is_service_of(const std::string& configuration) {
  if (::access("/run/systemd/system", F_OK) != 0) return false;
  const auto unit = run_program({"systemctl", "show", "-p", "ExecStart", "nomad"});
  return unit.ok() && unit->find(" agent -config " + configuration + " ;") != std::string::npos;
}

}  // namespace

bool agent_runs(const std::string& configuration) { return !agents_of(configuration).empty(); }

core::Status stop_agent(const std::string& configuration, bool for_good) {
  if (is_service_of(configuration)) {
    TRY(run_program({"systemctl", "stop", "nomad"}));
    if (for_good) Service(configuration).undo();
  }
  for (const auto pid : agents_of(configuration))
    if (::kill(pid, SIGTERM) != 0 && errno != ESRCH)
      return core::Error{core::Errc::permission, "Cannot stop the agent, process " + std::to_string(pid) +
                                                     ": " + std::strerror(errno)};
  return poll_progress(kAgentEndPoll, [&, polls = 0]() mutable -> core::Result<bool> {
    const auto left = agents_of(configuration);
    if (left.empty() || ++polls < kAgentEndPolls) return left.empty();
    return core::Error{core::Errc::timeout,
                       "The agent, process " + std::to_string(left.front()) + ", does not stop"};
  });
}

std::unique_ptr<Launcher> make_launcher(const Call& call, const std::string& configuration) {
  if (call.has("foreground")) return std::make_unique<Foreground>(call, configuration);
  return std::make_unique<Service>(configuration);
}

void catch_signals() {
  struct sigaction action {};
  action.sa_handler = [](int number) { caught_signal = number; };
  action.sa_flags = SA_RESTART;
  for (const int number : {SIGINT, SIGTERM, SIGHUP}) ::sigaction(number, &action, nullptr);
}

bool interrupted() { return caught_signal != 0; }

bool drop_interrupt() {
  if (caught_signal != SIGINT) return false;
  caught_signal = 0;
  return true;
}

}  // namespace cli::enroll
