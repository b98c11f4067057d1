// SPDX-License-Identifier: MPL-2.0
// An empty list, in place of tests/sim/features/list.cpp.
#include "tests/sim/feature.h"

const sim::FeatureList& sim::feature_list() {
  static const FeatureList list;
  return list;
}
