// SPDX-License-Identifier: MPL-2.0
// How the commands reach the features without naming them; see core/base/feature.h. A feature fills the rows
// and hooks that it needs, in cli/features/NAME/table.cpp.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "cli/commands.h"
#include "cli/spec.h"
#include "core/base/ordinal.h"

namespace core::jobspec {
struct AttachmentSource;
}
namespace core::model {
struct Job;
}
namespace core::server {
struct ReadinessFacts;
}

namespace cli {

class Api;
struct HostVolumeStub;
struct ReadJob;

// Declares the commands of one topic.
using CommandList = Commands (*)();

// The sections of `nomad help` on a terminal, in their order.
enum class HelpSection : std::uint8_t { start, jobs, resources, watching, machines, access };

// The first word of commands, as `nomad help` lists it. A word that is a command itself needs no synopsis.
struct HelpGroup {
  std::string_view word, synopsis;
  HelpSection section = HelpSection::resources;
};

// A request of `doctor -production`. If it fails, `check` warns "cannot check SUBJECT".
struct ReadinessProbe {
  const char* check;
  const char* subject;
  core::Status (*ask)(const Api& api, core::server::ReadinessFacts& facts);
};

// A word of `node allow` for what the cluster may do to the machine. `state_dir` chooses among several
// agents.
struct MachinePermission {
  std::string_view word;
  core::Status (*change)(const Call& call, const std::string& state_dir, bool given);
  bool (*is_given)(const std::string& state_dir);
};

using KeyValues = std::vector<std::pair<std::string, std::string>>;

// Called after each read of a draining node, to print progress. Returns whether data has been moving.
using DrainFollower = std::function<bool(const Call&)>;

// By the namespace and the ID of a job.
using UrlsByJob = std::map<std::pair<std::string, std::string>, std::vector<std::string>>;

// What is known of the data of a host volume.
struct VolumeData {
  std::string node_name = {};
  std::optional<std::uint64_t> bytes = {};
  std::string other_copy = {};  // the newest one off its node, in a few words
  std::string other_copy_in_full = {};
};

using RestoreData = std::function<core::Status()>;

// A null hook does nothing. Hooks run in the order of features(), unless the first one replaces the others.
struct Feature {
  std::string_view name;
  std::span<const CommandList> commands = {};
  std::span<const HelpGroup> help_groups = {};
  std::span<const ReadinessProbe> readiness_probes = {};
  std::span<const MachinePermission> machine_permissions = {};

  // Rewrites a command line of the feature's own syntax before the command is looked up.
  std::vector<std::string> (*rewrite_arguments)(const std::vector<std::string>& typed) = nullptr;
  // Replaces the reading of the file of `job run`, `plan` and `validate`, to accept further formats. Only the
  // first is called.
  core::Result<ReadJob> (*read_job_argument)(Call& call, JobFilePurpose purpose, Style style) = nullptr;
  // The value of an attachment that is made of environment variables. Relative paths begin at `folder`. Only
  // the first is called.
  core::Result<std::string> (*expand_attachment)(const core::jobspec::AttachmentSource& source,
                                                 const std::string& folder) = nullptr;
  // Uploads what the job refers to. `job run` keeps the result until the servers have answered.
  core::Result<std::shared_ptr<void>> (*before_register)(const Call& call, const ReadJob& file) = nullptr;
  // Adds lines to the end of `job run`, and to the head of `job status`.
  void (*describe_job)(const Call& call, const core::model::Job& job, KeyValues& lines) = nullptr;
  // The URLs of all jobs, for the list of `job status`.
  void (*add_urls)(const Call& call, UrlsByJob& urls) = nullptr;
  // Fills in what `volume status` shows on a terminal. `data` has an element for each volume.
  void (*describe_volumes)(const Call& call, std::span<const HostVolumeStub> volumes,
                           std::span<VolumeData> data) = nullptr;
  // May say what has become of the data, after `volume delete` without -purge.
  void (*after_volume_deletion)(const Call& call, const HostVolumeStub& volume) = nullptr;
  // Prints what the feature has found out about a version of the job, once `job run` has followed its
  // deployment to the end.
  void (*after_deployment)(const Call& call, const core::model::Job& job, core::Index version) = nullptr;
  // For `job revert -with-data`: prepares the data that the version had, before anything is changed. The
  // result puts it in place, and is null if the user has declined. Only the first is called.
  core::Result<RestoreData> (*prepare_data)(const Call& call, const std::string& job,
                                            std::uint64_t version) = nullptr;
  DrainFollower (*follow_drain)(const std::string& node) = nullptr;
  // May print warnings about the snapshot that is about to be restored.
  void (*before_restore)(const Call& call, const std::string& path) = nullptr;
};

// Defined in cli/features/list.cpp.
std::span<const Feature* const> features();

// That hook of each feature that has it.
template <class Hook>
std::vector<Hook> feature_hooks(Hook Feature::*hook) {
  std::vector<Hook> out;
  for (const auto* feature : features())
    if (feature->*hook != nullptr) out.push_back(feature->*hook);
  return out;
}

}  // namespace cli
