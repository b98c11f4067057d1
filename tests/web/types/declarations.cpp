// SPDX-License-Identifier: MPL-2.0
// Prints TypeScript declarations of the API's objects, from their field lists (README.md).
#include <algorithm>
#include <format>
#include <initializer_list>
#include <iostream>
#include <map>
#include <source_location>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "core/api/diff.h"
#include "core/base/assert.h"
#include "core/features/alerts/alerts.h"
#include "core/features/git/model/api.h"
#include "core/features/images/model/user_api.h"
#include "core/features/ingress/report.h"
#include "core/features/machines/model/tickets.h"
#include "core/features/maintenance/model/campaign.h"
#include "core/features/volumes/copies/trash.h"
#include "core/features/volumes/model/backups.h"
#include "core/features/volumes/model/copy_list.h"
#include "core/features/volumes/model/volume_move.h"
#include "core/health/problem.h"
#include "core/health/spare_copy.h"
#include "core/health/verdict.h"
#include "core/logs/merge.h"
#include "core/model/access/acl.h"
#include "core/model/access/auth_method.h"
#include "core/model/access/variable.h"
#include "core/model/alloc/alloc.h"
#include "core/model/alloc/check.h"
#include "core/model/alloc/deployment.h"
#include "core/model/alloc/eval.h"
#include "core/model/alloc/job_summary.h"
#include "core/model/alloc/registration.h"
#include "core/model/job/job_records.h"
#include "core/model/node/last_drain.h"
#include "core/model/node/node.h"
#include "core/model/volume/dynamic_host_volume.h"
#include "core/procedures/procedure.h"
#include "core/server/queries/open_work.h"
#include "core/usage/report.h"

namespace {

namespace model = core::model;
using Names = std::initializer_list<std::string_view>;
template <class T>
using Of = std::type_identity<T>;

struct Type {
  std::string text;
  bool nullable = false;
  bool may_be_zero = true;  // as core::detail::is_zero() sees it

  std::string full() const { return nullable ? text + " | null" : text; }
};
Type or_null(Type type) { return {std::move(type.text), true}; }

template <class T>
Type type_of();

// The members of one JSON object.
class Object {
 public:
  template <core::HasFields T>
  static Object of() {
    Object out;
    T::fields([&]<class Member, class Owner>(const char* name, Member Owner::*, auto... marks) {
      const bool optional = (std::same_as<decltype(marks), core::OmittedIfUnused> || ...);
      out.members_.push_back({name, type_of<Member>, optional});
    });
    return out;
  }

  template <class T>
  Object& add(std::string_view name) {
    members_.push_back({name, type_of<T>});
    return *this;
  }
  Object& add(std::string_view name, std::string_view type) {
    members_.push_back({.name = name, .given = type});
    return *this;
  }
  Object& only(Names names) {
    std::vector<Field> kept;
    for (const auto name : names) kept.push_back(at(name));
    members_ = std::move(kept);
    return *this;
  }
  // These are left out instead of being zero, empty or null.
  Object& omits(Names names) {
    for (const auto name : names) at(name).optional = at(name).never_null = true;
    return *this;
  }
  // As Zeros::omit. The members in `but` are never zero, or are written anyway.
  Object& omits_zeros(Names but) {
    for (auto& member : members_)
      if (member.type().may_be_zero) omits({member.name});
    for (const auto name : but) at(name).optional = false;
    return *this;
  }
  Object& may_lack(Names names) {
    for (const auto name : names) at(name).optional = true;
    return *this;
  }

  std::string text() const {
    std::string out = "{\n";
    for (const auto& member : members_) {
      const auto type = member.type();
      out += std::format("    {}{}: {};\n", member.name, member.optional ? "?" : "",
                         member.never_null ? type.text : type.full());
    }
    return out + "  }";
  }

 private:
  struct Field {
    std::string_view name;
    Type (*derive)() = nullptr;  // called late, so that the types of dropped members are not declared
    bool optional = false, never_null = false;
    std::string_view given = {};
    Type type() const { return derive != nullptr ? derive() : Type{std::string(given)}; }
  };
  Field& at(std::string_view name) {
    const auto found = std::ranges::find(members_, name, &Field::name);
    if (found == members_.end()) std::cerr << "the field list has no member " << name << '\n';
    ASSERT(found != members_.end());
    return *found;
  }
  std::vector<Field> members_;
};

// ---- where the API differs from the field list ------------------------------------------------

template <class T>
Object form(Of<T>) {
  static_assert(
      !requires { static_cast<void (*)(core::json::Writer&, const T&)>(&model::encode); },
      "this struct has an encode() of its own, so it needs a form() of its own");
  return Object::of<T>();
}
Object form(Of<model::Port>) {
  return Object::of<model::Port>().omits({"Protocol", "Count", "Publish", "HostIP"});
}
Object form(Of<model::NetworkResource>) {
  return Object::of<model::NetworkResource>().omits({"Allow", "Segments"});
}
Object form(Of<model::Volume>) { return Object::of<model::Volume>().omits({"Create", "AllowEmpty"}); }
// As a part of other objects. Its own routes answer with host_volume().
Object form(Of<model::DynamicHostVolume>) {
  return Object::of<model::DynamicHostVolume>().omits({"CreatedByJob", "Pinned", "MoveID", "Hold", "Backup",
                                                       "Filled", "Generation", "Origin", "Purge", "Standby",
                                                       "Snapshots"});
}

// core/model/alloc/eval.cpp
Object form(Of<model::Evaluation>) {
  return Object::of<model::Evaluation>().omits_zeros(
      {"ID", "Namespace", "JobID", "CreateIndex", "ModifyIndex"});
}

// core/model/alloc/job_summary.cpp
Object job_stub() {
  return Object::of<model::Job>()
      .only({"ID", "ParentID", "Name", "Namespace", "Datacenters", "NodePool", "Multiregion", "Type",
             "Priority", "Stop", "Status", "StatusDescription", "CreateIndex", "ModifyIndex",
             "JobModifyIndex", "SubmitTime"})
      .add<bool>("Periodic")
      .add<bool>("ParameterizedJob")
      .add<model::JobSummary>("JobSummary");
}

// core/api/v0/task_event.cpp
Object form(Of<model::TaskState>) {
  return Object::of<model::TaskState>().omits(
      {"UnpassedChecks", "TemplateChange", "Prefetched", "Conditions", "Lag", "ClusterNetwork"});
}

// core/api/alloc.cpp
Object form(Of<model::Allocation>) {
  return Object::of<model::Allocation>()
      .omits_zeros({"ID", "Namespace", "Name", "NodeID", "JobID", "TaskGroup", "Metrics", "CreateIndex",
                    "ModifyIndex"})
      .add<model::Resources>("Resources")
      .add<model::Job>("Job")
      .add("AllocatedResources", "unknown")
      .add("NetworkStatus", "unknown")
      .may_lack({"Job", "NetworkStatus"});
}
Object allocation_stub() {
  return Object::of<model::Allocation>()
      .only({"ID",
             "EvalID",
             "Name",
             "Namespace",
             "NodeID",
             "NodeName",
             "JobID",
             "JobVersion",
             "TaskGroup",
             "DesiredStatus",
             "DesiredDescription",
             "DesiredTransition",
             "ClientStatus",
             "ClientDescription",
             "TaskStates",
             "FollowupEvalID",
             "NextAllocation",
             "RescheduleTracker",
             "PreemptedAllocations",
             "PreemptedByAllocation",
             "CreateIndex",
             "ModifyIndex",
             "CreateTime",
             "ModifyTime"})
      .add<core::Keyword<model::JobType>>("JobType")
      .add<std::optional<model::AllocHealth>>("DeploymentStatus")
      .add("AllocatedResources", "unknown")
      .may_lack({"AllocatedResources"});
}

// core/api/node.cpp
Object as_shown_node(Object node) {
  return node.omits({"Conditions"})
      .add<bool>("Drain")
      .add<std::optional<model::LastDrain>>("LastDrain")
      .add("NodeResources", "unknown")
      .add("ReservedResources", "unknown");
}
Object form(Of<model::Node>) {
  return as_shown_node(Object::of<model::Node>()).add<bool>("TLSEnabled").add("HostNetworks", "unknown");
}
Object node_stub() {
  return as_shown_node(Object::of<model::Node>().only({"ID", "Datacenter", "Name", "NodeClass", "NodePool",
                                                       "SchedulingEligibility", "Status", "StatusDescription",
                                                       "Drivers", "HostVolumes", "Conditions", "Attributes",
                                                       "CreateIndex", "ModifyIndex"}))
      .add<std::string>("Address")
      .add<std::string>("Version")
      .add<std::string>("Release")
      .may_lack({"Release", "Attributes", "NodeResources", "ReservedResources"});
}

// core/server/queries/host_volume_answers.cpp, core/features/volumes/host_volumes/description.cpp
Object as_shown_volume(Object volume) {
  return volume.add("State", "'pending' | 'ready' | 'unavailable'")
      .add<core::Index>("CreateIndex")
      .add<core::Index>("ModifyIndex")
      .add<bool>("HasBackups")
      .add<std::vector<std::string>>("UsedByJobs")
      .add<core::Timestamp>("NewestBackup")
      .add<std::string>("Awaits")
      .add<bool>("Lost")
      .add<core::health::SpareCopy>("NewestCopy")
      .add("StandbyStatus", "unknown")
      .omits({"CreatedByJob", "MoveID", "Snapshots", "HasBackups", "UsedByJobs", "NewestBackup", "Awaits",
              "Lost", "NewestCopy", "StandbyStatus"});
}
Object host_volume_stub() {
  return as_shown_volume(Object::of<model::DynamicHostVolume>().only(
      {"ID", "Name", "Namespace", "PluginID", "NodePool", "NodeID", "CapacityBytes", "CreateTime",
       "ModifyTime", "CreatedByJob", "MoveID", "Snapshots"}));
}
Object host_volume() {
  return as_shown_volume(Object::of<model::DynamicHostVolume>().only({"ID",
                                                                      "Name",
                                                                      "Namespace",
                                                                      "PluginID",
                                                                      "NodePool",
                                                                      "NodeID",
                                                                      "CapacityBytes",
                                                                      "CreateTime",
                                                                      "ModifyTime",
                                                                      "CreatedByJob",
                                                                      "MoveID",
                                                                      "Snapshots",
                                                                      "Constraints",
                                                                      "RequestedCapacityMinBytes",
                                                                      "RequestedCapacityMaxBytes",
                                                                      "RequestedCapabilities",
                                                                      "Parameters",
                                                                      "HostPath",
                                                                      "Failure",
                                                                      "Hold",
                                                                      "Backup",
                                                                      "Standby"}))
      .add<std::string>("GenerationID")
      .add("Allocations", "Api.AllocationStub[]")
      .omits({"GenerationID", "Hold", "Backup", "Standby"});
}

// agent/features/volumes/http/backups.cpp
Object form(Of<model::VolumeBackups>) {
  return Object::of<model::VolumeBackups>().add<core::Timestamp>("Next").add<bool>("HasRecoveryKey");
}

// core/server/queries/service_answers.cpp
Object form(Of<model::CheckedRegistration>) {
  return Object::of<model::CheckedRegistration>().omits({"Failing"});
}

// /v1/client/allocation/ID/checks
Object form(Of<model::CheckResult>) { return Object::of<model::CheckResult>().omits({"StatusCode", "Task"}); }

// agent/http/logs/job_logs.cpp
Object form(Of<core::logs::Line>) { return Object::of<core::logs::Line>().omits_zeros({}); }

// agent/http/operator/procedures.cpp
Object shown_procedure() {
  return Object::of<core::procedures::Procedure>()
      .add<std::string>("StageText")
      .add<bool>("Active")
      .add<bool>("Cancelable")
      .add<std::int64_t>("Step")
      .add<std::int64_t>("Steps");
}

// ---- from C++ types to TypeScript types -------------------------------------------------------

std::map<std::string, std::string> declared;  // the right side of each type, by its name

// core::model::Job is Api.Job, and core::health::Problem is Api.health.Problem.
std::string name_in(std::string_view signature) {
  auto name = signature.substr(signature.find("T = ") + 4);
  name = name.substr(0, name.find_first_of(";]"));
  for (const std::string_view prefix : {"core::", "model::"})
    if (name.starts_with(prefix)) name.remove_prefix(prefix.size());
  auto out = "Api." + std::string(name);
  for (std::size_t at = 0; (at = out.find("::", at)) != std::string::npos;) out.replace(at, 2, ".");
  return out;
}
template <class T>
std::string name_of() {
  return name_in(std::source_location::current().function_name());
}

// One overload for each encode() in core. A type without one does not compile.
template <class T>
requires std::is_arithmetic_v<T> Type json_type(Of<T>) { return {"number"}; }
Type json_type(Of<bool>) { return {"boolean"}; }
Type json_type(Of<std::string>) { return {"string"}; }
Type json_type(Of<core::Duration>) { return {"number"}; }
Type json_type(Of<core::WallTime>) { return {"number"}; }
Type json_type(Of<core::Timestamp>) { return {"string", true}; }
Type json_type(Of<core::json::Raw>) { return {"unknown"}; }
Type json_type(Of<model::CoreSet>) { return {"string"}; }
Type json_type(Of<model::StringMap>) { return {"Record<string, string>"}; }
Type json_type(Of<model::PackedStates>) { return type_of<model::TaskStates>(); }
template <class Tag>
Type json_type(Of<core::Id<Tag>>) {
  return {"string"};
}
template <class Tag>
Type json_type(Of<core::Ordinal<Tag>>) {
  return {"number"};
}
// It is answered as the user wrote it, whose names may be in any case.
template <class T>
Type json_type(Of<core::Verbatim<T>>) {
  return {"unknown"};
}
template <class T>
Type json_type(Of<model::Shared<T>>) {
  return type_of<T>();
}
template <class T>
Type json_type(Of<model::Kept<T>>) {
  return type_of<T>();
}
template <class T>
Type json_type(Of<std::optional<T>>) {
  return or_null(type_of<T>());
}
template <class T>
Type json_type(Of<std::shared_ptr<const T>>) {
  return or_null(type_of<T>());
}
template <class T>
Type json_type(Of<std::vector<T>>) {
  return {std::format("Array<{}>", type_of<T>().full()), true};
}
template <class Key, class T>
Type json_type(Of<std::map<Key, T>>) {
  return {std::format("Record<string, {}>", type_of<T>().full()), true};
}
template <core::HasWords E>
Type json_type(Of<E>) {
  std::string all;
  for (const auto word : words(E{})) all += std::format("{}'{}'", all.empty() ? "" : " | ", word);
  if (std::same_as<E, model::NetworkMode>) all += " | `cni/${string}`";
  declared[name_of<E>()] = all;
  return {.text = name_of<E>(), .may_be_zero = core::from_word<E>("").has_value()};
}
template <class E>
Type json_type(Of<core::Keyword<E>>) {
  return {type_of<E>().text + " | ''"};
}
template <core::HasFields T>
Type json_type(Of<T>) {
  // The entry comes first, because a struct may contain itself.
  if (const auto [entry, is_new] = declared.try_emplace(name_of<T>()); is_new)
    entry->second = form(Of<T>{}).text();
  return {name_of<T>()};
}

template <class T>
Type type_of() {
  return json_type(Of<T>{});
}

template <class... T>
void declare() {
  (type_of<T>(), ...);
}
void declare(const std::string& name, const Object& object) {
  const bool is_new = declared.try_emplace(name, object.text()).second;
  ASSERT(is_new);
}

}  // namespace

// The objects that routes answer with. The types of their members are declared with them.
int main() {
  declare<model::Job, model::JobSubmission, model::JobDiff, model::DesiredUpdates, model::Node,
          model::Allocation, model::Evaluation, model::Deployment, model::CheckedRegistration,
          model::CheckResult>();
  declare<model::JobHealth, core::health::Verdict, core::health::Problem, core::health::AlertsStatus,
          core::server::Settlement, core::usage::Report, core::logs::Line>();
  declare<model::VolumeBackups, model::VolumeCopy, model::VolumeMove, core::server::ListedTrash>();
  declare<model::ShownImage, model::ShownKeptImage, model::ShownRegistryLogin, model::JoinTicket,
          core::ingress::Report, core::ingress::JobReport, core::git::SourceReport,
          core::maintenance::Campaign>();
  declare<model::VariableMeta, model::OpenVariable, model::AclRole, model::AuthMethodStub>();
  declare("Api.JobStub", job_stub());
  declare("Api.NodeStub", node_stub());
  declare("Api.AllocationStub", allocation_stub());
  declare("Api.ShownHostVolume", host_volume());
  declare("Api.ShownHostVolumeStub", host_volume_stub());
  declare("Api.ShownProcedure", shown_procedure());

  std::cout << "// Generated by tests/web/types/declarations.cpp.\n";
  for (const auto& [name, type] : declared) {
    const auto dot = name.rfind('.');
    std::cout << std::format("declare namespace {} {{\n  type {} = {};\n}}\n", name.substr(0, dot),
                             name.substr(dot + 1), type);
  }
  return std::cout.flush() ? 0 : 1;
}
