// SPDX-License-Identifier: MPL-2.0
// The cluster's own service discovery: nodes report their services, operators remove stale registrations.
#include <algorithm>
#include <set>

#include "core/model/validation/repeated_text.h"
#include "core/server/commands/commands.h"

namespace core::server {
namespace {

const Error kServiceNotFound{Errc::not_found, "service registration not found"};

Status check_service(const model::ServiceRegistration& service) {
  if (!service.id.starts_with(model::services_prefix(service.alloc_id)))
    return invalid("a service registration's ID must contain its allocation's ID");
  if (service.service_name.empty()) return invalid("missing service name");
  const auto& address = service.address;
  if (address.empty() || address == "0.0.0.0" || address == "::")
    return invalid("invalid service registration address: it must not be empty, 0.0.0.0 or ::");
  if (service.port < 0 || service.port > model::kPortMax)
    return invalid("invalid service registration port: it must be between 0 and 65535");
  return ok_status();
}

model::RegistrationPtr find_service(const model::StateView& view, const std::string& id) {
  const auto all = view.services_of(model::alloc_of_service(id));
  const auto found =
      std::find_if(all.begin(), all.end(), [&](const auto& service) { return service->id == id; });
  return found == all.end() ? nullptr : *found;
}

bool is_stored(const model::StateView& view, const model::ServiceRegistration& service) {
  const auto stored = find_service(view, service.id);
  return stored != nullptr && model::same_service(*stored, service);
}

}  // namespace

// Writes only what differs from the stored registrations.
Result<Prepared> prepare(const UpdateServices& command, Setting& s) {
  TRY(const auto node, authenticated(command.node, command.secret_id, s));
  model::ServicesChanged event;
  std::set<std::string> named;
  for (auto service : command.services) {
    const auto alloc = s.view.alloc(service.alloc_id);
    if (!alloc || alloc->client_terminal()) continue;  // over meanwhile
    if (alloc->node_id != command.node)
      return Error{Errc::denied, "allocation " + alloc->id.text + " is not on this node"};
    TRY(check_service(service));
    // A refusal would also keep the services of the node's other jobs out.
    if (!model::registration_fits(service, *alloc)) continue;
    service.ns = alloc->ns;
    service.job_id = alloc->job_id;
    service.node_id = node->id;
    service.datacenter = node->datacenter;
    named.insert(service.id);
    if (!is_stored(s.view, service)) event.services.push_back(std::move(service));
  }
  for (const auto& id : command.removed)
    if (const auto stored = find_service(s.view, id); stored && stored->node_id == command.node)
      event.removed.push_back(id);
  const auto has_services = [&](const model::AllocBrief& one) {
    return !s.view.services_of(one.id()).empty();
  };
  if (command.whole)
    for (const auto& alloc : s.view.pick_on(command.node, has_services))
      for (const auto& stored : s.view.services_of(alloc->id))
        if (!named.contains(stored->id)) event.removed.push_back(stored->id);
  if (event.services.empty() && event.removed.empty()) return Prepared(Answer{});
  return Prepared(Write{std::move(event), Answer{}});
}

Result<Prepared> prepare(const DeleteService& command, Setting& s) {
  const auto stored = find_service(s.view, command.id);
  if (!stored || stored->ns != command.ns || stored->service_name != command.name) return kServiceNotFound;
  return Prepared(Write{model::ServicesChanged{.services = {}, .removed = {command.id}}, Answer{}});
}

}  // namespace core::server
