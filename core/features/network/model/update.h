// SPDX-License-Identifier: MPL-2.0
// How a node follows the members and names of the cluster network. It asks any server for what has changed
// since its place, and the server waits until there is something. A node without a place, or with one that is
// too old, gets everything, in pages; then it asks for the changes since the first page.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "core/features/network/model/member.h"
#include "core/model/caller.h"

namespace core::model {

struct NamesPlace {
  Index epoch, index;      // of the state; index 0: the node has nothing
  std::string after = {};  // the last entry of the last page; empty: no page is missing
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Epoch", &NamesPlace::epoch);
    visit("Index", &NamesPlace::index);
    visit("After", &NamesPlace::after);
  }
  friend bool operator==(const NamesPlace&, const NamesPlace&) = default;
};

struct FetchNames {
  static constexpr const char* kName = "Node.FetchNames";
  static constexpr std::uint16_t kMethod = 165;
  static constexpr auto kCaller = Caller::node;
  NodeId node;
  std::string secret_id;
  NamesPlace place;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &FetchNames::node);
    visit("SecretID", &FetchNames::secret_id);
    visit("Place", &FetchNames::place);
  }
};
// After this time a server answers that nothing has changed.
inline constexpr Duration kNamesWait = std::chrono::seconds(60);

struct NamesUpdate {
  NamesPlace place;         // for the next request
  bool first_page = false;  // this and the further pages replace all that the node has
  std::vector<NetworkMember> members = {};
  std::map<std::string, Ipv4> addresses = {};  // by the keys of names
  std::vector<AllocId> ended = {};
  std::vector<std::string> released = {};  // keys
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Place", &NamesUpdate::place);
    visit("FirstPage", &NamesUpdate::first_page);
    visit("Members", &NamesUpdate::members);
    visit("Addresses", &NamesUpdate::addresses);
    visit("Ended", &NamesUpdate::ended);
    visit("Released", &NamesUpdate::released);
  }
  std::size_t size() const { return members.size() + addresses.size() + ended.size() + released.size(); }
};

}  // namespace core::model
