// SPDX-License-Identifier: MPL-2.0
// The only file of agent that names the features.
#include "agent/feature.h"

namespace agent {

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
  static constexpr const Feature* kAll[] = {&kNetworkFeature, &kMachinesFeature,    &kVolumesFeature,
                                            &kImagesFeature,  &kIngressFeature,     &kAlertsFeature,
                                            &kComposeFeature, &kMaintenanceFeature, &kGitFeature};
  return kAll;
}

}  // namespace agent
