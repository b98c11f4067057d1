// SPDX-License-Identifier: MPL-2.0
// The step function that has a node's snapshots taken and thinned, has its volumes measured, and reports
// both.
//
// Each report is an entry of the log. So one that has only newer snapshots or sizes waits for a minute.
#pragma once

#include <map>
#include <optional>
#include <variant>
#include <vector>

#include "core/base/calls.h"
#include "core/client/io.h"
#include "core/features/volumes/client/snapshots/round.h"

namespace core::client::snapshots {

class Snapshotter {
 public:
  // Answered by Strays: find_strays().
  struct FindStrays {
    volumes::Orders orders;
  };
  using Strays = std::vector<model::DynamicHostVolume>;
  // Answered by Measured. It runs on a thread of its own.
  struct Measure {
    model::DynamicHostVolume volume;
    bool is_stray = false;
  };
  struct Measured {
    std::uint64_t bytes = 0;
    Timestamp written = {};  // only for a stray
  };
  // A Round is answered by RoundResult, a report by Unit.
  using Request = std::variant<Round, FindStrays, Measure, model::NodeInventory>;
  using Replied = Reply<std::variant<Unit, RoundResult, Strays, Measured>>;
  using Input = std::variant<volumes::Orders, Replied, Woke>;
  using Wake = Woke;
  struct Output {
    Calls<Request> calls;
  };

  explicit Snapshotter(NodeId self) : self_(std::move(self)) {}
  Snapshotter(const Snapshotter&) = delete;
  Snapshotter& operator=(const Snapshotter&) = delete;

  [[nodiscard]] Output step(const Input& input, Now now);
  std::optional<Instant> next_deadline() const { return waits_.next_deadline(); }

 private:
  enum class Work { round, strays, measure, report };
  struct Size {
    Measure subject;
    Instant due;
    Measured last = {};
  };

  void on(const volumes::Orders& orders);
  void on(const Replied& in);
  void on(const Woke&);
  void list_directories();
  void begin_round();
  void on_round(const Result<RoundResult>& result);
  void on_measured(const Result<Measured>& measured);
  void measure_if_due();
  void report_if_due();
  std::vector<model::VolumeDeployment> unfollowed() const;
  model::NodeInventory inventory() const;

  NodeId self_;
  Now now_;
  volumes::Orders orders_;
  Instant ordered_at_, round_began_, measure_began_, reported_at_;
  std::optional<std::vector<model::StoredVolume>> found_;  // by the last round
  std::vector<model::VolumeDeployment> following_, followed_;
  std::optional<Instant> was_short_, gave_way_;
  Strays strays_;
  std::map<std::string, Size> sizes_;  // by the volume's id
  std::string measuring_;
  std::optional<model::NodeInventory> reported_;
  model::NodeInventory reporting_;
  bool report_failed_ = false;
  Outbox<Request> outbox_;
  Waits<Work, Request> waits_{outbox_};
};

// The volumes that have data on this node, although the orders do not list them.
Result<Snapshotter::Strays> find_strays(volumes::Disk& disk, const model::NodeOrders& orders);

}  // namespace core::client::snapshots
