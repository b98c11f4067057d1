// SPDX-License-Identifier: MPL-2.0
// A task and its parts: constraints, services, logs, restart policy. JSON is the API's form. Members that are
// only stored are json::Raw.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/base/containers/verbatim.h"
#include "core/base/fields.h"
#include "core/base/fields_once.h"
#include "core/model/job/attachment.h"
#include "core/model/job/identity.h"
#include "core/model/job/ingress.h"
#include "core/model/job/keywords.h"
#include "core/model/job/resources/resources.h"
#include "core/model/job/secret.h"
#include "core/model/job/template.h"

namespace core::model {

struct CheckRestart;
struct Connect;
struct CsiPluginConfig;

struct Constraint {
  std::string ltarget;
  std::string rtarget;
  std::string operand;  // empty means "="
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("LTarget", &Constraint::ltarget);
    visit("RTarget", &Constraint::rtarget);
    visit("Operand", &Constraint::operand);
  }
  friend bool operator==(const Constraint& a, const Constraint& b) { return same_fields(a, b); }
};

struct Affinity {
  std::string ltarget;
  std::string rtarget;
  std::string operand;
  std::int64_t weight = 50;  // -100..100, not 0
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("LTarget", &Affinity::ltarget);
    visit("RTarget", &Affinity::rtarget);
    visit("Operand", &Affinity::operand);
    visit("Weight", &Affinity::weight);
  }
  friend bool operator==(const Affinity& a, const Affinity& b) { return same_fields(a, b); }
};

struct SpreadTarget {
  std::string value;
  std::int64_t percent = 0;  // 0..100
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Value", &SpreadTarget::value);
    visit("Percent", &SpreadTarget::percent);
  }
  friend bool operator==(const SpreadTarget& a, const SpreadTarget& b) { return same_fields(a, b); }
};
struct Spread {
  std::string attribute;
  std::int64_t weight = 50;  // 0..100
  std::vector<SpreadTarget> targets;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Attribute", &Spread::attribute);
    visit("Weight", &Spread::weight);
    visit("SpreadTarget", &Spread::targets);
  }
  friend bool operator==(const Spread& a, const Spread& b) { return same_fields(a, b); }
};

// Members are unset until canonicalize() fills them by job type.
struct RestartPolicy {
  std::optional<std::int64_t> attempts;
  std::optional<Duration> interval;
  std::optional<Duration> delay;
  std::optional<Keyword<RestartMode>> mode;
  std::optional<bool> render_templates = {};  // again for each restart
  std::int64_t unhealthy_after = 0;  // so many restarts end the wait for a new allocation's health; 0: none
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Attempts", &RestartPolicy::attempts);
    visit("Interval", &RestartPolicy::interval);
    visit("Delay", &RestartPolicy::delay);
    visit("Mode", &RestartPolicy::mode);
    visit("RenderTemplates", &RestartPolicy::render_templates, kLevel2);
    visit("UnhealthyAfter", &RestartPolicy::unhealthy_after, kLevel4, kOmittedIfUnused);
  }
  friend bool operator==(const RestartPolicy& a, const RestartPolicy& b) { return same_fields(a, b); }
};

struct ServiceCheck {
  std::string name;
  Keyword<CheckType> type;
  std::string command, path, protocol, port_label, method, body, initial_status;
  std::string grpc_service, task_name, tls_server_name, notes;
  Keyword<AddressMode> address_mode;
  Keyword<OnUpdate> on_update;
  std::vector<std::string> args;
  Duration interval{};
  Duration timeout{};
  bool expose = false, tls_skip_verify = false, grpc_use_tls = false;
  bool from_image = false;  // a script check runs the HEALTHCHECK of the task's image
  bool no_warning = false;  // exit code 1 of a script is a failure
  Duration start_period{};  // how long after its task's start the check may take to pass for the first time
  std::int64_t success_before_passing = 0, failures_before_critical = 0, failures_before_warning = 0;
  json::Raw header;  // check_headers() decodes it
  Verbatim<CheckRestart> check_restart;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Name", &ServiceCheck::name);
    visit("Type", &ServiceCheck::type);
    visit("Command", &ServiceCheck::command);
    visit("Args", &ServiceCheck::args);
    visit("Path", &ServiceCheck::path);
    visit("Protocol", &ServiceCheck::protocol);
    visit("PortLabel", &ServiceCheck::port_label);
    visit("AddressMode", &ServiceCheck::address_mode);
    visit("Interval", &ServiceCheck::interval);
    visit("Timeout", &ServiceCheck::timeout);
    visit("InitialStatus", &ServiceCheck::initial_status);
    visit("Method", &ServiceCheck::method);
    visit("Body", &ServiceCheck::body);
    visit("Expose", &ServiceCheck::expose);
    visit("TLSSkipVerify", &ServiceCheck::tls_skip_verify);
    visit("GRPCService", &ServiceCheck::grpc_service);
    visit("GRPCUseTLS", &ServiceCheck::grpc_use_tls);
    visit("TaskName", &ServiceCheck::task_name);
    visit("SuccessBeforePassing", &ServiceCheck::success_before_passing);
    visit("FailuresBeforeCritical", &ServiceCheck::failures_before_critical);
    visit("FailuresBeforeWarning", &ServiceCheck::failures_before_warning, kLevel2);
    visit("OnUpdate", &ServiceCheck::on_update);
    visit("TLSServerName", &ServiceCheck::tls_server_name, kLevel2);
    visit("Notes", &ServiceCheck::notes, kLevel2);
    visit("Header", &ServiceCheck::header);
    visit("CheckRestart", &ServiceCheck::check_restart);
    visit("FromImage", &ServiceCheck::from_image, kLevel4);
    visit("NoWarning", &ServiceCheck::no_warning, kLevel4, kOmittedIfUnused);
    visit("StartPeriod", &ServiceCheck::start_period, kLevel4, kOmittedIfUnused);
  }
  friend bool operator==(const ServiceCheck& a, const ServiceCheck& b) { return same_fields(a, b); }
};

// The share of the traffic that an instance gets, by its health.
struct ServiceWeights {
  std::int64_t passing = 1, warning = 1;
  // HashiCorp's command sends 0 for a weight that the file leaves out.
  ServiceWeights in_effect() const { return {passing > 0 ? passing : 1, warning > 0 ? warning : 1}; }
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Passing", &ServiceWeights::passing);
    visit("Warning", &ServiceWeights::warning);
  }
  friend bool operator==(const ServiceWeights& a, const ServiceWeights& b) { return same_fields(a, b); }
};

struct Service {
  std::string name, task_name, port_label, address;
  Keyword<AddressMode> address_mode;
  Keyword<OnUpdate> on_update;
  std::string
      provider;  // "consul", "nomad"; empty: Consul where the node has it, else the cluster's own catalogue
  bool enable_tag_override = false;
  std::vector<std::string> tags, canary_tags;
  std::vector<ServiceCheck> checks;
  std::map<std::string, std::string> meta, canary_meta, tagged_addresses;
  std::optional<ServiceWeights> weights;
  Verbatim<Connect> connect;
  std::optional<WorkloadIdentity> identity;  // for Consul; unset: the one in the servers' settings
  std::vector<Ingress> ingress = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Name", &Service::name);
    visit("TaskName", &Service::task_name);
    visit("PortLabel", &Service::port_label);
    visit("AddressMode", &Service::address_mode);
    visit("Address", &Service::address, kLevel2);
    visit("Provider", &Service::provider);
    visit("Tags", &Service::tags);
    visit("CanaryTags", &Service::canary_tags);
    visit("Checks", &Service::checks);
    visit("Meta", &Service::meta);
    visit("CanaryMeta", &Service::canary_meta);
    visit("TaggedAddresses", &Service::tagged_addresses, kLevel2);
    visit("Weights", &Service::weights, kLevel2);
    visit("EnableTagOverride", &Service::enable_tag_override);
    visit("OnUpdate", &Service::on_update);
    visit("Connect", &Service::connect);
    visit("Identity", &Service::identity, kLevel3);
    visit("Ingress", &Service::ingress, kLevel4, kOmittedIfUnused);
  }
  friend bool operator==(const Service& a, const Service& b) { return same_fields(a, b); }
};

struct LogConfig {
  std::int64_t max_files = 10;
  std::int64_t max_file_size_mb = 10;
  std::optional<bool> disabled = {};  // the task's output is discarded
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("MaxFiles", &LogConfig::max_files);
    visit("MaxFileSizeMB", &LogConfig::max_file_size_mb);
    visit("Disabled", &LogConfig::disabled, kLevel2);
  }
  friend bool operator==(const LogConfig& a, const LogConfig& b) { return same_fields(a, b); }
};

// The file, below the task's local directory, that a dispatched job's payload is written to.
struct DispatchPayload {
  std::string file;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("File", &DispatchPayload::file);
  }
  friend bool operator==(const DispatchPayload& a, const DispatchPayload& b) { return same_fields(a, b); }
};

struct Lifecycle {
  Keyword<LifecycleHook> hook;
  bool sidecar = false;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Hook", &Lifecycle::hook);
    visit("Sidecar", &Lifecycle::sidecar);
  }
  friend bool operator==(const Lifecycle& a, const Lifecycle& b) { return same_fields(a, b); }
};

// A file or directory to download before the task starts. The strings may contain ${...}.
struct Artifact {
  std::string source;                          // in go-getter's form: core/model/job/artifact_source.h
  std::map<std::string, std::string> options;  // "checksum", "archive", "ref", ...
  std::map<std::string, std::string> headers;  // of HTTP requests
  Keyword<ArtifactMode> mode;
  std::string destination;       // in the task's directory
  std::optional<bool> insecure;  // do not verify TLS certificates
  std::optional<bool> chown;     // make the task's user the owner
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("GetterSource", &Artifact::source);
    visit("GetterOptions", &Artifact::options);
    visit("GetterHeaders", &Artifact::headers);
    visit("GetterMode", &Artifact::mode);
    visit("RelativeDest", &Artifact::destination);
    visit("GetterInsecure", &Artifact::insecure);
    visit("Chown", &Artifact::chown);
  }
  friend bool operator==(const Artifact& a, const Artifact& b) { return same_fields(a, b); }
};

// Where a task mounts a volume of its group.
struct VolumeMount {
  std::string volume;       // its name in the group
  std::string destination;  // in the task's root
  bool read_only = false;
  Keyword<Propagation> propagation_mode = Propagation::isolated;
  std::string selinux_label;
  std::string subpath = {};  // a directory of the volume that is mounted instead of all of it
  bool populate = false;     // an empty volume gets what the container's image has at `destination`
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Volume", &VolumeMount::volume);
    visit("Destination", &VolumeMount::destination);
    visit("ReadOnly", &VolumeMount::read_only);
    visit("PropagationMode", &VolumeMount::propagation_mode);
    visit("SELinuxLabel", &VolumeMount::selinux_label);
    visit("Subpath", &VolumeMount::subpath, kLevel4, kOmittedIfUnused);
    visit("Populate", &VolumeMount::populate, kLevel4, kOmittedIfUnused);
  }
  friend bool operator==(const VolumeMount& a, const VolumeMount& b) { return same_fields(a, b); }
};

// A command that users may run in the task by its name, without knowing what it does.
struct Action {
  std::string name, command;
  std::vector<std::string> args;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Name", &Action::name);
    visit("Command", &Action::command);
    visit("Args", &Action::args);
  }
  friend bool operator==(const Action& a, const Action& b) { return same_fields(a, b); }
};

struct Task {
  std::string name;
  std::string driver;
  std::string user;
  std::map<std::string, json::Raw> config;  // for the driver; any JSON
  std::map<std::string, std::string> env;
  std::vector<Constraint> constraints;
  std::vector<Affinity> affinities;
  std::optional<Resources> resources;  // always set after canonicalize()
  std::map<std::string, std::string> meta;
  std::vector<Service> services;
  std::vector<Template> templates;
  std::vector<Artifact> artifacts;
  std::vector<VolumeMount> volume_mounts;
  Verbatim<VaultAccess> vault;
  json::Raw scaling_policies;
  Verbatim<CsiPluginConfig> csi_plugin_config;
  std::optional<WorkloadIdentity> identity;  // the default one
  std::vector<WorkloadIdentity> identities;
  std::optional<DispatchPayload> dispatch_payload;
  std::optional<RestartPolicy> restart_policy;  // unset: the group's
  std::optional<Lifecycle> lifecycle;
  Duration kill_timeout = 5s;
  std::string kill_signal;
  std::optional<LogConfig> log_config;
  bool leader = false;
  Duration shutdown_delay{};
  std::string kind;
  std::vector<Action> actions;
  std::vector<SecretSource> secrets;
  std::vector<Attach> attachments;
  std::string pushed_image;   // the servers set it to the digest of the pushed image that `config` names
  json::Raw consul;           // given: the task gets a Consul token, as if its group had the block
  bool may_complete = false;  // it is not run again after a successful exit, although its job lasts
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Name", &Task::name);
    visit("Driver", &Task::driver, kReplacesTask);
    visit("User", &Task::user, kReplacesTask);
    visit("Config", &Task::config, kReplacesTask);
    visit("Env", &Task::env, kReplacesTask);
    visit("Constraints", &Task::constraints);
    visit("Affinities", &Task::affinities);
    visit("Resources", &Task::resources);
    visit("Meta", &Task::meta);
    visit("Services", &Task::services, kLevel2);
    visit("Vault", &Task::vault, kReplacesTask, kLevel2);
    visit("Templates", &Task::templates, kReplacesTask, kLevel2);
    visit("Artifacts", &Task::artifacts, kReplacesTask, kLevel2);
    visit("RestartPolicy", &Task::restart_policy);
    visit("DispatchPayload", &Task::dispatch_payload, kLevel2);
    visit("Lifecycle", &Task::lifecycle, kLevel2);
    visit("KillTimeout", &Task::kill_timeout);
    visit("KillSignal", &Task::kill_signal);
    visit("LogConfig", &Task::log_config);
    visit("Leader", &Task::leader);
    visit("ShutdownDelay", &Task::shutdown_delay);
    visit("VolumeMounts", &Task::volume_mounts, kReplacesTask, kLevel2);
    visit("ScalingPolicies", &Task::scaling_policies);
    visit("Kind", &Task::kind, kReplacesTask);
    visit("CSIPluginConfig", &Task::csi_plugin_config, kReplacesTask, kLevel2);
    visit("Identity", &Task::identity, kReplacesTask, kLevel2);
    visit("Identities", &Task::identities, kReplacesTask, kLevel2);
    visit("Actions", &Task::actions, kLevel2);
    visit("Secrets", &Task::secrets, kReplacesTask, kLevel3);
    visit("Consul", &Task::consul, kReplacesTask, kLevel3);
    visit("MayComplete", &Task::may_complete, kLevel4, kOmittedIfUnused);
    visit("PushedImage", &Task::pushed_image, kReplacesTask, kLevel4, kOmittedIfUnused);
    visit("Attachments", &Task::attachments, kReplacesTask, kLevel4, kOmittedIfUnused);
  }
  friend bool operator==(const Task& a, const Task& b) { return same_fields(a, b); }
};

}  // namespace core::model

namespace core {
FIELDS_ELSEWHERE(model::Service)
FIELDS_ELSEWHERE(model::ServiceCheck)
FIELDS_ELSEWHERE(model::Artifact)
FIELDS_ELSEWHERE(model::Task)
}  // namespace core
