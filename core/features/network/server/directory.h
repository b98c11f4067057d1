// SPDX-License-Identifier: MPL-2.0
// The members and names of the cluster network, each with the index of its last change. All servers derive
// the same directory from the log, so a node can go on at any of them. It is empty, and costs nothing, in a
// cluster that never had the network.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/features/network/model/update.h"
#include "core/model/log/change.h"
#include "core/model/view.h"

namespace core::server {

class NameDirectory {
 public:
  struct Sizes {
    std::size_t page = 2048;       // names and members of an answer
    std::size_t removals = 16384;  // that are remembered
  };
  NameDirectory() = default;
  explicit NameDirectory(Sizes sizes) : sizes_(sizes) {}

  void rebuild(const model::StateView& view);
  // `view` has the changes. Returns whether nodes have something to fetch.
  bool follow(const std::vector<model::Change>& changes, const model::StateView& view);
  // Unset if there is nothing new, or if the node has heard from a server that is ahead of this one.
  std::optional<model::NamesUpdate> since(const model::NamesPlace& place) const;

  // For NameAddresses. A name is used while a job or a member has it.
  bool is_used(const std::string& key) const { return uses_.contains(key); }
  std::optional<model::Ipv4> address_of(const std::string& key) const;
  std::set<std::string> all_keys() const;
  // The keys whose use or address the last follow() has changed. Unset: any key may have changed, and so may
  // the range.
  const std::optional<std::set<std::string>>& touched() const { return touched_; }

 private:
  // Named "m" and an allocation's id, or "k" and a key. It has neither part once it is removed.
  struct Entry {
    Index changed;
    std::optional<model::NetworkMember> member = {};
    std::optional<model::Ipv4> address = {};
    bool removed() const { return !member && !address; }
  };

  void on(const model::Fact& fact);
  void set_job(const model::JobKey& key, const model::Job* job);
  void set_member(const AllocId& alloc, std::optional<model::NetworkMember> member);
  void set_address(const std::string& key, std::optional<model::Ipv4> address);
  void count(const std::string& key, int change);
  void publish(const std::string& key);
  void put(const std::string& name, Entry entry);
  model::NamesUpdate page(const model::NamesPlace& place) const;
  static std::size_t add(const std::string& name, const Entry& entry, model::NamesUpdate& out);

  Sizes sizes_;
  bool active_ = false;
  Index epoch_, index_;
  Index floor_;  // the changes after this index are known
  Index last_change_;
  std::map<std::string, Entry> entries_;
  std::set<std::pair<Index, std::string>> changes_, removals_;
  std::map<model::JobKey, std::vector<std::string>> job_keys_;
  std::map<std::string, int> uses_;
  std::map<std::string, model::Ipv4> addresses_;  // as stored, also of names that are not used
  std::optional<std::set<std::string>> touched_;
};

// Sanitizes what a node reports about a group's network. Addresses outside the node's subnet are removed, and
// lists are truncated.
void check_presence(model::TaskStates& reported, const model::Allocation& alloc,
                    const model::StateView& view);

}  // namespace core::server
