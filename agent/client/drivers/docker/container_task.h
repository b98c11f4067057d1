// SPDX-License-Identifier: MPL-2.0
// Carries out the requests of core::client::container for one task, with the engine's HTTP API.
#pragma once

#include <memory>
#include <optional>
#include <set>
#include <string>

#include "agent/client/alloc_dir/pinned_mounts.h"
#include "agent/client/driver.h"
#include "agent/client/drivers/docker/engine.h"
#include "agent/client/drivers/docker/holders.h"
#include "agent/client/drivers/docker/images/images.h"
#include "agent/client/drivers/docker/kept_files.h"
#include "agent/client/drivers/docker/lease_guard.h"
#include "agent/client/drivers/docker/log_stream.h"
#include "agent/client/drivers/docker/options.h"
#include "core/client/container/container.h"
#include "net/uv/lifetime.h"
#include "net/uv/step_driver.h"
#include "net/uv/worker.h"

namespace agent::client::docker {

namespace life = core::client::container;

// Shared by all tasks of one engine.
struct Hub {
  net::uv::Loop& loop;
  const config::DockerSettings& settings;
  Engine& engine;
  Images& images;
  Holders& holders;
  KeptContainers& kept;
  net::uv::Worker& files;
  core::Logger log;
  bool podman = false;
  std::multiset<std::string> known = {};  // names of containers in use, or about to be created
};

class ContainerTask final : public RunningTask {
 public:
  // `options` must have passed check_task().
  static std::unique_ptr<RunningTask> start(Hub& hub, TaskSpec spec, Options options, Tell tell);
  static std::unique_ptr<RunningTask> attach(Hub& hub, TaskSpec spec, Options options,
                                             const core::json::Raw& handle, Tell tell);
  ~ContainerTask() override;

  void kill(int signal, core::Duration grace) override;
  core::Status signal(int signal) override;
  void give_up_start() override;
  void guard_lease() override;
  void stop_with(const StopRules& rules) override;
  void confine(const std::string& cores) override;
  ReadUse use() const override;
  std::string control_group() const override;
  core::oci::Healthcheck healthcheck() const override;
  std::optional<TaskAddress> address() const override;
  core::Result<std::unique_ptr<CommandRun>> run_inside(const InsideCommand& command,
                                                       std::function<void(CommandEnd)> done) override;
  core::Result<std::unique_ptr<CommandSession>> open_inside(const InsideCommand& command, bool terminal,
                                                            SessionOutlets outlets) override;

 private:
  using Container = life::Container;
  using CallId = core::CallId;

  ContainerTask(Hub& hub, TaskSpec spec, Options options, Tell tell,
                std::unique_ptr<KeptContainers::Use> kept);
  void carry_out(Container::Output& out);
  void begin(CallId call, const life::FetchImage& request);
  void begin(CallId call, const life::JoinNetwork& request);
  void begin(CallId call, const life::Create& request);
  void create(CallId call, const life::Create& request);
  void begin(CallId call, const life::Reuse& request);
  void begin(CallId call, const life::Halt& request);
  core::Result<core::container::Spec> whole_spec(Pins& pins) const;
  // Makes the mounts of this run. Replies only to a failure.
  void prepare(CallId call, const std::optional<life::Reuse>& reuse,
               const std::function<void(const core::container::Spec&)>& then);
  void begin(CallId call, const life::Start& request);
  void begin(CallId call, const life::Inspect& request);
  void begin(CallId call, const life::Wait& request);
  void begin(CallId call, const life::Ping& request);
  void begin(CallId, const life::Signal& request) { send_signal(request.id, request.signal); }
  void begin(CallId call, const life::Remove& request);
  void begin(CallId call, const life::RecordExit& request);
  void begin(CallId call, const life::ReadExit& request);
  void begin(CallId call, const life::DrainLogs& request);
  // Sends the request of the current call. `decode` makes its response of the body.
  void ask(CallId call, Engine::Asked asked,
           std::function<core::Result<life::Response>(const core::Bytes&)> decode = {});
  void reply(CallId call, core::Result<life::Response> response);
  void cancel_call();
  core::Status add_hosts();
  bool keeps_logs() const;
  bool attaches() const;
  void follow_logs(const life::Inspection& found);
  void open_logs(const std::string& id, bool terminal,
                 std::function<void(const core::Status&)> on_attached = {});
  void release_pins();
  int stop_signal() const;
  void publish_stop();
  void find_image_signal();
  void send_signal(const std::string& id, const std::string& name);
  void tell_client(core::client::Input input);
  const life::Inspection* running() const { return machine_.machine().inspection(); }

  Hub& hub_;
  TaskSpec spec_;
  Options options_;
  Tell tell_;
  std::unique_ptr<KeptContainers::Use> kept_;  // until the run has ended
  std::string name_, holder_;
  RunMark mark_;
  LeaseGuard guard_;
  std::unique_ptr<SetupStep> held_start_;
  bool attached_ = false, waited_ = false;
  int image_signal_ = 0;  // 0: unknown
  std::string noted_;     // the container that may have a note for the shutdown
  Images::Held image_;
  std::unique_ptr<SetupStep> pull_;
  std::optional<Engine::Call> call_;
  std::optional<LogStream> logs_;
  std::optional<net::uv::Timer> drain_timeout_;
  net::uv::StepDriver<Container> machine_;
  net::uv::Lifetime call_lifetime_;  // ends with the current call
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::client::docker
