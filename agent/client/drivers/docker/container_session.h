// SPDX-License-Identifier: MPL-2.0
// Runs a command in a container with the engine's exec API:
//
//   create ──> start; its connection carries input and output ──> end of output ──> ask for the exit code
//
// Closing the connection does not end the command. So if the engine is on this host, the command is killed by
// its process id.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "agent/client/driver.h"
#include "agent/client/drivers/docker/engine.h"
#include "agent/client/drivers/docker/log_frames.h"
#include "net/uv/timer.h"

namespace agent::client::docker {

class ContainerSession final : public CommandSession {
 public:
  struct Options {
    std::string container;
    std::vector<std::string> words;
    bool terminal = false;
    core::container::ExecChanges changes = {};
    std::string image = {};  // the container's
  };
  // `engine` must stay alive a little longer than the session, until the command was killed.
  ContainerSession(net::uv::Loop& loop, Engine& engine, Options options, SessionOutlets outlets);
  ~ContainerSession() override;

  bool input(core::Bytes bytes) override;
  void end_input() override;
  void resize(std::uint16_t rows, std::uint16_t columns) override;
  void pause() override;
  void resume() override;

 private:
  void add_entrypoint();
  void create();
  void begin();
  void on_begun(core::Result<net::http::Switched> begun);
  void on_output(core::ByteView bytes);
  void send_size(int tries);
  void look();
  void end(core::Result<std::int64_t> code);

  net::uv::Loop& loop_;
  Engine& engine_;
  Options options_;
  SessionOutlets outlets_;
  std::string id_;  // the engine's id of the exec, once created
  LogFrames frames_;
  bool over_ = false, paused_ = false, input_ended_ = false;
  std::optional<std::pair<std::uint16_t, std::uint16_t>> size_;
  core::Bytes early_, leftover_;  // input before the connection exists; output that arrived with its headers
  std::optional<Engine::Call> call_, size_call_;
  std::unique_ptr<net::http::Switching> starting_;
  std::optional<net::uv::Timer> again_, size_again_;
  std::optional<net::uv::Stream> stream_;
};

}  // namespace agent::client::docker
