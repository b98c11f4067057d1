// SPDX-License-Identifier: MPL-2.0
// The agent's side of the store: finds images, has `nomad images` fetch them, and removes those that no
// container uses. Tasks that want the same image with the same login share one pull.
#pragma once

#include "agent/client/driver.h"
#include "agent/client/drivers/docker/images/images.h"
#include "agent/client/drivers/oci/images/files.h"
#include "agent/client/drivers/oci/images/order.h"
#include "net/uv/worker.h"

namespace agent::client::images {

class ImageStore {
 public:
  struct Options {
    std::string directory;
    config::DockerSettings settings;
    std::uint64_t layer_bytes_max = 0;
    double disk_used_percent = 0;                     // above this, unused images go at once
    std::function<std::vector<Image>()> in_use = {};  // of all containers, also those of earlier agents
  };
  using Wanted = docker::Images::Wanted;
  // The image is not removed while a copy of this exists.
  using Held = std::shared_ptr<const Image>;
  using Listing = std::vector<core::oci::ListedImage>;

  ImageStore(net::uv::Loop& loop, Options options, core::Logger logger);
  ~ImageStore();

  // Destroying the result cancels the wait, and ends a pull that has no other waiter. The callbacks are not
  // called before this returns.
  std::unique_ptr<SetupStep> get(Wanted wanted, docker::Images::Say on_progress, net::uv::Done<Held> done);
  const Files& files() const { return files_; }

  Listing list() const;
  // Removes all unused images, and returns them. Errc::busy during a pull.
  core::Result<Listing> prune();

 private:
  class Waiter;
  struct Pull;

  void begin(const std::shared_ptr<Pull>& pull);
  core::Status spawn(const std::shared_ptr<Pull>& pull, const std::optional<docker::Login>& login);
  void on_report(const std::shared_ptr<Pull>& pull, const Report& report);
  void finish(const std::shared_ptr<Pull>& pull, core::Result<Image> result);
  std::vector<Image> in_use() const;
  core::Result<Listing> collect(core::Duration delay, bool disk_short);
  void on_timer();
  void schedule_collection();

  net::uv::Loop& loop_;
  Options options_;
  core::Logger log_;
  Files files_;
  docker::Logins logins_;
  std::map<std::string, std::weak_ptr<Pull>> pulls_;  // their waiters own them
  std::vector<std::weak_ptr<const Image>> held_;
  std::optional<net::uv::Worker> removals_;
  net::uv::Timer timer_;
};

}  // namespace agent::client::images
