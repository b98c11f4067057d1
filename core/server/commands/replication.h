// SPDX-License-Identifier: MPL-2.0
// The records that other regions copy from the authoritative one: policies, roles, auth methods, binding
// rules, global tokens with the digests of their secrets, namespaces and node pools. The leader of such a
// region asks for all of them, and changes its own state until it has the same. It remembers nothing else, so
// a new leader, or one whose state was restored, needs no special case.
#pragma once

#include <string>
#include <vector>

#include "core/server/commands/command.h"

namespace core::server {

struct FetchReplicated {
  static constexpr const char* kName = "Record.Replicate";
  static constexpr std::uint16_t kMethod = 36;
  std::string token;  // of management
  Index seen;         // wait until a record changes after this index, but not longer than `wait`
  Duration wait{};
  std::string digest;  // of what the asker has
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Token", &FetchReplicated::token);
    visit("Seen", &FetchReplicated::seen);
    visit("Wait", &FetchReplicated::wait);
    visit("Digest", &FetchReplicated::digest);
  }
};
struct Replicated {
  Index index;
  bool differs = false;  // false: the asker has the same, and `records` is empty
  std::vector<model::Record> records;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Index", &Replicated::index);
    visit("Differs", &Replicated::differs);
    visit("Records", &Replicated::records);
  }
};

// Whether records of this kind may be copied.
bool is_replicated(model::RecordKind kind);
// The records that regions share, in order and without their indexes.
std::vector<model::Record> replicated_records(const model::StateView& view);
std::string digest_of_records(const std::vector<model::Record>& records);
// The commands, in order, that turn `own` into `wanted`. The removal of a namespace or pool is refused while
// it is in use, so each is a command of its own: it must not hold up the revocation of a token.
std::vector<ChangeRecords> changes_towards(const std::vector<model::Record>& own,
                                           std::vector<model::Record> wanted);

}  // namespace core::server
