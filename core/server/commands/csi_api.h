// SPDX-License-Identifier: MPL-2.0
// Requests between clients and servers about CSI volumes, which storage plugins provide
// (core/model/job/resources/csi.h).
//
// A client claims a volume for an allocation before it mounts it, and reports when it has unmounted it.
// Servers never call a node: the node that runs a controller plugin fetches the controller's work with a
// blocking request, and reports the results. So secrets travel over RPC only, nodes need no open port, and
// outstanding work is part of the replicated state, which survives a change of leader.
//
//   ClaimCsiVolume ──────> attaching ──FetchCsiWork: attach──ReportCsiWork──> taken ──> answer: mount it
//   UnpublishCsiVolume ──> node-detached ──FetchCsiWork: detach──ReportCsiWork──> free for others
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/feature_level.h"
#include "core/base/fields.h"
#include "core/model/caller.h"
#include "core/model/job/resources/csi.h"

namespace core::server {

// ---- a client, for the allocations on it -------------------------------------------------------------

// Answered with a ClaimedCsiVolume once the client may stage and publish the volume. Safe to repeat after a
// lost connection or a restart of the agent. After a connection error or Errc::unavailable the client asks
// again; after any other error the allocation fails.
struct ClaimCsiVolume {
  static constexpr const char* kName = "CSIVolume.Claim";
  static constexpr std::uint16_t kMethod = 80;
  static constexpr FeatureLevel kSince = kLevel2;
  static constexpr auto kCaller = model::Caller::node;
  NodeId node;
  std::string secret_id;
  AllocId alloc;
  std::string volume;  // the name that the group gives it
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &ClaimCsiVolume::node);
    visit("SecretID", &ClaimCsiVolume::secret_id);
    visit("AllocID", &ClaimCsiVolume::alloc);
    visit("Volume", &ClaimCsiVolume::volume);
  }
};
struct ClaimedCsiVolume {
  model::CsiVolume volume;  // without its claims
  model::CsiClaim claim;    // with the mount options that apply: the group's, else the volume's
  std::map<std::string, std::string> secrets;  // only for the plugin: never in a log or on disk
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Volume", &ClaimedCsiVolume::volume);
    visit("Claim", &ClaimedCsiVolume::claim);
    visit("Secrets", &ClaimedCsiVolume::secrets);
  }
};

// The allocation no longer has the volume mounted anywhere. Sent once for all its mounts of the volume, and
// repeated until it is answered. Succeeds also if there is no such claim.
struct UnpublishCsiVolume {
  static constexpr const char* kName = "CSIVolume.Unpublish";
  static constexpr std::uint16_t kMethod = 81;
  static constexpr FeatureLevel kSince = kLevel2;
  static constexpr auto kCaller = model::Caller::node;
  NodeId node;
  std::string secret_id;
  AllocId alloc;
  std::string ns = "default", volume_id;  // as ClaimedCsiVolume::volume has them
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &UnpublishCsiVolume::node);
    visit("SecretID", &UnpublishCsiVolume::secret_id);
    visit("AllocID", &UnpublishCsiVolume::alloc);
    visit("Namespace", &UnpublishCsiVolume::ns);
    visit("VolumeID", &UnpublishCsiVolume::volume_id);
  }
};

// ---- a node with a controller plugin -----------------------------------------------------------------

enum class CsiVerb {
  create,    // CreateVolume
  remove,    // DeleteVolume
  validate,  // ValidateVolumeCapabilities
  attach,    // ControllerPublishVolume
  detach,    // ControllerUnpublishVolume
  list,      // ListVolumes
  create_snapshot,
  remove_snapshot,
  list_snapshots
};
constexpr std::array<std::string_view, 9> words(CsiVerb) {
  return {"create", "delete",          "validate",        "attach",        "detach",
          "list",   "create-snapshot", "delete-snapshot", "list-snapshots"};
}
// Whether it is about the plugin's storage, not about a registered volume. Then its record is a CsiListing.
constexpr bool is_about_storage(CsiVerb verb) { return verb >= CsiVerb::list; }

// A snapshot of a volume, in the API's form. Of one to create, only what identifies it is set.
struct CsiSnapshot {
  std::string id, external_source_id;
  std::int64_t size = 0;
  std::int64_t create_seconds = 0;  // since 1970
  bool ready = false;
  std::string source_id, plugin_id, name;
  std::map<std::string, std::string> parameters;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &CsiSnapshot::id);
    visit("ExternalSourceVolumeID", &CsiSnapshot::external_source_id);
    visit("SizeBytes", &CsiSnapshot::size);
    visit("CreateTime", &CsiSnapshot::create_seconds);
    visit("IsReady", &CsiSnapshot::ready);
    visit("SourceVolumeID", &CsiSnapshot::source_id);
    visit("PluginID", &CsiSnapshot::plugin_id);
    visit("Name", &CsiSnapshot::name);
    visit("Parameters", &CsiSnapshot::parameters);
  }
};

struct CsiWork {
  std::string id;  // names verb, allocation and volume: equal for equal work
  CsiVerb verb = CsiVerb::attach;
  std::string plugin_id;
  model::CsiVolume volume;                     // without its claims; only the id if it is about storage
  model::CsiClaim claim;                       // of `attach` and `detach`
  std::map<std::string, std::string> secrets;  // of the volume
  std::int64_t max_entries = 0;                // of lists
  std::string starting_token;
  CsiSnapshot snapshot;  // to create or to delete
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &CsiWork::id);
    visit("Verb", &CsiWork::verb);
    visit("PluginID", &CsiWork::plugin_id);
    visit("Volume", &CsiWork::volume);
    visit("Claim", &CsiWork::claim);
    visit("Secrets", &CsiWork::secrets);
    visit("MaxEntries", &CsiWork::max_entries);
    visit("StartingToken", &CsiWork::starting_token);
    visit("Snapshot", &CsiWork::snapshot);
  }
};

// Asks for all outstanding work of this node's controller plugins. Answered at once if the index is not
// `min_index` (0: always), otherwise when there may be other work, or after `wait` with the same index. Work
// is repeated in every answer until it is reported as done, and is safe to do twice. A node never does the
// same id twice at once; when a `detach` fails it reports that and tries again by itself, after about a
// minute.
struct FetchCsiWork {
  static constexpr const char* kName = "CSIController.Fetch";
  static constexpr std::uint16_t kMethod = 82;
  static constexpr auto kCaller = model::Caller::node;
  NodeId node;
  std::string secret_id;
  Index min_index;
  Duration wait = 5min;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &FetchCsiWork::node);
    visit("SecretID", &FetchCsiWork::secret_id);
    visit("MinIndex", &FetchCsiWork::min_index);
    visit("Wait", &FetchCsiWork::wait);
  }
};
struct FetchedCsiWork {
  Index index;  // the next min_index
  std::vector<CsiWork> work;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Index", &FetchedCsiWork::index);
    visit("Work", &FetchedCsiWork::work);
  }
};

struct CsiListed {  // an entry of ListVolumes
  std::string external_id;
  std::int64_t capacity = 0;
  std::map<std::string, std::string> context;
  std::vector<std::string> published_nodes;  // external ids
  bool abnormal = false;
  std::string status;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ExternalID", &CsiListed::external_id);
    visit("CapacityBytes", &CsiListed::capacity);
    visit("VolumeContext", &CsiListed::context);
    visit("PublishedExternalNodeIDs", &CsiListed::published_nodes);
    visit("IsAbnormal", &CsiListed::abnormal);
    visit("Status", &CsiListed::status);
  }
};

// The result of one piece of work. A report about work that is no longer wanted succeeds, too.
struct ReportCsiWork {
  static constexpr const char* kName = "CSIController.Report";
  static constexpr std::uint16_t kMethod = 83;
  static constexpr FeatureLevel kSince = kLevel2;
  static constexpr auto kCaller = model::Caller::node;
  NodeId node;
  std::string secret_id;
  std::string id;                                      // of the work
  std::string error;                                   // empty: success. Must hold no secrets.
  std::map<std::string, std::string> publish_context;  // of `attach`
  std::string external_id;                             // of `create`, like the next three
  std::int64_t capacity = 0;
  std::map<std::string, std::string> context;
  std::vector<model::CsiTopology> topologies;
  std::vector<CsiListed> volumes;  // of `list`
  std::vector<CsiSnapshot> snapshots;
  std::string next_token;  // of lists
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &ReportCsiWork::node);
    visit("SecretID", &ReportCsiWork::secret_id);
    visit("ID", &ReportCsiWork::id);
    visit("Error", &ReportCsiWork::error);
    visit("PublishContext", &ReportCsiWork::publish_context);
    visit("ExternalID", &ReportCsiWork::external_id);
    visit("Capacity", &ReportCsiWork::capacity);
    visit("Context", &ReportCsiWork::context);
    visit("Topologies", &ReportCsiWork::topologies);
    visit("Volumes", &ReportCsiWork::volumes);
    visit("Snapshots", &ReportCsiWork::snapshots);
    visit("NextToken", &ReportCsiWork::next_token);
  }
};

}  // namespace core::server
