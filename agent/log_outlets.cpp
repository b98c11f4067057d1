// SPDX-License-Identifier: MPL-2.0
#include "agent/log_outlets.h"

#include <ctime>
#include <utility>

#include "agent/log/file.h"
#include "agent/log/syslog.h"

namespace agent {
namespace {

std::string syslog_time(core::WallTime time) {
  const auto seconds = static_cast<std::time_t>(time.ns / 1'000'000'000);
  std::tm local{};
  ::localtime_r(&seconds, &local);
  char text[32];
  return {text, std::strftime(text, sizeof text, "%b %e %H:%M:%S", &local)};
}

}  // namespace

core::Status add_outlets(LogSink& sink, const config::Config& config,
                         const std::function<core::WallTime()>& wall) {
  if (!config.log_file.empty()) {
    auto opened = LogFile::open({.path = config.log_file,
                                 .bytes_max = config.log_rotate_bytes,
                                 .age_max = config.log_rotate_duration,
                                 .archives_max = config.log_rotate_max_files},
                                wall());
    if (!opened.ok()) return core::within("log_file", std::move(opened).error());
    sink.also([file = std::shared_ptr<LogFile>(std::move(*opened)), wall, &sink](
                  core::Level, std::string_view, std::string_view line) {
      const auto written = file->write(line, wall());
      if (!written.ok())
        sink.write(core::Level::error, "agent: the log file cannot be written: " + written.error().detail);
    });
  }
  if (config.enable_syslog) {
    auto opened = Syslog::open(config.syslog_facility);
    if (!opened.ok()) return core::within("enable_syslog", std::move(opened).error());
    sink.also([syslog = std::shared_ptr<Syslog>(std::move(*opened)), wall](
                  core::Level level, std::string_view text, std::string_view) {
      syslog->write(level, text, syslog_time(wall()));
    });
  }
  return core::ok_status();
}

}  // namespace agent
