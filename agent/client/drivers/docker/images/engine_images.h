// SPDX-License-Identifier: MPL-2.0
// Finds, pulls, loads and removes images with the HTTP API of a container engine.
#pragma once

#include "agent/client/drivers/docker/engine.h"
#include "agent/client/drivers/docker/images/images.h"
#include "core/base/log.h"

namespace agent::client::docker {

class EngineImages final : public Images::BackEnd {
 public:
  EngineImages(net::uv::Loop& loop, Engine& engine, core::Logger logger)
      : loop_(loop), engine_(engine), log_(std::move(logger)) {}

  std::unique_ptr<SetupStep> find(const Images::Wanted& wanted, Found done) override;
  std::unique_ptr<SetupStep> fetch(const Images::Wanted& wanted, Images::Say progress, Found done) override;
  std::unique_ptr<SetupStep> remove(const manager::Remove& request, net::uv::Done<core::Unit> done) override;

 private:
  class Work;

  net::uv::Loop& loop_;
  Engine& engine_;
  core::Logger log_;
};

}  // namespace agent::client::docker
