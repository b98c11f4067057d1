// SPDX-License-Identifier: MPL-2.0
// Which image a service gets. Docker resolves a tag by its local store until the next pull. Here each version
// of the job records its images, and the project's *pins* remember them beyond the job, with those that were
// pulled since.
#pragma once

#include <set>

#include "core/model/job/job.h"
#include "core/model/job/properties.h"

namespace core::compose {

struct ServiceImage {
  std::string name;         // as the file has it
  std::string digest = {};  // in its registry
  std::string pushed = {};  // the digest of a pushed image; with neither, only an engine has it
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
  // These services are translated as by release 0.4: no pin, no volumes for the image and for folders with
  // files.
  std::set<std::string> legacy = {};
};
// `registered` may be null.
ProjectImages images_in(const model::Job* registered);

// The image that the service keeps or shares with another; unset if a node must look it up. `wanted` has only
// `name` and `pushed`.
std::optional<ServiceImage> choose_image(const std::string& service, const ServiceImage& wanted,
                                         const ServiceImages& registered, const ServiceImages& pins);
// As in Docker, a pull moves the tag for all services that name it.
void note_pull(const ServiceImage& image, ServiceImages& pins);

// "/data" for "data/". Empty for a path that cannot have a host volume.
std::string volume_target(std::string_view written);
// Where a legacy task has files that end with its container.
std::vector<std::string> unsaved_paths(const model::Task& task, const ServiceImage& image);

}  // namespace core::compose
