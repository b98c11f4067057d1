// SPDX-License-Identifier: MPL-2.0
#include "core/features/ingress/owners.h"

#include <algorithm>

#include "core/base/limits/ingress.h"
#include "core/features/ingress/header_aliases.h"
#include "core/features/ingress/tags.h"
#include "core/features/network/model/cluster_network.h"

namespace core::ingress {
namespace {

constexpr const char* kForeign = "belongs to another namespace";

WithTags tags_while(bool enabled) { return enabled ? WithTags::yes : WithTags::no; }

std::string over_limit(std::size_t limit, const char* what) {
  return "is over the limit of " + std::to_string(limit) + " " + what;
}

void add_sharing_warnings(const Claim& claim, const Book& book, std::vector<std::string>& out) {
  for (const auto& [job, other] : book.claims)
    for (const auto& entry : claim.entries)
      if (job.ns == claim.job.ns && job != claim.job &&
          std::ranges::any_of(other.entries, [&](const Entry& one) {
            return std::tie(one.host, one.path, one.tcp_port) ==
                   std::tie(entry.host, entry.path, entry.tcp_port);
          }))
        out.push_back("Job " + quoted(job.id.text) + " also serves " + url_of(entry, book.settings.ports()) +
                      ": the two will share its visitors");
}

void add_redirect_warnings(const model::Job& job, std::vector<std::string>& out) {
  std::map<std::string, const model::Ingress*> sites;
  const auto add = [&](const std::vector<model::Service>& services) {
    for (const auto& service : services)
      for (const auto& block : service.ingress)
        if (block.path.empty() && !block.host.empty()) sites.emplace(block.host, &block);
  };
  for (const auto& group : job.groups) {
    add(group.services);
    for (const auto& task : group.tasks) add(task.services);
  }
  for (const auto& [host, block] : sites) {
    const auto target = sites.find(block->redirect);
    if (target == sites.end()) continue;
    const auto start = host + " redirects to " + block->redirect;
    if (!target->second->redirect.empty())
      out.push_back(start + ", which redirects again, to " + target->second->redirect);
    else if (block->https && !target->second->https)
      out.push_back(start + " with HTTPS, but that has https = false");
  }
}

void add_alias_warnings(const model::Job& job, std::vector<std::string>& out) {
  std::set<std::string> texts;
  const auto add = [&](const std::vector<model::Service>& services) {
    for (const auto& service : services)
      for (const auto* tags : {&service.tags, &service.canary_tags}) {
        const auto tagged = read_tags(service.name, *tags);
        for (const auto& [name, options] : tagged.http.middlewares)
          for (const auto& warning : aliases_of(options).warnings)
            texts.insert("The middleware " + quoted(name) + " " + warning);
      }
  };
  for (const auto& group : job.groups) {
    add(group.services);
    for (const auto& task : group.tasks) add(task.services);
  }
  out.insert(out.end(), texts.begin(), texts.end());
}

void add_clear_text_warnings(const model::Job& job, const model::StateView& view,
                             std::vector<std::string>& out) {
  if (view.node_count() < 2 && !model::ClusterNetwork::of(view).enabled) return;
  for (const auto& group : job.groups)
    if (model::asks_for_ingress(group) && (group.networks.empty() || !group.networks.front().in_cluster()))
      out.push_back("Group " + quoted(group.name) +
                    " is outside the cluster network: proxies on other nodes send it requests in clear text, "
                    "and its port is open without the ingress's guards. Use network mode \"cluster\"");
}

}  // namespace

Owners::Owners(const Book& book) : proxy_(book.settings.ports()) {
  for (const auto& [job, claim] : book.claims) add(claim);
}

void Owners::add(const Claim& claim) {
  for (const auto& [host, secure] : claim.hosts) {
    hosts_.emplace(host, claim.job.ns);
    below_[wildcard_for(host)].insert(claim.job.ns);
  }
  for (const auto port : claim.tcp_ports) ports_.emplace(port, claim.job.ns);
}

bool Owners::is_foreign(const std::string& host, const std::string& ns) const {
  for (const auto& name : {host, wildcard_for(host)})
    if (const auto owner = hosts_.find(name); owner != hosts_.end() && owner->second != ns) return true;
  const auto below = below_.find(host);
  return below != below_.end() && below->second.size() > below->second.count(ns);
}

std::string Owners::port_refusal(std::int64_t port, const std::string& ns) const {
  if (port == proxy_.http || port == proxy_.https) return "is the proxies' port for HTTP or HTTPS";
  if (const auto owner = ports_.find(port); owner != ports_.end()) return owner->second == ns ? "" : kForeign;
  return ports_.size() < limits::kIngressPortsMax
             ? ""
             : over_limit(limits::kIngressPortsMax, "ports in a cluster");
}

Claim Owners::grant(const model::JobKey& job, const RequestedRoutes& requested) {
  Claim out{.job = job};
  std::size_t seen = 0;
  for (const auto& [host, secure] : requested.hosts) {
    if (++seen > limits::kIngressHostsMax) {
      out.withheld[host] = over_limit(limits::kIngressHostsMax, "hosts in a job");
      break;
    }
    if (is_foreign(host, job.ns))
      out.withheld[host] = kForeign;
    else
      out.hosts[host] = secure;
  }
  seen = 0;
  for (const auto port : requested.tcp_ports) {
    if (++seen > limits::kIngressJobPortsMax) {
      out.withheld[port_name(port)] = over_limit(limits::kIngressJobPortsMax, "ports in a job");
      break;
    }
    if (auto why = port_refusal(port, job.ns); !why.empty()) {
      out.withheld[port_name(port)] = std::move(why);
      continue;
    }
    out.tcp_ports.push_back(port);
    ports_.emplace(port, job.ns);
  }
  // Truncate the lists, so that no job can make the record large.
  const auto first_of = [](const auto& all, std::size_t count) {
    return std::vector(all.begin(), std::next(all.begin(), static_cast<long>(std::min(all.size(), count))));
  };
  out.entries = first_of(requested.entries, 2 * limits::kIngressHostsMax);
  out.faults = first_of(requested.faults, limits::kIngressRoutersMax);
  add(out);
  return out;
}

std::optional<RequestedRoutes> current_requested_routes(const model::StateView& view,
                                                        const model::JobKey& key, bool enabled) {
  const auto job = view.job(key);
  if (!job || job->stop || job->starts_others() || (job->ends() && job->status == model::JobStatus::dead))
    return std::nullopt;
  const bool blocks = std::any_of(job->groups.begin(), job->groups.end(), model::has_ingress_block);
  if (!blocks && !(enabled && asks_for_ingress(*job))) return std::nullopt;
  auto out = requested_routes(*job, tags_while(enabled));
  if (!enabled) return out;
  // Instances of an earlier version keep their hosts until they are gone.
  std::set<std::pair<std::string, std::vector<std::string>>> registered;
  for (const auto& alloc : view.pick_of(key, model::is_live))
    for (const auto& service : view.services_of(alloc->id))
      if (model::enables_traefik(service->tags)) registered.emplace(service->service_name, service->tags);
  for (const auto& [name, tags] : registered) add_tag_routes(name, tags, out);
  // A host whose tag has a variable is known only from running instances. While the job has none, it keeps
  // the hosts of its stored claim, so that no other namespace takes them.
  if (const auto before = out.incomplete && registered.empty() ? find_claim(view, key) : std::nullopt) {
    out.hosts.insert(before->hosts.begin(), before->hosts.end());
    out.entries.insert(before->entries.begin(), before->entries.end());
  }
  return out;
}

Result<std::vector<std::string>> check_job(const model::Job& job, const model::StateView& view) {
  std::vector<std::string> warnings;
  if (!asks_for_ingress(job)) return warnings;
  const auto tags = tags_while(settings_of(view).enabled);
  const auto requested = requested_routes(job, tags);
  if (requested.entries.empty() && requested.faults.empty()) return warnings;
  const auto book = Book::of(view);
  Owners owners(book);
  // The leader may not have stored the claim of a job that was registered a moment ago.
  const auto revision = view.record(kRevisionRecord);
  view.each_job([&](const model::JobPtr& other) {
    if ((revision && other->job_modify_index < revision->modify_index) || other->ns == job.ns) return;
    if (const auto asked = current_requested_routes(view, model::key(*other), book.settings.enabled))
      owners.grant(model::key(*other), *asked);
  });
  const auto claim = owners.grant(model::key(job), requested);
  if (!claim.withheld.empty())
    return Error{Errc::rejected,
                 "ingress: " + claim.withheld.begin()->first + " " + claim.withheld.begin()->second};
  for (const auto& fault : claim.faults)
    warnings.push_back("The ingress leaves out what has this tag: " + fault);
  add_sharing_warnings(claim, book, warnings);
  add_redirect_warnings(job, warnings);
  if (tags == WithTags::yes) add_alias_warnings(job, warnings);
  add_clear_text_warnings(job, view, warnings);
  if (!book.settings.enabled && !requested.entries.empty())
    warnings.emplace_back(
        "The job has an ingress block, but the ingress is off. Start it with: nomad ingress enable -email "
        "ADDRESS");
  return warnings;
}

}  // namespace core::ingress
