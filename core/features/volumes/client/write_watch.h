// SPDX-License-Identifier: MPL-2.0
// The step function that tells which of a node's volumes are unwritten
// (core/model/volume/instance_volumes.h). It scans each of them every two seconds, and no more once it is
// written.
#pragma once

#include <map>
#include <set>
#include <variant>

#include "core/base/calls.h"
#include "core/features/volumes/client/unwritten.h"
#include "core/features/volumes/client/users.h"

namespace core::client::volumes {

class WriteWatch {
 public:
  struct Watched {
    model::DynamicHostVolume volume;
    std::optional<Filling> filling = {};
    TaskId filler = {};
  };
  // Answered by inspect_all().
  using Request = std::vector<Watched>;
  using Findings = std::map<std::string, Contents>;  // by id
  using Replied = Reply<std::variant<Findings>>;

  struct Offered {
    Offers offers;
    Index epoch;  // of the orders
  };
  // Before the driver gets the task, for each of starts_on().
  struct Starting {
    TaskId task;
    std::string volume;
    bool empty = false;
    bool alone = false;  // no other task on the node mounts it
  };
  // The task has a process, or will get none.
  struct StartEnded {
    TaskId task;
    std::optional<WallTime> started;  // see Filling
  };
  using Input = std::variant<Offered, Starting, StartEnded, Replied, Woke>;
  using Wake = Woke;
  struct Output {
    Calls<Request> calls;
    Index epoch;                      // these two are for model::put_unwritten()
    std::set<std::string> unwritten;  // ids
  };

  WriteWatch() = default;
  WriteWatch(const WriteWatch&) = delete;
  WriteWatch& operator=(const WriteWatch&) = delete;

  [[nodiscard]] Output step(const Input& input, Now now);
  std::optional<Instant> next_deadline() const { return waits_.next_deadline(); }
  // Whether it wants the task's StartEnded.
  bool awaits(const TaskId& task) const;

 private:
  enum class Work { scan };

  void on(const Offered& in);
  void on(const Starting& in);
  void on(const StartEnded& in);
  void on(const Replied& in);
  void on(const Woke&);
  void scan();

  Instant now_;
  Index epoch_;
  Offers offers_;
  std::map<std::string, Watched> watched_;  // by id
  Request scanning_;
  std::set<std::string> unwritten_;
  Outbox<Request> outbox_;
  Waits<Work, Request> waits_{outbox_};
};

WriteWatch::Findings inspect_all(Disk& disk, const WriteWatch::Request& volumes);
// For the volumes of instances that the task mounts.
std::vector<WriteWatch::Starting> starts_on(Disk& disk, const Offers& offers, const model::Allocation& alloc,
                                            const std::string& task, const Runners& runners);

}  // namespace core::client::volumes
