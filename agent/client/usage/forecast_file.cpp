// SPDX-License-Identifier: MPL-2.0
#include "agent/client/usage/forecast_file.h"

#include <fcntl.h>

#include "agent/client/paths/beneath.h"

namespace agent::client {
namespace {

constexpr const char* kForecastFile = "disk-forecast";

core::Result<core::watch::DiskForecast> read_forecast(const std::string& state_dir) {
  TRY(const auto directory, paths::open_root(state_dir));
  TRY(const auto file, paths::open_file(directory.number(), kForecastFile, O_RDONLY));
  TRY(const auto text, paths::read_all(file.number(), 1 << 16, kForecastFile));
  return core::from_json<core::watch::DiskForecast>(text);
}

}  // namespace

std::optional<core::watch::DiskForecast> load_forecast(const std::string& state_dir) {
  auto found = read_forecast(state_dir);
  return found.ok() ? std::optional(std::move(*found)) : std::nullopt;
}

core::Status save_forecast(const std::string& state_dir,
                           const std::optional<core::watch::DiskForecast>& forecast) {
  TRY(const auto directory, paths::open_root(state_dir));
  return paths::replace_file(directory.number(), kForecastFile, forecast ? core::to_json(*forecast) : "",
                             {.mode = 0600, .uid = {}, .gid = {}});
}

}  // namespace agent::client
