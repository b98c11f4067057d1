// SPDX-License-Identifier: MPL-2.0
// Decides when a command says what it waits for, and when it gives up. A short wait is not mentioned, and a
// long one is repeated once a minute. The command gives up when nothing has been under way for as long as the
// most patient of its waits allows.
#pragma once

#include "core/features/compose/decisions/waits.h"

namespace core::compose {

class WaitReport {
 public:
  struct Remarks {
    std::vector<std::string> lines;
    std::string ending = {};  // why the command ends, with remedies; empty: it waits on
    bool unplaced = false;    // it ends only for lack of a node
  };

  // `began`: when the command began to wait.
  explicit WaitReport(WallTime began) : began_(began) {}
  // Whether review() is worth the requests that its waits cost.
  bool is_due(WallTime now) const;
  Remarks review(const std::vector<Wait>& waits, WallTime now);

 private:
  std::vector<std::string> news(const std::vector<Wait>& waits, WallTime now);

  WallTime began_, reviewed_;
  std::map<std::string, WallTime> quiet_until_;                   // by service
  std::map<std::pair<std::string, std::string>, WallTime> said_;  // by service and subject
  std::map<std::string, Duration> stalled_;                       // the patience of each stalled service
  WallTime stalled_since_;
};

}  // namespace core::compose
