// SPDX-License-Identifier: MPL-2.0
// A faithful copy of a tree on this node, in short steps. Blocking.
#pragma once

#include "agent/client/copy/tree_receiver.h"
#include "agent/client/copy/tree_sender.h"

namespace agent::client {

// Runs the sender and the receiver of the copy protocol of moves, one message for each step.
class LocalCopy {
 public:
  // `to` is a directory that exists.
  LocalCopy(paths::Place from, paths::Place to);

  // Begins a pass, which makes the copy equal to the source. `last`: the source is at rest, and the copy is
  // verified.
  core::Status begin(bool last);
  // True when the pass is complete.
  core::Result<bool> advance();

 private:
  core::Result<core::Bytes> ask(copy::Request request);

  paths::Place from_;
  std::string secret_;
  copy::TreeSender sender_;
  copy::TreeReceiver receiver_;
  copy::TreeReceiver::Wanted wanted_;
  bool last_ = false;
};

}  // namespace agent::client
