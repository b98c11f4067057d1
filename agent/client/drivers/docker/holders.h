// SPDX-License-Identifier: MPL-2.0
// Connects Docker containers to a network namespace that Docker did not create. Docker can attach a container
// to the network of another container, but not to a namespace of the host. So for each group we run a
// container whose program only enters the group's namespace and then sleeps, and the group's containers join
// its network. It runs as long as one of them does. Its image is built here, so no registry is needed.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "agent/client/drivers/docker/engine.h"
#include "core/base/id.h"

namespace agent::client::docker {

class Holders {
 public:
  explicit Holders(Engine& engine) : engine_(engine) {}

  struct Group {
    core::AllocId alloc;
    std::string name_space;  // a file
    std::string hostname;
    std::string node_id;
  };
  static std::string name_of(const core::AllocId& alloc) { return "nomad_init_" + alloc.text; }

  // Call use() once for each task of the group that needs the network, and release() when the task has ended.
  void use(const core::AllocId& alloc) { ++users_[alloc]; }
  void release(const core::AllocId& alloc);
  // Creates and starts the container. Tasks that call this at the same time share one. REQUIRES: use().
  void hold(const Group& group, net::uv::Done<core::Unit> done);

 private:
  void create(const Group& group, int tries);
  void start(const core::AllocId& alloc);
  void finish(const core::AllocId& alloc, const core::Status& status);
  void remove(const core::AllocId& alloc);

  Engine& engine_;
  std::map<core::AllocId, int> users_;
  std::map<core::AllocId, std::vector<net::uv::Done<core::Unit>>> waiting_;
  // The engine keeps the name until a removal has ended, so the group of a restarted task waits here.
  std::map<core::AllocId, std::optional<Group>> removing_;
};

// The image archive with the program for this processor architecture; empty if there is none for it.
core::Bytes holder_archive();

}  // namespace agent::client::docker
