// SPDX-License-Identifier: MPL-2.0
// Rules for services of a group and its tasks, and for their checks.
#include <algorithm>
#include <array>
#include <set>

#include "core/base/limits.h"
#include "core/base/text/integer.h"
#include "core/model/job/connect/connect.h"
#include "core/model/job/containers.h"
#include "core/model/job/service.h"
#include "core/model/job/validation.h"

namespace core::model {
namespace {

template <std::size_t N>
bool one_of(const std::string& word, const std::array<std::string_view, N>& words) {
  return std::find(words.begin(), words.end(), word) != words.end();
}

// Whether the text has a variable, which only the client replaces.
bool decided_later(std::string_view text) { return text.find("${") != std::string_view::npos; }

bool is_domain_label(std::string_view name) {
  const auto letter_or_digit = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
  };
  return !name.empty() && name.size() <= limits::kServiceNameMax && letter_or_digit(name.front()) &&
         letter_or_digit(name.back()) &&
         std::all_of(name.begin(), name.end(), [&](char c) { return letter_or_digit(c) || c == '-'; });
}

std::set<std::string> port_labels(const std::vector<NetworkResource>& networks) {
  std::set<std::string> out;
  for (const auto& network : networks)
    for (const auto* ports : {&network.reserved_ports, &network.dynamic_ports})
      for (const auto& port : *ports) out.insert(port.label);
  return out;
}

class ServiceRules {
 public:
  // `task`: empty for the group's services.
  ServiceRules(const TaskGroup& group, const std::string& task, Faults& faults)
      : group_(group), task_(task), faults_(faults), labels_(port_labels(group.networks)) {
    for (const auto& member : group.tasks)
      if (member.resources && (task.empty() || member.name == task))
        labels_.merge(port_labels(member.resources->networks));
  }

  void check(const std::vector<Service>& services) {
    std::set<std::pair<std::string, std::string>> seen;
    for (const auto& service : services) {
      if (!seen.emplace(service.name, service.port_label).second)
        faults_.add("service " + quoted(service.name) + " is duplicate");
      Faults inner;
      check_service(service, inner);
      faults_.add_nested("Service " + service.name, inner);
    }
  }

 private:
  void check_service(const Service& s, Faults& faults) const {
    if (!decided_later(s.name) && !is_domain_label(s.name))
      faults.add(
          "Service name must be valid per RFC 1123 and can contain only alphanumeric characters or dashes "
          "and must be "
          "no longer than " +
          std::to_string(limits::kServiceNameMax) + " characters: " + quoted(s.name));
    if (!s.provider.empty() && s.provider != kConsul && s.provider != kNative)
      faults.add("Service provider must be \"consul\", or \"nomad\"; not " + quoted(s.provider));
    check_address(s, faults);
    check_port(s.port_label, "services " + quoted(s.name), faults);
    check_on_update(s.on_update, faults);
    check_connect(s, group_, task_, faults);
    check_service_identity(s, faults);
    check_ingress(s, group_, faults);
    if (!s.task_name.empty() && !has_task(s.task_name))
      faults.add("task " + quoted(s.task_name) + " of service " + quoted(s.name) + " does not exist");
    for (const auto& check : s.checks) {
      Faults inner;
      check_check(check, s, inner);
      for (auto& fault : inner.list) faults.add("Check " + check.name + " invalid: " + fault);
    }
  }

  void check_address(const Service& s, Faults& faults) const {
    if (!s.address_mode.empty() && !s.address_mode.known())
      faults.add("Service address_mode must be \"auto\", \"host\", \"driver\" or \"alloc\"; not " +
                 quoted(s.address_mode));
    if (!s.address.empty() && !s.address_mode.empty() && s.address_mode != AddressMode::automatic)
      faults.add("Service address_mode must be \"auto\" if address is set");
    const auto limited = [&](std::string_view mode, const char* where) {
      faults.add("service " + quoted(s.name) + " cannot use address_mode=" + quoted(mode) +
                 ", only services defined in a " + quoted(where) + " block can use this mode");
    };
    if (s.address_mode.is(AddressMode::alloc, AddressMode::alloc_ipv6) && !task_.empty())
      limited(s.address_mode.text(), "group");
    if (s.address_mode == AddressMode::driver && task_.empty()) limited("driver", "task");
  }

  void check_port(const std::string& label, const std::string& whose, Faults& faults) const {
    if (label.empty() || decided_later(label) || labels_.contains(label)) return;
    const auto number = parse_integer<std::int64_t>(label);
    if (!number)
      return faults.add("port label " + quoted(label) + " referenced by " + whose + " does not exist");
    if (*number < 1 || *number > kPortMax)
      faults.add("port " + label + " of " + whose + " is not between 1 and " + std::to_string(kPortMax));
  }

  static void check_on_update(const Keyword<OnUpdate>& word, Faults& faults) {
    if (!word.empty() && !word.known())
      faults.add("on_update must be \"require_healthy\", \"ignore_warnings\" or \"ignore\"; not " +
                 quoted(word));
  }

  void check_check(const ServiceCheck& c, const Service& s, Faults& faults) const {
    check_times(c, faults);
    if (!one_of(c.initial_status, std::to_array<std::string_view>({"", "passing", "warning", "critical"})))
      faults.add("invalid initial check state (" + c.initial_status +
                 "), must be one of \"passing\", \"warning\", \"critical\" or empty");
    check_on_update(c.on_update, faults);
    check_counts(c, faults);
    if (!c.address_mode.empty() && !c.address_mode.is(AddressMode::host, AddressMode::driver,
                                                      AddressMode::alloc, AddressMode::alloc_ipv6))
      faults.add("invalid address_mode " + quoted(c.address_mode));
    if (c.notes.size() > limits::kCheckNotesMax)
      faults.add("notes must not be longer than " + std::to_string(limits::kCheckNotesMax) + " characters");
    if (c.expose && !sidecar_of(s)) faults.add("expose needs a service with a Connect sidecar proxy");
    if (c.expose && c.type != CheckType::http && c.type != CheckType::grpc)
      faults.add("expose can be used only with http and grpc checks");
    if (const auto read = check_headers(c); !read.ok()) faults.add(read.error().detail);
    if (c.type == CheckType::script) return check_script(c, s, faults);
    if (!c.type.known())
      return faults.add("invalid type (" + quoted(c.type) +
                        "), must be one of \"http\", \"tcp\", \"grpc\" or \"script\" type");
    if (c.port_label.empty() && s.port_label.empty())
      faults.add("check requires a port but neither check nor service " + quoted(s.name) + " have a port");
    check_port(c.port_label, "check " + quoted(c.name), faults);
    if (c.type == CheckType::http) check_http(c, faults);
    if (s.provider == kNative) check_native(c, faults);
  }

  static void check_times(const ServiceCheck& c, Faults& faults) {
    const auto at_least_a_second = [&](const char* name, Duration value) {
      if (value == Duration::zero())
        faults.add("missing required value " + std::string(name) + ", which cannot be less than 1s");
      else if (value < 1s)
        faults.add(std::string(name) + " (" + format_duration(value) + ") cannot be lower than 1s");
    };
    at_least_a_second("interval", c.interval);
    at_least_a_second("timeout", c.timeout);
  }

  static void check_counts(const ServiceCheck& c, Faults& faults) {
    if (c.success_before_passing < 0) faults.add("success_before_passing must not be negative");
    if (c.failures_before_critical < 0) faults.add("failures_before_critical must not be negative");
    if (c.start_period < Duration::zero() || c.start_period > 24h)
      faults.add("start_period must be between 0 and 24h");
    if (c.start_period != Duration::zero() && c.type != CheckType::script)
      faults.add("start_period is for script checks only");
    if (c.failures_before_warning < 0) faults.add("failures_before_warning must not be negative");
    const auto restart = check_restart(c);
    if (!restart.ok()) return faults.add(restart.error().detail);
    if (!*restart) return;
    if ((*restart)->limit < 0) faults.add("limit of check_restart must not be negative");
    if ((*restart)->grace < Duration::zero()) faults.add("grace of check_restart must not be negative");
  }

  void check_script(const ServiceCheck& c, const Service& s, Faults& faults) const {
    if (c.from_image)
      check_from_image(c, s, faults);
    else if (c.command.empty())
      faults.add("script type must have a valid script path: set command in the check block");
    if (!c.task_name.empty() && !has_task(c.task_name))
      faults.add("task " + quoted(c.task_name) + " does not exist");
    if (task_.empty() && c.task_name.empty() && s.task_name.empty() && group_.tasks.size() > 1)
      faults.add("a script check of a group's service must set task");
  }

  void check_from_image(const ServiceCheck& c, const Service& s, Faults& faults) const {
    if (!c.command.empty() || !c.args.empty())
      faults.add("from_image cannot be combined with command or args");
    const auto& name = !c.task_name.empty() ? c.task_name : !task_.empty() ? task_ : s.task_name;
    for (const auto& task : group_.tasks)
      if ((task.name == name || group_.tasks.size() == 1) && !is_container_driver(task.driver))
        faults.add("from_image needs a container, but task " + quoted(task.name) + " has the driver " +
                   quoted(task.driver));
  }

  static void check_http(const ServiceCheck& c, Faults& faults) {
    if (c.path.empty())
      faults.add("http type must have a valid http path: set path in the check block");
    else if (!c.path.starts_with('/') && c.path.find("://") != std::string::npos)
      faults.add(
          "http type must have a relative http path: path must be like \"/health\", without a scheme or "
          "host");
    if (!one_of(c.protocol, std::to_array<std::string_view>({"", "http", "https"})))
      faults.add("protocol must be \"http\" or \"https\"; not " + quoted(c.protocol));
  }

  // The agent runs the checks of provider "nomad", and knows fewer methods than Consul.
  static void check_native(const ServiceCheck& c, Faults& faults) {
    if (c.type == CheckType::http && !decided_later(c.method) && !is_check_method(c.method))
      faults.add("checks with method " + quoted(c.method) + " need provider \"consul\"");
  }

  bool has_task(const std::string& name) const {
    return std::any_of(group_.tasks.begin(), group_.tasks.end(),
                       [&](const Task& task) { return task.name == name; });
  }

  const TaskGroup& group_;
  const std::string& task_;
  Faults& faults_;
  std::set<std::string> labels_;
};

}  // namespace

void check_services(const std::vector<Service>& services, const TaskGroup& group, const std::string& task,
                    Faults& faults) {
  if (!services.empty()) ServiceRules(group, task, faults).check(services);
}

void check_providers(const TaskGroup& group, Faults& faults) {
  std::set<std::string> named;
  const auto add = [&](const std::vector<Service>& services) {
    for (const auto& service : services)
      if (!service.provider.empty()) named.insert(service.provider);
  };
  add(group.services);
  for (const auto& task : group.tasks) add(task.services);
  if (named.size() > 1)
    faults.add("Multiple service providers used: task group services must use the same provider");
}

}  // namespace core::model
