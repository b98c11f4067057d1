// SPDX-License-Identifier: MPL-2.0
#include "core/features/ingress/tags.h"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "core/base/limits/ingress.h"
#include "core/base/text/ascii.h"
#include "core/base/text/integer.h"
#include "core/base/text/utf8.h"
#include "core/model/job/ingress.h"
#include "core/model/job/resources/resources.h"

namespace core::ingress {
namespace {

// The tags of one router, service or middleware: the values by the rest of their keys.
using TagValues = std::map<std::string, std::string>;
struct Sections {
  std::map<std::string, TagValues> routers, services, middlewares;
};

bool is_printable(std::string_view text) {
  return std::all_of(text.begin(), text.end(), [](char c) { return c >= ' ' && c <= '~'; });
}

std::string shown_key(std::string_view key) {
  constexpr std::size_t kShown = 120;
  return utf8::repaired(key.substr(0, kShown));
}

// Guesses from an entry point's name whether it means HTTPS. Unset if the name does not tell.
std::optional<bool> is_secure_entry_point(std::string_view name) {
  const auto word = ascii::lower(name);
  if (word == "web" || word == "http" || word.find("insecure") != word.npos) return false;
  for (const char* part : {"secure", "https", "443", "tls", "ssl"})
    if (word.find(part) != word.npos) return true;
  return std::nullopt;
}

struct RouterTags {
  Router router = {};
  std::string rule = {}, entry_points = {};
  bool tls = false;
};

Status read_router_tag(Protocol protocol, const std::string& key, const std::string& value, RouterTags& out) {
  if (key == "rule") {
    out.rule = value;
  } else if (key == "entrypoints") {
    out.entry_points = value;
  } else if (key == "middlewares") {
    TRY(out.router.middlewares, middleware_names(value));
  } else if (key == "service") {
    TRY(out.router.service, object_name(value));
  } else if (key == "priority") {
    const auto number = parse_integer<std::int64_t>(value);
    if (!number) return invalid("the value is not a whole number");
    out.router.priority = *number;
  } else if (key == "tls") {
    TRY(out.tls, boolean_of(value));
  } else if (key == "tls.passthrough" && protocol == Protocol::tcp) {
    TRY(out.router.passthrough, boolean_of(value));
    out.tls = true;
  } else if (key == "tls.certresolver" || key.starts_with("tls.domains") ||
             (key == "tls.options" && value == "default")) {
    out.tls = true;  // each host of the rule gets a certificate
  } else if (key != "rulesyntax" && !key.starts_with("observability.")) {
    return invalid("the ingress does not support this option");
  }
  return Unit{};
}

Result<Router> finished(Protocol protocol, RouterTags tags) {
  auto& router = tags.router;
  auto rule = parse_rule(tags.rule, protocol);
  if (!rule.ok()) return within("rule", std::move(rule).error());
  if (!rule->fault.empty() && router.middlewares.empty()) return invalid("rule: " + rule->fault);
  router.rule = std::move(*rule);
  // As in Traefik the longer rule comes first, but one for any host and any path comes after all others.
  constexpr std::int64_t kBelowOthers = 1000;
  const auto length = static_cast<std::int64_t>(tags.rule.size());
  if (router.priority == 0)
    router.priority = router.rule.bounded || !router.rule.path.empty()
                          ? length
                          : std::min(length, kBelowOthers) - kBelowOthers;
  const auto names = ascii::fields(tags.entry_points, ", ");
  router.plain = router.secure = names.empty();
  for (const auto name : names)
    if (const auto secure = is_secure_entry_point(name)) (*secure ? router.secure : router.plain) = true;
  if (!router.secure && !router.plain) return invalid("the router is on no entry point of the ingress");
  if (tags.tls) router.secure = true, router.plain = false;
  if (protocol == Protocol::tcp && !(tags.tls && router.rule.bounded))
    return invalid(
        "a TCP router needs tls and a HostSNI rule; for a port use an ingress block with tcp_port");
  return std::move(router);
}

Status read_service_tag(Protocol protocol, const std::string& key, const std::string& value, Balancer& out) {
  if (key == "loadbalancer.server.port") {
    out.port = parse_integer<std::int64_t>(value).value_or(0);
    if (out.port < 1 || out.port > model::kPortMax) return invalid("the value is not a port number");
    return Unit{};
  }
  if (protocol == Protocol::tcp) return invalid("the ingress does not support this option");
  if (key != "loadbalancer.server.scheme") return add_service_option(key, value, out.options);
  out.scheme = ascii::lower(value);
  if (out.scheme == "http" || out.scheme == "https" || out.scheme == "h2c") return Unit{};
  return invalid("the value must be http, https or h2c");
}

class ObjectReader {
 public:
  ObjectReader(Protocol protocol, std::vector<std::string>& faults) : protocol_(protocol), faults_(faults) {}

  TaggedObjects read(const std::string& service, const Sections& all) {
    TaggedObjects out;
    for (const auto& [name, settings] : all.middlewares) {
      Options options;
      const auto add = [&](const std::string& key, const std::string& value) {
        return add_middleware_option(protocol_, key, value, options);
      };
      // An invalid middleware is kept, without options, so that another job's middleware of the same name is
      // not used in its place.
      out.middlewares[name] = each_tag("middlewares." + name, settings, add) ? std::move(options) : Options();
    }
    for (const auto& [name, settings] : all.services) {
      Balancer balancer;
      const auto add = [&](const std::string& key, const std::string& value) {
        return read_service_tag(protocol_, key, value, balancer);
      };
      if (!each_tag("services." + name, settings, add)) balancer.port = -1;  // likewise kept, but unusable
      out.services[name] = std::move(balancer);
    }
    for (const auto& [name, settings] : all.routers)
      if (auto router = read_router(name, settings, service, all)) out.routers[name] = std::move(*router);
    return out;
  }

 private:
  void fail(const std::string& key, const std::string& why) {
    faults_.push_back((protocol_ == Protocol::http ? "traefik.http." : "traefik.tcp.") + shown_key(key) +
                      ": " + why);
  }

  template <class Add>
  bool each_tag(const std::string& object, const TagValues& settings, const Add& add) {
    const auto before = faults_.size();
    for (const auto& [key, value] : settings) {
      const auto added = value.size() > limits::kIngressTagBytesMax ? Status(invalid("the value is too long"))
                         : !is_printable(value) ? Status(invalid("the value is not plain ASCII text"))
                                                : add(key, value);
      if (!added.ok()) fail(object + "." + key, added.error().detail);
    }
    return faults_.size() == before;
  }

  std::optional<Router> read_router(const std::string& name, const TagValues& settings,
                                    const std::string& service, const Sections& all) {
    RouterTags tags{.rule = "Host(`" + service + "`)"};
    const auto add = [&](const std::string& key, const std::string& value) {
      return read_router_tag(protocol_, key, value, tags);
    };
    tags.router.closed = !each_tag("routers." + name, settings, add);
    const auto close = [&](const std::string& why) {
      if (!std::exchange(tags.router.closed, true)) fail("routers." + name, why);
    };
    if (tags.router.service.empty() && all.services.size() > 1)
      close("the tags define several services, so the router must name one");
    if (tags.router.service.empty() && all.services.size() == 1)
      tags.router.service = all.services.begin()->first;
    // An unknown entry point may stand for an internal port, so the router must not become public.
    for (const auto entry : ascii::fields(tags.entry_points, ", "))
      if (!is_secure_entry_point(entry))
        close("entrypoints: there are only web and websecure, not " + quoted(entry));
    if (settings.contains("rule") && settings.at("rule") != tags.rule) return std::nullopt;
    auto router = finished(protocol_, tags);
    if (router.ok()) return std::move(*router);
    close(router.error().detail);
    return std::nullopt;
  }

  Protocol protocol_;
  std::vector<std::string>& faults_;
};

// "traefik.PROTOCOL.KIND.NAME.OPTION"
Status sort_tag(const std::string& key, std::string_view value, Sections& http, Sections& tcp) {
  const auto parts = ascii::split(key, '.');
  if (key == "traefik.enable" || parts[1] == "docker" || parts[1] == "swarm" || parts[1] == "nomad")
    return Unit{};
  auto* sections = parts[1] == "http" ? &http : parts[1] == "tcp" ? &tcp : nullptr;
  if (sections == nullptr || parts.size() < 5) return invalid("the ingress does not support this tag");
  auto* objects = parts[2] == "routers"       ? &sections->routers
                  : parts[2] == "services"    ? &sections->services
                  : parts[2] == "middlewares" ? &sections->middlewares
                                              : nullptr;
  if (objects == nullptr) return invalid("the ingress does not support this tag");
  TRY(const auto name, object_name(parts[3]));
  (*objects)[name][key.substr(static_cast<std::size_t>(parts[4].data() - key.data()))] = value;
  return Unit{};
}

}  // namespace

Tagged read_tags(const std::string& service, const std::vector<std::string>& tags) {
  Tagged out;
  if (!model::enables_traefik(tags)) return out;
  Sections http, tcp;
  for (const std::string_view tag : tags) {
    const auto equals = std::min(tag.find('='), tag.size());
    const auto key = ascii::lower(ascii::trim(tag.substr(0, equals)));
    if (!key.starts_with("traefik.")) continue;
    const auto sorted = sort_tag(key, ascii::trim(tag.substr(std::min(equals + 1, tag.size()))), http, tcp);
    if (!sorted.ok()) out.faults.push_back(shown_key(key) + ": " + sorted.error().detail);
  }
  if (http.routers.size() + tcp.routers.size() > limits::kIngressRoutersMax) {
    out.faults.push_back("the tags have more than " + std::to_string(limits::kIngressRoutersMax) +
                         " routers");
    return out;
  }
  const bool only_others = !tcp.routers.empty() || !tcp.services.empty() || !out.faults.empty();
  if (const auto name = object_name(service); name.ok() && http.routers.empty() && !only_others)
    http.routers[*name];
  out.http = ObjectReader(Protocol::http, out.faults).read(service, http);
  out.tcp = ObjectReader(Protocol::tcp, out.faults).read(service, tcp);
  return out;
}

}  // namespace core::ingress
