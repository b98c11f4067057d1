// SPDX-License-Identifier: MPL-2.0
// Runs all work on a server's past on the thread "history", which starts when there is some.
//
// Questions are answered one after the other, so that they do not take each other's earlier states away. Long
// ones run in slices; between two, the thread adds to the index what the server has applied meanwhile, and
// the agent can stop. If the thread falls behind, what was applied is dropped and the index gets a gap.
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <optional>

#include "core/base/log.h"
#include "net/uv/lifetime.h"
#include "net/uv/timer.h"
#include "net/uv/worker.h"
#include "store/history/past.h"

namespace agent::server {

class PastThread {
 public:
  // Runs on the thread, again and again while it fails with Errc::timeout. It is destroyed there too.
  using Question = std::function<core::Status(store::history::Past&, const store::history::Late&)>;

  // `view`: the state at options.last. `env` outlives it.
  PastThread(net::uv::Loop& loop, store::Env& env, store::history::Past::Options options,
             std::shared_ptr<const core::model::StateView> view, core::Logger logger);
  ~PastThread();

  // Call with each batch that the server applies.
  void applied(const core::server::Applied& batch);
  // The question sees all that was applied before this call.
  void ask(Question question, net::uv::Done<core::Unit> done);

 private:
  struct ThreadState;  // what only the thread touches
  struct Asked {
    std::shared_ptr<Question> question;  // shared with the slice under way
    net::uv::Done<core::Unit> done;
    core::Instant give_up;
  };
  bool follows() const { return retention_ > core::Duration::zero(); }
  void run(std::function<core::Status(ThreadState&)> work, net::uv::Done<core::Unit> done);
  void hand_over();
  void run_slice();
  void end_slice(core::Status status);
  void tidy();
  void complain(const core::Status& status);

  net::uv::Loop& loop_;
  core::Logger log_;
  core::Duration retention_;
  std::shared_ptr<ThreadState> state_;  // shared with jobs under way
  core::Index last_;
  std::shared_ptr<const core::model::StateView> before_;  // the state before `gathered_`
  core::server::Applied gathered_;                        // not handed over yet
  std::size_t handed_ = 0;                                // changes that the thread has not noted yet
  std::deque<Asked> asked_;
  std::optional<core::Instant> rest_at_;  // when earlier states are given up
  std::string complaint_;                 // the last that was logged
  net::uv::Timer hand_over_, tidy_;
  std::optional<net::uv::Worker> worker_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::server
