// SPDX-License-Identifier: MPL-2.0
// The step function for a node's kept containers (core/model/alloc/kept_container.h): which one a task gets,
// and when one is removed.
//
//   in use <─> idle ── the servers call it obsolete ──> doomed ── removed ──> (gone)
//
// Without an answer of the servers a container stays.
#pragma once

#include "core/base/calls.h"
#include "core/client/io.h"
#include "core/model/alloc/kept_container.h"

namespace core::client::container {

class ContainerTracker {
 public:
  using Kept = model::KeptContainer;
  struct Remove {
    Kept container;
  };
  using Request = std::variant<model::FindObsoleteContainers, Remove>;
  using Response = std::variant<Unit, std::vector<std::string>>;

  struct Taken {  // a result of choose() or own()
    Kept container;
  };
  struct Released {
    std::string name;
  };
  struct DropAll {};  // the node leaves its cluster
  using Replied = Reply<Response>;
  using Input = std::variant<Taken, Released, DropAll, Replied, Woke>;
  using Wake = Woke;

  struct Output {
    Calls<Request> calls;
    bool dropped = false;  // each removal of DropAll has been tried
  };

  // `restored`: from the disk. Feed Woke first.
  ContainerTracker(const std::vector<Kept>& restored, Instant now);
  ContainerTracker(const ContainerTracker&) = delete;
  ContainerTracker& operator=(const ContainerTracker&) = delete;

  [[nodiscard]] Output step(const Input& input, Now now);
  std::optional<Instant> next_deadline() const { return asking_ ? std::nullopt : ask_at_; }

  // `wanted` under the name of the container that its allocation has already; unset if there is none.
  std::optional<Kept> own(Kept wanted) const;
  // Or else under that of an idle one of its instance, or else under an unused name that begins with its own.
  Kept choose(Kept wanted) const;
  bool empty() const { return entries_.empty(); }

 private:
  struct Entry {
    Kept container;
    int users = 0;
    bool asked = false;  // the open question is about it, and it has been idle since
    bool doomed = false;
  };
  void on(const Taken& in);
  void on(const Released& in);
  void on(const DropAll& in);
  void on(const Replied& in);
  void on(const Woke&) {}
  void ask();
  void remove(Entry& entry);

  Instant now_;
  std::map<std::string, Entry> entries_;
  Outbox<Request> outbox_;
  Waits<std::string, Request> removals_{outbox_};
  std::optional<CallId> asking_;
  std::optional<Instant> ask_at_;
  bool dropping_ = false;
};

}  // namespace core::client::container
