// SPDX-License-Identifier: MPL-2.0
// One instance of a service in the cluster's own catalogue. JSON is the API's form.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "core/base/fields.h"
#include "core/base/fields_once.h"

namespace core::model {

struct ServiceRegistration {
  std::string id;  // contains the allocation's id, so that ids of different nodes never collide
  std::string service_name;
  std::string ns = "default";
  NodeId node_id;
  std::string datacenter;
  JobId job_id;
  AllocId alloc_id;
  std::vector<std::string> tags;
  std::map<std::string, std::string> meta = {};
  std::string address;
  std::int64_t port = 0;
  Index create_index, modify_index;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &ServiceRegistration::id);
    visit("ServiceName", &ServiceRegistration::service_name);
    visit("Namespace", &ServiceRegistration::ns);
    visit("NodeID", &ServiceRegistration::node_id);
    visit("Datacenter", &ServiceRegistration::datacenter);
    visit("JobID", &ServiceRegistration::job_id);
    visit("AllocID", &ServiceRegistration::alloc_id);
    visit("Tags", &ServiceRegistration::tags);
    visit("Meta", &ServiceRegistration::meta);
    visit("Address", &ServiceRegistration::address);
    visit("Port", &ServiceRegistration::port);
    visit("CreateIndex", &ServiceRegistration::create_index);
    visit("ModifyIndex", &ServiceRegistration::modify_index);
  }
  friend bool operator==(const ServiceRegistration& a, const ServiceRegistration& b) {
    return same_fields(a, b);
  }
};
using RegistrationPtr = std::shared_ptr<const ServiceRegistration>;

// As the API answers. It leaves `Failing` out for instances that pass their checks.
struct CheckedRegistration : ServiceRegistration {
  bool failing = false;  // a check fails, or has not run yet
  template <class Visit>
  static void fields(Visit&& visit) {
    ServiceRegistration::fields(visit);
    visit("Failing", &CheckedRegistration::failing);
  }
};

// The prefix of the ids of all services of an allocation: "_nomad-task-<allocation>-".
std::string services_prefix(const AllocId& alloc);
// The allocation in a service's id; empty if the id does not have that form.
AllocId alloc_of_service(std::string_view id);
// Whether they are equal, apart from the indexes.
bool same_service(const ServiceRegistration& a, const ServiceRegistration& b);

}  // namespace core::model

namespace core {
FIELDS_ELSEWHERE(model::ServiceRegistration)
}  // namespace core
