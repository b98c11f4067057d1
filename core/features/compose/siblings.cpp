// SPDX-License-Identifier: MPL-2.0
#include "core/features/compose/siblings.h"

#include <algorithm>

#include "core/container/options.h"
#include "core/features/compose/job/volume_names.h"
#include "core/features/compose/job_kind.h"

namespace core::compose {
namespace {

struct StatefulService {
  std::string group, repository, pushed_image;
  std::set<std::string> written;  // the names of volumes, and paths of the node
};

// "docker.io/library/etcd:3.5@sha256:..." becomes "etcd".
std::string image_repository(std::string_view image) {
  image = image.substr(0, image.find('@'));
  if (const auto tag = image.find(':', image.rfind('/') + 1); tag != image.npos) image = image.substr(0, tag);
  for (const std::string_view implied : {"index.docker.io/", "docker.io/", "library/"})
    if (image.starts_with(implied)) image.remove_prefix(implied.size());
  return std::string(image);
}

StatefulService stateful_service(const model::Job& job, const model::TaskGroup& group,
                                 const model::Task& task) {
  StatefulService out{group.name, "", task.pushed_image, {}};
  const auto options = container::read_options(container::config_text(task), true);
  if (!options.ok()) return out;
  out.repository = image_repository(options->image);
  for (const auto& mount : options->spec.mounts)
    if (!mount.source.empty() && !mount.has("ro") && !mount.source.ends_with(".sock"))
      out.written.insert(mount.source);
  const auto of_image = image_volume_name(job.id.text, task.name, "");
  for (const auto& mount : task.volume_mounts)
    if (const auto volume = group.volumes.find(mount.volume);
        volume != group.volumes.end() && !mount.read_only && !volume->second.source.starts_with(of_image))
      out.written.insert(volume->second.source + "/" + mount.subpath);
  return out;
}

bool are_siblings(const StatefulService& a, const StatefulService& b) {
  const bool one_image =
      a.repository == b.repository || (!a.pushed_image.empty() && a.pushed_image == b.pushed_image);
  return a.group != b.group && one_image && !std::ranges::includes(a.written, b.written) &&
         !std::ranges::includes(b.written, a.written);
}

}  // namespace

Siblings siblings_of(const model::Job& job) {
  Siblings out;
  if (!is_compose_project(job)) return out;
  std::vector<StatefulService> services;
  for (const auto& group : job.groups)
    for (const auto& task : group.tasks)
      if (auto service = stateful_service(job, group, task); !service.written.empty())
        services.push_back(std::move(service));
  for (const auto& a : services)
    for (const auto& b : services)
      if (are_siblings(a, b)) out[a.group].insert(b.group);
  return out;
}

}  // namespace core::compose
