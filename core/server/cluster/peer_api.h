// SPDX-License-Identifier: MPL-2.0
// Requests between servers besides Raft's own messages: greetings, changes of membership, commands forwarded
// to the leader, and copies of lost log entries and snapshots. Bodies are the JSON of the field lists.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/base/bytes.h"
#include "core/base/feature_level.h"
#include "core/base/fields.h"
#include "core/server/cluster/autopilot_settings.h"

namespace core::server {

// Request and answer: each side says who it is.
struct Greeting {
  static constexpr const char* kName = "Server.Greet";
  static constexpr std::uint16_t kMethod = 40;
  ServerId id;
  std::string address;       // "host:port" of its RPC, as others should dial it
  std::uint64_t expect = 0;  // bootstrap_expect; 0: it never founds a cluster, only joins one
  bool founded = false;      // it belongs to a cluster, or holds entries of one
  bool knows_you = false;    // in an answer: its configuration has the asking server at that address
  std::string cluster_id;    // empty: not in a cluster yet
  FeatureLevel level = {};   // 0: not announced
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &Greeting::id);
    visit("Address", &Greeting::address);
    visit("Expect", &Greeting::expect);
    visit("Founded", &Greeting::founded);
    visit("KnowsYou", &Greeting::knows_you);
    visit("ClusterID", &Greeting::cluster_id);
    visit("FeatureLevel", &Greeting::level);
  }
};

// A server asks to join the cluster, or reports its new address. Answered once the change is committed.
struct JoinCluster {
  static constexpr const char* kName = "Server.Join";
  static constexpr std::uint16_t kMethod = 41;
  ServerId id;
  std::string address;
  bool passed_on = false;   // forwarded by a follower: not to be forwarded again
  FeatureLevel level = {};  // 0: not announced
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &JoinCluster::id);
    visit("Address", &JoinCluster::address);
    visit("PassedOn", &JoinCluster::passed_on);
    visit("FeatureLevel", &JoinCluster::level);
  }
};

// A server by its id or, when that is empty, by the address in the configuration.
struct ServerName {
  ServerId id;
  std::string address;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &ServerName::id);
    visit("Address", &ServerName::address);
  }
};

// An operator removes a server from the cluster. Answered once the change is committed.
struct RemoveServer {
  static constexpr const char* kName = "Server.Remove";
  static constexpr std::uint16_t kMethod = 43;
  ServerName which;
  bool passed_on = false;  // as in JoinCluster
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Which", &RemoveServer::which);
    visit("PassedOn", &RemoveServer::passed_on);
  }
};

// An operator transfers leadership: to the server named or, if none is, to the most up-to-date voter.
// Answered with HandedOver.
struct HandOver {
  static constexpr const char* kName = "Server.HandOver";
  static constexpr std::uint16_t kMethod = 44;
  ServerName to;
  bool passed_on = false;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("To", &HandOver::to);
    visit("PassedOn", &HandOver::passed_on);
  }
};
struct HandedOver {
  ServerName from, to;  // `to` is empty while the new leader is not known yet
  bool noop = false;    // `to` was the leader already
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("From", &HandedOver::from);
    visit("To", &HandedOver::to);
    visit("Noop", &HandedOver::noop);
  }
};

// Asks the leader how it judges the servers, and by which settings. Answered with AutopilotReport.
struct AskAutopilot {
  static constexpr const char* kName = "Server.Autopilot";
  static constexpr std::uint16_t kMethod = 47;
  bool passed_on = false;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("PassedOn", &AskAutopilot::passed_on);
  }
};
// The following are in the API's form.
struct ServerHealth {
  ServerId id;
  std::string name, address, gossip_status, version;
  bool leader = false;
  std::string last_contact;  // as Go writes it
  Term last_term;
  Index last_index;
  bool healthy = false, voter = false;
  Timestamp stable_since;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &ServerHealth::id);
    visit("Name", &ServerHealth::name);
    visit("Address", &ServerHealth::address);
    visit("SerfStatus", &ServerHealth::gossip_status);
    visit("Version", &ServerHealth::version);
    visit("Leader", &ServerHealth::leader);
    visit("LastContact", &ServerHealth::last_contact);
    visit("LastTerm", &ServerHealth::last_term);
    visit("LastIndex", &ServerHealth::last_index);
    visit("Healthy", &ServerHealth::healthy);
    visit("Voter", &ServerHealth::voter);
    visit("StableSince", &ServerHealth::stable_since);
  }
};
struct ClusterHealth {
  bool healthy = false;
  std::uint64_t failure_tolerance = 0;  // so many healthy voters may fail
  ServerId leader;
  std::vector<ServerId> voters;
  std::vector<ServerHealth> servers;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Healthy", &ClusterHealth::healthy);
    visit("FailureTolerance", &ClusterHealth::failure_tolerance);
    visit("Leader", &ClusterHealth::leader);
    visit("Voters", &ClusterHealth::voters);
    visit("Servers", &ClusterHealth::servers);
  }
};
struct AutopilotReport {
  AutopilotSettings settings;
  Index create_index, modify_index;  // 0: the settings are those of the leader's configuration
  ClusterHealth health;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Settings", &AutopilotReport::settings);
    visit("CreateIndex", &AutopilotReport::create_index);
    visit("ModifyIndex", &AutopilotReport::modify_index);
    visit("Health", &AutopilotReport::health);
  }
};

// A command in its RPC form, with the request's id if it may be sent twice. Only a leader carries it out;
// other servers answer Errc::no_leader.
struct Forwarded {
  static constexpr const char* kName = "Server.Forward";
  static constexpr std::uint16_t kMethod = 42;
  std::uint16_t method = 0;
  std::string body;
  std::uint64_t request_high = 0, request_low = 0;  // a RequestId
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Method", &Forwarded::method);
    visit("Body", &Forwarded::body);
    visit("RequestHigh", &Forwarded::request_high);
    visit("RequestLow", &Forwarded::request_low);
  }
};

// Asks for log entries that are damaged on the asking server. Answered with an append message
// (core/raft/messages.h) that holds at least one entry, from `first` on and none after `last`;
// Errc::not_found if the answering server lacks `first`. Of the message's fields only the entries and the
// previous index matter: the asking server checks the entries against the chain of digests in its own log.
struct FetchEntries {
  static constexpr const char* kName = "Server.FetchEntries";
  static constexpr std::uint16_t kMethod = 45;
  Index first, last;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("First", &FetchEntries::first);
    visit("Last", &FetchEntries::last);
  }
};

// Asks for a snapshot that the asking server lacks. Answered with an install message that holds the piece at
// `offset` of the snapshot (`index`, `term`) or, while `index` is 0, of one that ends at entry `at_least` or
// later. Errc::not_found if there is none.
struct FetchSnapshot {
  static constexpr const char* kName = "Server.FetchSnapshot";
  static constexpr std::uint16_t kMethod = 46;
  Index at_least;
  Index index;
  Term term;
  std::uint64_t offset = 0;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("AtLeast", &FetchSnapshot::at_least);
    visit("Index", &FetchSnapshot::index);
    visit("Term", &FetchSnapshot::term);
    visit("Offset", &FetchSnapshot::offset);
  }
};

// Exchanges the wrapping keys, which open root keys. The asking server sends all that it has; the other one
// stores those it lacked and, once they are on its disk, answers with all of its own. In base64; for servers
// only.
struct ShareWrapping {
  static constexpr const char* kName = "Keyring.Share";
  static constexpr std::uint16_t kMethod = 74;
  std::vector<std::string> keys;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Keys", &ShareWrapping::keys);
  }
};

}  // namespace core::server
