// SPDX-License-Identifier: MPL-2.0
// The leader's duty that gives each name in the cluster network an address, and stores it. A name keeps its
// address while it is used, and for an hour after that. No two names have the same address.
//
// The first choice follows from the name, so most names get the same address again after a purge or a
// restore.
#pragma once

#include <map>
#include <set>
#include <string>

#include "core/features/network/server/directory.h"
#include "core/leader/agenda.h"
#include "core/model/log/event.h"

namespace core::server {

class NameAddresses {
 public:
  void rebuild(const NameDirectory& directory, const model::StateView& view, Instant now);
  // Call after each NameDirectory::follow().
  void follow(const NameDirectory& directory, const model::StateView& view, Instant now);
  // The records to write and to remove; mostly none.
  model::RecordsChanged advance(const NameDirectory& directory, Instant now);
  std::optional<Instant> next_deadline() const { return agenda.next(); }
  // How many names have found no free address.
  std::size_t starved() const { return starved_.size(); }

  leader::Agenda<std::string> agenda;

 private:
  struct Held {
    model::Ipv4 address = 0;
    bool stored = false;  // otherwise it is only proposed
  };
  void look_at(const std::string& key, const NameDirectory& directory, Instant now);
  void release(const std::string& key, Instant now);
  std::optional<model::Ipv4> choose(const std::string& key) const;

  std::optional<model::Ipv4Range> range_;  // of services; unset while the network is off
  std::map<std::string, Held> held_;
  std::set<model::Ipv4> taken_;
  std::set<std::string> starved_;
};

}  // namespace core::server
