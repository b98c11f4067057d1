// SPDX-License-Identifier: MPL-2.0
// What the feature `git` adds to core.
#include "core/base/feature.h"

namespace core {

namespace model {
extern const FeatureTable kGitTable;
}
extern const health::FeatureTable kGitHealth;
namespace server {
extern const FeatureTable kGitTable;
}
namespace history {
extern const FeatureTable kGitTable;
}

extern const Feature kGitFeature{
    .name = "git",
    .model = &model::kGitTable,
    .health = &kGitHealth,
    .server = &server::kGitTable,
    .history = &history::kGitTable,
};

}  // namespace core
