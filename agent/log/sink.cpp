// SPDX-License-Identifier: MPL-2.0
#include "agent/log/sink.h"

#include <algorithm>
#include <cstdio>
#include <utility>
#include <vector>

#include "agent/process/service_manager.h"
#include "core/base/json.h"

namespace agent {
namespace {

// To the millisecond: "2026-11-22T10:57:29.754Z".
std::string stamp(core::WallTime time) {
  constexpr std::int64_t kMillisecond = 1'000'000;
  auto text = core::format_rfc3339({time.ns / kMillisecond * kMillisecond});
  const auto point = text.find('.');
  if (point == std::string::npos) return text.substr(0, text.size() - 1) + ".000Z";
  while (text.size() < point + 5) text.insert(text.size() - 1, "0");
  return text;
}

std::string_view padded(core::Level level) {
  switch (level) {
    case core::Level::trace:
      return "[TRACE]";
    case core::Level::debug:
      return "[DEBUG]";
    case core::Level::info:
      return "[INFO] ";
    case core::Level::warn:
      return "[WARN] ";
    case core::Level::error:
      return "[ERROR]";
  }
  UNREACHABLE();
}

// If the start takes longer, the lines are shown before the banner, since they say what it is waiting for.
constexpr core::Duration kHeldMax = std::chrono::seconds(2);

// One write, so that lines of several processes do not mix. A log that cannot be written stops nothing.
void print_line(std::string line) {
  line += '\n';
  std::fwrite(line.data(), 1, line.size(), stdout);
  std::fflush(stdout);
}

}  // namespace

LogSink::LogSink(Options options, std::function<core::WallTime()> wall)
    : options_(options), wall_(std::move(wall)), least_(options.level) {}

LogSink::~LogSink() { release(); }

std::string LogSink::format(core::Level level, std::string_view text, bool json) const {
  if (!json)
    return (options_.plain || options_.journal ? "" : "    ") + stamp(wall_()) + " " +
           std::string(padded(level)) + " " + std::string(text);
  const auto colon = text.find(": ");
  core::json::Writer w;
  w.begin_object();
  w.key("@level");
  std::string lower(to_string(level));
  for (auto& c : lower) c = static_cast<char>(c | 0x20);
  w.string(lower);
  w.key("@message");
  w.string(colon == std::string_view::npos ? text : text.substr(colon + 2));
  w.key("@module");
  w.string(colon == std::string_view::npos ? "agent" : text.substr(0, colon));
  w.key("@timestamp");
  w.string(stamp(wall_()));
  w.end_object();
  return w.take();
}

void LogSink::set_level(core::Level level) {
  options_.level = level;
  settle_level();
}

// Also removes listeners that have ended.
void LogSink::settle_level() {
  least_ = options_.level;
  std::erase_if(listeners_, [&](const auto& weak) {
    const auto listener = weak.lock();
    if (listener) least_ = std::min(least_, listener->level);
    return listener == nullptr;
  });
}

std::shared_ptr<void> LogSink::listen(core::Level level, bool json, Line line) {
  auto listener = std::make_shared<Listener>(Listener{level, json, std::move(line)});
  listeners_.push_back(listener);
  settle_level();
  return listener;
}

void LogSink::tell_listeners(core::Level level, std::string_view text) {
  bool gone = false;
  for (std::size_t i = 0; i < listeners_.size(); ++i) {
    const auto listener = listeners_[i].lock();
    gone = gone || !listener;
    if (!listener || level < listener->level) continue;
    const auto line = format(level, text, listener->json);
    listener->line(std::string_view(line).substr(std::min(line.find_first_not_of(' '), line.size())));
  }
  if (gone) settle_level();
}

void LogSink::write(core::Level level, std::string_view text) {
  if (!listeners_.empty()) tell_listeners(level, text);
  if (level < options_.level) return;
  auto line =
      (options_.journal ? std::string(journal_prefix(level)) : "") + format(level, text, options_.json);
  if (held_) {
    if (waiting_.empty()) held_since_ = wall_();
    waiting_.push_back(std::move(line));
    if (wall_() - held_since_ > kHeldMax) release();
  } else {
    print_line(std::move(line));
  }
  if (!outlets_.empty()) tell_outlets(level, text);
}

void LogSink::tell_outlets(core::Level level, std::string_view text) {
  const auto line = format(level, text, options_.json);
  for (const auto& outlet : outlets_)
    outlet(level, text, std::string_view(line).substr(std::min(line.find_first_not_of(' '), line.size())));
}

void LogSink::release() {
  held_ = false;
  for (auto& line : std::exchange(waiting_, {})) print_line(std::move(line));
}

}  // namespace agent
