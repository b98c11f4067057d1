// SPDX-License-Identifier: MPL-2.0
// Reads the new lines of all tasks of the node for one receiver, also after their allocation is removed.
// Remembers on disk how far it has come. For one worker thread.
#pragma once

#include "agent/client/logs/kept_logs.h"
#include "agent/client/logs/line_reader.h"
#include "core/logs/forwarder.h"

namespace agent::client {

struct LiveLogs {
  core::model::AllocPtr alloc;
  AllocDir dir;
  bool over = false;      // its tasks are dead
  bool removing = false;  // its files may be disappearing
};

class LogTails {
 public:
  using Format = std::function<std::string(const core::logs::AllocLogs&, const core::logs::Line&)>;
  // `receiver` names the file of positions.
  LogTails(KeptLogs::View kept, const std::string& receiver, Format format);

  core::logs::Forwarder::Read read(KeptLogs::View kept, const std::vector<LiveLogs>& live,
                                   core::logs::Forwarder::Reading reading, core::WallTime now);

 private:
  struct Tail {
    LogArchive::Record of = {};
    core::logs::Stream stream = {};
    std::unique_ptr<LineReader> reader = {};  // null if its files are gone
    core::logs::Position position = {};
    std::uint64_t untold_bytes = 0;  // dropped, and the receiver has not been told
    bool kept = false, over = false, paused = false, finished = false, present = false;
    bool settled = false;  // its files are kept and were looked at: they go all at once
  };

  void load();
  void save();
  Tail& open(const LogArchive::Record& of, const core::logs::Stream& stream, const AllocDir& dir);
  void look_for_streams(const std::vector<LiveLogs>& live);
  static void count_loss(Tail& tail, core::logs::Position from, core::logs::Position to,
                         core::logs::Forwarder::Read& out);
  void count_losses(Tail& tail, core::logs::Forwarder::Read& out) const;
  std::size_t read_from(Tail& tail, core::WallTime now, core::logs::Forwarder::Read& out) const;

  KeptLogs::View kept_;
  std::string file_;
  Format format_;
  std::map<std::string, Tail> tails_;  // by "<alloc>/<task>.<type>"
  core::WallTime seen_;                // the last removal that has its tails
  std::string next_, saved_;           // the tail that is read first; the content of the file
};

}  // namespace agent::client
