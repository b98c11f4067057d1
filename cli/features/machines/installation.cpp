// SPDX-License-Identifier: MPL-2.0
#include "cli/features/machines/installation.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <format>

#include "agent/run.h"
#include "cli/common/job_file.h"
#include "cli/common/progress.h"
#include "cli/contexts.h"
#include "cli/features/maintenance/permission.h"
#include "net/tls/certificates.h"

namespace cli::enroll {
namespace {

namespace fs = std::filesystem;

using core::server::StartWatch;

constexpr core::Duration kLockWithin = std::chrono::seconds(40),
                         kReadyPollInterval = std::chrono::milliseconds(25),
                         kCatchUpShownEvery = std::chrono::seconds(5);

bool is_there(const fs::path& path) { return ::access(path.c_str(), F_OK) == 0; }

std::vector<fs::path> entries_of(const fs::path& directory) {
  std::vector<fs::path> out;
  std::error_code failed;
  for (fs::directory_iterator at(directory, failed), end; !failed && at != end; at.increment(failed))
    out.push_back(*at);
  return out;
}

std::uint64_t bytes_below(const fs::path& directory) {
  std::uint64_t out = 0;
  std::error_code failed, gone;
  for (fs::recursive_directory_iterator at(directory, failed), end; !failed && at != end;
       at.increment(failed))
    if (const auto size = at->file_size(gone); !gone) out += size;
  return out;
}

core::Status make_directory(const fs::path& path, mode_t mode, std::vector<fs::path>& made) {
  if (is_there(path)) return core::ok_status();
  TRY(make_directory(path.parent_path(), 0755, made));
  if (::mkdir(path.c_str(), mode) != 0 || ::chmod(path.c_str(), mode) != 0)
    return core::Error{core::Errc::io, "Cannot create " + path.string() + ": " + std::strerror(errno) +
                                           (errno == EACCES ? ". Use sudo, or -dir." : "")};
  made.push_back(path);
  return core::ok_status();
}

// -1 if another process has the lock.
int lock_directory(const fs::path& path) {
  const int directory = ::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (directory < 0 || ::flock(directory, LOCK_EX | LOCK_NB) == 0) return directory;
  ::close(directory);
  return -1;
}

}  // namespace

std::pair<fs::path, fs::path> machine_directories(const Call& call) {
  if (!call.has("dir")) return {"/etc/nomad.d", "/var/lib/nomad"};
  std::error_code ignored;
  const auto directory = fs::absolute(call.text("dir"), ignored).lexically_normal();
  return {directory / "config", directory / "data"};  // separate, since the agent reads every .hcl file
}

Installation::Installation(const Call& call) : call_(call) {
  std::tie(settings_, data_) = machine_directories(call);
  launcher_ = make_launcher(call, settings_);
  lock_ = lock_directory(settings_);
  if (lock_ >= 0 && is_there(marker())) undo();
}

Installation::~Installation() {
  if (undoes_) undo();
  for (auto directory = made_.rbegin(); directory != made_.rend(); ++directory) ::rmdir(directory->c_str());
  if (lock_ >= 0) ::close(lock_);
}

// check_unused() has made sure that all of this is ours. Only the agent's state is removed with its contents:
// the directories of tasks may hold mounts of the host's data.
void Installation::undo() {
  launcher_->undo();
  (void)agent::remove_tunnels(data_ / "client");
  std::error_code ignored;
  for (const auto& path : {fs::path(configuration()), settings_ / kJoinFile, settings_ / "tls",
                           data_ / "server", data_ / "client"})
    fs::remove_all(path, ignored);
  for (const char* name : {"alloc", "host_volumes", "host_volume_plugins", "plugins", ""})
    ::rmdir((data_ / name).c_str());
  if (!is_there(settings_ / "nomad.hcl"))
    fs::rename(settings_ / "nomad.hcl.unused", settings_ / "nomad.hcl", ignored);
  fs::remove(marker(), ignored);
}

bool Installation::complete() const { return is_there(configuration()) && !is_there(marker()); }

core::Result<std::string> Installation::authority() const {
  return net::tls::read_pem(settings_ / "tls/ca.pem");
}

core::Result<int> Installation::resume() {
  call_.say("This machine is set up already, in " + configuration() + ".");
  if (lock_ < 0 || launcher_->runs()) return give_permissions(), 0;
  TRY(launcher_->check());
  catch_signals();
  if (const auto started = launcher_->start(); !started.ok()) return with_log(started.error().detail);
  TRY(launcher_->keep());
  call_.say("Its agent was stopped, and has been started.");
  return follow();
}

int Installation::follow() {
  give_permissions();
  return launcher_->follow();
}

void Installation::give_permissions() const {
  if (!call_.has("allow-maintenance")) return;
  const auto state = data_ / (is_there(data_ / "client") ? "client" : "server");
  if (maintenance::is_allowed_in(state)) return;
  if (const auto given = maintenance::change_permission(call_, state, true); !given.ok())
    call_.err("Warning: " + given.error().detail);
}

core::Status Installation::check_unused() const {
  for (const auto& path : {data_ / "server", data_ / "client", settings_ / "tls"})
    if (is_there(path))
      return core::invalid(path.string() +
                           " belongs to an earlier agent. Move it away, or choose another place with -dir.");
  for (const auto& path : entries_of(settings_)) {
    if (path.extension() != ".hcl" && path.extension() != ".json") continue;
    const auto text = read_file(path);
    if (path.filename() != "nomad.hcl" || !text.ok() || *text != agent::packaged_configuration())
      return core::invalid(path.string() +
                           " would be read together with the new configuration. Move it away, and put back "
                           "what you need afterwards.");
  }
  return core::ok_status();
}

core::Status Installation::begin() {
  TRY(launcher_->check());
  TRY(make_directory(settings_, 0755, made_));
  if (lock_ < 0) lock_ = lock_directory(settings_);
  if (lock_ < 0)
    return core::Error{core::Errc::in_use, "Another command is setting up " + settings_.string()};
  TRY(check_unused());
  catch_signals();
  TRY(write_marker());
  TRY(make_directory(settings_ / "tls", 0755, made_));
  return make_directory(data_, 0711, made_);
}

core::Status Installation::write_configuration(const Machine& machine) const {
  return write_whole(configuration(), configuration_text(machine, data_, settings_ / "tls"), 0600);
}

core::Status Installation::write_keys(const Machine& machine) {
  TRY(write_whole(settings_ / "tls/ca.pem", machine.authority, 0644));
  TRY(write_whole(settings_ / "tls/agent-key.pem", machine.key, 0600));
  if (machine.server) {
    TRY(write_whole(settings_ / "tls/ca-key.pem", machine.server->authority_key, 0600));
    TRY(make_directory(data_ / "server", 0700, made_));
    TRY(write_whole(server_file("serf.keyring"), core::to_json(machine.server->gossip_keys), 0600));
  }
  return write_whole(settings_ / "tls/agent.pem", machine.certificate, 0644);
}

// `text` is empty, a server block, or the inside of the client block. A file may have each block once.
// Without a node pool, the one of the earlier ticket stays.
core::Status Installation::write_join_file(std::string text, const std::string& node_pool) const {
  constexpr std::string_view kPool = "  node_pool = ";
  auto client = text.starts_with("server") ? std::string() : std::exchange(text, "");
  const auto earlier = read_file(settings_ / kJoinFile);
  if (!node_pool.empty())
    client += std::string(kPool) + core::to_json(node_pool) + "\n";
  else if (const auto at = earlier.ok() ? earlier->find(kPool) : std::string::npos; at != std::string::npos)
    client += earlier->substr(at, earlier->find('\n', at) - at) + "\n";
  if (!client.empty()) text += "client {\n" + client + "}\n";
  if (text.empty()) return core::ok_status();
  return write_whole(settings_ / kJoinFile, "# Written by `nomad cluster join`.\n" + text, 0600);
}

core::Status Installation::check_restart() const {
  if (::access((settings_ / "tls").c_str(), W_OK) != 0)
    return core::invalid("Cannot write to " + (settings_ / "tls").string() + ": " + std::strerror(errno));
  return launcher_->runs() ? core::ok_status() : launcher_->check();
}

// If this is interrupted, the cluster still refuses the old certificate, so the next `cluster join` repeats
// it.
core::Result<bool> Installation::replace_identity(const Machine& machine, const std::string& node_pool,
                                                  const std::string& data_dir) {
  TRY(stop_agent(settings_, false));
  // Wait for the lock. A command that ran the agent in the foreground holds it, and exits with the agent.
  const auto end = call_.context.now() + kLockWithin;
  TRY(poll_progress(kReadyPollInterval, [&]() -> core::Result<bool> {
    if (lock_ < 0) lock_ = lock_directory(settings_);
    if (lock_ >= 0 || call_.context.now() < end) return lock_ >= 0;
    return core::Error{core::Errc::in_use, "Another command is setting up " + settings_.string()};
  }));
  catch_signals();
  data_ = data_dir;
  std::error_code failed;
  if (machine.server)
    for (const auto& path : entries_of(data_ / "server"))
      if (!failed && path.filename() != "secrets.keyring") fs::remove_all(path, failed);
  if (failed)
    return core::Error{core::Errc::io, "Cannot delete " + server_file("") + ": " + failed.message()};
  const auto servers = machine.server
                           ? "server {\n  server_join {\n    retry_join = " + core::to_json(machine.gossip) +
                                 "\n    retry_interval = \"2s\"\n  }\n}\n"
                           : "  servers = " + core::to_json(machine.rpc) + "\n";
  TRY(write_join_file(servers, node_pool));
  TRY(write_keys(machine));
  made_.clear();
  const std::string cause = "`nomad cluster leave` resets this machine for a new join.";
  if (machine.server) return start_joining_server(machine, cause);
  TRY(start(machine, cause));
  TRY(launcher_->keep());
  return true;
}

core::Status Installation::write(const Machine& machine) {
  std::error_code absent;
  fs::rename(settings_ / "nomad.hcl", settings_ / "nomad.hcl.unused", absent);
  TRY(write_keys(machine));
  TRY(write_configuration(machine));
  TRY(agent::check_configuration({configuration()}));
  return core::ok_status();
}

core::Error Installation::with_log(const std::string& text) {
  return {core::Errc::unavailable, text + "\n\nThe end of the agent's log:\n" + launcher_->log_tail()};
}

core::Status Installation::start(const Machine& machine, const std::string& cause) {
  if (const auto started = launcher_->start(); !started.ok())
    return with_log("The agent did not start: " + started.error().detail);
  StartWatch watch(call_.context.now());
  return await_ready(machine, cause, watch);
}

// The marker goes first: if this command is killed, the next one must not delete the state of a voter.
core::Result<bool> Installation::start_joining_server(const Machine& machine, const std::string& cause) {
  const bool is_new = undoes_;
  if (is_new) TRY(remove_marker());
  StartWatch watch(call_.context.now());
  auto ready = launcher_->start();
  if (!ready.ok()) ready = with_log("The agent did not start: " + ready.error().detail);
  if (const auto kept = ready.ok() ? launcher_->keep() : core::ok_status(); !kept.ok())
    call_.err("Warning: the agent will not start at the next boot: " + kept.error().detail);
  if (ready.ok()) ready = await_ready(machine, cause, watch);
  if (!ready.ok() && !watch.may_vote(call_.context.now())) {
    if (is_new) TRY(write_marker());
    return ready.error();
  }
  made_.clear();
  return ready.ok() ? core::Result<bool>(true) : leave_running(ready.error());
}

// In the foreground the agent ends with this command, so the command stays.
core::Result<bool> Installation::leave_running(const core::Error& why) {
  const bool runs = launcher_->runs();
  const auto text = std::format(
      "{}\nThis server may be a voter already, so {}. To take it out, run `nomad cluster remove` on another "
      "machine, and then `nomad cluster leave` here.",
      why.detail,
      runs ? "its agent keeps running" : "its files stay. Repeat this command to start its agent");
  if (!runs || !call_.has("foreground")) return core::Error{why.code, text};
  call_.err(text + (drop_interrupt() ? " Another Ctrl-C stops the agent." : ""));
  return false;
}

core::Status Installation::await_ready(const Machine& machine, const std::string& cause, StartWatch& watch) {
  TRY(const auto api, own_api(machine, ""));
  auto show_at = call_.context.now() + kCatchUpShownEvery;
  return poll_progress(kReadyPollInterval, [&]() -> core::Result<bool> {
    const auto asked = call_.context.now();
    const auto reply = api.get("/v1/cluster");
    core::server::ClusterInfo info;
    if (reply.ok() && core::decode(reply->body.root(), info).ok()) {
      if (info.ready && !(undoes_ && interrupted())) return true;
      const auto bytes = info.catch_up ? bytes_below(data_ / "server") : 0;
      watch.observe(info.catch_up, bytes, asked);
      if (info.catch_up && !info.catch_up->done && asked >= show_at) {
        show_at = asked + kCatchUpShownEvery;
        call_.say(std::format("The server is catching up: {} MiB on disk, at index {}", bytes >> 20,
                              info.catch_up->index));
      }
    }
    if (interrupted() && (undoes_ || watch.is_settled(asked)))
      return core::Error{core::Errc::unavailable, "Interrupted"};
    if (!reply.ok() && !launcher_->runs()) return with_log("The agent has ended.");
    if (!watch.is_stalled(asked)) return false;
    return with_log("The agent is not ready, and has made no progress for " +
                    core::format_duration(StartWatch::kStalledAfter) + ". " + cause);
  });
}

core::Status Installation::write_marker() {
  TRY(write_whole(
      marker(), "The next `nomad cluster init` or `join` deletes what an interrupted one has made.\n", 0644));
  undoes_ = true;
  return core::ok_status();
}

core::Status Installation::remove_marker() {
  if (::unlink(marker().c_str()) != 0 || ::fsync(lock_) != 0)
    return core::Error{core::Errc::io, "Cannot delete " + marker().string() + ": " + std::strerror(errno)};
  undoes_ = false;
  return core::ok_status();
}

core::Status Installation::commit() {
  TRY(launcher_->keep());
  TRY(remove_marker());
  made_.clear();
  return core::ok_status();
}

}  // namespace cli::enroll
