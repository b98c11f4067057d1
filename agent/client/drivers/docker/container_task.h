// SPDX-License-Identifier: MPL-2.0
// A task that is a container, from its image to its removal:
//
//   start ──> image ──> create ──> begin ──> inspect ──> running ──> wait ─┐
//   attach ───────────────────────────────────^   ^──────────────────────┘ ──> last output, removal ──>
//   exited
//
// Decisions are based on what the engine says about the container, never on a lost connection: while an
// engine restarts, the question is repeated until it answers. The container's name is derived from the task,
// so a task cannot run twice.
#pragma once

#include <memory>
#include <optional>
#include <set>
#include <string>

#include "agent/client/driver.h"
#include "agent/client/drivers/docker/engine.h"
#include "agent/client/drivers/docker/holders.h"
#include "agent/client/drivers/docker/images/images.h"
#include "agent/client/drivers/docker/inspection.h"
#include "agent/client/drivers/docker/log_stream.h"
#include "agent/client/drivers/docker/options.h"
#include "net/uv/lifetime.h"
#include "net/uv/timer.h"
#include "net/uv/worker.h"

namespace agent::client::docker {

// Shared by all tasks of one engine.
struct Hub {
  net::uv::Loop& loop;
  const config::DockerSettings& settings;
  Engine& engine;
  Images& images;
  Holders& holders;
  net::uv::Worker& files;
  core::Logger log;
  bool podman = false;
  std::multiset<std::string> known = {};  // names of containers in use, or about to be created
};

class ContainerTask final : public RunningTask {
 public:
  // `options` must have passed check_rights().
  static std::unique_ptr<RunningTask> start(Hub& hub, TaskSpec spec, Options options, Tell tell);
  static std::unique_ptr<RunningTask> attach(Hub& hub, TaskSpec spec, Options options,
                                             const core::json::Raw& handle, Tell tell);
  ~ContainerTask() override;

  void kill(int signal, core::Duration grace) override;
  core::Status signal(int signal) override;
  void give_up_start() override;
  void confine(const std::string& cores) override;
  ReadUse use() const override;
  std::optional<TaskAddress> address() const override;
  core::Result<std::unique_ptr<CommandRun>> run_inside(const InsideCommand& command,
                                                       std::function<void(CommandEnd)> done) override;
  core::Result<std::unique_ptr<CommandSession>> open_inside(const InsideCommand& command, bool terminal,
                                                            SessionOutlets outlets) override;

 private:
  ContainerTask(Hub& hub, TaskSpec spec, Tell tell);
  using Answer = core::Result<core::Bytes>;

  void fetch_image();
  void on_no_image(const core::Error& error);
  core::Status add_hosts();
  void join_group();
  void create();
  void send_creation(std::string body);
  void release_pins();
  void on_name_taken();
  void begin();
  void fail(const core::Error& error);
  void on_start_refused(const core::Error& error);

  void look();
  void on_looked(const Answer& answer);
  bool is_ours(const Inspection& found) const;
  void on_running(const Inspection& found);
  void wait();
  void doubt(const Inspection& ended);
  void on_exited(const Inspection& found);
  void on_gone();
  void end(core::client::ExitResult result);
  void remove(std::function<void()> then);

  void send_signal(const std::string& name);
  void ask(Engine::Asked asked, Engine::Answered answered);
  void after(core::Duration delay, std::function<void()> fn);
  void say(core::client::Input input);

  Hub& hub_;
  TaskSpec spec_;
  Options options_;
  Tell tell_;
  std::string id_;     // id of the container, or its name while the id is unknown
  std::string joins_;  // the network of its group
  Images::Found image_;
  std::optional<Images::Ticket> ticket_;
  bool starting_ = false, running_ = false, over_ = false;
  bool was_started_ = false;  // reported by an earlier agent
  bool engine_left_ = false;  // the engine was unreachable since the container was last seen running
  int names_taken_ = 0;
  std::int64_t pid_ = 0;
  std::string stop_signal_;
  std::map<std::string, ContainerNetwork> networks_;
  std::optional<std::pair<int, core::Duration>> kill_wanted_;
  std::optional<core::Instant> force_at_, patience_ends_;
  std::optional<LogStream> logs_;
  std::optional<Engine::Call> call_;
  std::optional<net::uv::Timer> timer_, kill_timer_, last_words_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::client::docker
