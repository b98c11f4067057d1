// SPDX-License-Identifier: MPL-2.0
// Decides which image a service runs. Docker resolves a tag from its local store until the next pull. Here
// each version of the job records its images. The project's *pins* store them independently of the job,
// together with the images that were pulled since.
#pragma once

#include <set>

#include "core/model/job/job.h"
#include "core/model/job/properties.h"

namespace core::compose {

struct ServiceImage {
  std::string name;         // as written in the Compose file
  std::string digest = {};  // the image's digest in its registry
  // The digest of an image that was pushed to the cluster. If both digests are empty, the image exists only
  // in a node's engine.
  std::string pushed = {};
  std::vector<std::string> volumes = {};
  bool pending = false;  // it was pulled, and the service gets it at its next `up`
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Name", &ServiceImage::name);
    visit("Digest", &ServiceImage::digest);
    visit("Pushed", &ServiceImage::pushed);
    visit("Volumes", &ServiceImage::volumes);
    visit("Pending", &ServiceImage::pending);
  }
};
using ServiceImages = std::map<std::string, ServiceImage>;  // by service

using model::kImageMeta;
std::optional<ServiceImage> recorded_image(const model::Task& task);

struct ProjectImages {
  ServiceImages known = {};
  // These services are translated as release 0.4 did: their image is not pinned, and they get no host volumes
  // for the image's VOLUMEs or for folders that contain files.
  std::set<std::string> legacy = {};
};
// `registered` may be null.
ProjectImages images_in(const model::Job* registered);

// The image that the service already has, or that another service has under the same name. Unset if a node
// must look it up. Only `name` and `pushed` of `wanted` are set.
std::optional<ServiceImage> choose_image(const std::string& service, const ServiceImage& wanted,
                                         const ServiceImages& registered, const ServiceImages& pins);
// As in Docker, a pull moves the tag for all services that name it.
void note_pull(const ServiceImage& image, ServiceImages& pins);

// Normalizes a mount target: "data/" becomes "/data". Empty for a path that cannot have a host volume.
std::string volume_target(std::string_view written);
// The VOLUME paths of the image at which the task mounts no volume. Files there are lost with the container.
std::vector<std::string> unsaved_paths(const model::Task& task, const ServiceImage& image);

}  // namespace core::compose
