// SPDX-License-Identifier: MPL-2.0
// A server that leads alone, on a real state machine.
#pragma once

#include <catch2/catch.hpp>

#include <algorithm>
#include <utility>

#include "core/server/server.h"
#include "core/server/worker.h"
#include "store/state/results.h"
#include "tests/support/builders.h"
#include "tests/support/temp_dir.h"

namespace lone_leader {

using namespace core;
using test::JobBuilder;

// Applies what is committed, and schedules, only when the test says so.
class Leader {
 public:
  explicit Leader(std::uint32_t evals_per_batch = 1)
      : server_(config(evals_per_batch), {}, machine_.view(), Rng(1), Logger{}) {
    feed(server::RaftInput{raft::BootstrapAsked{{.peers = {{.id = kSelf, .address = "", .voter = true}}}}});
    for (int i = 0; i < 100 && !server_.leads(); ++i) {
      pass(100ms);
      apply();
    }
    REQUIRE(server_.leads());
    apply();
  }

  const model::StateView& view() const { return *server_.view(); }
  const std::vector<server::ScheduleBatch>& batches() const { return batches_; }
  const std::vector<server::Reply>& replies() const { return replies_; }
  std::size_t unapplied() const { return committed_.size(); }

  template <class... Commands>
  void ask(Commands... commands) {
    server::Requested requested;
    (requested.requests.push_back({.ticket = ++last_ticket_, .command = std::move(commands), .id = {}}), ...);
    feed(std::move(requested));
  }
  void add(const JobBuilder& job) {
    server::RegisterJob command;
    command.job = job.build();
    ask(std::move(command));
  }
  void add(const JobBuilder& job, std::string accessor) {
    server::RegisterJob command;
    command.job = job.build();
    feed(server::Requested{{{.ticket = ++last_ticket_,
                             .command = std::move(command),
                             .id = {},
                             .origin = {std::move(accessor)}}}});
  }
  void apply() {
    const auto entries = std::exchange(committed_, {});
    if (entries.empty()) return;
    auto applied = store::state::advance(machine_, entries);
    REQUIRE(applied.ok());
    feed(std::move(*applied));
  }
  // Schedules what was handed out for the job.
  void schedule(const char* job) { hand_in(work_on(job)); }
  void hand_in(server::Scheduled scheduled) { feed(std::move(scheduled)); }
  server::Scheduled work_on(const char* job) {
    const auto at = std::find_if(batches_.begin(), batches_.end(), [&](const auto& batch) {
      return batch.tasks.front().eval->job_id.text == job;
    });
    REQUIRE(at != batches_.end());
    const auto batch = std::move(*at);
    batches_.erase(at);
    return server::run(batch, {}, [] { return Duration{}; });
  }
  void hear_follower(server::Load load) { feed(server::LoadReported{ServerId{"follower"}, std::move(load)}); }
  // Applies and schedules until nothing is left to do. Returns the number of batches.
  int settle() {
    for (int count = 0;; ++count) {
      while (!committed_.empty()) apply();
      pass(10ms);
      apply();
      if (batches_.empty()) return count;
      schedule(batches_.front().tasks.front().eval->job_id.text.c_str());
    }
  }
  void pass(Duration time) {
    now_ += time;
    feed(server::Woke{});
  }

 private:
  static inline const ServerId kSelf{"server"};

  static server::Config config(std::uint32_t evals_per_batch) {
    server::Config out;
    out.raft.self = kSelf;
    out.workers = 2;
    out.evals_per_batch = evals_per_batch;
    out.scheduler.preemption.batch = true;
    return out;
  }
  static store::state::StateMachine open(const std::string& path) {
    auto machine = store::state::StateMachine::open(path);
    REQUIRE(machine.ok());
    return std::move(*machine);
  }

  void feed(server::Input input) {
    auto out =
        server_.step(std::move(input), now_, WallTime{1'800'000'000'000'000'000} + now_.time_since_epoch());
    std::move(out.schedule.begin(), out.schedule.end(), std::back_inserter(batches_));
    std::move(out.replies.begin(), out.replies.end(), std::back_inserter(replies_));
    for (auto& raft : out.raft) {
      std::move(raft.committed.begin(), raft.committed.end(), std::back_inserter(committed_));
      if (!raft.save.empty()) feed(server::RaftInput{raft::Saved{raft.save.number}});
    }
  }

  test::TempDir directory_;
  store::state::StateMachine machine_ = open(directory_.path() + "/state.db");
  Instant now_{1h};
  server::Server server_;
  server::Ticket last_ticket_ = 0;
  std::vector<raft::Entry> committed_;
  std::vector<server::ScheduleBatch> batches_;
  std::vector<server::Reply> replies_;
};

inline model::Node node(std::uint64_t number = 1) {
  auto out = test::NodeBuilder(number).build();
  out.secret_id = test::uuid(100);
  return out;
}

}  // namespace lone_leader
