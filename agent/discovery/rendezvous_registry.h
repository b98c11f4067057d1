// SPDX-License-Identifier: MPL-2.0
// The servers that visited a rendezvous recently, by infrastructure. Only in memory: an entry expires unless
// its server visits again in time, and after a restart of the rendezvous all servers register again. No I/O;
// the time is passed in.
#pragma once

#include <chrono>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "agent/discovery/rendezvous_messages.h"
#include "agent/discovery/source.h"
#include "core/base/containers/deadlines.h"
#include "core/base/limits.h"

namespace agent::discovery {

class RendezvousRegistry {
 public:
  struct Limits {
    std::size_t entries = 16384;                                 // of all infrastructures together: some MB
    std::size_t of_one = core::limits::kDiscoveredAddressesMax;  // of one infrastructure
    core::Duration ttl = std::chrono::seconds(30);
  };
  RendezvousRegistry() = default;
  explicit RendezvousRegistry(Limits limits) : limits_(limits) {}

  // Adds the server, or renews the entry with the same address. Returns the other servers of the
  // infrastructure, sorted by address. Errc::busy: there is no room for a new entry. REQUIRES:
  // validate(visit) succeeded, and `now` never decreases.
  core::Result<std::vector<RendezvousPeer>> visit(const RendezvousVisit& visit, core::Instant now);
  // Does nothing if there is no such entry.
  void leave(const std::string& infrastructure, const std::string& address);

  core::Duration ttl() const { return limits_.ttl; }
  // The number of entries. Includes those that expired since the last visit.
  std::size_t size() const { return entries_.size(); }

 private:
  using Key = std::pair<std::string, std::string>;  // infrastructure, address
  std::vector<RendezvousPeer> of(const std::string& infrastructure) const;

  Limits limits_;
  std::map<Key, RendezvousPeer> entries_;
  core::Deadlines<Key> deadlines_;
};

}  // namespace agent::discovery
