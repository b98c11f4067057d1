// SPDX-License-Identifier: MPL-2.0
#include "core/features/compose/read/consistency.h"

#include <algorithm>
#include <map>
#include <set>

#include "core/features/compose/read/project.h"
#include "core/features/compose/read/reading.h"
#include "core/features/compose/read/short_forms.h"

namespace core::compose {
namespace {

class ServiceCheck {
 public:
  ServiceCheck(const Node& model, const Node& inactive, const Node& service)
      : model_(model), inactive_(inactive), service_(service) {}

  Status run() const {
    TRY(image());
    TRY(references());
    TRY(dependencies());
    TRY(counts_and_limits());
    TRY(mounts());
    TRY(ports());
    const auto& test = service_["healthcheck"]["test"];
    if (!test.children.empty())
      if (const auto& first = test.children[0].text;
          first != "CMD" && first != "CMD-SHELL" && first != "NONE")
        return wrong(test, "healthcheck.test", "a list must begin with CMD, CMD-SHELL or NONE");
    for (const auto* requests :
         {&service_["gpus"], &service_["deploy"]["resources"]["reservations"]["devices"]})
      for (const auto& request : requests->children)
        if (!request["count"].is_null() && !request["device_ids"].is_null())
          return wrong(request, requests->key, "`count` and `device_ids` exclude each other");
    return ok_status();
  }

 private:
  Error wrong(const Node& node, std::string_view key, const std::string& what) const {
    const auto path = "services." + service_.key;
    return fault_at(node.place, key.empty() ? path : member_path(path, key), what);
  }

  Status image() const {
    const auto& build = service_["build"];
    if (build.is_null() && service_["image"].text.empty() && service_["provider"].is_null())
      return wrong(service_, "", "has neither an `image` nor a `build`");
    if (!build["dockerfile"].text.empty() && !build["dockerfile_inline"].text.empty())
      return wrong(build["dockerfile_inline"], "build",
                   "`dockerfile` and `dockerfile_inline` exclude each other");
    const auto& platforms = build["platforms"].children;
    const auto& platform = service_["platform"].text;
    if (!platforms.empty() && !platform.empty() &&
        std::none_of(platforms.begin(), platforms.end(),
                     [&](const Node& one) { return one.text == platform; }))
      return wrong(build["platforms"], "build.platforms",
                   "must include the service's platform " + core::quoted(platform));
    for (const auto& context : build["additional_contexts"].children)
      if (context.text.starts_with("service:") &&
          model_["services"][context.text.substr(context.text.find(':') + 1)]["build"].is_null())
        return wrong(context, "build.additional_contexts." + context.key,
                     core::quoted(context.text) + " names no service with a `build`");
    const auto& policy = service_["pull_policy"];
    if (policy.is_null() || (policy.text.starts_with("every_") && parse_nanoseconds(policy.text.substr(6))))
      return ok_status();
    for (const auto* known :
         {"always", "never", "build", "if_not_present", "missing", "refresh", "daily", "weekly"})
      if (policy.text == known) return ok_status();
    return wrong(policy, "pull_policy",
                 "must be always, never, missing, build, daily, weekly or every_<duration>");
  }

  Status declared(const Node& use, std::string_view key, const std::string& section,
                  const std::string& name) const {
    if (model_[section].find(name) != nullptr) return ok_status();
    return wrong(use, key, core::quoted(name) + " is not defined under the top-level key `" + section + "`");
  }

  Status references() const {
    if (!service_["network_mode"].text.empty() && !service_["networks"].children.empty())
      return wrong(service_["network_mode"], "network_mode",
                   "`network_mode` and `networks` exclude each other");
    for (const auto* section : {"networks", "models"})
      for (const auto& use : service_[section].children) TRY(declared(use, section, section, use.key));
    for (const auto* section : {"secrets", "configs"})
      for (const auto& use : service_[section].children)
        TRY(declared(use, section, section, use["source"].text));
    for (const auto& use : service_["build"]["secrets"].children)
      TRY(declared(use, "build.secrets", "secrets", use["source"].text));
    return ok_status();
  }

  Status dependencies() const {
    for (const auto& dependency : service_["depends_on"].children) {
      if (model_["services"].find(dependency.key) != nullptr) continue;
      const auto key = "depends_on." + dependency.key;
      if (inactive_.find(dependency.key) == nullptr)
        return wrong(dependency, key, "there is no service " + core::quoted(dependency.key));
      if (dependency["required"].is_true())
        return wrong(dependency, key,
                     "no profile of the service " + core::quoted(dependency.key) +
                         " is active; name one with --profile");
    }
    return ok_status();
  }

  Status agree(std::string_view key, const Node& other, const std::string& other_key) const {
    const auto& own = service_[key];
    if (own.is_null() || other.is_null() || own.text == other.text || (own.text == "0" && key != "scale"))
      return ok_status();
    return wrong(own, key, "differs from `deploy." + other_key + "`; set only one of them");
  }

  Status counts_and_limits() const {
    const auto& deploy = service_["deploy"];
    const auto& most = deploy["resources"]["limits"];
    TRY(agree("scale", deploy["replicas"], "replicas"));
    TRY(agree("cpus", most["cpus"], "resources.limits.cpus"));
    TRY(agree("mem_limit", most["memory"], "resources.limits.memory"));
    TRY(agree("pids_limit", most["pids"], "resources.limits.pids"));
    TRY(agree("mem_reservation", deploy["resources"]["reservations"]["memory"],
              "resources.reservations.memory"));
    const auto& name = service_["container_name"];
    if (!name.text.empty() && std::max(service_["scale"].integer(), deploy["replicas"].integer()) > 1)
      return wrong(name, "container_name", "a service with several replicas cannot have one");
    if (const auto& score = service_["oom_score_adj"]; score.integer() < -1000 || score.integer() > 1000)
      return wrong(score, "oom_score_adj", "must be from -1000 to 1000");
    return ok_status();
  }

  Status mounts() const {
    std::set<std::string> targets;
    const auto once = [&](const Node& mount, std::string_view key, const std::string& target) -> Status {
      if (targets.insert(target).second) return ok_status();
      return wrong(mount, key, "something else is already mounted at " + target);
    };
    for (const auto& tmpfs : service_["tmpfs"].children)
      TRY(once(tmpfs, "tmpfs", tmpfs.text.substr(0, tmpfs.text.find(':'))));
    for (const auto& mount : service_["volumes"].children) {
      const auto &type = mount["type"].text, &source = mount["source"].text;
      if (type == "bind" && source.empty()) return wrong(mount, "volumes", "a bind mount needs a `source`");
      if (type == "volume" && !source.empty()) TRY(declared(mount, "volumes", "volumes", source));
      TRY(once(mount, "volumes", mount["target"].text));
    }
    return ok_status();
  }

  Status ports() const {
    for (const auto& port : service_["ports"].children) {
      if (const auto& address = port["host_ip"]; !address.is_null() && !is_ip_address(address.text))
        return wrong(address, "ports", core::quoted(address.text) + " is not an IP address");
      if (port["target"].integer() > 65535)
        return wrong(port["target"], "ports", "the `target` is above 65535");
    }
    return ok_status();
  }

  const Node &model_, &inactive_, &service_;
};

Status check_resources(const Node& model) {
  for (const auto& volume : model["volumes"].children)
    for (const auto* key : {"driver", "driver_opts", "labels"})
      if (volume["external"].is_true() && !volume[key].is_null())
        return fault_at(volume[key].place, "volumes." + volume.key + "." + key,
                        "an external volume cannot have this key");
  for (const std::string section : {"secrets", "configs"})
    for (const auto& resource : model[section].children) {
      int sources = 0;
      for (const auto* key : {"file", "environment", "content"})
        sources += resource[key].place.line > 0 ? 1 : 0;
      if (sources > 1 || (sources == 0 && !resource["external"].is_true()))
        return fault_at(resource.place, section + "." + resource.key,
                        section == "secrets" ? "needs exactly one of `file` and `environment`"
                                             : "needs exactly one of `file`, `environment` and `content`");
    }
  return ok_status();
}

// Removes the services that depend on no remaining one. What is left has a cycle.
Status check_no_cycle(const Node& services) {
  std::map<std::string_view, std::set<std::string_view>> waits, waited_for;
  for (const auto& service : services.children) waits[service.key];
  std::vector<std::string_view> ready;
  for (const auto& service : services.children) {
    for (const auto& dependency : service["depends_on"].children)
      if (waits.contains(dependency.key)) {
        waits[service.key].insert(dependency.key);
        waited_for[dependency.key].insert(service.key);
      }
    if (waits[service.key].empty()) ready.push_back(service.key);
  }
  while (!ready.empty()) {
    const auto name = ready.back();
    ready.pop_back();
    waits.erase(name);
    for (const auto other : waited_for[name])
      if (auto& left = waits[other]; left.erase(name) > 0 && left.empty()) ready.push_back(other);
  }
  if (waits.empty()) return ok_status();
  auto start = waits.begin()->first;
  for (std::size_t i = 0; i < waits.size(); ++i) start = *waits[start].begin();  // now it is on the cycle
  const auto second = *waits[start].begin();
  std::string cycle(start);
  for (auto at = second; at != start; at = *waits[at].begin()) cycle += " -> " + std::string(at);
  return fault_at(services[start]["depends_on"][second].place,
                  "services." + std::string(start) + ".depends_on",
                  "this makes a cycle: " + cycle + " -> " + std::string(start));
}

}  // namespace

Status check_consistency(const Node& model, const Node& inactive) {
  TRY(check_resources(model));
  std::map<std::string, std::string> containers;
  for (const auto& service : model["services"].children) {
    TRY(ServiceCheck(model, inactive, service).run());
    const auto& name = service["container_name"];
    if (name.text.empty()) continue;
    if (const auto [first, fresh] = containers.emplace(name.text, service.key); !fresh)
      return fault_at(name.place, "services." + service.key + ".container_name",
                      "the service " + core::quoted(first->second) + " has the same one");
  }
  return check_no_cycle(model["services"]);
}

}  // namespace core::compose
