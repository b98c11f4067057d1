// SPDX-License-Identifier: MPL-2.0
// A node's copy of the servers' directory (core/features/network/model/update.h). It changes only from one
// complete state to the next: pages are collected aside.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "core/features/network/model/update.h"

namespace core::client::names {

class Catalogue {
 public:
  struct Member {
    model::NetworkMember member;
    std::vector<std::string> audiences;
    static Member of(model::NetworkMember member);
  };

  // Returns whether the members or the addresses may have changed.
  bool apply(const model::NamesUpdate& update);
  // Where the next request begins.
  const model::NamesPlace& place() const { return pages_ ? pages_->place : current_.place; }
  // Everything as one update, for the disk.
  model::NamesUpdate whole() const;

  const std::map<AllocId, Member>& members() const { return current_.members; }
  const std::map<std::string, model::Ipv4>& addresses() const { return current_.addresses; }
  std::size_t size() const { return members().size() + addresses().size(); }

 private:
  struct Contents {
    model::NamesPlace place;
    std::map<AllocId, Member> members;
    std::map<std::string, model::Ipv4> addresses;
  };
  Contents current_;
  std::optional<Contents> pages_;
};

}  // namespace core::client::names
