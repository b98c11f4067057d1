// SPDX-License-Identifier: MPL-2.0
// The only file of cli that names the features.
#include "cli/feature.h"

namespace cli {

// Each is defined in the table.cpp of its folder.
extern const Feature kMachinesFeature;
extern const Feature kVolumesFeature;
extern const Feature kImagesFeature;
extern const Feature kNetworkFeature;
extern const Feature kIngressFeature;
extern const Feature kAlertsFeature;
extern const Feature kComposeFeature;
extern const Feature kMaintenanceFeature;
extern const Feature kGitFeature;

std::span<const Feature* const> features() {
  static constexpr const Feature* kAll[] = {&kMachinesFeature, &kVolumesFeature,     &kImagesFeature,
                                            &kNetworkFeature,  &kIngressFeature,     &kAlertsFeature,
                                            &kComposeFeature,  &kMaintenanceFeature, &kGitFeature};
  return kAll;
}

}  // namespace cli
