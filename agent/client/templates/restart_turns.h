// SPDX-License-Identifier: MPL-2.0
// Restarts of tasks whose templates have changed, for change_mode = "rolling": the instances of a group
// restart one after another. The servers say whose turn it is (core/leader/turns.h). An allocation keeps its
// turn until it works again, so a change that breaks the first instances does not reach the others.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>

#include "core/client/records.h"
#include "net/uv/done.h"
#include "net/uv/lifetime.h"
#include "net/uv/loop.h"
#include "net/uv/timer.h"

namespace agent::client {

class RestartTurns {
 public:
  enum class Stand { ended, broken, works };
  struct Hooks {
    // Asks for a turn, keeps it, or gives it back. Errc::conflict: it is not the allocation's turn yet.
    std::function<void(const core::AllocId& alloc, bool has_one, bool over, net::uv::Done<core::Unit> done)>
        ask;
    std::function<void(const core::client::TaskId& task)> restart;
    // Tells users, once a change.
    std::function<void(const core::client::TaskId& task, const std::string& reason)> waits;
    // Whether all tasks have worked for long enough since they were restarted.
    std::function<Stand(const core::AllocId& alloc, core::WallTime restarted)> stand;
  };
  RestartTurns(net::uv::Loop& loop, Hooks hooks);

  void want(const core::client::TaskId& task);
  // The allocation replaces another, which the new files may have broken: it has a turn until it works.
  void inherit(const core::AllocId& alloc);

 private:
  struct Turn {
    std::set<std::string> tasks;  // to be restarted
    bool has_one = false, told = false;
    core::WallTime restarted;
  };
  void look();
  void ask(const core::AllocId& alloc, const Turn& turn);
  void granted(const core::AllocId& alloc);
  void refused(const core::AllocId& alloc, const std::string& reason);

  net::uv::Loop& loop_;
  Hooks hooks_;
  std::map<core::AllocId, Turn> turns_;
  net::uv::Timer timer_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::client
