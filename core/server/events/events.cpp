// SPDX-License-Identifier: MPL-2.0
#include "core/server/events/events.h"

#include <array>

#include "core/model/access/acl.h"
#include "core/model/access/auth_method.h"
#include "core/model/alloc/job_health.h"
#include "core/model/log/event.h"
#include "core/model/stored_record.h"
#include "core/model/volume/csi_rules.h"

namespace core::server {
namespace {

using model::RecordKind;

struct TypeName {
  std::uint16_t type;
  std::string_view name;
};
constexpr std::array kTypeNames = std::to_array<TypeName>({
    {model::JobRegistered::kType, "JobRegistered"},
    {model::JobDeregistered::kType, "JobDeregistered"},
    {model::NodeRegistered::kType, "NodeRegistration"},
    {model::NodeStatusChanged::kType, "NodeStreamEvent"},
    {model::NodeDrainChanged::kType, "NodeDrain"},
    {model::NodeEligibilityChanged::kType, "NodeDrain"},  // as Nomad calls it
    {model::NodesDeregistered::kType, "NodeDeregistration"},
    {model::EvalsUpdated::kType, "EvaluationUpdated"},
    {model::Reaped::kType, "JobBatchDeregistered"},
    {model::PlansApplied::kType, "PlanResult"},
    {model::AllocsUpdatedByClient::kType, "AllocationUpdated"},
    {model::AllocTransitionsSet::kType, "AllocationUpdateDesiredStatus"},
    {model::PeriodicLaunched::kType, "JobRegistered"},
    {model::JobDispatched::kType, "JobRegistered"},
    {model::DeploymentStatusSet::kType, "DeploymentStatusUpdate"},
    {model::DeploymentPromoted::kType, "DeploymentPromotion"},
    {model::AllocHealthSet::kType, "DeploymentAllocHealth"},
});

std::string_view type_name(std::uint16_t type) {
  for (const auto& known : kTypeNames)
    if (known.type == type) return known.name;
  return "PlanResult";
}

// The API's names for changes of a kind of record. Empty topic: the stream does not report them.
struct RecordTopic {
  std::string_view topic, changed, removed;
};
constexpr RecordTopic topic_of(RecordKind kind) {
  switch (kind) {
    case RecordKind::node_pool:
      return {"NodePool", "NodePoolUpserted", "NodePoolDeleted"};
    case RecordKind::acl_policy:
      return {"ACLPolicy", "ACLPolicyUpserted", "ACLPolicyDeleted"};
    case RecordKind::acl_role:
      return {"ACLRole", "ACLRoleUpserted", "ACLRoleDeleted"};
    case RecordKind::acl_token:
      return {"ACLToken", "ACLTokenUpserted", "ACLTokenDeleted"};
    case RecordKind::acl_auth_method:
      return {"ACLAuthMethod", "ACLAuthMethodUpserted", "ACLAuthMethodDeleted"};
    case RecordKind::acl_binding_rule:
      return {"ACLBindingRule", "ACLBindingRuleUpserted", "ACLBindingRuleDeleted"};
    case RecordKind::csi_volume:
      return {"CSIVolume", "CSIVolumeRegistered", "CSIVolumeDeregistered"};
    case RecordKind::host_volume:
      return {"HostVolume", "HostVolumeRegistered", "HostVolumeDeleted"};
    case RecordKind::job_health:
      return {"JobHealth", "JobHealthUpdated", "JobHealthDeleted"};
    default:
      return {};
  }
}

class Teller {
 public:
  Teller(std::uint16_t type, Index index)
      : type_(type_name(type)), index_(index), of_feature_(model::EventRow::find(type) != nullptr) {}
  std::vector<StreamEvent> take() && { return std::move(out_); }

  void plugin(const std::string& id, std::string_view json) {
    add("CSIPlugin", type_, id, "", {id}, "{\"Plugin\":" + std::string(json) + "}");
  }

  // A feature's event that registers or stops a job gets the type that clients of Nomad look for.
  void operator()(const model::JobChanged& c) {
    if (of_feature_ && c.job->job_modify_index == index_)
      type_ = type_name(c.job->stop ? model::JobDeregistered::kType : model::JobRegistered::kType);
    job(*c.job);
  }
  void operator()(const model::JobRemoved& c) {
    if (of_feature_) type_ = type_name(model::JobDeregistered::kType);
    if (c.before) job(*c.before, ",\"Deleted\":true");
  }
  void operator()(const model::NodeChanged& c) { node(*c.node); }
  void operator()(const model::NodeRemoved& c) {
    if (c.before) node(*c.before);
  }
  void operator()(const model::EvalChanged& c) {
    add("Evaluation", type_, c.eval->id.text, c.eval->ns, {c.eval->job_id.text, c.eval->deployment_id.text},
        "{\"Evaluation\":" + eval_to_api(*c.eval) + "}");
  }
  void operator()(const model::EvalRemoved&) {}
  void operator()(const model::AllocChanged& c) {
    add("Allocation", type_, c.alloc->id.text, c.alloc->ns,
        {c.alloc->job_id.text, c.alloc->deployment_id->text},
        "{\"Allocation\":" + alloc_to_api(*c.alloc, "") + "}");
  }
  void operator()(const model::AllocRemoved&) {}
  void operator()(const model::ServiceChanged& c) { service(*c.service, "ServiceRegistration"); }
  void operator()(const model::ServiceRemoved& c) { service(*c.service, "ServiceDeregistration"); }
  void operator()(const model::RecordChanged& c) { record(*c.record, topic_of(c.record->kind).changed); }
  void operator()(const model::RecordRemoved& c) { record(*c.record, topic_of(c.record->kind).removed); }
  void operator()(const model::VariableChanged& c) {
    const auto& key = c.variable->key;
    if (model::is_internal(key)) return;
    auto meta = model::meta_of(*c.variable);
    const auto tell = [&] {
      add("Variable", "VariableUpdated", key.path, key.ns, {},
          "{\"Metadata\":" + to_json(meta) + (c.removed ? ",\"Deleted\":true}" : "}"));
    };
    tell();
    if (!meta.lock) return;
    meta.lock->id.clear();
    tell();
    auto without_id = std::move(out_.back().json);
    out_.pop_back();
    out_.back().public_json = std::move(without_id);
  }
  void operator()(const model::RootKeyChanged&) {}
  void operator()(const model::RequestSettled&) {}
  void operator()(const model::RequestForgotten&) {}
  void operator()(const model::DeploymentChanged& c) {
    add("Deployment", type_, c.deployment->id.text, c.deployment->ns, {c.deployment->job_id.text},
        "{\"Deployment\":" + to_json(*c.deployment) + "}");
  }
  void operator()(const model::DeploymentRemoved&) {}

 private:
  void job(const model::Job& job, const char* more = "") {
    add("Job", type_, job.id.text, job.ns, {}, "{\"Job\":" + job_to_api(job) + more + "}");
  }
  void node(const model::Node& node) {
    add("Node", type_, node.id.text, "", {}, "{\"Node\":" + node_to_api(node) + "}");
  }
  void service(const model::ServiceRegistration& service, std::string_view type) {
    add("Service", type, service.id, service.ns, {service.job_id.text, service.service_name},
        "{\"Service\":" + to_json(service) + "}");
  }
  void record(const model::Record& record, std::string_view type) {
    const auto topic = topic_of(record.kind).topic;
    if (topic.empty()) return;
    if (record.kind == RecordKind::csi_volume) return volume(record, type);
    if (record.kind == RecordKind::host_volume) return dynamic_host_volume(record, type);
    if (const auto* health = model::contents_of<model::JobHealth>(record))
      return add(topic, type, health->job_id.text, health->ns, {}, "{\"JobHealth\":" + record.doc.text + "}");
    auto doc = record.doc.text;
    doc.pop_back();
    doc += ",\"CreateIndex\":" + to_string(record.create_index) +
           ",\"ModifyIndex\":" + to_string(record.modify_index) + "}";
    std::vector<std::string> more_keys;
    if (record.kind == RecordKind::acl_binding_rule)
      if (const auto rule = model::decode_record<model::BindingRule>(record); rule.ok())
        more_keys.push_back(rule->method);
    if (record.kind == RecordKind::acl_role)
      if (const auto role = model::decode_record<model::AclRole>(record); role.ok())
        more_keys.push_back(role->name);
    const auto member = record.kind == RecordKind::acl_auth_method ? "AuthMethod" : topic;
    add(topic, type, record.name, "", std::move(more_keys), "{\"" + std::string(member) + "\":" + doc + "}");
  }

  // Leaves out the plugin's context and the mount options, because they may hold secrets.
  void volume(const model::Record& record, std::string_view type) {
    auto volume = model::csi_volume(record);
    const bool claimed = !volume.claims.empty();
    volume.claims.clear();
    volume.mount_options.reset();
    volume.context.clear();
    if (claimed && type == topic_of(record.kind).changed) type = "CSIVolumeClaim";
    add("CSIVolume", type, volume.id, volume.ns, {volume.id, volume.name, volume.plugin_id},
        "{\"Volume\":" + to_json(volume) + "}");
  }

  void dynamic_host_volume(const model::Record& record, std::string_view type) {
    auto volume = model::volume_or_failed<model::DynamicHostVolume>(record);
    volume.before = {};
    add("HostVolume", type, volume.id, volume.ns, {volume.id, volume.name, volume.plugin_id},
        "{\"Volume\":" + to_json(volume) + "}");
  }

  void add(std::string_view topic, std::string_view type, std::string key, std::string ns,
           std::vector<std::string> filter_keys, std::string_view payload) {
    json::Writer w;
    const auto text = [&](const char* name, std::string_view value) {
      w.key(name);
      w.string(value);
    };
    w.begin_object();
    text("Topic", topic);
    text("Type", type);
    text("Key", key);
    text("Namespace", ns);
    w.key("FilterKeys");
    encode(w, filter_keys);
    w.key("Index");
    w.uint64(index_.value);
    w.key("Payload");
    w.raw(payload);
    w.end_object();
    out_.push_back({.topic = topic,
                    .type = type,
                    .key = std::move(key),
                    .ns = std::move(ns),
                    .filter_keys = std::move(filter_keys),
                    .index = index_,
                    .json = w.take()});
  }

  std::string_view type_;
  Index index_;
  bool of_feature_;
  std::vector<StreamEvent> out_;
};

}  // namespace

std::vector<StreamEvent> events_of(std::uint16_t type, const model::Change& change) {
  Teller teller(type, change.index);
  change.fact.visit(teller);
  return std::move(teller).take();
}

StreamEvent plugin_event(std::uint16_t type, Index index, const std::string& id, std::string_view json) {
  Teller teller(type, index);
  teller.plugin(id, json);
  return std::move(teller).take().front();
}

bool is_told(const model::Fact& fact) {
  if (const auto* changed = fact.get_if<model::RecordChanged>())
    return !topic_of(changed->record->kind).topic.empty();
  if (const auto* removed = fact.get_if<model::RecordRemoved>())
    return !topic_of(removed->record->kind).topic.empty();
  return !fact.is<model::EvalRemoved>() && !fact.is<model::AllocRemoved>() &&
         !fact.is<model::DeploymentRemoved>() && !fact.is<model::RequestSettled>() &&
         !fact.is<model::RequestForgotten>();
}

}  // namespace core::server
