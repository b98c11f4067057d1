// SPDX-License-Identifier: MPL-2.0
// A job: what a user wants to run. JSON is the API's form (Job, TaskGroup). Each version is stored once,
// immutable, and shared by everything that refers to it.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/base/fields.h"
#include "core/base/fields_once.h"
#include "core/model/job/job_records.h"
#include "core/model/job/resources/volume_creation.h"
#include "core/model/job/task.h"
#include "core/model/shape.h"

namespace core::model {

inline constexpr std::int64_t kPriorityDefault = 50;
inline constexpr std::int64_t kPriorityCore = 200;

enum class JobStatus { pending, running, dead };
constexpr std::array<std::string_view, 3> words(JobStatus) { return {"pending", "running", "dead"}; }

struct UpdateStrategy {
  Duration stagger{};             // between batches of a rolling update
  std::int64_t max_parallel = 0;  // 0: everything at once
  Keyword<HealthSource> health_check;
  Duration min_healthy_time{}, healthy_deadline{}, progress_deadline{};
  bool auto_revert = false, auto_promote = false;
  std::int64_t canary = 0;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Stagger", &UpdateStrategy::stagger);
    visit("MaxParallel", &UpdateStrategy::max_parallel);
    visit("HealthCheck", &UpdateStrategy::health_check);
    visit("MinHealthyTime", &UpdateStrategy::min_healthy_time);
    visit("HealthyDeadline", &UpdateStrategy::healthy_deadline);
    visit("ProgressDeadline", &UpdateStrategy::progress_deadline);
    visit("AutoRevert", &UpdateStrategy::auto_revert, kLevel2);
    visit("AutoPromote", &UpdateStrategy::auto_promote);
    visit("Canary", &UpdateStrategy::canary, kLevel2);
  }
  friend bool operator==(const UpdateStrategy& a, const UpdateStrategy& b) { return same_fields(a, b); }
};

struct MigrateStrategy {
  std::int64_t max_parallel = 1;
  Keyword<HealthSource> health_check = HealthSource::checks;
  Duration min_healthy_time = 10s, healthy_deadline = 5min;
  bool surge = false;  // a drain stops an allocation only when its replacement is healthy
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("MaxParallel", &MigrateStrategy::max_parallel);
    visit("HealthCheck", &MigrateStrategy::health_check);
    visit("MinHealthyTime", &MigrateStrategy::min_healthy_time);
    visit("HealthyDeadline", &MigrateStrategy::healthy_deadline);
    visit("Surge", &MigrateStrategy::surge, kLevel3);
  }
  friend bool operator==(const MigrateStrategy& a, const MigrateStrategy& b) { return same_fields(a, b); }
};

// Members are unset until canonicalize() fills them by job type.
struct ReschedulePolicy {
  std::optional<std::int64_t> attempts;
  std::optional<Duration> interval, delay, max_delay;
  std::optional<Keyword<DelayFunction>> delay_function;
  std::optional<bool> unlimited;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Attempts", &ReschedulePolicy::attempts);
    visit("Interval", &ReschedulePolicy::interval);
    visit("Delay", &ReschedulePolicy::delay);
    visit("DelayFunction", &ReschedulePolicy::delay_function);
    visit("MaxDelay", &ReschedulePolicy::max_delay);
    visit("Unlimited", &ReschedulePolicy::unlimited);
  }
  friend bool operator==(const ReschedulePolicy& a, const ReschedulePolicy& b) { return same_fields(a, b); }
};

struct EphemeralDisk {
  bool sticky = false, migrate = false;
  std::int64_t size_mb = 300;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Sticky", &EphemeralDisk::sticky);
    visit("Migrate", &EphemeralDisk::migrate);
    visit("SizeMB", &EphemeralDisk::size_mb);
  }
  friend bool operator==(const EphemeralDisk& a, const EphemeralDisk& b) { return same_fields(a, b); }
};

// A volume that a group asks for; its tasks mount it.
struct Volume {
  std::string name;
  Keyword<VolumeType> type;
  std::string source;
  bool read_only = false;
  std::string access_mode, attachment_mode;
  json::Raw mount_options;  // of CSI volumes
  bool per_alloc = false;   // the source of the third instance is "source[2]"
  std::optional<bool> sticky;
  std::optional<VolumeCreation> create = {};
  std::optional<bool> allow_empty = {};  // see core/model/volume/volume_history.h
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Name", &Volume::name);
    visit("Type", &Volume::type);
    visit("Source", &Volume::source);
    visit("ReadOnly", &Volume::read_only);
    visit("AccessMode", &Volume::access_mode);
    visit("AttachmentMode", &Volume::attachment_mode);
    visit("MountOptions", &Volume::mount_options);
    visit("PerAlloc", &Volume::per_alloc);
    visit("Sticky", &Volume::sticky);
    visit("Create", &Volume::create, kLevel4);
    visit("AllowEmpty", &Volume::allow_empty, kLevel4);
  }
  friend bool operator==(const Volume& a, const Volume& b) { return same_fields(a, b); }
};
// Leaves out the members that have a feature level, unless they are set.
void encode(json::Writer& w, const Volume& volume);

// What to do with allocations whose node is disconnected. See core/model/alloc/absence.h.
struct Disconnect {
  Duration lost_after{};  // how long the node may take to reconnect with them
  std::optional<Duration> stop_on_client_after;
  std::optional<bool> replace;  // place replacements in the meantime; unset: yes
  std::string reconcile;        // which one to keep when the node reconnects; empty: "best_score"
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("LostAfter", &Disconnect::lost_after);
    visit("StopOnClientAfter", &Disconnect::stop_on_client_after);
    visit("Replace", &Disconnect::replace);
    visit("Reconcile", &Disconnect::reconcile);
  }
  friend bool operator==(const Disconnect& a, const Disconnect& b) { return same_fields(a, b); }
};

struct TaskGroup {
  std::string name;
  std::optional<std::int64_t> count;  // always set after canonicalize()
  std::vector<Constraint> constraints;
  std::vector<Affinity> affinities;
  std::vector<Spread> spreads;
  std::vector<SecretSource> secrets;  // canonicalize() moves them into the tasks
  std::vector<Task> tasks;
  std::map<std::string, std::string> meta;
  std::optional<UpdateStrategy> update;
  std::optional<MigrateStrategy> migrate;
  std::optional<RestartPolicy> restart_policy;        // always set after canonicalize()
  std::optional<ReschedulePolicy> reschedule_policy;  // set after canonicalize(), except for system jobs
  std::optional<EphemeralDisk> ephemeral_disk;        // always set after canonicalize()
  std::vector<NetworkResource> networks;
  std::vector<Service> services;
  std::map<std::string, Volume> volumes;
  json::Raw consul, scaling;
  std::optional<Duration> shutdown_delay;
  std::optional<Disconnect> disconnect;
  std::optional<Duration> stop_after_client_disconnect, max_client_disconnect;  // older forms of that
  bool prevent_reschedule_on_lost = false;                                      // likewise
  std::optional<Duration> max_run_duration;
  std::vector<std::string> after;       // "JOB:complete" or "JOB:healthy": starts only then (after.h)
  std::vector<std::string> depends_on;  // "GROUP:STATE", of this job (depends_on.h)
  bool every_node = false;              // in a service job: runs like a group of a system job
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Name", &TaskGroup::name);
    visit("Count", &TaskGroup::count);
    visit("Constraints", &TaskGroup::constraints);
    visit("Affinities", &TaskGroup::affinities);
    visit("Spreads", &TaskGroup::spreads);
    visit("Secrets", &TaskGroup::secrets, kLevel3);
    visit("Tasks", &TaskGroup::tasks);
    visit("Meta", &TaskGroup::meta);
    visit("Update", &TaskGroup::update);
    visit("Migrate", &TaskGroup::migrate);
    visit("RestartPolicy", &TaskGroup::restart_policy);
    visit("ReschedulePolicy", &TaskGroup::reschedule_policy);
    visit("EphemeralDisk", &TaskGroup::ephemeral_disk, kReplacesTask);
    visit("Networks", &TaskGroup::networks);
    visit("Services", &TaskGroup::services, kLevel2);
    visit("Consul", &TaskGroup::consul);
    visit("Volumes", &TaskGroup::volumes, kReplacesTask, kLevel2);
    visit("Scaling", &TaskGroup::scaling);
    visit("ShutdownDelay", &TaskGroup::shutdown_delay);
    visit("Disconnect", &TaskGroup::disconnect, kLevel2);
    visit("StopAfterClientDisconnect", &TaskGroup::stop_after_client_disconnect, kLevel2);
    visit("MaxClientDisconnect", &TaskGroup::max_client_disconnect, kLevel2);
    visit("PreventRescheduleOnLost", &TaskGroup::prevent_reschedule_on_lost, kLevel2);
    visit("MaxRunDuration", &TaskGroup::max_run_duration, kLevel2);
    visit("After", &TaskGroup::after, kLevel2);
    visit("DependsOn", &TaskGroup::depends_on, kLevel4, kOmittedIfUnused);
    visit("EveryNode", &TaskGroup::every_node, kReplacesTask, kLevel4, kOmittedIfUnused);
  }
  friend bool operator==(const TaskGroup& a, const TaskGroup& b) { return same_fields(a, b); }
};

// Starts a child of the job at each time that matches one of the cron expressions (core/cron).
struct Periodic {
  bool enabled = true;
  std::string spec;                // one expression, or
  std::vector<std::string> specs;  // several
  std::string spec_type = "cron";
  bool prohibit_overlap = false;
  std::string time_zone = "UTC";
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Enabled", &Periodic::enabled);
    visit("Spec", &Periodic::spec);
    visit("Specs", &Periodic::specs);
    visit("SpecType", &Periodic::spec_type);
    visit("ProhibitOverlap", &Periodic::prohibit_overlap);
    visit("TimeZone", &Periodic::time_zone);
  }
  friend bool operator==(const Periodic& a, const Periodic& b) { return same_fields(a, b); }
};

// Starts a child of the job on each dispatch.
struct Parameterized {
  std::string payload = "optional";  // or "required", "forbidden"
  std::vector<std::string> meta_required, meta_optional;
  std::int64_t max_running = 0;  // further children wait, in the order of their dispatch; 0: no limit
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Payload", &Parameterized::payload);
    visit("MetaRequired", &Parameterized::meta_required);
    visit("MetaOptional", &Parameterized::meta_optional);
    visit("MaxRunning", &Parameterized::max_running, kLevel3);
  }
  friend bool operator==(const Parameterized& a, const Parameterized& b) { return same_fields(a, b); }
};

// What web pages show about the job.
struct JobUi {
  struct Link {
    std::string label, url;
    template <class Visit>
    static void fields(Visit&& visit) {
      visit("Label", &Link::label);
      visit("Url", &Link::url);
    }
    friend bool operator==(const Link& a, const Link& b) { return same_fields(a, b); }
  };
  std::string description;
  std::vector<Link> links;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Description", &JobUi::description);
    visit("Links", &JobUi::links);
  }
  friend bool operator==(const JobUi& a, const JobUi& b) { return same_fields(a, b); }
};

struct Job {
  JobId id;
  std::string name;
  std::string region;
  std::string ns = "default";  // Namespace
  std::string parent_id;
  Keyword<JobType> type = JobType::service;
  std::int64_t priority = kPriorityDefault;
  bool all_at_once = false;
  std::vector<std::string> datacenters;
  std::string node_pool = "default";  // "all": any
  std::vector<Constraint> constraints;
  std::vector<Affinity> affinities;
  std::vector<Spread> spreads;
  std::vector<SecretSource> secrets;  // canonicalize() moves them into the tasks
  std::vector<TaskGroup> groups;
  UpdateStrategy update;
  std::vector<std::string> after;  // what all groups wait for, besides their own
  json::Raw multiregion;
  std::optional<Periodic> periodic;
  std::optional<Parameterized> parameterized;  // a dispatched child keeps it
  bool dispatched = false;
  std::optional<std::string> payload;  // of a dispatched child; base64
  std::string dispatch_token;          // of a dispatched child: dispatching with this token again returns it
  std::map<std::string, std::string> meta;
  std::optional<JobUi> ui;
  std::string consul_token, vault_token, nomad_token_id;  // tokens are blanked before storing
  bool stop = false;
  JobStatus status = JobStatus::pending;
  std::string status_description;
  bool stable = false;
  std::uint64_t version = 0;
  std::optional<VersionTag> version_tag;
  WallTime submit_time;
  Index create_index, modify_index, job_modify_index;  // job_modify_index: last change of the spec
  WallTime
      launched;  // of a periodic job: launches due by then were started or skipped; not in the field list
  template <class Visit>
  static void fields(Visit&& visit) {
    spec_fields(visit);
    visit("Stop", &Job::stop);
    visit("Status", &Job::status);
    visit("StatusDescription", &Job::status_description);
    visit("Stable", &Job::stable);
    visit("Version", &Job::version);
    visit("VersionTag", &Job::version_tag);
    visit("SubmitTime", &Job::submit_time);
    visit("CreateIndex", &Job::create_index);
    visit("ModifyIndex", &Job::modify_index);
    visit("JobModifyIndex", &Job::job_modify_index);
  }
  // The part that the user writes. Registering an equal spec makes no new version.
  template <class Visit>
  static void spec_fields(Visit&& visit) {
    visit("ID", &Job::id);
    visit("Name", &Job::name);
    visit("Region", &Job::region);
    visit("Namespace", &Job::ns);
    visit("ParentID", &Job::parent_id);
    visit("Type", &Job::type);
    visit("Priority", &Job::priority);
    visit("AllAtOnce", &Job::all_at_once);
    visit("Datacenters", &Job::datacenters);
    visit("NodePool", &Job::node_pool, kLevel2);
    visit("Constraints", &Job::constraints);
    visit("Affinities", &Job::affinities);
    visit("Spreads", &Job::spreads);
    visit("Secrets", &Job::secrets, kLevel3);
    visit("TaskGroups", &Job::groups);
    visit("Update", &Job::update);
    visit("After", &Job::after, kLevel2);
    visit("Multiregion", &Job::multiregion);
    visit("Periodic", &Job::periodic, kLevel2);
    visit("ParameterizedJob", &Job::parameterized, kLevel2);
    visit("Dispatched", &Job::dispatched);
    visit("Payload", &Job::payload, kLevel2);
    visit("DispatchIdempotencyToken", &Job::dispatch_token, kLevel2);
    visit("Meta", &Job::meta);
    visit("UI", &Job::ui, kLevel2);
    visit("ConsulToken", &Job::consul_token);
    visit("VaultToken", &Job::vault_token);
    visit("NomadTokenID", &Job::nomad_token_id);
  }
  const TaskGroup* group(std::string_view group_name) const;
  // Runs on every suitable node, instead of `count` times.
  bool everywhere() const { return type.is(JobType::system, JobType::sysbatch); }
  // The same for one of its groups, which may do so by itself.
  bool everywhere(const TaskGroup& one) const { return everywhere() || one.every_node; }
  bool everywhere(std::string_view group_name) const;
  bool any_group_everywhere() const;
  // Is complete when its tasks exit successfully.
  bool ends() const { return type.is(JobType::batch, JobType::sysbatch); }
  // Only starts child jobs, and runs no tasks itself.
  bool starts_others() const { return periodic.has_value() || (parameterized.has_value() && !dispatched); }
};
using JobPtr = std::shared_ptr<const Job>;

// A job's key in every table: (namespace, id).
struct JobKey {
  std::string ns;
  JobId id;
  friend auto operator<=>(const JobKey&, const JobKey&) = default;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Namespace", &JobKey::ns);
    visit("JobID", &JobKey::id);
  }
};
// For large maps that are only searched: most jobs are in one namespace, so this compares half as many texts.
struct IdFirst {
  bool operator()(const JobKey& a, const JobKey& b) const {
    const auto order = a.id.text.compare(b.id.text);
    return order != 0 ? order < 0 : a.ns < b.ns;
  }
};
inline JobKey key(const Job& job) { return {job.ns, job.id}; }

// Sets defaults as a Nomad 1.1.0 server does, by job type, names an unnamed job after its id, and rewrites
// old spellings of v0.1.x files: "$attr.x" targets, constraints with Hard=false, task DiskMB (moved to the
// group's disk). `region` is the serving region.
void canonicalize(Job& job, std::string_view region);
// Every rule the job breaks, in Nomad's words; empty if it may be registered. REQUIRES: canonicalize()d.
std::vector<std::string> validate(const Job& job);
// "N error(s) occurred:" and a line for each, as Nomad prints several errors.
std::string multi_error(const std::vector<std::string>& errors);
// Reads a job as the API sends it, v0.1.2 shapes included.
Result<Job> job_from_api(json::Value value);
// The API's Job object as JSON text. Tokens are always "".
std::string job_to_api(const Job& job, Shape shape = Shape::current);
// Whether the specs are equal: registering `b` after `a` makes no new version.
bool same_spec(const Job& a, const Job& b);
// Whether `wanted` may be the next version of `stored`: the type must stay, and so must being periodic or
// parameterized.
Status check_update(const Job& stored, const Job& wanted);

}  // namespace core::model

namespace core {
FIELDS_ELSEWHERE(model::Volume)
FIELDS_ELSEWHERE(model::TaskGroup)
FIELDS_ELSEWHERE(model::Job)
}  // namespace core
