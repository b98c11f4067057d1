// SPDX-License-Identifier: MPL-2.0
// Decides what a command submits for a file or folder of the project whose volume exists. A new content
// replaces the service's containers, so only a change of the source may cause one. The node decides what is
// data.
#pragma once

#include <set>

#include "core/model/volume/seeding.h"

namespace core::compose {

enum class FolderUpload : std::uint8_t {
  source,  // the files that are not data, with a manifest
  all,     // all files and no manifest, exactly as release 0.5 has submitted them
  stored,  // nothing: the job keeps its content
  none     // the job gets no `attach` block
};

struct FolderState {
  model::SeedPlan plan;  // of all nodes that have the volume
  bool is_file = false;  // a single file can have no manifest
  bool has_source = true;
  // Whether release 0.5 would change nothing with all files. Only needed if `plan` has the unknown revision.
  bool matches_base = false;
  std::string revision = {};     // in the registered job; empty if that lacks the attachment
  bool is_stable = false;        // the registered job was deployed, so its content has seeded the volume
  bool runs_without_it = false;  // the registered job runs with the volume, and lacks the attachment
  bool is_one_off = false;
};
FolderUpload choose_upload(const FolderState& state);

// Whether the registered content is known to be what the volume was last seeded with.
bool is_seeded_with_registered(const FolderState& state);

// Moves the files whose deletion git has recorded from `kept` to `remove`.
void accept_deletions(const std::set<std::string>& deleted, model::SeedPlan& plan);

// Gives `next` the registered `attach` blocks of that name, whose owners may differ between checkouts.
void keep_attach_blocks(const model::Job& registered, const std::string& name, model::Job& next);
// Adds a block of the registered task at the position that it has there.
void restore_attach_block(const model::Task& registered, const model::Attach& use, model::Task& next);
// An empty folder asks for another mode than one with files, which is no change once the volume exists.
void keep_volume_parameters(const model::Job& registered, const std::string& volume, model::Job& next);
// The paths in an attachment over which all of its tasks mount volumes. Empty if it seeds a volume.
std::set<std::string> covered_folders(const model::Job& job, const std::string& name);
// Null if the job has no task of that name.
const model::Task* task_named(const model::Job& job, const std::string& name);

}  // namespace core::compose
