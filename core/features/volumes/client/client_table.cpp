// SPDX-License-Identifier: MPL-2.0
// What the feature `volumes` adds to the decisions of a client.
#include "core/client/feature_table.h"
#include "core/features/volumes/client/backups/restic.h"

namespace core {
namespace {

void add_restic_trial(bool /*as_root*/, std::vector<client::ProgramTrial>& trials) {
  trials.push_back({{"restic", "version"},
                    "backups of volumes need restic 0.14 or later, as from restic.net",
                    "",
                    [](std::string_view output) { return client::backups::restic_has_sparse(output).ok(); }});
}

}  // namespace

extern const client::FeatureTable kVolumesClientTable{
    .add_program_trials = add_restic_trial,
};

}  // namespace core
