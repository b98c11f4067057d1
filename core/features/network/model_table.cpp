// SPDX-License-Identifier: MPL-2.0
// What the feature `network` adds to the log and the state.
#include "core/features/network/model/cluster_network.h"
#include "core/features/network/model/peer.h"
#include "core/model/feature_table.h"

namespace core::model {
namespace {

constexpr RecordRow kNetworkRecords[] = {single_record_row<ClusterNetwork>(kNetworkRecordName),
                                         record_row<NetworkPeer>()};

}  // namespace

extern const FeatureTable kNetworkTable{.records = kNetworkRecords};

}  // namespace core::model
