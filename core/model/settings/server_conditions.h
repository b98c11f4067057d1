// SPDX-License-Identifier: MPL-2.0
// The conditions of the servers' machines. The leader keeps them in one record, from kLevel4 on. Those of
// nodes are in Node::conditions, so a machine with both roles may have a condition in both places.
#pragma once

#include <map>
#include <string>

#include "core/model/node/condition.h"
#include "core/model/record.h"

namespace core::model {

class StateView;

inline const RecordKey kServerConditionsRecord{RecordKind::cluster, "server_conditions"};

struct TroubledServer {
  std::string name;  // its agent's, without the region
  Conditions conditions;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Name", &TroubledServer::name);
    visit("Conditions", &TroubledServer::conditions);
  }
  friend bool operator==(const TroubledServer&, const TroubledServer&) = default;
};

struct ServerConditions {
  std::map<std::string, TroubledServer> servers;  // by id; only those that have a condition
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Servers", &ServerConditions::servers);
  }
  friend bool operator==(const ServerConditions&, const ServerConditions&) = default;
};

// Empty if there is no record, or it cannot be read: the leader then writes it again.
ServerConditions server_conditions(const StateView& view);
bool has_wrong_clock(const StateView& view, const std::string& server);
Record server_conditions_record(const ServerConditions& conditions);

}  // namespace core::model
