// SPDX-License-Identifier: MPL-2.0
// Writes log lines to stdout in Nomad's layout. At the start, lines are held back until the
// banner is printed, so that the two do not mix, but for two seconds at most.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "core/base/log.h"

namespace agent {

class LogSink final : public core::Sink {
 public:
  struct Options {
    core::Level level = core::Level::info;
    bool json = false;     // one object a line instead of text
    bool plain = false;    // without the four spaces in front
    bool journal = false;  // stdout goes to the journal: each line begins with its level
  };
  // `wall` tells the time of a line.
  LogSink(Options options, std::function<core::WallTime()> wall);
  ~LogSink() override;

  bool enabled(core::Level level) const override { return level >= least_; }
  void write(core::Level level, std::string_view text) override;

  void set_level(core::Level level);
  // Each line is also passed to this function, at once: its text alone, and the whole line as printed, but
  // without the leading spaces.
  using Outlet = std::function<void(core::Level level, std::string_view text, std::string_view line)>;
  void also(Outlet outlet) { outlets_.push_back(std::move(outlet)); }
  // For readers that come while the agent runs. `line` gets all lines from this level on, whatever the log's
  // own level is, while the returned object lives.
  using Line = std::function<void(std::string_view line)>;
  std::shared_ptr<void> listen(core::Level level, bool json, Line line);
  // Call when the banner is printed. Writes the lines that were held back; from now on all lines are written
  // at once.
  void release();

 private:
  std::string format(core::Level level, std::string_view text, bool json) const;
  void tell_outlets(core::Level level, std::string_view text);
  void tell_listeners(core::Level level, std::string_view text);
  void settle_level();

  struct Listener {
    core::Level level;
    bool json;
    Line line;
  };

  Options options_;
  std::function<core::WallTime()> wall_;
  bool held_ = true;
  core::WallTime held_since_;
  std::vector<std::string> waiting_;
  std::vector<Outlet> outlets_;
  std::vector<std::weak_ptr<Listener>> listeners_;
  core::Level least_;  // the lowest that is needed
};

}  // namespace agent
