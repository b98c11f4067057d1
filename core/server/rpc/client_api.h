// SPDX-License-Identifier: MPL-2.0
// A client's requests to the servers besides commands: to be told of its assignments, and to get the
// allocations that it does not have yet. Bodies are the JSON of the field lists.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "core/base/fields.h"
#include "core/model/alloc/alloc.h"
#include "core/model/caller.h"
#include "core/model/cluster/predecessors.h"

namespace core::server {

// A stream: the assignment now, and again whenever it changed (assignment_stream.h).
struct WatchAssignment {
  static constexpr const char* kName = "Node.WatchAllocs";
  static constexpr std::uint16_t kMethod = 21;
  NodeId node;
  std::string secret_id;
  bool additions = false;     // the client understands Assignment::added
  std::string instance = {};  // core/model/node/instance.h
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &WatchAssignment::node);
    visit("SecretID", &WatchAssignment::secret_id);
    visit("Additions", &WatchAssignment::additions);
    visit("Instance", &WatchAssignment::instance);
  }
};
struct Assignment {
  Index index;                      // of the state it was read from
  std::map<AllocId, Index> allocs;  // with their AllocModifyIndex
  std::string host_volumes;         // NodeOrders::stamp
  bool added = false;               // `allocs` are the new ones; those of the stream's last item hold too
  std::map<AllocId, model::Predecessor> waits = {};  // all allocations that must not start yet
  Index epoch = {};                                  // model::Epochs::current()
  std::vector<AllocId> kept = {};  // all allocations whose data a replacement needs, or will need
  std::string images = {};         // model::node_images_stamp()
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Index", &Assignment::index);
    visit("Allocs", &Assignment::allocs);
    visit("HostVolumes", &Assignment::host_volumes);
    visit("Added", &Assignment::added);
    visit("Waits", &Assignment::waits);
    visit("Epoch", &Assignment::epoch);
    visit("Kept", &Assignment::kept);
    visit("Images", &Assignment::images);
  }
};

struct FetchAllocs {
  static constexpr const char* kName = "Alloc.GetAllocs";
  static constexpr std::uint16_t kMethod = 22;
  static constexpr auto kCaller = model::Caller::node;
  NodeId node;
  std::string secret_id;
  std::vector<AllocId> allocs;
  bool waits = false;  // clients set it; otherwise a server of 0.6 leaves out the allocations that must wait
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &FetchAllocs::node);
    visit("SecretID", &FetchAllocs::secret_id);
    visit("Allocs", &FetchAllocs::allocs);
    visit("Waits", &FetchAllocs::waits);
  }
};
// Each job is sent once, however many of the allocations belong to it: `allocs[i]` belongs to
// `jobs[job_of[i]]`. Allocations that no longer exist are left out.
struct FetchedAllocs {
  std::vector<model::Allocation> allocs;
  std::vector<std::uint32_t> job_of;
  std::vector<model::JobPtr> jobs;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Allocs", &FetchedAllocs::allocs);
    visit("JobOf", &FetchedAllocs::job_of);
    visit("Jobs", &FetchedAllocs::jobs);
  }
};

// A client asks for its tasks' identity tokens, and renews them in the same way.
struct IdentityWanted {
  AllocId alloc;
  std::string task, identity;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("AllocID", &IdentityWanted::alloc);
    visit("Task", &IdentityWanted::task);
    visit("Identity", &IdentityWanted::identity);
  }
};
struct SignIdentities {
  static constexpr const char* kName = "Alloc.SignIdentities";
  static constexpr std::uint16_t kMethod = 75;
  static constexpr auto kCaller = model::Caller::node;
  NodeId node;
  std::string secret_id;
  std::vector<IdentityWanted> identities;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &SignIdentities::node);
    visit("SecretID", &SignIdentities::secret_id);
    visit("Identities", &SignIdentities::identities);
  }
};
// In the order asked for.
struct SignedIdentity {
  std::string token, refused;  // exactly one is set
  WallTime expires;            // 0: never
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("JWT", &SignedIdentity::token);
    visit("Refused", &SignedIdentity::refused);
    visit("Expires", &SignedIdentity::expires);
  }
};
struct SignedIdentities {
  std::vector<SignedIdentity> identities;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Identities", &SignedIdentities::identities);
  }
};

// Gives each allocation its job. Errc::corrupt when `job_of` does not match `allocs` and `jobs`.
Result<std::vector<model::AllocPtr>> unpack(FetchedAllocs fetched);

}  // namespace core::server
