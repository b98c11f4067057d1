// SPDX-License-Identifier: MPL-2.0
// The images that tasks need: finds, pulls or loads them, and removes them some time after the last task that
// used them.
//
// Tasks that need the same image at the same time share one pull. Only images that were pulled for a task are
// removed.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "agent/client/drivers/docker/engine.h"
#include "agent/client/drivers/docker/images/image_name.h"
#include "agent/client/drivers/docker/images/logins.h"
#include "agent/client/drivers/docker/images/pull_progress.h"
#include "agent/config/drivers/docker.h"
#include "core/base/log.h"
#include "net/uv/lifetime.h"
#include "net/uv/pipe.h"
#include "net/uv/timer.h"

namespace agent::client::docker {

class Images {
 public:
  struct Wanted {
    ImageName name;
    std::shared_ptr<net::uv::Descriptor> archive;  // open file to load the image from; may be null
    bool force_pull = false;
    core::Duration timeout{};
    std::optional<Login> login;  // from the task's configuration
    bool may_lack_login = false;
  };
  struct Found {
    std::string id, name;
    bool fetched = false;  // it was pulled for a task
  };
  using Ticket = std::uint64_t;
  using Say = std::function<void(const std::string&)>;  // progress messages for the task's events

  Images(net::uv::Loop& loop, Engine& engine, const config::DockerSettings& settings, core::Logger logger)
      : loop_(loop), engine_(engine), settings_(settings), log_(logger), logins_(loop, settings) {}

  // Errc::not_found and denied mean that a retry does not help.
  Ticket get(Wanted wanted, Say say, net::uv::Done<Found> done);
  // Stops waiting for that image. A pull that no task waits for is cancelled.
  void give_up(Ticket ticket);

  // Call use() when a container of the image was created, and release() when it was removed.
  void use(const std::string& user, const Found& image);
  void release(const std::string& user);

 private:
  struct Waiter {
    Ticket ticket;
    Say say;
    net::uv::Done<Found> done;
  };
  struct Pull {
    Wanted wanted;
    std::vector<Waiter> waiters;
    std::optional<Engine::Call> call;
    PullProgress progress;
    std::optional<net::uv::Timer> watch;
    core::Instant heard_at, tell_at;
  };
  struct Kept {
    std::set<std::string> names;  // names under which tasks pulled it
    std::map<std::string, int> users;
    std::optional<net::uv::Timer> removal;
  };

  Found found(const std::string& id, const Wanted& wanted, bool fetched) const;
  void look_for(const std::string& key);
  void log_in(const std::string& key);
  void pull(const std::string& key, const std::optional<Login>& login);
  void load(const std::string& key);
  void on_pulled(const std::string& key, const core::Result<core::Bytes>& answer);
  void inspect(const std::string& key, bool fetched, const core::Error& missing);
  void watch(const std::string& key);
  void finish(const std::string& key, const core::Result<Found>& result);
  void remove(const std::string& id);

  net::uv::Loop& loop_;
  Engine& engine_;
  const config::DockerSettings& settings_;
  core::Logger log_;
  Logins logins_;
  Ticket last_ticket_ = 0;
  std::map<std::string, Pull> pulls_;  // by requested image
  std::map<std::string, Kept> kept_;   // pulled for tasks, by image id
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::client::docker
