// SPDX-License-Identifier: MPL-2.0
// Where a client finds the data of the previous allocation, if that ran on another node and the group's
// ephemeral disk migrates. Sent with the allocations that a client fetches (client_api.h).
#pragma once

#include <string>
#include <vector>

#include "core/base/fields.h"
#include "core/model/alloc/alloc.h"
#include "core/model/view.h"

namespace core::server {

struct DataSource {
  AllocId alloc, previous;
  std::string address;  // HTTP address of the agent that has the data
  std::string token;    // for that agent
  NodeId node = {};     // of that agent; empty from servers that open no tunnels
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("AllocID", &DataSource::alloc);
    visit("PreviousID", &DataSource::previous);
    visit("Address", &DataSource::address);
    visit("Token", &DataSource::token);
    visit("NodeID", &DataSource::node);
  }
};
struct DataSources {
  std::vector<DataSource> sources;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Sources", &DataSources::sources);
  }
};

// For the allocations whose group sets `migrate` on its ephemeral disk.
DataSources data_sources(const std::vector<model::AllocPtr>& allocs, const model::StateView& view);
// Computed from the node's secret, so that only the servers and that node can make it.
std::string data_token(std::string_view node_secret, const AllocId& alloc);

}  // namespace core::server
