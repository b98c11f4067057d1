// SPDX-License-Identifier: MPL-2.0
#include "core/features/git/previews/project.h"

#include <algorithm>
#include <format>
#include <map>

#include "core/base/limits/git.h"
#include "core/base/text/ascii.h"
#include "core/features/git/model/names.h"
#include "core/features/ingress/requested_routes.h"
#include "core/features/network/model/isolation.h"

namespace core::git {
namespace {

using compose::Node;

// These keys of a service reach the node, or need a permission of its root.
constexpr std::string_view kNodeKeys[] = {
    "privileged",  "cap_add", "devices", "device_cgroup_rules", "gpus", "runtime", "pid", "ipc", "uts",
    "userns_mode", "cgroup",  "cpuset",  "storage_opt"};
constexpr std::string_view kLeftOut = "is left out of previews";
constexpr std::string_view kCopyKeys[] = {"x-backup", "x-standby", "x-snapshots"};

template <class Visit>
void each_child(Node& parent, std::string_view key, Visit visit) {
  if (auto* found = parent.find(key))
    for (auto& child : found->children) visit(child);
}

template <class Leaves>
void erase_children(Node& parent, std::string_view key, Leaves leaves) {
  if (auto* found = parent.find(key)) std::erase_if(found->children, leaves);
}

Node& list_in(Node& parent, std::string_view key) {
  if (!parent[key].is_list()) {
    auto single = parent.take(key);
    auto& list = parent.set(key, Node::of(Node::Kind::list, "", parent.place));
    single.key.clear();
    if (!single.is_null()) list.children.push_back(std::move(single));
  }
  return *parent.find(key);
}

void set_number(Node& parent, std::string_view key, std::int64_t value) {
  parent.set(key, Node::of(Node::Kind::number, std::to_string(value), parent.place));
}

class PreviewMaker {
 public:
  PreviewMaker(compose::Project& project, const std::string& source, const PreviewRules& rules)
      : project_(project), source_(source), rules_(rules) {}

  void make() {
    auto& root = project_.root;
    erase_children(root, "services", [&](const Node& service) {
      return !service["x-schedule"].is_null() && left_out(service, "x-schedule", service["x-schedule"]);
    });
    each_child(root, "volumes", [&](Node& volume) { own_volume(volume); });
    each_child(root, "services", [&](Node& service) {
      leave_node(service);
      leave_ports(service);
      limit(service);
      routes_of_labels(service);
      keep_web_routes(service);
    });
    assign_hosts();
  }

 private:
  void warn(const Node& at, const std::string& path, std::string_view what) {
    project_.warnings.push_back(compose::fault_at(at.place, path, what).detail);
  }
  bool left_out(const Node& service, std::string_view key, const Node& what) {
    warn(what, "services." + service.key + "." + std::string(key), kLeftOut);
    return true;
  }

  void own_volume(Node& volume) {
    const auto name = volume["name"].text.empty() ? volume.key : volume["name"].text;
    if (!name.starts_with(project_.name + "_"))
      volume.set_text("name", preview_volume(name, source_, project_.name));
    for (const auto* key : {"external", "driver", "driver_opts"}) volume.take(key);
    for (const auto key : kCopyKeys)
      if (const auto taken = volume.take(key); !taken.is_null())
        warn(taken, std::format("volumes.{}.{}", volume.key, key), kLeftOut);
  }

  void leave_node(Node& service) {
    for (const auto key : kNodeKeys)
      if (const auto taken = service.take(key); !taken.is_null()) left_out(service, key, taken);
    if (service["network_mode"].text == "host")
      left_out(service, "network_mode", service.take("network_mode"));
    if (const auto& driver = service["logging"]["driver"].text;
        !driver.empty() && driver != "none" && driver != "json-file" && driver != "local")
      left_out(service, "logging", service.take("logging"));
    erase_children(service, "security_opt", [&](const Node& option) {
      return !option.text.starts_with("no-new-privileges") && left_out(service, "security_opt", option);
    });
    erase_children(service, "volumes", [&](const Node& mount) {
      const auto& path = mount["source"];
      return mount["type"].text == "bind" && !path.relative &&
             !path.text.starts_with(project_.directory + "/") && left_out(service, "volumes", mount);
    });
    each_child(service, "volumes", [&](Node& mount) {
      for (const auto key : kCopyKeys)
        if (const auto taken = mount.take(key); !taken.is_null()) left_out(service, key, taken);
    });
  }

  // The ports also say where the ingress sends requests.
  void leave_ports(Node& service) {
    if (!service["ports"].is_null()) left_out(service, "ports", service["ports"]);
    for (const auto& port : service.take("ports").children)
      if (port["protocol"].text != "udp")
        list_in(service, "expose")
            .children.push_back(Node::of(Node::Kind::string, port["target"].text, port.place));
  }

  void limit(Node& service) const {
    auto bytes = static_cast<std::int64_t>(rules_.memory_mb << 20);
    for (const auto own :
         {service["mem_limit"].integer(), service["deploy"]["resources"]["limits"]["memory"].integer()})
      if (own > 0) bytes = std::min(bytes, own);
    for (const auto* key : {"mem_reservation", "memswap_limit", "cpu_shares"}) service.take(key);
    set_number(service, "mem_limit", bytes);
    set_number(service, "oom_score_adj", kPreviewOomScore);
    if (service["scale"].integer() > 1) set_number(service, "scale", 1);
    auto* deploy = service.find("deploy");
    if (deploy == nullptr) return;
    if ((*deploy)["replicas"].integer() > 1) set_number(*deploy, "replicas", 1);
    deploy->take("mode");
    if (auto* resources = deploy->find("resources")) {
      resources->take("reservations");
      if (auto* limits = resources->find("limits")) limits->take("memory");
    }
  }

  // Traefik's labels become entries of x-ingress, without their middlewares.
  void routes_of_labels(Node& service) {
    std::vector<std::string> tags;
    std::string port;
    bool has_middlewares = false;
    const auto take_label = [&](const Node& label) {
      if (!label.key.starts_with("traefik.")) return false;
      tags.push_back(label.key + "=" + label.text);
      if (ascii::lower(label.key).ends_with(".loadbalancer.server.port")) port = label.text;
      has_middlewares |= ascii::lower(label.key).ends_with(".middlewares");
      return true;
    };
    erase_children(service, "labels", take_label);
    if (auto* deploy = service.find("deploy")) erase_children(*deploy, "labels", take_label);
    if (!model::enables_traefik(tags)) return;
    if (has_middlewares)
      warn(service["labels"], "services." + service.key + ".labels",
           rules_.login.empty()
               ? "a middleware may be a guard, so a public preview has no route to this service"
               : "Traefik's middlewares are left out of previews");
    if (has_middlewares && rules_.login.empty()) return;
    ingress::RequestedRoutes routes;
    ingress::add_tag_routes(service.key, tags, routes);
    for (const auto& entry : routes.entries) {
      auto route = Node::of(Node::Kind::map, "", service.place);
      route.set_text("host", entry.host);
      if (!entry.path.empty()) route.set_text("path", entry.path);
      if (!entry.https) route.set_flag("https", false);
      if (!port.empty()) route.set_text("port", port);
      list_in(service, "x-ingress").children.push_back(std::move(route));
    }
  }

  void keep_web_routes(Node& service) {
    if (service["x-ingress"].is_null()) return;
    auto& routes = list_in(service, "x-ingress").children;
    std::erase_if(routes,
                  [](const Node& one) { return !one["tcp_port"].is_null() || !one["redirect"].is_null(); });
    for (auto& route : routes) {
      if (!route.is_map()) route.set_text("host", std::exchange(route.text, {}));
      if (!rules_.login.empty()) route.set_text("basic_auth", rules_.login);
      hosts_.push_back(ascii::lower(route["host"].text));
    }
  }

  // The shortest domain is taken for the main one: example.com, rather than api.example.com.
  void assign_hosts() {
    const auto main = preview_host(rules_, 0);
    std::ranges::sort(hosts_, {},
                      [&](const std::string& host) { return std::tuple(host != main, host.size(), host); });
    hosts_.erase(std::unique(hosts_.begin(), hosts_.end()), hosts_.end());
    each_child(project_.root, "services", [&](Node& service) {
      const auto index_of = [&](const Node& route) {
        return static_cast<std::size_t>(std::ranges::find(hosts_, ascii::lower(route["host"].text)) -
                                        hosts_.begin());
      };
      erase_children(service, "x-ingress", [&](const Node& route) {
        return index_of(route) >= limits::kPreviewHostsMax && left_out(service, "x-ingress", route);
      });
      each_child(service, "x-ingress",
                 [&](Node& route) { route.set_text("host", preview_host(rules_, index_of(route))); });
    });
  }

  compose::Project& project_;
  const std::string& source_;
  const PreviewRules& rules_;
  std::vector<std::string> hosts_;
};

}  // namespace

void make_preview(compose::Project& project, const std::string& source, const PreviewRules& rules) {
  PreviewMaker(project, source, rules).make();
}

void make_preview(model::Job& job) {
  job.priority = kPreviewPriority;
  model::isolate(job, kLevel7);
}

}  // namespace core::git
