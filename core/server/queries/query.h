// SPDX-License-Identifier: MPL-2.0
// Queries of the state, and how fresh their answers must be. An answer is the API's JSON text as the state
// stores it, so that it need not be decoded between disk and client.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/fields.h"
#include "core/model/access/workload.h"
#include "core/model/caller.h"
#include "core/model/shape.h"
#include "core/server/queries/cancellation.h"
#include "core/server/queries/query_kinds.h"

namespace core::model {
class StateView;
}

namespace core::server {

// The node that sends a query over RPC; with ACLs it decides what the query may read (rpc_rights.h).
struct QuerySender {
  NodeId node = {};
  std::string secret_id = {};
  model::Workload task = {};  // on whose behalf the node reads variables
};

struct Query {
  static constexpr const char* kName = "State.Query";
  static constexpr std::uint16_t kMethod = 20;
  static constexpr auto kCaller = model::Caller::by_query;
  QueryRequest request = {};
  std::string ns = "default";                  // "*": all namespaces, for lists
  std::string prefix = {};                     // of ids, for lists
  bool stale = false;                          // any server may answer; otherwise only the leader
  std::uint64_t min_index = 0;                 // block until the answer's index is over this ...
  Duration wait = {};                          // ... or this has passed
  std::uint64_t per_page = 0;                  // 0: all
  std::string next_token = {};                 // first id of the wanted page
  std::string filter = {};                     // of a list: core/filter
  bool reverse = false;                        // a list from its end
  model::Shape shape = model::Shape::current;  // the release whose clients decode the answer
  QuerySender sender = {};
  // Not on the wire. For allocations: the state from which the page before was read, see QueryAnswer::state.
  std::shared_ptr<const model::StateView> state = {};
  // Not on the wire. Shared with the caller; null: the query cannot be ended early.
  std::shared_ptr<Cancellation> cancellation = {};

  // Whether the request is of one of these kinds.
  template <class... Kind>
  bool is() const {
    return (request.is<Kind>() || ...);
  }
  const QueryInfo& info() const;
  // The id of the object that the request is about; empty if there is none.
  std::string_view id() const;
};

struct QueryAnswer {
  std::shared_ptr<const std::string> json;  // null when the object is missing
  Index index;
  bool known_leader = true;
  Duration last_contact{};  // since this server heard from the leader; 0 on the leader
  std::string next_token;
  std::shared_ptr<const model::StateView> state =
      {};  // not null: the next page can be read from the same state
};

// Asks for the leader and the voters, by their RPC addresses.
struct AskStatus {
  static constexpr const char* kName = "Status.Peers";
  static constexpr std::uint16_t kMethod = 23;
  static constexpr auto kCaller = model::Caller::anyone;
  bool stale = false;  // do not wait for a leader
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Stale", &AskStatus::stale);
  }
};
struct ClusterStatus {
  std::string leader;  // empty: none
  std::vector<std::string> peers;
  std::string cluster_id;  // empty: not in a cluster yet
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Leader", &ClusterStatus::leader);
    visit("Peers", &ClusterStatus::peers);
    visit("ClusterID", &ClusterStatus::cluster_id);
  }
};

// The key whose changes wake a blocking query.
WatchKey watch_key(const Query& query);

}  // namespace core::server
