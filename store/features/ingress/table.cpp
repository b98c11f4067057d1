// SPDX-License-Identifier: MPL-2.0
// What the feature `ingress` adds to the store.
#include "store/feature.h"
#include "store/features/ingress/apply.h"

namespace store::state {
namespace {

constexpr ApplyRow kIngressEvents[] = {apply_row<model::IngressChanged>()};

}  // namespace

extern const Feature kIngressFeature{.name = "ingress", .events = kIngressEvents};

}  // namespace store::state
