// SPDX-License-Identifier: MPL-2.0
// Both are weak, so that the tests of upgrades can link the same objects as a later release.
#include "core/base/version.h"

#include "core/base/feature_level.h"

namespace core {

[[gnu::weak]] extern constinit const std::string_view kOwnVersion = "0.7.0";
[[gnu::weak]] extern constinit const FeatureLevel kOwnLevel = kNewestLevel;

}  // namespace core
