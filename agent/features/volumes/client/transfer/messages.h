// SPDX-License-Identifier: MPL-2.0
// The bodies of PUT /v1/client/volume/import and /export. They carry the messages of copy/wire.h.
//
//   import:  begin ─> take, and write for what that returns ─> ... ─> finish
//   export:  begin ─> ask ─> ... ─> finish
#pragma once

#include <string>
#include <vector>

#include "agent/client/copy/wire.h"

namespace agent::client::transfer {

enum class Step : std::uint8_t {
  begin,   // export: returns the tree's stamp
  piece,   // a part of the next step's data, which is too large for one request
  take,    // a Batch; returns a list of the Requests for its blocks that the node lacks
  write,   // a list of the answers to the next ones of those
  ask,     // a Request; returns its answer
  finish,  // import: with kVerifies or nothing; returns the list {entry of the trash, kReplaces or nothing}.
           // export: returns the tree's stamp
};
inline constexpr const char *kVerifies = "verifies", *kReplaces = "replaces";

struct Message {
  Step step = Step::begin;
  core::ByteView secret;  // names the attempt, and is the key of its sums
  core::ByteView data;
};
core::Bytes encode(const Message& message);
// The results point into `bytes`.
core::Result<Message> decode_message(core::ByteView bytes);
core::Result<std::vector<core::ByteView>> decode_list(core::ByteView bytes);
void add_to_list(core::Bytes& list, core::ByteView item);

// Changes with every write to the tree that does not put the file's time back.
core::Result<core::Bytes> stamp_of_tree(const copy::Tree& tree);

}  // namespace agent::client::transfer
