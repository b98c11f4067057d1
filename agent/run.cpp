// SPDX-License-Identifier: MPL-2.0
#include "agent/run.h"

#include <signal.h>
#include <unistd.h>

#include <csignal>
#include <cstdlib>
#include <map>
#include <memory>
#include <utility>

#include "agent/addresses/template.h"
#include "agent/agent.h"
#include "agent/client/artifacts/process.h"
#include "agent/client/drivers/docker/images/repack.h"
#include "agent/client/drivers/oci/images/process.h"
#include "agent/client/executor/executor.h"
#include "agent/client/feature_table.h"
#include "agent/config/addresses.h"
#include "agent/config/notes.h"
#include "agent/foreign_data.h"
#include "agent/log/sink.h"
#include "agent/log_outlets.h"
#include "agent/metrics/telemetry.h"
#include "agent/process/heap.h"
#include "agent/process/open_files.h"
#include "agent/process/origin.h"
#include "agent/process/service_manager.h"
#include "agent/process/spare_memory.h"
#include "agent/scratch.h"
#include "agent/server/keys/keyring_file.h"
#include "agent/server/repair/start_repair.h"
#include "agent/whereabouts.h"
#include "core/base/version.h"
#include "net/uv/address.h"
#include "net/uv/signal.h"
#include "net/uv/timer.h"

namespace agent {
namespace {

using namespace std::chrono_literals;

// How long a graceful leave may take. After that the agent exits anyway.
constexpr core::Duration kLeaveTimeout = 5s;
// How long the tasks of a dev agent may take to end.
constexpr core::Duration kStopTimeout = 30s;
// When to tell the user what a stop is waiting for.
constexpr core::Duration kStopPatience = 1s;

// Tools for configuration restart and then reload. A SIGHUP that ended the agent would look like a clean stop
// to systemd. So outside of the loop, the signal is only noted.
volatile std::sig_atomic_t reload_waits = 0;

void defer_reloads() {
  struct sigaction action {};
  action.sa_handler = [](int) { reload_waits = 1; };
  action.sa_flags = SA_RESTART;
  ::sigaction(SIGHUP, &action, nullptr);
}

std::string shown(const config::Config& c, const config::Addresses& addresses) {
  const auto out = "HTTP: " + addresses.http;
  return c.server.enabled ? out + "; RPC: " + addresses.rpc + "; Serf: " + addresses.serf : out;
}

config::Addresses bound(const config::Config& c) {
  const auto one = [&](const std::string& specific, std::int64_t port) {
    return net::uv::join_host_port(specific.empty() ? c.bind_addr : specific,
                                   static_cast<std::uint16_t>(port));
  };
  return {.http = one(c.addresses.http, c.ports.http),
          .rpc = one(c.addresses.rpc, c.ports.rpc),
          .serf = one(c.addresses.serf, c.ports.serf)};
}

std::string atlas(const config::Atlas& atlas) {
  const std::string row =
      "(Infrastructure: '" + atlas.infrastructure + "' Join: " + (atlas.join ? "true" : "false") + ")";
  return atlas.endpoint.empty() ? row + ", no endpoint: no servers are discovered" : row;
}

void print_banner(const Console& console, const config::Config& c) {
  const auto yes_no = [](bool value) { return std::string(value ? "true" : "false"); };
  std::map<std::string, std::string> rows{{"Advertise Addrs", shown(c, c.advertise)},
                                          {"Bind Addrs", shown(c, bound(c))},
                                          {"Client", yes_no(c.client.enabled)},
                                          {"Log Level", c.log_level},
                                          {"Region", c.region + " (DC: " + c.datacenter + ")"},
                                          {"Server", yes_no(c.server.enabled)},
                                          {"Version", std::string(core::kVersion)}};
  if (!core::kOptimized) rows.emplace("Build", core::kNotOptimized);
  if (!c.atlas.infrastructure.empty()) rows.emplace("Atlas", atlas(c.atlas));
  console.out("==> Nomad agent configuration:\n");
  for (const auto& [key, value] : rows)
    console.out("    " + std::string(18 - key.size(), ' ') + key + ": " + value);
  console.out("\n==> Nomad agent started! Log data will stream in below:\n");
}

// One run of the agent, from start to the exit code.
class Run {
 public:
  // `loaded`: the configuration as read; `config`: the same with resolved addresses and other derived values.
  Run(config::Flags flags, config::Config loaded, config::Config config, const Console& console)
      : flags_(std::move(flags)),
        loaded_(std::move(loaded)),
        config_(std::move(config)),
        console_(console),
        sink_({.level = *core::parse_level(config_.log_level),
               .json = config_.log_json,
               .plain = false,
               .journal = manager_.keeps_log_of(STDOUT_FILENO)},
              [this] { return loop_.wall(); }),
        log_(sink_, "agent"),
        open_files_(loop_, log_),
        spare_memory_(loop_),
        deadline_(loop_, [this] { end(1); }),
        alive_(loop_, [this] { show_life(); }),
        patience_(loop_, [this] {
          console_.out("==> Waiting up to 30s for the tasks to end; another signal leaves them running");
        }) {}

  int go() {
    if (const auto added = add_outlets(sink_, config_, [this] { return loop_.wall(); }); !added.ok())
      return console_.err("==> Error starting agent: " + added.error().detail), 1;
    auto telemetry =
        metrics::Telemetry::start(loop_, config_.telemetry, config_.node_name, log_.named("telemetry"));
    if (!telemetry.ok())
      return console_.err("==> Error initializing telemetry: " + telemetry.error().detail), 1;
    telemetry_ = std::move(*telemetry);
    console_.out("==> Starting Nomad agent...");
    if (config_.server.enabled && !config_.atlas.infrastructure.empty() && !config_.atlas.endpoint.empty())
      console_.out("==> Connecting to Atlas: " + config_.atlas.infrastructure);
    start();
    if (!ended_) loop_.run();
    loop_.drop_deferred();  // they hold ended tasks and sessions, which use the agent's drivers
    repair_.reset();
    agent_.reset();
    signals_.clear();
    defer_reloads();
    if (started_ && !again_ && !next_) LOG(log_, info, "shutdown complete");
    return code_;
  }
  // After go(): the agent has ended only to be started again.
  bool again() const { return again_; }
  // After go(): the program that is to take the place of this one.
  const std::optional<NextProgram>& next() const { return next_; }

 private:
  // Called just before the loop runs: until then, a signal other than SIGHUP ends the process by default.
  void heed_signals() {
    if (!signals_.empty()) return;
    const auto on = [this](int number, void (Run::*handle)()) {
      signals_.push_back(
          std::make_unique<net::uv::Signal>(loop_, number, [this, handle] { (this->*handle)(); }));
    };
    ::signal(SIGPIPE, SIG_IGN);
    on(SIGINT, &Run::interrupt);
    on(SIGTERM, &Run::terminate);
    on(SIGHUP, &Run::reload);
    on(SIGUSR1, &Run::dump_metrics);
    if (std::exchange(reload_waits, 0) != 0) loop_.defer([this] { reload(); });
  }

  void start() {
    manager_.starting();
    auto started = Agent::start(
        loop_, config_, *telemetry_, [this](const core::Error& error) { failed(error); }, log_);
    if (!started.ok()) return refused(started.error());
    agent_ = std::move(*started);
    agent_->monitor_with([this](core::Level level, bool json, std::function<void(std::string_view)> line) {
      return sink_.listen(level, json, std::move(line));
    });
    agent_->reload_with([this] { return reload_configuration(); });
    agent_->replace_with([this](NextProgram next) { give_way_to(std::move(next)); });
    started_ = true;
    print_banner(console_, agent_->config());
    sink_.release();
    heed_signals();
    manager_.ready();
    show_life();
  }

  void show_life() {
    if (!manager_.alive_every()) return;
    manager_.alive();
    alive_.arm(loop_.now() + *manager_.alive_every());
  }

  // If a server's data is damaged, tries to repair it with the data of other servers.
  void refused(core::Error error) {
    if (config_.server.enabled && error.code == core::Errc::corrupt) {
      const auto tls = load_rpc_tls(config_);
      auto begun = !tls.ok() ? tls.error()
                             : server::StartRepair::begin(
                                   loop_, config_, *tls, error,
                                   [this](core::Status status) { repaired(std::move(status)); }, log_);
      if (begun.ok()) {
        repair_ = std::move(*begun);
        sink_.release();
        heed_signals();
        manager_.ready("Damaged data is being fetched from other servers");  // there is no limit for this
        return show_life();
      }
      if (begun.error().code != core::Errc::corrupt)
        error.detail += ". Other servers cannot be asked for it: " + begun.error().detail;
    }
    console_.err("==> Error starting agent: " + error.detail);
    end(1);
  }

  void repaired(core::Status status) {
    repair_.reset();
    if (status.ok()) return start();
    console_.err("==> Error starting agent: " + status.error().detail);
    end(1);
  }

  // If the service manager stops the agent, that is not a failure, whichever signal it uses.
  void interrupt() { caught("interrupt", config_.leave_on_interrupt, manager_.started_us() ? 0 : 1); }
  void terminate() { caught("terminated", config_.leave_on_terminate, 0); }

  // `code`: the exit code if the agent does not leave gracefully.
  void caught(std::string_view name, bool graceful, int code) {
    console_.out("==> Caught signal: " + std::string(name));
    manager_.stopping();
    again_ = false;
    if (next_) return next_.reset(), void(code_ = code);  // it is stopping already
    if (stopping_) return end(1);
    if (!agent_) return end(code);
    stopping_ = true;
    LOG(log_, info, "requesting shutdown");
    if (!graceful) return stop(code);
    console_.out("==> Gracefully shutting down agent...");
    if (const auto time = leave_time()) deadline_.arm(loop_.now() + *time);
    agent_->leave([this](core::Result<core::Unit> left) {
      if (!left.ok()) return console_.err("==> Error: " + left.error().detail);
      stop(0);
    });
  }

  // nullopt: no limit.
  std::optional<core::Duration> leave_time() const {
    const auto& drain = config_.client.drain_on_shutdown;
    if (!config_.client.enabled || !drain) return kLeaveTimeout;
    if (!drain->force && drain->deadline == core::Duration::zero()) return std::nullopt;
    return 2 * kLeaveTimeout + client::Leaving::kPastDeadline + (drain->force ? 0s : drain->deadline);
  }

  void stop(int code) {
    deadline_.arm(loop_.now() + kStopTimeout);
    if (config_.dev_mode && config_.client.enabled) patience_.arm(loop_.now() + kStopPatience);
    agent_->stop([this, code] { end(code); });
  }

  void give_way_to(NextProgram next) {
    if (std::exchange(stopping_, true)) return;
    LOG(log_, info, "the agent starts again with another program; its tasks keep running",
        {"path", next.path});
    next_ = std::move(next);
    deadline_.arm(loop_.now() + kStopTimeout);
    agent_->stop([this] { end(code_); });
  }

  void end(int code) {
    code_ = code;
    ended_ = true;
    loop_.stop();
  }

  void failed(const core::Error& error) {
    if (agent_ && agent_->must_start_again()) {
      if (stopping_) return;
      LOG(log_, info, "the agent starts again; its tasks keep running");
      again_ = true;
      return end(1);
    }
    LOG(log_, error, "the agent cannot continue", {"error", error});
    end(1);
  }

  void dump_metrics() {
    auto text = telemetry_->dump();
    if (!text.empty()) text.pop_back();  // the console adds a newline
    console_.err(text);
  }

  void reload() {
    console_.out("==> Caught signal: hangup");
    if (!stopping_) manager_.reloading(loop_.now().time_since_epoch());
    if (const auto reloaded = reload_configuration(); !reloaded.ok())
      console_.err("==> " + reloaded.error().detail);
    if (!stopping_) manager_.ready();
  }

  core::Status reload_configuration() {
    console_.out("==> Reloading configuration...");
    if (agent_) agent_->reopen_audit();
    const auto fresh = config::load(flags_);
    const auto applied = !fresh.ok() ? core::Status(fresh.error())
                         : agent_    ? agent_->reload(*fresh)
                                     : core::ok_status();
    if (!applied.ok()) {
      console_.err("==> Failed to reload configs");
      return applied;
    }
    sink_.set_level(*core::parse_level(fresh->log_level));
    config_.leave_on_interrupt = fresh->leave_on_interrupt;
    config_.leave_on_terminate = fresh->leave_on_terminate;
    LOG(log_, info, "configuration reloaded", {"log_level", fresh->log_level});
    std::string names;
    for (const auto& name : config::needing_restart(loaded_, *fresh))
      names += (names.empty() ? "" : ", ") + name;
    if (!names.empty()) console_.err("==> WARNING: changed, but only a restart applies it: " + names);
    return core::ok_status();
  }

  config::Flags flags_;
  config::Config loaded_, config_;
  const Console& console_;
  const ServiceManager manager_{::getenv};
  net::uv::Loop loop_;
  LogSink sink_;
  core::Logger log_;
  OpenFiles open_files_;
  SpareMemory spare_memory_;
  std::unique_ptr<metrics::Telemetry> telemetry_;
  std::unique_ptr<server::StartRepair> repair_;  // runs before the agent if its data is damaged
  std::unique_ptr<Agent> agent_;
  std::vector<std::unique_ptr<net::uv::Signal>> signals_;
  net::uv::Timer deadline_, alive_, patience_;
  std::optional<NextProgram> next_;
  bool stopping_ = false, started_ = false, ended_ = false, again_ = false;
  int code_ = 1;
};

// Marks warnings and errors for the journal.
Console with_levels(const Console& console) {
  return {console.out, [err = console.err](std::string_view line) {
            const auto level = line.starts_with("==> WARNING") ? core::Level::warn
                               : line.starts_with("==> ")      ? core::Level::error
                                                               : core::Level::info;
            err(std::string(journal_prefix(level)) + std::string(line));
          }};
}

int run_with(const config::Flags& flags, const Console& console) {
  config::Texts notes;
  auto config = config::load(flags, notes);
  if (!config.ok()) {
    console.err("==> " + config.error().detail);
    return 1;
  }
  if (const auto own = refuse_foreign_data(*config); !own.ok())
    return console.err("==> " + own.error().detail), 1;
  const auto loaded = *config;
  if (const auto fit = normalize_addresses(*config); !fit.ok())
    return console.err("==> " + fit.error().detail), 1;
  for (const auto& note : notes) console.err("==> WARNING: " + note);
  if (const auto sentence = config::unprotected(*config, server::has_keyring(config->server.data_dir)))
    console.err("==> WARNING: " + *sentence);
  if (const auto sentence = config::open_http(*config)) console.err("==> WARNING: " + *sentence);
  if (const auto sentence = unread_peers_file(*config)) console.err("==> WARNING: " + *sentence);
  if (config->server.enabled && config->server.bootstrap_expect == 1 && !config->dev_mode)
    console.err("==> WARNING: Bootstrap mode enabled! Potentially unsafe operation.");
  std::string files;
  for (const auto& file : config->files) files += (files.empty() ? "" : ", ") + file;
  console.out(files.empty() ? "==> No configuration files loaded" : "==> Loaded configuration from " + files);
  settle_heap();
  // If the agent is also a client, low memory use is more important.
  if (config->server.enabled && !config->client.enabled) use_server_heap();
  // A dev agent without a data directory uses a temporary one, which is deleted at the end.
  Scratch scratch;
  if (config->dev_mode)
    client::each_table([&](const client::FeatureTable& table) {
      if (table.add_dev_defaults != nullptr) table.add_dev_defaults(*config);
    });
  if (config->dev_mode && config->data_dir.empty()) {
    auto made = Scratch::make();
    if (!made.ok()) return console.err("==> " + made.error().detail), 1;
    scratch = std::move(*made);
    config->data_dir = scratch.path();
    config::complete(*config);
  }
  std::optional<NextProgram> next;
  while (!next) {
    Run run(flags, loaded, *config, console);
    if (const int code = run.go(); !run.again() && !run.next()) return code;
    next = run.next();
  }
  return console.err("==> " + replace_process(*next).detail), 1;
}

}  // namespace

void prepare_process(int argc, char** argv) {
  note_origin(argc, argv);
  defer_reloads();
}

int run(const config::Flags& flags, const Console& console) {
  return run_with(flags,
                  ServiceManager(::getenv).keeps_log_of(STDERR_FILENO) ? with_levels(console) : console);
}

core::Result<std::vector<std::string>> check_configuration(const std::vector<std::string>& paths) {
  config::Flags flags;
  flags.config_paths = paths;
  config::Texts notes;
  TRY(config::load(flags, notes));
  return notes;
}

int run_executor(int argc, char** argv) {
  for (const auto* feature : features())
    if (const auto* table = feature->client;
        argc > 2 && table != nullptr && table->helper.run != nullptr && table->helper.name == argv[2])
      return table->helper.run(argc - 2, argv + 2);
  return client::executor_main(argc, argv);
}
int run_artifacts() { return client::artifacts_main(); }
int run_images() { return client::images::images_main(); }

int run_repack(const char* image) { return client::docker::repack_main(image); }

core::Result<std::string> render_addresses(const std::string& text) {
  return addresses::render(text, addresses::this_host());
}

}  // namespace agent
