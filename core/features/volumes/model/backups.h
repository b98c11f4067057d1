// SPDX-License-Identifier: MPL-2.0
// The backups of a host volume as the servers store them, and the one run that works on them. The leader
// moves a run from stage to stage (core/features/volumes/backups). A node does the work of a stage, and
// reports (core/features/volumes/client/backups). Any stage but `feeding` can be done twice.
//
//   list     listing
//   backup   saving ─> keeping ─> tidying
//   restore  fetching ─┬─> stopping ─> switching ─┬────────────────────────> end
//                      │                          └─> placing ─┬───────────> end
//                      └───────────────────────────────────────┴─> feeding ─> end
//
// `placing` is for a restore on another node, `feeding` for a dump. A restore of the newest backup begins
// with `listing`.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/model/volume/dynamic_host_volume.h"

namespace core::model {

enum class BackupKind { files, dump };
constexpr std::array<std::string_view, 2> words(BackupKind) { return {"files", "dump"}; }

// A snapshot in the volume's repository.
struct VolumeBackup {
  std::string id = {};
  Timestamp time = {};  // the start of its run, by the leader's clock
  BackupKind kind = BackupKind::files;
  std::uint64_t bytes = 0;
  std::string volume = {}, run = {};  // ids
  bool complete = false;              // false for first passes and for leftovers of failed runs
  Timestamp last_pass = {};           // when restic began it, by the node's clock
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &VolumeBackup::id);
    visit("Time", &VolumeBackup::time);
    visit("Kind", &VolumeBackup::kind);
    visit("Bytes", &VolumeBackup::bytes);
    visit("VolumeID", &VolumeBackup::volume);
    visit("RunID", &VolumeBackup::run);
    visit("Complete", &VolumeBackup::complete);
    visit("LastPass", &VolumeBackup::last_pass, kLevel6, kOmittedIfUnused);
  }
};

enum class BackupStage {
  listing,    // the node reads which backups there are
  saving,     // it makes a snapshot, and checks the repository
  keeping,    // it marks the snapshot as complete: the servers have confirmed that the volume was still there
  tidying,    // it removes old snapshots: the servers no longer offer them
  fetching,   // it gets the whole backup, beside the volume
  stopping,   // the volume is held, and its allocations end
  switching,  // the node sets the present data aside, and puts the fetched data in its place
  placing,    // the new node begins to offer the volume
  feeding     // restore_command reads the dump
};
constexpr std::array<std::string_view, 9> words(BackupStage) {
  return {"listing",  "saving",    "keeping", "tidying", "fetching",
          "stopping", "switching", "placing", "feeding"};
}

// What a copy of a volume's data becomes in the trash, from where it can be undeleted or exported.
struct CopyTarget {
  std::string name = {};  // of a new volume; empty: it is for the volume itself
  JobId job = {};         // DynamicHostVolume::created_by of that
  std::string path = {};  // only this file or folder, at the top of the entry
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Name", &CopyTarget::name);
    visit("JobID", &CopyTarget::job);
    visit("Path", &CopyTarget::path);
  }
};
// Refuses a path that is not relative and plain, and a name that no volume can have.
Status validate(const CopyTarget& target);

struct BackupRun {
  std::string id = {};
  BackupStage stage = BackupStage::listing;
  bool scheduled = false;  // no user waits for it
  // `node` does the work of the run. `from` had the volume when the run began.
  NodeId node = {}, from = {};
  Timestamp started = {};
  // The epoch in which the run began. Servers that were restored from a snapshot do not resume the run.
  Index epoch = {};
  std::string recovery = {};  // the public half of the recovery key, in base64; empty: there is none
  VolumeBackup backup = {};   // the backup that was saved, or is being restored
  std::vector<std::string> expired = {};      // ids, for `tidying`
  bool was_torn = false;                      // VolumeBackups::torn when it began
  std::string replaced = {};                  // see BackupOutcome
  std::string trouble = {};                   // why `switching` is tried again
  Timestamp changed = {};                     // when it reached its stage
  std::optional<Generation> generation = {};  // the volume's generation after a restore
  bool chooses = false;                       // a restore that takes the newest backup from its listing
  bool anew = false;        // the node has lost its copy, so a dump is restored as on another node
  bool takes_over = false;  // an operator accepts the repository as it is
  std::optional<CopyTarget> extracts = {};  // it ends after `fetching`, and leaves the volume as it is
  bool was_complete = false;                // VolumeBackups::incomplete was false until `feeding` began
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &BackupRun::id);
    visit("Stage", &BackupRun::stage);
    visit("Scheduled", &BackupRun::scheduled);
    visit("NodeID", &BackupRun::node);
    visit("FromNodeID", &BackupRun::from);
    visit("Started", &BackupRun::started);
    visit("Epoch", &BackupRun::epoch);
    visit("RecoveryPublicKey", &BackupRun::recovery);
    visit("Backup", &BackupRun::backup);
    visit("Expired", &BackupRun::expired);
    visit("WasTorn", &BackupRun::was_torn);
    visit("Replaced", &BackupRun::replaced);
    visit("Trouble", &BackupRun::trouble);
    visit("Changed", &BackupRun::changed, kLevel5);
    visit("Generation", &BackupRun::generation, kLevel5);
    visit("Chooses", &BackupRun::chooses, kLevel5);
    visit("Anew", &BackupRun::anew, kLevel5);
    visit("TakesOver", &BackupRun::takes_over, kLevel5);
    visit("Extracts", &BackupRun::extracts, kLevel6, kOmittedIfUnused);
    visit("WasComplete", &BackupRun::was_complete, kLevel7, kOmittedIfUnused);
  }
  bool restores() const { return chooses || stage >= BackupStage::fetching; }
  bool elsewhere() const { return node != from || anew || extracts; }
  bool is_nodes_turn() const { return stage != BackupStage::stopping && stage != BackupStage::placing; }
};

// The result of a run that a user has requested.
struct BackupOutcome {
  std::string run = {}, error = {}, backup = {};
  // Where the data is that a restore has replaced: "NODE:PATH". If the new node had an earlier copy, " and
  // NODE:PATH" follows. After an extraction, the id of the entry of the trash.
  std::string replaced = {};
  bool restored = false;  // the run was a restore
  Timestamp time = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("RunID", &BackupOutcome::run);
    visit("Error", &BackupOutcome::error);
    visit("BackupID", &BackupOutcome::backup);
    visit("Replaced", &BackupOutcome::replaced);
    visit("Restored", &BackupOutcome::restored, kLevel5);
    visit("Time", &BackupOutcome::time, kLevel5);
  }
};

struct VolumeBackups {
  static constexpr RecordPlace kPlace{RecordKind::volume_backups};
  std::string ns = {}, volume = {}, name = {};
  BackupPolicy policy = {};
  // The complete backups of this volume and of earlier volumes with its name, newest first.
  std::vector<VolumeBackup> backups = {};
  bool listed = false;  // the repository was listed under this policy and in this epoch
  Index epoch = {};
  Timestamp since = {};  // the start of the schedule
  Timestamp saved = {};  // the newest good backup of this volume
  Timestamp attempted = {};
  std::string error = {};      // of the last attempt
  std::uint32_t failures = 0;  // consecutive failed backups
  std::string tidy_error = {};
  // The repository has the password of another cluster. `sealed_password` is its key file, if it has one.
  bool locked = false;
  std::string sealed_password = {};
  std::string recovery = {};  // BackupRun::recovery of the newest good backup
  // A restore has begun to change the volume, and has not succeeded. No backup is scheduled, since it would
  // push out good ones. While it is `torn`, the files may be a mix, and the volume stays held.
  bool incomplete = false, torn = false;
  std::optional<BackupRun> run = {};
  std::vector<NodeId> nodes = {};            // nodes whose orders the last change has affected
  std::vector<BackupOutcome> outcomes = {};  // the last few, oldest first
  std::string repository = {};               // RepositoryOwner::id
  NodeId seen_on = {};           // the node that has made the list; others may not reach the same directory
  bool foreign = false;          // another cluster writes to the repository
  bool interrupted = false;      // a lost machine may have left a lock
  bool unfilled = false;         // the volume was made empty for a dump, which is not loaded
  std::uint32_t parts_read = 0;  // parts of the repository verified in the current round
  Timestamp read_back = {};      // the end of the last complete round of verification
  bool ended = false;            // the volume's job has lost the `backup` block
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Namespace", &VolumeBackups::ns);
    visit("VolumeID", &VolumeBackups::volume);
    visit("Name", &VolumeBackups::name);
    visit("Policy", &VolumeBackups::policy);
    visit("Backups", &VolumeBackups::backups);
    visit("Listed", &VolumeBackups::listed);
    visit("Epoch", &VolumeBackups::epoch);
    visit("Since", &VolumeBackups::since);
    visit("Saved", &VolumeBackups::saved);
    visit("Attempted", &VolumeBackups::attempted);
    visit("Error", &VolumeBackups::error);
    visit("Failures", &VolumeBackups::failures);
    visit("TidyError", &VolumeBackups::tidy_error);
    visit("Locked", &VolumeBackups::locked);
    visit("SealedPassword", &VolumeBackups::sealed_password);
    visit("RecoveryPublicKey", &VolumeBackups::recovery);
    visit("Incomplete", &VolumeBackups::incomplete);
    visit("Torn", &VolumeBackups::torn);
    visit("Run", &VolumeBackups::run);
    visit("Nodes", &VolumeBackups::nodes);
    visit("Outcomes", &VolumeBackups::outcomes);
    visit("RepositoryID", &VolumeBackups::repository, kLevel5);
    visit("SeenOnNodeID", &VolumeBackups::seen_on, kLevel5);
    visit("Foreign", &VolumeBackups::foreign, kLevel5);
    visit("Interrupted", &VolumeBackups::interrupted, kLevel5);
    visit("Unfilled", &VolumeBackups::unfilled, kLevel5);
    visit("PartsRead", &VolumeBackups::parts_read, kLevel5);
    visit("ReadBack", &VolumeBackups::read_back, kLevel5);
    visit("Ended", &VolumeBackups::ended, kLevel5);
  }
};

// The contents of kOwnerFile: the repository's identity, and the one cluster that writes to it.
struct RepositoryOwner {
  std::string id = {};
  // Derived from the cluster's secret for backups, so a restored cluster has the same value.
  std::string cluster = {};
  Index epoch = {};  // among clusters with the same `cluster`, the highest epoch owns the repository
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &RepositoryOwner::id);
    visit("Cluster", &RepositoryOwner::cluster);
    visit("Epoch", &RepositoryOwner::epoch);
  }
};

// The order for the node that does the work of a run. It contains secrets, and is never stored.
struct BackupOrder {
  BackupRun run = {};
  DynamicHostVolume volume = {};  // with the run's policy
  // Repository passwords. The first is this cluster's, and is used for a new repository. A second one is the
  // password of a lost cluster, supplied by an operator.
  std::vector<std::string> passwords = {};
  Items credentials = {};
  std::string refusal = {};    // why the secrets are missing
  RepositoryOwner owner = {};  // as the servers expect it
  bool has_backups = false;    // the servers know of backups in the repository that this node reaches
  bool interrupted = false;    // these two: see VolumeBackups
  std::uint32_t parts_read = 0;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Run", &BackupOrder::run);
    visit("Volume", &BackupOrder::volume);
    visit("Passwords", &BackupOrder::passwords);
    visit("Credentials", &BackupOrder::credentials);
    visit("Refusal", &BackupOrder::refusal);
    visit("Owner", &BackupOrder::owner);
    visit("HasBackups", &BackupOrder::has_backups);
    visit("Interrupted", &BackupOrder::interrupted);
    visit("PartsRead", &BackupOrder::parts_read);
  }
  const BackupPolicy& policy() const { return *volume.backup; }
};

// A node has done the work of a stage, or has failed.
struct BackupReport {
  std::string ns = {}, volume = {}, run = {};
  BackupStage stage = BackupStage::listing;
  std::string error = {};
  bool locked = false;
  std::string sealed_password = {};
  std::vector<VolumeBackup> snapshots = {};   // `listing`, `keeping`: all; `saving`: the new one
  std::string host_path = {}, replaced = {};  // `switching`; `replaced` also for `feeding`
  bool touched = false;                       // `switching` or `feeding` failed after it changed the volume
  std::string repository = {};                // these two: see VolumeBackups
  bool foreign = false;
  std::uint32_t parts = 0;  // `saving` has read back one of so many parts of the stored data
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Namespace", &BackupReport::ns);
    visit("VolumeID", &BackupReport::volume);
    visit("RunID", &BackupReport::run);
    visit("Stage", &BackupReport::stage);
    visit("Error", &BackupReport::error);
    visit("Locked", &BackupReport::locked);
    visit("SealedPassword", &BackupReport::sealed_password);
    visit("Snapshots", &BackupReport::snapshots);
    visit("HostPath", &BackupReport::host_path);
    visit("Replaced", &BackupReport::replaced);
    visit("Touched", &BackupReport::touched);
    visit("RepositoryID", &BackupReport::repository);
    visit("Foreign", &BackupReport::foreign);
    visit("Parts", &BackupReport::parts);
  }
};

// The file in a repository that has its password, sealed for the recovery key, in base64.
inline constexpr const char* kRecoveryKeyFile = "nomad-recovery";
inline constexpr const char* kOwnerFile = "nomad-owner";

// "NAMESPACE/NAME" below the policy's place. Characters that a path or a URL would misread are "~XX".
std::string repository_name(std::string_view ns, std::string_view volume_name);
// The volume with the node and the generation that the run gives it.
DynamicHostVolume restored_volume(DynamicHostVolume volume, const BackupRun& run);
// Visits the records with a run in which the node works.
void each_backup_run(const StateView& view, const NodeId& node,
                     const std::function<void(const VolumeBackups&)>& visit);
// Changes whenever the orders of the node do. It is part of NodeOrders::stamp.
std::string backup_stamp(const StateView& view, const NodeId& node);

// Whether the request has a `create` block for a volume of this name.
bool creates_volume(const Volume& request, const std::string& name);
// The job's `create` block for the volume `name`, preferably one with a `backup` block. Null if there is
// none.
const VolumeCreation* creation_of(const Job& job, const std::string& name);
// True if `job` takes over the volume from the job that created it, given that `job` has a `create` block for
// it. A one-off task may have been the volume's first user. So a job that is no batch job takes over an
// unpinned volume if its creator is gone, or is a batch job and has set no backups.
bool passes_to(const DynamicHostVolume& volume, const Job& job, const StateView& view);
// Warnings for a job whose `backup` blocks have no effect, or that ends the backups of a volume.
std::vector<std::string> unused_backup_blocks(const Job& job, const StateView& view);

RecordKey volume_backups_key(std::string_view ns, std::string_view volume_id);
Record to_record(const VolumeBackups& backups);
// The restore of the volume that is under way, if there is one.
std::optional<BackupRun> running_restore(const StateView& view, const DynamicHostVolume& volume);

}  // namespace core::model

namespace core {
FIELDS_ELSEWHERE(model::VolumeBackups)
FIELDS_ELSEWHERE(model::BackupOrder)
FIELDS_ELSEWHERE(model::BackupReport)
}  // namespace core
