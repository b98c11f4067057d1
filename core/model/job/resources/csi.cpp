// SPDX-License-Identifier: MPL-2.0
#include "core/model/job/resources/csi.h"

#include "core/base/text/plain_name.h"
#include "core/model/job/job.h"

namespace core::model {

Result<std::optional<CsiPluginConfig>> csi_plugin_of(const Task& task) {
  if (!task.csi_plugin_config.given()) return std::optional<CsiPluginConfig>();
  TRY(auto config, task.csi_plugin_config.decoded());
  if (config.mount_dir.empty()) config.mount_dir = CsiPluginConfig{}.mount_dir;
  if (config.health_timeout <= Duration::zero()) config.health_timeout = CsiPluginConfig{}.health_timeout;
  return std::optional(std::move(config));
}

Result<std::optional<CsiMountOptions>> mount_options_of(const Volume& request) {
  if (!request.mount_options.given()) return std::optional<CsiMountOptions>();
  TRY(auto options, from_json<CsiMountOptions>(request.mount_options.text));
  return std::optional(std::move(options));
}

std::string volume_source_of(const Volume& request, std::string_view alloc_name) {
  if (!request.per_alloc) return request.source;
  const auto index = alloc_name.rfind('[');
  return request.source + std::string(index == alloc_name.npos ? "" : alloc_name.substr(index));
}

// Ids of volumes may contain characters that paths of variables may not. These are written as hex codes.
std::string csi_secrets_path(std::string_view volume_id) { return "nomad/volumes/" + plain_name(volume_id); }

}  // namespace core::model
