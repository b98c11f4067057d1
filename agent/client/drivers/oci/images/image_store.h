// SPDX-License-Identifier: MPL-2.0
// The back end of docker::Images for containers without an engine: finds images in the store, has
// `nomad images` fetch them, and removes them.
#pragma once

#include "agent/client/driver.h"
#include "agent/client/drivers/docker/images/images.h"
#include "agent/client/drivers/oci/images/files.h"
#include "core/base/log.h"
#include "net/uv/lazy_worker.h"

namespace agent::client::images {

class ImageStore final : private docker::Images::BackEnd {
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

  // See docker::Images for these.
  std::unique_ptr<SetupStep> get(Wanted wanted, docker::Images::Say on_progress, net::uv::Done<Held> done);
  std::unique_ptr<SetupStep> export_image(ExportRequest request, net::uv::Done<Exported> done) {
    return images_.export_image(std::move(request), std::move(done));
  }
  Listing list() const { return images_.list(); }
  void prune(net::uv::Done<Listing> done) { images_.prune(std::move(done)); }

  const Files& files() const { return files_; }
  // A container of the namespace, which an earlier agent has made, has the image.
  void adopt(const Image& image, const std::string& ns);

 private:
  class Pull;

  std::unique_ptr<SetupStep> find(const Wanted& wanted, Found done) override;
  std::unique_ptr<SetupStep> fetch(const Wanted& wanted, docker::Images::Say progress, Found done) override;
  std::unique_ptr<SetupStep> confirm(const Wanted& wanted, const docker::manager::Image& image,
                                     net::uv::Done<core::Unit> done) override;
  std::string digest_of(const docker::manager::Image& image) const override { return image.id; }
  std::unique_ptr<SetupStep> save(const Wanted& wanted, const docker::manager::Image& image,
                                  const ExportRequest& request,
                                  net::uv::Done<core::model::ImageContent> done) override;
  docker::manager::Stock survey() const override;
  std::unique_ptr<SetupStep> remove(const docker::manager::Remove& request,
                                    net::uv::Done<docker::manager::Removed> done) override;
  void note_use(const std::string& name) const override { files_.touch(name); }
  core::Result<docker::manager::Image> stored(const std::string& name) const;

  net::uv::Loop& loop_;
  Options options_;
  core::Logger log_;
  Files files_;
  std::map<std::string, std::set<std::string>> namespaces_;  // by image
  net::uv::LazyWorker removals_;
  docker::Images images_;
};

}  // namespace agent::client::images
