// SPDX-License-Identifier: MPL-2.0
// The `service` blocks of a Compose service: for its health check, Traefik's labels and `x-ingress`.
#include <algorithm>

#include "core/base/limits.h"
#include "core/base/text/ascii.h"
#include "core/base/text/integer.h"
#include "core/features/compose/job/draft.h"
#include "core/features/ingress/release_policy.h"
#include "core/features/ingress/requested_routes.h"
#include "core/model/job/check_schedule.h"
#include "core/model/network/routed_ports.h"

namespace core::compose::drafting {
namespace {

constexpr Duration kImageCheckWait = 5min, kTagsShutdownDelay = 5s;

bool is_awaited_among(const Node& services, const Service& service) {
  return std::ranges::any_of(services.children, [&](const Node& other) {
    return other["depends_on"][service.name]["condition"].text == "service_healthy";
  });
}

bool is_awaited_healthy(const Draft& draft, const Service& service) {
  return is_awaited_among(draft.project.root["services"], service);
}

// Translates `healthcheck`. The image's HEALTHCHECK runs only if the service has a `healthcheck` key, or if
// another service waits for service_healthy.
std::optional<Block> draft_check(Draft& draft, Service& service) {
  const auto& asked = service["healthcheck"];
  const auto& test = asked["test"];
  const auto kind = test.children.empty() ? "" : test.children.front().text;
  if (draft.take(asked["disable"]).is_true() || kind == "NONE") {
    service.config.add("healthchecks").flag("disable");
    draft.take(asked);
    if (is_awaited_healthy(draft, service))
      draft.refuse(asked,
                   "is disabled, but a service waits for service_healthy; let it wait for service_started");
    return std::nullopt;
  }
  const bool from_image = !is_given(draft.take(test));
  if (from_image && !is_given(asked) && !is_awaited_healthy(draft, service)) return std::nullopt;
  Block check("check");
  check.text("name", "healthcheck").text("type", "script").flag("from_image", from_image);
  if (!from_image) {
    auto words = draft.command_words(test, service.name + "-healthcheck", service.task);
    if (words.size() < 2 || (kind != "CMD" && kind != "CMD-SHELL")) {
      draft.refuse(test, "must be CMD or CMD-SHELL, and a command");
      return std::nullopt;
    }
    words.front() = "-c";
    check.text("command", kind == "CMD" ? words[1] : "/bin/sh");
    check.list("args", {words.begin() + (kind == "CMD" ? 2 : 0), words.end()}).flag("no_warning");
  }
  const auto time = [&](const char* key) {
    const auto given = draft.time(asked[key], 30s);
    return given == Duration::zero() ? 30s : std::max<Duration>(given, 1s);
  };
  const auto interval = time("interval"), timeout = time("timeout");
  const auto given_retries = draft.take(asked["retries"]).integer();
  const auto retries = given_retries > 0 ? std::min<std::int64_t>(given_retries, 100000) : 3;
  // The start period is the time that Docker takes to declare a container unhealthy if its check never
  // passes.
  const auto period =
      std::min<Duration>(draft.time(asked["start_period"], from_image ? kImageCheckWait : 0s) +
                             std::min<Duration>(interval, 24h) * retries,
                         24h);
  check.time("interval", interval).time("timeout", timeout).time("start_period", period);
  check.number("failures_before_critical", retries);
  service.checked = true;
  service.group.start_period = std::max(service.group.start_period, period);
  return check;
}

// The default port for requests: the lowest TCP port in `ports` and `expose`, as in Traefik, or else 80.
std::int64_t usual_port(Draft& draft, Service& service, const Node& at, const char* way_out) {
  std::set<std::int64_t> ports;
  for (const auto* one : {&service, &service.group.owner()}) {
    for (const auto& port : (*one)["ports"].children)
      if (port["protocol"].text != "udp") ports.insert(port["target"].integer());
    for (const auto& port : (*one)["expose"].children)
      if (const auto number =
              parse_integer<std::uint16_t>(port.text.substr(0, port.text.find_first_of("-/")));
          number && !port.text.ends_with("/udp"))
        ports.insert(*number);
  }
  const auto port = ports.empty() ? 80 : *ports.begin();
  if (ports.size() != 1)
    draft.warn(at, "requests go to port " + std::to_string(port) + " of the service; " + way_out);
  return port;
}

struct Served {
  std::vector<Block> ingresses;
  Texts tags;
  bool routed = false;  // the ingress routes requests to the port
};
using ServedPorts = std::map<std::int64_t, Served>;

void draft_tags(Draft& draft, Service& service, ServedPorts& ports) {
  std::map<std::string, const Node*> labels;
  for (const auto* map : {&service["deploy"]["labels"], &service["labels"]})
    for (const auto& label : map->children)
      if (label.key.starts_with("traefik.")) labels[label.key] = &label;
  if (labels.empty()) return;
  const auto enable = labels.find("traefik.enable");
  if (enable == labels.end())
    return draft.warn(*labels.begin()->second, "Traefik's labels have no effect without traefik.enable=true");
  if (!ascii::same_word(enable->second->text, "true")) return;
  Texts tags, written;
  std::int64_t port = 0;
  for (const auto& [key, label] : labels) {
    written.push_back(key + "=" + (key == "traefik.enable" ? "true" : label->text));
    tags.push_back(literal(written.back()));
    if (label->source != Source::file && ascii::lower(key).find(".middlewares.") != std::string::npos)
      draft.warn(*label, "the value of a variable becomes part of the job's text, which is not encrypted");
    if (port == 0 && ascii::lower(key).ends_with(".loadbalancer.server.port"))
      port = parse_integer<std::uint16_t>(label->text).value_or(0);
  }
  ingress::RequestedRoutes requested;
  ingress::add_tag_routes(service.name, written, requested);
  for (const auto& fault : requested.faults)
    draft.warn(*enable->second, "the ingress leaves out a part of the labels: " + fault);
  if (port == 0)
    port = usual_port(draft, service, *enable->second,
                      "name another in the label traefik.http.services.NAME.loadbalancer.server.port");
  ports[port].routed = model::routes_by_tags(written);
  ports[port].tags = std::move(tags);
  service.group.block.time("shutdown_delay", kTagsShutdownDelay);
}

// The labels that say how a release is checked become tags of the routed services.
void draft_release_tags(Draft& draft, const Service& service, ServedPorts& ports) {
  std::map<std::string, const Node*> labels;
  for (const auto* map : {&service["deploy"]["labels"], &service["labels"]})
    for (const auto& label : map->children)
      if (label.key.starts_with(ingress::kReleaseTags)) labels[label.key] = &label;
  ingress::ReleasePolicy policy;
  for (const auto& [key, label] : labels) {
    const auto tag = key + "=" + label->text;
    if (const auto read = ingress::read_release_tag(tag, policy); !read.ok())
      draft.refuse(*label, read.error().detail);
    else if (ports.empty())
      draft.warn(*label, "has no effect: the ingress does not route this service");
    else
      ports.begin()->second.tags.push_back(literal(tag));
  }
}

// A single text counts as a list of one.
Texts guard_list(const Node& node) {
  Texts out;
  if (node.children.empty() && !node.text.empty()) out.push_back(node.text);
  for (const auto& child : node.children) out.push_back(child.text);
  return out;
}

void draft_ingress(Draft& draft, Service& service, const Node& asked, ServedPorts& ports) {
  Block block("ingress");
  std::int64_t port = 0;
  if (!asked.is_map()) block.text("host", ascii::lower(asked.text));
  for (const auto& member : asked.children) {
    const auto& key = member.key;
    const auto number = parse_integer<std::uint16_t>(member.text).value_or(0);
    if ((key == "port" || key == "tcp_port") && number == 0)
      draft.refuse(asked, key + " must be a number from 1 to 65535");
    else if (key == "port")
      port = number;
    else if (key == "tcp_port")
      block.number(key, number);
    else if (key == "host" || key == "path" || key == "redirect")
      block.text(key, key == "path" ? member.text : ascii::lower(member.text));
    else if (const auto list = guard_list(member); (key == "allow" || key == "basic_auth") && !list.empty())
      block.list(key, list);
    else if (key == "allow" || key == "basic_auth")
      draft.refuse(asked, key + " is empty; fill it, or remove it to admit everybody");
    else if ((key == "https" || key == "strip_path" || key == "grpc") &&
             (member.text == "true" || member.text == "false"))
      block.expression(key, member.text);
    else
      draft.refuse(asked, quoted(key) +
                              " is unknown or has a wrong value; the keys are host, port, path, strip_path, "
                              "https, allow, basic_auth, redirect, grpc and tcp_port");
  }
  if (port == 0 && is_given(asked["redirect"]) && !ports.empty()) port = ports.begin()->first;
  if (port == 0) port = usual_port(draft, service, asked, "name another with `port`");
  ports[port].routed |= !is_given(asked["redirect"]);
  ports[port].ingresses.push_back(std::move(block));
}

// The name of the `service` block, which is also a DNS name. It differs from the group's name, which resolves
// to instances with failing checks too.
std::string registered_name(const Draft& draft, const Service& service, const std::string& suffix) {
  const auto text = draft.project.name + "-" + service.name + suffix;
  auto name = plain_name(text, "", limits::kServiceNameMax - 7);
  return name == text && !name.ends_with('-') ? name : name + "-" + short_digest(text);
}

}  // namespace

void draft_services(Draft& draft, Service& service) {
  const auto& asked = draft.take(service["x-ingress"]);
  if (draft.facts.one_off || service.group.scheduled) return void(draft.take(service["healthcheck"]));
  const auto check = draft_check(draft, service);
  ServedPorts ports;
  draft_tags(draft, service, ports);
  if (!asked.is_list() && !asked.is_null()) draft_ingress(draft, service, asked, ports);
  for (const bool redirects : {false, true})  // redirects come last: they need no port of their own
    for (const auto& one : asked.children)
      if (asked.is_list() && is_given(one["redirect"]) == redirects)
        draft_ingress(draft, service, one, ports);
  if (!ports.empty() && service.group.owner()["network_mode"].text == "none")
    draft.refuse(service.group.owner()["network_mode"],
                 "the ingress cannot reach a service without a network; remove this");
  draft_release_tags(draft, service, ports);
  if (ports.empty() && check) ports[0] = {};
  for (auto& [port, served] : ports) {
    auto& block = service.add("service");  // in the task, so that its checks have the task's attachments
    block.text("name", registered_name(draft, service, ports.size() > 1 ? "-" + std::to_string(port) : ""));
    block.text("provider", "nomad")
        .text("port", port > 0 ? std::to_string(port) : "")
        .list("tags", served.tags);
    if (check) service.checked_blocks.push_back(&block);
    if (service.group.on_host) block.text("address", "${attr.unique.network.ip-address}");
    for (auto& one : served.ingresses) block.add(std::move(one));
    service.group.routed |= served.routed;
    if (check)
      block.add(*check);
    else  // so that no request goes to an instance that does not listen yet
      block.add("check")
          .text("name", model::kListensCheck)
          .text("type", "tcp")
          .time("interval", 2s)
          .time("timeout", 2s)
          .text("on_update", served.routed ? "" : "ignore");
  }
}

// A service that is not part of the job waits too, when `compose run` starts it.
void draft_check_times(Draft& draft, Service& service) {
  if (!service.checked) return;
  const auto given = [&](const char* key) {
    return format_duration(draft.time(service["healthcheck"][key], 0s));
  };
  const TextMap times{{model::kCheckIntervalMeta, given("interval")},
                      {model::kStartPeriodMeta, given("start_period")},
                      {model::kStartIntervalMeta, given("start_interval")}};
  const bool awaited =
      is_awaited_healthy(draft, service) || is_awaited_among(draft.project.inactive, service);
  if (!awaited || draft.is_legacy(service.name)) return;
  for (auto* block : service.checked_blocks) block->map("meta", times);
}

}  // namespace core::compose::drafting
