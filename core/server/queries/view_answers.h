// SPDX-License-Identifier: MPL-2.0
// Queries that read many objects of several kinds. They are answered from the state in memory, on a separate
// thread.
#pragma once

#include <string>
#include <vector>

#include "core/model/view.h"
#include "core/model/volume/csi_rules.h"
#include "core/server/queries/host_volume_answers.h"
#include "core/server/queries/query.h"
#include "core/server/queries/rebalancing.h"
#include "core/server/queries/service_answers.h"
#include "core/server/queries/simulation.h"

namespace core::server {

// Query::wish of Ask::job_statuses, which lists jobs with their allocations, the most recently changed first.
struct StatusesWish {
  std::vector<model::JobKey> jobs;  // only these; empty: all
  bool children = false;            // also children of periodic and parameterized jobs
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Jobs", &StatusesWish::jobs);
    visit("Children", &StatusesWish::children);
  }
};
Result<QueryAnswer> job_statuses(const model::StateView& view, const Query& query);

// Query::wish of Ask::fuzzy, which finds objects with a text anywhere in their names.
struct FuzzyWish {
  std::string text, context;  // context "all": every kind
  // What the asker may see: the namespaces of jobs and of volumes, and the names of namespaces and pools.
  std::vector<std::string> of_jobs, of_volumes, namespaces, pools;
  bool nodes = true, plugins = true;
  std::uint64_t results_max = 100;  // of each kind
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Text", &FuzzyWish::text);
    visit("Context", &FuzzyWish::context);
    visit("Namespaces", &FuzzyWish::namespaces);
    visit("Nodes", &FuzzyWish::nodes);
    visit("OfJobs", &FuzzyWish::of_jobs);
    visit("OfVolumes", &FuzzyWish::of_volumes);
    visit("Pools", &FuzzyWish::pools);
    visit("Plugins", &FuzzyWish::plugins);
    visit("ResultsMax", &FuzzyWish::results_max);
  }
};
Result<QueryAnswer> fuzzy_search(const model::StateView& view, const Query& query);
// Ask::job_scale: the counts of one job's groups, and how they were scaled.
Result<QueryAnswer> job_scale(const model::StateView& view, const Query& query);
// Ask::scaling: the scaling policies in jobs; with an id only that one. Query::wish: only types with this
// prefix.
Result<QueryAnswer> scaling_policies(const model::StateView& view, const Query& query);
// Ask::vault_check: the jobs with tasks that use Vault but have no identity for it.
Result<QueryAnswer> vault_check(const model::StateView& view, const Query& query);
// Ask::node_use: each node with its capacity, and what its allocations have reserved of that.
Result<QueryAnswer> node_use(const model::StateView& view, const Query& query);
bool is_fuzzy_context(std::string_view name);

// Query::wish of Ask::csi_volumes: only volumes of that plugin, only volumes claimed on that node.
struct CsiVolumesWish {
  std::string plugin, node;  // prefixes of ids
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("PluginID", &CsiVolumesWish::plugin);
    visit("NodeID", &CsiVolumesWish::node);
  }
};
Result<QueryAnswer> csi_volume_list(const model::StateView& view, const Query& query);
Result<QueryAnswer> csi_volume_read(const model::StateView& view, const Query& query);
// A plugin without its allocations, in the API's form.
std::string csi_plugin_json(const model::CsiPlugin& plugin);
Result<QueryAnswer> csi_plugin_list(const model::StateView& view, const Query& query);
Result<QueryAnswer> csi_plugin_read(const model::StateView& view, const Query& query);
// The volumes that a plugin's controller listed (CsiListing). No JSON until it has answered.
Result<QueryAnswer> csi_listing(const model::StateView& view, const Query& query);

// The function that answers this kind of query; null if it is not answered this way.
using ViewAnswer = Result<QueryAnswer> (*)(const model::StateView& view, const Query& query);
inline ViewAnswer view_answer(Ask ask) {
  switch (ask) {
    case Ask::job_statuses:
      return job_statuses;
    case Ask::fuzzy:
      return fuzzy_search;
    case Ask::job_scale:
      return job_scale;
    case Ask::scaling:
      return scaling_policies;
    case Ask::alloc_services:
      return alloc_services;
    case Ask::job_services:
      return job_services;
    case Ask::csi_volumes:
      return csi_volume_list;
    case Ask::csi_volume:
      return csi_volume_read;
    case Ask::csi_plugins:
      return csi_plugin_list;
    case Ask::csi_plugin:
      return csi_plugin_read;
    case Ask::csi_listing:
      return csi_listing;
    case Ask::host_volumes:
      return host_volume_list;
    case Ask::host_volume:
      return host_volume_read;
    case Ask::volume_claims:
      return volume_claim_list;
    case Ask::simulation:
      return simulation;
    case Ask::rebalancing:
      return rebalancing;
    case Ask::vault_check:
      return vault_check;
    case Ask::node_use:
      return node_use;
    default:
      return nullptr;
  }
}

}  // namespace core::server
