// SPDX-License-Identifier: MPL-2.0
// The step function for a node's work in moves of host volumes (core/features/volumes/model/volume_move.h).
//
//   copying:    FetchImages; for each volume Prepare, Copy; again until a pass no longer pays; Tell
//   finishing:  for each volume Prepare, Copy with `last`, Seal; Tell
//   undoing, cleaning: for each volume Discard; Tell
//
// All of it is safe to repeat, so it keeps nothing across a restart of the agent.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "core/base/backoff.h"
#include "core/base/calls.h"
#include "core/base/log.h"
#include "core/client/io.h"
#include "core/features/volumes/model/volume_move.h"

namespace core::client {

class VolumeMover {
 public:
  // Makes the directory for the copy. Answered by MovedVolume.
  struct Prepare {
    model::VolumeMove move;
    model::DynamicHostVolume volume;
  };
  // One pass, which makes the copy equal to the source and durable. Answered by Sent.
  struct Copy {
    model::MoveOrder order;
    model::MovedVolume volume;
    bool last = false;  // the source is at rest; the copy is verified
    bool through_servers = false;
  };
  struct Sent {
    std::uint64_t bytes = 0;
  };
  // Holds the images of the order's allocations until the move has ended. Answered by Unit, also if a pull
  // has failed: the start on the target tries again.
  struct FetchImages {
    model::MoveOrder order;
  };
  // These three are answered by Unit.
  struct Seal {
    model::VolumeMove move;
    model::DynamicHostVolume volume;
  };
  struct Discard {
    model::VolumeMove move;
    model::DynamicHostVolume volume;
  };
  struct Tell {
    model::MoveResult result;
  };
  using Request = std::variant<FetchImages, Prepare, Copy, Seal, Discard, Tell>;
  using Replied = Reply<std::variant<model::MovedVolume, Sent, Unit>>;

  // All moves of the node that have not ended, as the leader has them.
  struct Listed {
    std::vector<model::MoveOrder> orders;
  };
  using Input = std::variant<Listed, Replied, Woke>;
  using Wake = Woke;
  struct Output {
    Calls<Request> calls;  // a cancelled Copy must not begin to write again
  };

  VolumeMover(NodeId self, Logger logger)
      : self_(std::move(self)), log_(std::move(logger)), waits_(outbox_) {}
  VolumeMover(const VolumeMover&) = delete;
  VolumeMover& operator=(const VolumeMover&) = delete;

  [[nodiscard]] Output step(const Input& input, Now now);
  std::optional<Instant> next_deadline() const { return waits_.next_deadline(); }

 private:
  struct Idle {};  // no work, or its turn has not come
  struct Working {
    std::size_t volume = 0;
    std::uint64_t bytes = 0;  // of this pass
    Instant began;
  };
  struct Telling {
    model::MoveResult result;
  };
  struct Entry {
    model::MoveOrder order;
    std::variant<Idle, Working, Telling> state = Idle{};
    std::vector<model::MovedVolume> made = {};  // those of the move's volumes that are prepared, in order
    bool fetched_images = false;
    unsigned passes = 0;
    std::uint64_t bytes = 0, bytes_of_last_pass = 0;
    bool through_servers = false;
    std::optional<Instant> failing_since = {};
    Backoff retry{100ms, 10s};
  };

  void on(const Listed& in);
  void on(const Replied& in);
  void on(const Woke&);
  void go_on(Entry& entry);
  void on_worked(Entry& entry, Working& working, const Replied& in);
  void on_failed(Entry& entry, const Error& error);
  bool pays_to_repeat(const Entry& entry, const Working& pass) const;
  void tell(Entry& entry, std::string error);

  NodeId self_;
  Logger log_;
  Instant now_;
  Outbox<Request> outbox_;
  Waits<std::string, Request> waits_;
  std::map<std::string, Entry> moves_;  // by id
};

}  // namespace core::client
