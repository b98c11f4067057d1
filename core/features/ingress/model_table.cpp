// SPDX-License-Identifier: MPL-2.0
// What the feature `ingress` adds to the log and the state.
#include "core/features/ingress/event.h"
#include "core/features/ingress/records.h"
#include "core/features/ingress/release/record.h"
#include "core/features/ingress/traffic/memory.h"
#include "core/model/feature_table.h"

namespace core::model {
namespace {

constexpr EventRow kIngressEvents[] = {event_row<IngressChanged>()};
constexpr RecordRow kIngressRecords[] = {
    single_record_row<ingress::Settings>(ingress::kSettingsName),
    single_record_row<ingress::SettingsTrial>(ingress::SettingsTrial::kPlace.prefix),
    record_row<ingress::Release>(),
    record_row<ingress::RouteMemory>(),
    {{.prefix = ingress::kClaimRecords}, false, contents_as<ingress::Claim>},
    {{.prefix = ingress::kOrderedRecords}, false, contents_as<ingress::Certificate>},
    {{.prefix = ingress::kOwnRecords}, false, contents_as<ingress::Certificate>}};

}  // namespace

extern const FeatureTable kIngressTable{kIngressEvents, kIngressRecords};

}  // namespace core::model
