// SPDX-License-Identifier: MPL-2.0
// Counts the lines of a proxy's access log for the instances of one release.
#pragma once

#include <map>
#include <set>

#include "core/features/ingress/release/messages.h"

namespace core::ingress {

// A request that has reached an instance.
struct EndedRequest {
  std::string address = {};
  std::string path = {};  // without the query; empty if it is not logged
  WallTime time = {};     // in whole seconds
  bool failed = false, not_found = false, slow = false;
  bool abandoned = false;  // by the visitor
};
// Skips the lines that it does not understand.
std::vector<EndedRequest> read_ended_requests(std::string_view log);

class ReleaseCounter {
 public:
  // Counts the old instances' requests of the last minute.
  RequestCounts count_before(const ReleaseWatch& watch, const std::vector<EndedRequest>& requests,
                             WallTime now);
  void count(const ReleaseWatch& watch, const std::vector<EndedRequest>& requests,
             std::map<AllocId, InstanceSample>& out);

 private:
  void add(const EndedRequest& request, bool old, RequestCounts& out);

  std::set<std::string> failing_paths_;  // their last request to an old instance has failed
  std::set<std::string> missing_paths_;  // it has got 404
};

}  // namespace core::ingress
