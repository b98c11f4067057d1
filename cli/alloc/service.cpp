// SPDX-License-Identifier: MPL-2.0
#include "cli/call.h"
#include "cli/command.h"
#include "cli/commands.h"
#include "cli/common/alloc_files.h"
#include "core/model/alloc/check.h"
#include "core/model/alloc/registration.h"

namespace cli {
namespace {

using core::model::ServiceRegistration;

struct ServiceStub {
  std::string name;
  std::vector<std::string> tags;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ServiceName", &ServiceStub::name);
    visit("Tags", &ServiceStub::tags);
  }
};

struct ServicesOf {
  std::string ns;
  std::vector<ServiceStub> services;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Namespace", &ServicesOf::ns);
    visit("Services", &ServicesOf::services);
  }
};

std::string tags_text(const std::vector<std::string>& tags) {
  std::string out = "[";
  for (const auto& tag : tags) out += (out.size() > 1 ? "," : "") + tag;
  return out + "]";
}

std::string address_text(const ServiceRegistration& service) {
  const bool v6 = service.address.find(':') != std::string::npos;
  const auto host = v6 ? "[" + service.address + "]" : service.address;
  return service.port == 0 ? service.address : host + ":" + std::to_string(service.port);
}

std::string instance_text(const ServiceRegistration& s) {
  std::vector<std::pair<std::string, std::string>> lines{{"ID", s.id},
                                                         {"Service Name", s.service_name},
                                                         {"Namespace", s.ns},
                                                         {"Job ID", s.job_id.text},
                                                         {"Alloc ID", s.alloc_id.text},
                                                         {"Node ID", s.node_id.text},
                                                         {"Datacenter", s.datacenter},
                                                         {"Address", address_text(s)},
                                                         {"Tags", tags_text(s.tags)}};
  for (const auto& [key, value] : s.meta) lines.emplace_back("Meta " + key, value);
  return key_values(lines);
}

core::Result<int> service_list(Call& call) {
  constexpr auto kFailing = "Error listing service registrations";
  TRY(const auto reply, call.get(kFailing, "/v1/services"));
  if (call.as_data()) return call.show_data(reply.body.root());
  TRY(const auto all, call.shown<std::vector<ServicesOf>>(kFailing, reply.body.root()));
  std::vector<Row> rows{{"Service Name", "Tags"}};
  for (const auto& in : all)
    for (const auto& service : in.services) rows.push_back({service.name, tags_text(service.tags)});
  call.out(rows.size() > 1 ? call.table(std::move(rows)) : "No service registrations found");
  return 0;
}

core::Result<int> service_info(Call& call) {
  constexpr auto kFailing = "Error listing service registrations";
  TRY(const auto reply, call.page(kFailing, "/v1/service/" + path_id(call.word(0)), call.choice()));
  if (call.as_data()) return call.show_data(reply.body.root());
  TRY(const auto all, call.shown<std::vector<ServiceRegistration>>(kFailing, reply.body.root()));
  if (all.empty()) {
    call.out("No service registrations found");
    return 0;
  }
  if (!call.has("verbose")) {
    std::vector<Row> rows{{"Job ID", "Address", "Tags", "Node ID", "Alloc ID"}};
    for (const auto& s : all)
      rows.push_back({s.job_id.text, address_text(s), tags_text(s.tags), call.id(s.node_id.text),
                      call.id(s.alloc_id.text)});
    call.out(call.table(std::move(rows)));
    return 0;
  }
  std::string text;
  for (const auto& s : all) text += (text.empty() ? "" : "\n\n") + instance_text(s);
  call.out(text);
  return 0;
}

std::string checks_text(const Call& call, const core::model::CheckResults& results, bool whole) {
  std::string text = "Status of " + std::to_string(results.size()) + " Nomad Service Checks";
  for (const auto& [id, r] : results) {
    std::vector<std::pair<std::string, std::string>> lines{
        {"ID", whole ? id : id.substr(0, kShortId)}, {"Name", r.check}, {"Group", r.group}};
    if (!r.task.empty()) lines.emplace_back("Task", r.task);
    lines.emplace_back("Service", r.service);
    lines.emplace_back("Status", std::string(core::to_word(r.status)));
    if (r.status_code != 0) lines.emplace_back("StatusCode", std::to_string(r.status_code));
    lines.emplace_back("Mode", r.mode);
    lines.emplace_back("Timestamp", absolute_time({r.timestamp * 1'000'000'000}));
    lines.emplace_back("Output", r.output);
    text += "\n\n" + call.key_values(lines);
  }
  return text;
}

core::Result<int> alloc_checks(Call& call) {
  constexpr auto kFailing = "Error querying checks";
  TRY(const auto alloc, find_alloc(call.api, call.word(0), false));
  std::optional<Reply> reply;
  const auto asked = on_node(call.api, alloc.node_id, [&](const Api& agent) -> core::Status {
    TRY(auto got, agent.get("/v1/client/allocation/" + path_id(alloc.id.text) + "/checks"));
    reply.emplace(std::move(got));
    return core::ok_status();
  });
  if (!asked.ok()) return core::within(kFailing, asked.error());
  if (call.as_data()) return call.show_data(reply->body.root());
  TRY(const auto results, call.shown<core::model::CheckResults>(kFailing, reply->body.root()));
  call.out(results.empty() ? "No checks found for allocation"
                           : checks_text(call, results, call.has("verbose")));
  return 0;
}

core::Result<int> service_delete(Call& call) {
  const auto deleted = call.api.remove("/v1/service/" + path_id(call.word(0)) + "/" + path_id(call.word(1)));
  if (!deleted.ok()) return core::within("Error deleting service registration", deleted.error());
  call.out("Successfully deleted service registration");
  return 0;
}

}  // namespace

Commands service_commands() {
  return {{{"alloc checks",
            "Shows the results of an allocation's service checks",
            {"allocation"},
            {kVerbose, kJson, kTemplate}},
           alloc_checks},
          {{"service list",
            "Lists services that are registered natively",
            {},
            {kJson, kTemplate},
            "Lists the services in the built-in service catalogue, with the tags of all their instances. "
            "Services with provider \"consul\" are in Consul."},
           service_list},
          {{"service info",
            "Shows the instances of a service",
            {"service"},
            {kFilter, kPerPage, kPageToken, kVerbose, kJson, kTemplate}},
           service_info},
          {{"service delete",
            "Deletes the registration of a service instance",
            {"service", "id"},
            {},
            "Removes a service instance from the built-in service catalogue. Use it for a registration that "
            "a node "
            "left behind. A node registers its running instances again within five minutes."},
           service_delete}};
}

}  // namespace cli
