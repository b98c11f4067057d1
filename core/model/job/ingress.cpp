// SPDX-License-Identifier: MPL-2.0
#include "core/model/job/ingress.h"

#include <algorithm>

#include <arpa/inet.h>
#include "core/base/text/ascii.h"
#include "core/base/text/integer.h"
#include "core/model/job/job.h"

namespace core::model {
namespace {

template <class Test>
bool any_service_of(const TaskGroup& group, Test test) {
  return std::any_of(group.services.begin(), group.services.end(), test) ||
         std::any_of(group.tasks.begin(), group.tasks.end(), [&](const Task& task) {
           return std::any_of(task.services.begin(), task.services.end(), test);
         });
}

bool is_host_label(std::string_view label) {
  constexpr std::size_t kLabelBytes = 63;
  return !label.empty() && label.size() <= kLabelBytes && label.front() != '-' && label.back() != '-' &&
         label.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-_") == label.npos;
}

}  // namespace

void mark_guards(Service& service) {
  if (std::ranges::any_of(service.ingress, &Ingress::is_guarded)) service.meta[kGuardedMeta] = "true";
}

bool enables_traefik(const std::vector<std::string>& tags) {
  return std::any_of(tags.begin(), tags.end(),
                     [](const std::string& tag) { return ascii::same_word(tag, "traefik.enable=true"); });
}

bool asks_for_ingress(const Service& service) {
  if (service.provider == "consul") return false;
  return !service.ingress.empty() || enables_traefik(service.tags) || enables_traefik(service.canary_tags);
}

bool asks_for_ingress(const TaskGroup& group) {
  return any_service_of(group, [](const Service& service) { return asks_for_ingress(service); });
}

bool has_ingress_block(const TaskGroup& group) {
  return any_service_of(group, [](const Service& service) { return !service.ingress.empty(); });
}

std::vector<std::string> ingress_ports(const Service& service) {
  std::vector<std::string> out;
  if (!asks_for_ingress(service)) return out;
  if (!service.port_label.empty()) out.push_back(service.port_label);
  for (const auto* tags : {&service.tags, &service.canary_tags})
    for (const auto& tag : *tags) {
      const auto equals = tag.find('=');
      const auto key = ascii::lower(ascii::trim(std::string_view(tag).substr(0, equals)));
      if (equals != tag.npos && key.starts_with("traefik.") && key.ends_with(".loadbalancer.server.port"))
        out.emplace_back(ascii::trim(std::string_view(tag).substr(equals + 1)));
    }
  return out;
}

bool is_ingress_host(std::string_view host) {
  constexpr std::size_t kNameBytes = 253;
  const bool wildcard = host.starts_with("*.");
  const auto labels = ascii::split(host.substr(wildcard ? 2 : 0), '.');
  return host.size() <= kNameBytes && (!wildcard || labels.size() >= 2) &&
         std::all_of(labels.begin(), labels.end(), is_host_label);
}

bool is_address_range(const std::string& text) {
  if (text.find_first_not_of("0123456789abcdefABCDEF:./") != text.npos) return false;
  const auto slash = text.find('/');
  const bool v6 = text.find(':') != text.npos;
  in6_addr address{};
  if (::inet_pton(v6 ? AF_INET6 : AF_INET, text.substr(0, slash).c_str(), &address) != 1) return false;
  return slash == text.npos || parse_integer<int>(text.substr(slash + 1)).value_or(129) <= (v6 ? 128 : 32);
}

}  // namespace core::model
