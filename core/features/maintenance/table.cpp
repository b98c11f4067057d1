// SPDX-License-Identifier: MPL-2.0
// What the feature `maintenance` adds to core.
#include "core/base/feature.h"
#include "core/features/maintenance/model/campaign.h"
#include "core/model/feature_table.h"

namespace core {

namespace model {
constexpr RecordRow kMaintenanceRecords[] = {
    record_row<maintenance::Machine>(),
    single_record_row<maintenance::Campaign>(maintenance::Campaign::kPlace.prefix)};
extern const FeatureTable kMaintenanceTable{{}, kMaintenanceRecords};
}  // namespace model
namespace server {
extern const FeatureTable kMaintenanceTable;
}
namespace procedures {
extern const FeatureTable kMaintenanceTable;
}

extern const Feature kMaintenanceFeature{
    .name = "maintenance",
    .model = &model::kMaintenanceTable,
    .server = &server::kMaintenanceTable,
    .procedures = &procedures::kMaintenanceTable,
};

}  // namespace core
