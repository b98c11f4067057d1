// SPDX-License-Identifier: MPL-2.0
// What the feature `git` adds to the agent.
#include "agent/feature.h"

namespace agent {

namespace http {
extern const FeatureTable kGitHttpTable;
}
namespace server {
extern const FeatureTable kGitServerTable;
}
namespace git {
extern const agent::FeatureTable kGitAgentTable;
extern const client::FeatureTable kGitClientTable;
}  // namespace git

extern const Feature kGitFeature{
    .name = "git",
    .http = &http::kGitHttpTable,
    .server = &server::kGitServerTable,
    .client = &git::kGitClientTable,
    .agent = &git::kGitAgentTable,
};

}  // namespace agent
