// SPDX-License-Identifier: MPL-2.0
// The instances in the cluster network, and the names that lead to them.
//
// A name has a key: its scope (a job, a segment or a namespace), and the name in lower case. The leader gives
// each key an address from the range of services, and stores it as a record. Each node translates that
// address to one of the name's members.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/model/alloc/alloc.h"
#include "core/model/network/ipv4.h"
#include "core/model/network/modes.h"
#include "core/model/record.h"

namespace core::model {

// Each scope ends with '/', and no scope is a prefix of another.
std::string job_scope(const JobKey& job);
std::string segment_scope(const JobKey& job, const Segment& segment);
std::string service_scope(std::string_view ns);
inline constexpr std::string_view kServiceScopes = "s/";  // the prefix of every service_scope()
// All jobs of a namespace may have the same name in a shared segment. So a Compose project has each of its
// names there a second time, in a scope of its own, where the name leads only to the project's instances.
// Empty for other jobs, and for a segment that is not shared.
std::string project_scope(const Job& job, const Segment& segment);
inline constexpr std::string_view kProjectScopes = "p/";  // the prefix of every project_scope()
std::string name_key(const std::string& scope, std::string_view name);
// The keys that are known before the job runs, in order.
std::vector<std::string> name_keys(const Job& job);

Record address_record(const std::string& key, Ipv4 address);
std::optional<Ipv4> address_in(const Record& record);

// New connections go to the best members of a name. They wait if those are `coming`, and are refused if those
// are `down`.
enum class Readiness : std::uint8_t {
  down,
  coming,   // it starts, or it stops and may be replaced
  running,  // its checks do not pass; only for names of groups, so that peers can find each other before that
  ready
};
constexpr std::array<std::string_view, 4> words(Readiness) { return {"down", "coming", "running", "ready"}; }

struct NetworkMember {
  struct Name {
    std::string key;
    Readiness readiness = Readiness::down;
    template <class Visit>
    static void fields(Visit&& visit) {
      visit("Key", &Name::key);
      visit("Readiness", &Name::readiness);
    }
    friend bool operator==(const Name&, const Name&) = default;
  };
  AllocId alloc;
  std::string ns, job, parent, group;
  Ipv4 address = 0;                        // 0: it has none yet
  Index placed = {};                       // of two members with one address, the newer one owns it
  std::vector<std::string> segments = {};  // their scopes
  std::vector<Name> names = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("AllocID", &NetworkMember::alloc);
    visit("Namespace", &NetworkMember::ns);
    visit("JobID", &NetworkMember::job);
    visit("ParentID", &NetworkMember::parent);
    visit("Group", &NetworkMember::group);
    visit("Address", &NetworkMember::address);
    visit("Placed", &NetworkMember::placed);
    visit("Segments", &NetworkMember::segments);
    visit("Names", &NetworkMember::names);
  }
  friend bool operator==(const NetworkMember&, const NetworkMember&) = default;
};

// The key in the project's scope that the member also answers to, because it has `key` in a shared segment;
// empty if `key` is another. Nodes derive this: the servers do not send it.
std::string project_key(const NetworkMember& member, std::string_view key);

// The member as the servers see it. Unset if the allocation is in another network or has ended.
std::optional<NetworkMember> member_of(const Allocation& alloc);
// The member as its own node sees it. REQUIRES: its group has mode "cluster".
NetworkMember member_of(const Allocation& alloc, const TaskStates& tasks, bool stopping);

}  // namespace core::model
