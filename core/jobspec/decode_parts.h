// SPDX-License-Identifier: MPL-2.0
// Functions that each read one block of a job. ApiObject collects the blocks that the model stores as JSON,
// in the API's names.
#pragma once

#include "core/hcl/reader.h"
#include "core/jobspec/attachment_source.h"
#include "core/jobspec/config_places.h"
#include "core/model/job/usual_update.h"

namespace core::jobspec {

// Builds an object in the API's names from the attributes of a block. Attributes that are not given are left
// out.
class ApiObject {
 public:
  explicit ApiObject(BodyReader& in) : in_(in) {}

  ApiObject& text(std::string_view name, std::string_view api) { return member<std::string>(name, api); }
  ApiObject& whole(std::string_view name, std::string_view api) { return member<std::int64_t>(name, api); }
  ApiObject& boolean(std::string_view name, std::string_view api) { return member<bool>(name, api); }
  ApiObject& list(std::string_view name, std::string_view api) {
    return member<std::vector<std::string>>(name, api);
  }
  ApiObject& duration(std::string_view name, std::string_view api) { return member<Duration>(name, api); }
  ApiObject& map(std::string_view name, std::string_view api);
  ApiObject& free_form(std::string_view name, std::string_view api);
  ApiObject& set(std::string_view api, Value value);
  // A nested block becomes an object, and several blocks a list of objects.
  using Fill = std::function<void(ApiObject& out)>;
  ApiObject& block(std::string_view name, std::string_view api, const Fill& fill);
  ApiObject& blocks(std::string_view name, std::string_view api, const Fill& fill);

  BodyReader& in() { return in_; }
  Value value() && { return Value(std::move(members_)); }

 private:
  template <class T>
  ApiObject& member(std::string_view name, std::string_view api) {
    T read{};
    return in_.attribute(name, read) ? set(api, to_value(read)) : *this;
  }
  static Value to_value(const std::string& v) { return Value(v); }
  static Value to_value(std::int64_t v) { return Value(static_cast<Number>(v)); }
  static Value to_value(bool v) { return Value(v); }
  static Value to_value(Duration v) { return Value(static_cast<Number>(v.count())); }
  static Value to_value(const std::vector<std::string>& v);

  BodyReader& in_;
  Value::Map members_;
};

inline json::Raw raw(const Value& value) { return {to_json(value)}; }
// Appends to a list that is stored as JSON.
void append_raw(json::Raw& list, std::string_view json);
inline void append_raw(json::Raw& list, const Value& item) { append_raw(list, to_json(item)); }

// Placement: constraint, affinity, spread.
void read_constraints(BodyReader& in, std::vector<model::Constraint>& out);
void read_affinities(BodyReader& in, std::vector<model::Affinity>& out);
void read_spreads(BodyReader& in, std::vector<model::Spread>& out);

// Policies. Keys that a block leaves out keep their values in `out`.
void read_update(BodyReader& in, model::UpdateStrategy& out);
void read_migrate(BodyReader& in, model::MigrateStrategy& out);
void read_restart(BodyReader& in, model::RestartPolicy& out);
void read_reschedule(BodyReader& in, model::ReschedulePolicy& out);
Value read_vault(BodyReader& in);
Value read_scaling(BodyReader& in, std::string_view type);

// Networks, resources, services, tasks, groups.
void read_network(BodyReader& in, std::vector<model::NetworkResource>& out);
void read_resources(BodyReader& in, model::Resources& out, std::string_view task);
void read_service(BodyReader& in, std::vector<model::Service>& out);
model::WorkloadIdentity read_identity(BodyReader& block);
void read_consul(BodyReader& in, json::Raw& out);
void read_secrets(BodyReader& in, std::vector<model::SecretSource>& out);
void read_attachments(BodyReader& in, std::vector<AttachmentSource>& out);
void read_attach_blocks(BodyReader& in, std::vector<model::Attach>& out);
ConfigPlace read_task(BodyReader& in, std::string_view name, model::Task& out);

// Blocks of the job that apply to all its groups.
struct Inherited {
  std::optional<model::UpdateStrategy> update;
  std::optional<model::MigrateStrategy> migrate;
  std::optional<model::ReschedulePolicy> reschedule;
  json::Raw vault;
};
GroupPlaces read_group(BodyReader& in, std::string_view name, const Inherited& inherited,
                       model::TaskGroup& out);
// Makes a group for a task that is directly in the job.
model::TaskGroup group_of(model::Task task, const Inherited& inherited);
ConfigPlaces read_job(BodyReader& in, std::string_view name, model::Job& out);
// Reports the keys that this release does not support, by core/model/job/later.h; `owner` is the block's name
// in that table. Call it after reading all other keys of the block.
void read_later(BodyReader& in, std::string_view owner);

}  // namespace core::jobspec
