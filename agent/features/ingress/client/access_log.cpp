// SPDX-License-Identifier: MPL-2.0
#include "agent/features/ingress/client/access_log.h"

#include "agent/features/ingress/client/file_end.h"
#include "core/base/limits.h"
#include "core/base/text/integer.h"
#include "core/features/ingress/jobs.h"

namespace agent::client {
namespace {

constexpr std::size_t kAccessLogSample = 256 * core::limits::kKiB;

std::string newest_access_log(int root) {
  const auto start = std::string(core::ingress::kProxyTask) + ".stdout.";
  int newest = 0;
  if (const auto logs = paths::find_directory(root, "alloc/logs"); logs.ok())
    for (const auto& name : paths::list(logs->number()))
      if (name.starts_with(start))
        newest = std::max(newest, core::parse_integer<int>(name.substr(start.size())).value_or(0));
  return "alloc/logs/" + start + std::to_string(newest);
}

}  // namespace

std::string AccessLogReader::read_on(int root, const std::string& directory) {
  const auto file = newest_access_log(root);
  auto lines = end_of_file(root, file, kAccessLogSample, file_ == directory + file ? offset_ : 0);
  file_ = directory + file;
  offset_ = lines.size;
  return std::move(lines.text);
}

}  // namespace agent::client
