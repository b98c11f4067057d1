// SPDX-License-Identifier: MPL-2.0
// The only file of the store that names the features.
#include "store/feature.h"

namespace store::state {

// Each is defined in the table.cpp of its folder.
extern const Feature kMachinesFeature;
extern const Feature kVolumesFeature;
extern const Feature kImagesFeature;
extern const Feature kIngressFeature;
extern const Feature kComposeFeature;
extern const Feature kAlertsFeature;
extern const Feature kGitFeature;

std::span<const Feature* const> features() {
  static constexpr const Feature* kAll[] = {&kMachinesFeature, &kVolumesFeature, &kImagesFeature,
                                            &kIngressFeature,  &kComposeFeature, &kAlertsFeature,
                                            &kGitFeature};
  return kAll;
}

}  // namespace store::state
