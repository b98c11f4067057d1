// SPDX-License-Identifier: MPL-2.0
// What the feature `git` adds to the log and the state.
#include "core/features/git/model/event.h"
#include "core/features/git/model/source.h"
#include "core/model/feature_table.h"

namespace core::model {
namespace {

constexpr EventRow kGitEvents[] = {event_row<GitSourceStored>()};
constexpr RecordRow kGitRecords[] = {record_row<git::Source>()};

}  // namespace

extern const FeatureTable kGitTable{.events = kGitEvents, .records = kGitRecords};

}  // namespace core::model
