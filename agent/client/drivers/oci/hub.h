// SPDX-License-Identifier: MPL-2.0
// The shared state of all containers without an engine, whichever driver their tasks name: the runtime, the
// images, and the threads that prepare and release them. Removes containers that belong to no task.
#pragma once

#include <array>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "agent/client/drivers/kept_containers.h"
#include "agent/client/drivers/launcher.h"
#include "agent/client/drivers/oci/containers.h"
#include "agent/client/drivers/oci/images/image_store.h"
#include "net/uv/timer.h"
#include "net/uv/worker.h"

namespace agent::client::oci {

class Hub {
 public:
  struct Options {
    std::string state_dir;
    NetworkOptions networks;
    images::ImageStore::Options images;
  };
  Hub(net::uv::Loop& loop, Launcher& launcher, Options options, core::Logger logger);

  net::uv::Loop& loop() const { return loop_; }
  Launcher& launcher() const { return launcher_; }
  const std::string& state_dir() const { return state_dir_; }
  const Containers& containers() const { return containers_; }
  images::ImageStore& images() { return images_; }
  KeptContainers& kept() { return kept_; }  // also those of engines

  // Returns the OCI runtime, or the reason why this node cannot run containers. A missing package is looked
  // for again.
  const core::Result<Runtime>& runtime();
  void on_change(std::function<void()> changed) { followers_.push_back(std::move(changed)); }

  // Runs the work of one container in order, and that of several side by side.
  net::uv::Worker& worker(const std::string& id);
  void release(const std::string& id, std::function<void()> done);
  // A task owns the container from claim() until give_up(), so the hub does not remove it.
  void claim(const std::string& id) { claimed_.insert(id); }
  void give_up(const std::string& id) { claimed_.erase(claimed_.find(id)); }

 private:
  core::Result<Runtime> detect_runtime();
  images::ImageStore::Options with_users(images::ImageStore::Options options) const;
  void on_timer();

  net::uv::Loop& loop_;
  Launcher& launcher_;
  core::Logger log_;
  std::string state_dir_;
  Containers containers_;
  images::ImageStore images_;
  KeptContainers kept_;
  std::optional<core::Result<Runtime>> runtime_;
  std::vector<std::function<void()>> followers_;
  std::multiset<std::string> claimed_;
  net::uv::Timer timer_;
  std::array<std::optional<net::uv::Worker>, 4> workers_;
};

}  // namespace agent::client::oci
