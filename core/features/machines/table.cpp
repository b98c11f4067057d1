// SPDX-License-Identifier: MPL-2.0
// What the feature `machines` adds to core.
#include "core/base/feature.h"

namespace core {

namespace model {
extern const FeatureTable kMachinesTable;
}
extern const leader::FeatureTable kMachinesLeader;
namespace server {
extern const FeatureTable kMachinesTable;
}
namespace procedures {
extern const FeatureTable kMachinesTable;
}

extern const Feature kMachinesFeature{
    .name = "machines",
    .model = &model::kMachinesTable,
    .leader = &kMachinesLeader,
    .server = &server::kMachinesTable,
    .procedures = &procedures::kMachinesTable,
};

}  // namespace core
