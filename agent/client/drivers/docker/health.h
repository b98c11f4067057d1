// SPDX-License-Identifier: MPL-2.0
// Checks whether an engine is running, and what it reports about itself.
#pragma once

#include <functional>
#include <map>
#include <string>

#include "agent/client/drivers/docker/engine.h"
#include "agent/config/drivers/docker.h"
#include "core/model/node/node.h"

namespace agent::client::docker {

struct EngineFound {
  std::string api_version;  // empty: the engine does not answer
  core::model::DriverInfo info;
  bool timed_out = false;  // something listens, but has not answered in time
};

// The node's attributes that follow from the settings. `driver`: "driver.docker".
std::map<std::string, std::string> common_attributes(const std::string& driver,
                                                     const config::DockerSettings& settings);

// Returns a function that asks the engine. It may block for a few seconds, so call it on a worker or before
// the loop runs.
std::function<core::Result<EngineFound>()> looking_at(const Engine& engine, std::string driver,
                                                      const config::DockerSettings& settings);

// The last known state of the engine.
class Health {
 public:
  // Returns true if the node's information about the driver changed.
  bool take(const EngineFound& found);
  const core::model::DriverInfo& info() const { return info_; }
  // Whether the node has an engine, even if that does not answer now.
  bool expected() const { return info_.detected || timed_out_; }

 private:
  core::model::DriverInfo info_;
  bool timed_out_ = false;
};

}  // namespace agent::client::docker
