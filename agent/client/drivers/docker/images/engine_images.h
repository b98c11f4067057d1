// SPDX-License-Identifier: MPL-2.0
// Finds, pulls, loads, saves and removes images with the HTTP API of a container engine.
#pragma once

#include "agent/client/drivers/docker/engine.h"
#include "agent/client/drivers/docker/images/images.h"
#include "core/base/log.h"
#include "net/uv/lazy_worker.h"

namespace agent::client::docker {

class EngineImages final : public Images::BackEnd {
 public:
  EngineImages(net::uv::Loop& loop, Engine& engine, bool podman, core::Logger logger)
      : loop_(loop),
        engine_(engine),
        podman_(podman),
        log_(std::move(logger)),
        exports_(loop, {.name = "image-export", .queue_max = 64}) {}

  std::unique_ptr<SetupStep> find(const Images::Wanted& wanted, Found done) override;
  std::unique_ptr<SetupStep> fetch(const Images::Wanted& wanted, Images::Say progress, Found done) override;
  std::unique_ptr<SetupStep> confirm(const Images::Wanted& wanted, const manager::Image& image,
                                     net::uv::Done<core::Unit> done) override;
  std::string digest_of(const manager::Image& image) const override;
  std::unique_ptr<SetupStep> save(const Images::Wanted& wanted, const manager::Image& image,
                                  const images::ExportRequest& request,
                                  net::uv::Done<core::model::ImageContent> done) override;
  std::unique_ptr<SetupStep> remove(const manager::Remove& request,
                                    net::uv::Done<manager::Removed> done) override;

 private:
  class Work;

  net::uv::Loop& loop_;
  Engine& engine_;
  bool podman_;
  core::Logger log_;
  net::uv::LazyWorker exports_;
};

}  // namespace agent::client::docker
