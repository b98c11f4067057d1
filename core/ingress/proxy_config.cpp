// SPDX-License-Identifier: MPL-2.0
#include "core/ingress/proxy_config.h"

#include <algorithm>

#include "core/base/limits/ingress.h"
#include "core/base/text/ascii.h"
#include "core/ingress/backends.h"
#include "core/ingress/config_tree.h"
#include "core/ingress/tags.h"

namespace core::ingress {
namespace {

// Priorities: wildcards of blocks, then all other routers, then challenges.
constexpr std::int64_t kAboveWildcards = 1000, kHighestOfTags = 1'000'000, kOfChallenges = 3'000'000;

// A namespace has no "_", so no two of these names are equal.
std::string scoped(const char* kind, const std::string& ns, const std::string& name) {
  return kind + ("_" + ns) + "_" + name;
}

struct Pool {
  Balancer balancer = {};
  std::set<std::string> addresses = {};
  void add(const Instance& instance) {
    if (const auto address = instance.ready ? address_of(instance, balancer.port) : std::nullopt)
      addresses.insert(*address);
  }
};

// The objects of one job and protocol. Jobs with the same URLs count as one, and share the requests. Of two
// definitions, the later one counts.
struct Objects {
  std::string scope;
  std::map<std::string, Router> routers;
  std::map<std::string, Options> middlewares;
  std::map<std::string, Pool> services, router_pools, registered;
};

struct BlockRoute {
  model::Ingress block;
  Pool pool;
};

struct NamespaceRoutes {
  std::map<std::pair<std::string, std::string>, BlockRoute> blocks;  // by host and path
  std::map<std::string, Objects> http, tcp;                          // by scope
};

template <class Visit>
void each_job_service(const model::Job& job, Visit visit) {
  for (const auto& group : job.groups) {
    for (const auto& service : group.services) visit(group, service);
    for (const auto& task : group.tasks)
      for (const auto& service : task.services) visit(group, service);
  }
}

template <class Visit>
void each_block(const model::Job& job, Visit visit) {
  each_job_service(job, [&](const model::TaskGroup& group, const model::Service& service) {
    for (const auto& block : service.ingress) visit(group, service, block);
  });
}

bool has_its_hosts(const Router& router, const Claim& claim) {
  return std::ranges::all_of(router.rule.hosts, [&](const auto& host) { return claim.hosts.contains(host); });
}

// A router comes with the instances that have its tags. If it guards another service, as that of a login may,
// it must outlast them.
void close_absent_guards(const model::Service& service, const Claim& claim, Objects& out) {
  auto tagged = read_tags(service.name, service.tags).http;
  for (auto& [name, router] : tagged.routers) {
    router.closed = true;
    if (!router.middlewares.empty() && !router.service.empty() && !tagged.services.contains(router.service) &&
        has_its_hosts(router, claim))
      out.routers.try_emplace(name, router);
  }
}

void add_tagged(const TaggedObjects& tagged, const Instance& instance, const Claim& claim, Objects& out) {
  for (const auto& [name, options] : tagged.middlewares) out.middlewares[name] = options;
  for (const auto& [name, balancer] : tagged.services) {
    out.services[name].balancer = balancer;
    out.services[name].add(instance);
  }
  out.registered[ascii::lower(instance.service->service_name)].add(instance);
  for (const auto& [name, router] : tagged.routers) {
    if (!has_its_hosts(router, claim)) continue;
    out.routers[name] = router;
    if (router.service.empty()) out.router_pools[name].add(instance);
  }
}

void collect(const model::StateView& view, const Claim& claim, NamespaceRoutes& out) {
  const auto job = view.job(claim.job);
  if (!job) return;
  const auto instances = instances_of(view, claim.job);
  each_block(*job, [&](const auto& group, const auto& service, const model::Ingress& block) {
    if (!claim.hosts.contains(block.host)) return;
    auto& route = out.blocks.try_emplace({block.host, block.path}, BlockRoute{block, {}}).first->second;
    for (const auto& instance : instances)
      if (is_instance_of(instance, group, service)) route.pool.add(instance);
  });
  const auto scope = to_hex(digest({to_json(claim.entries)}));
  const auto objects_in = [&](std::map<std::string, Objects>& all) -> Objects& {
    all[scope].scope = scope;
    return all[scope];
  };
  const model::ServiceRegistration* last = nullptr;
  Tagged tagged;
  for (const auto& instance : instances) {
    const auto& service = *instance.service;
    if (!model::enables_traefik(service.tags)) continue;
    if (last == nullptr || last->tags != service.tags || last->service_name != service.service_name)
      tagged = read_tags(service.service_name, service.tags);
    last = &service;
    add_tagged(tagged.http, instance, claim, objects_in(out.http));
    add_tagged(tagged.tcp, instance, claim, objects_in(out.tcp));
  }
  each_job_service(*job, [&](const model::TaskGroup&, const model::Service& service) {
    close_absent_guards(service, claim, objects_in(out.http));
  });
}

void write_pool(ConfigTree& tree, Protocol protocol, const std::string& name, const Pool& pool,
                const char* transport = "_usual") {
  const bool http = protocol == Protocol::http;
  const auto key = (http ? "http.services." : "tcp.services.") + name + ".loadbalancer.";
  std::vector<std::string> servers;
  for (const auto& address : pool.addresses)
    servers.push_back((http ? pool.balancer.scheme + "://" : "") + address);
  tree.set_each(key + "servers", http ? "url" : "address", servers);
  tree.set(key + "serverstransport", transport);
}

class NamespaceWriter {
 public:
  NamespaceWriter(ConfigTree& tree, const Book& book, const std::string& ns, const NamespaceRoutes& routes)
      : tree_(tree), book_(book), ns_(ns), routes_(routes) {}

  void write(const BlockRoute& route) {
    const auto& block = route.block;
    const auto name = scoped("block", ns_, to_hex(digest({block.host, "\n", block.path})));
    auto rule = host_matcher(block.host);
    if (!block.path.empty()) rule += " && (Path(`" + block.path + "`) || PathPrefix(`" + block.path + "/`))";
    // As if the rule were written with PathPrefix alone, so that tags for longer paths come first.
    const auto length = static_cast<std::int64_t>(block.path.size());
    const auto priority = block.host.starts_with('*')
                              ? std::min(length + 1, kAboveWildcards)
                              : priority_of(static_cast<std::int64_t>(host_matcher(block.host).size()) +
                                            (length > 0 ? length + 18 : 0));
    std::vector<std::string> middlewares;
    if (block.strip_path) {
      tree_.set("http.middlewares." + name + ".stripprefix.prefixes", std::vector{block.path});
      middlewares.push_back(name);
    }
    middlewares.emplace_back("_retry");
    write_pool(tree_, Protocol::http, name, route.pool);
    const Written router{rule, priority, name};
    write_router("http.routers.plain" + name, router, false,
                 block.https ? std::vector<std::string>{"_https"} : middlewares);
    if (block.https) write_router("http.routers.secure" + name, router, true, middlewares);
  }

  void write(Protocol protocol, const Objects& objects) {
    for (const auto& [name, router] : objects.routers) {
      std::vector<std::string> middlewares;
      std::size_t budget = limits::kIngressMiddlewaresMax;
      std::string service;
      if (!router.closed && add_middlewares(protocol, objects, router.middlewares, budget, middlewares))
        service = router.service.empty() ? write_service(protocol, name_in(objects, "router", name),
                                                         objects.router_pools.at(name))
                                         : named_service(protocol, objects, router.service);
      Written written{router.rule.bounded ? router.rule.text : "(" + router.rule.text + ")" + not_foreign(),
                      priority_of(router.priority), service};
      if (protocol == Protocol::http) middlewares.emplace_back("_retry");
      if (!service.empty()) write_tagged(protocol, name_in(objects, "", name), router, written, middlewares);
      // Without the router its requests would reach one with a shorter rule, which lacks its guards. Traefik
      // too drops a router, if it rejects a value of a middleware. A service without instances answers 503.
      if (!service.empty() && router.middlewares.empty()) continue;
      written.service = write_service(protocol, "_closed", {});
      written.fallback = !service.empty();
      write_tagged(protocol, name_in(objects, "closed", name), router, written, {});
    }
  }

 private:
  struct Written {
    std::string rule;
    std::int64_t priority = 0;
    std::string service;
    bool fallback = false;  // comes right after the routers of its priority
  };

  void write_tagged(Protocol protocol, const std::string& name, const Router& router, const Written& written,
                    const std::vector<std::string>& middlewares) {
    const std::string section = protocol == Protocol::http ? "http.routers." : "tcp.routers.";
    if (router.plain) write_router(section + "plain" + name, written, false, middlewares);
    if (router.secure) write_router(section + "secure" + name, written, true, middlewares);
    if (router.passthrough) tree_.set(section + "secure" + name + ".tls.passthrough", "true");
  }

  std::string name_in(const Objects& objects, const char* kind, const std::string& name) const {
    return scoped(kind, ns_, objects.scope + "_" + name);
  }

  // The objects that define a name: the job's own, or else those of another job of the namespace. Null if
  // none does.
  template <class Defines>
  const Objects* definer(Protocol protocol, const Objects& own, Defines defines) const {
    if (defines(own)) return &own;
    for (const auto& [scope, other] : protocol == Protocol::http ? routes_.http : routes_.tcp)
      if (defines(other)) return &other;
    return nullptr;
  }

  // The pool is null if there is no such service, or one of its tags is not accepted.
  std::pair<const Objects*, const Pool*> find_service(Protocol protocol, const Objects& own,
                                                      const std::string& name) const {
    const auto* in = definer(protocol, own, [&](const Objects& one) {
      return one.services.contains(name) || one.registered.contains(name);
    });
    if (in == nullptr) return {};
    const auto& pool = (in->services.contains(name) ? in->services : in->registered).at(name);
    return {in, pool.balancer.port < 0 ? nullptr : &pool};
  }

  static std::int64_t priority_of(std::int64_t asked) {
    return kAboveWildcards + std::clamp<std::int64_t>(asked, 1 - kAboveWildcards, kHighestOfTags);
  }

  void write_router(const std::string& key, const Written& router, bool secure,
                    const std::vector<std::string>& middlewares) {
    tree_.set(key + ".rule", router.rule);
    tree_.set(key + ".priority", std::to_string(2 * router.priority - (router.fallback ? 1 : 0)));
    tree_.set(key + ".service", router.service);
    tree_.set(key + ".entrypoints", std::vector<std::string>{secure ? "websecure" : "web"});
    tree_.set(key + ".middlewares", middlewares);
    if (secure) tree_.switch_on(key + ".tls");
  }

  const std::string& not_foreign() {
    if (not_foreign_) return *not_foreign_;
    std::set<std::string> hosts;
    for (const auto& [job, claim] : book_.claims)
      for (const auto& [host, secure] : claim.hosts)
        if (job.ns != ns_) hosts.insert(host);
    auto& out = not_foreign_.emplace();
    for (const auto& host : hosts) out += " && !" + host_matcher(host);
    return out;
  }

  std::string write_service(Protocol protocol, const std::string& name, const Pool& pool) {
    write_pool(tree_, protocol, name, pool);
    for (const auto& [key, option] : pool.balancer.options)
      write_option("http.services." + name + "." + key, option);
    return name;
  }

  // Empty if there is no such service.
  std::string named_service(Protocol protocol, const Objects& objects, const std::string& name) {
    const auto [in, pool] = find_service(protocol, objects, name);
    return pool == nullptr ? "" : write_service(protocol, name_in(*in, "service", name), *pool);
  }

  void write_option(const std::string& key, const Option& option) {
    if (option.type == OptionType::present) return tree_.switch_on(key);
    option.type == OptionType::list ? tree_.set(key, option.values) : tree_.set(key, option.values.front());
  }

  // The URL of a service of the namespace, or one whose certificate the proxy verifies. Else empty.
  std::string reachable_url(const Objects& objects, const std::string& url) const {
    constexpr std::string_view kPlain = "http://", kDomain = ".service.nomad";
    if (url.starts_with("https://")) return url;
    if (!url.starts_with(kPlain)) return {};
    const auto path = std::min(url.find('/', kPlain.size()), url.size());
    auto name =
        ascii::lower(url.substr(kPlain.size(), std::min(path, url.find(':', kPlain.size())) - kPlain.size()));
    if (name.ends_with(kDomain)) name.resize(name.size() - kDomain.size());
    const auto* pool = find_service(Protocol::http, objects, name).second;
    if (pool == nullptr || pool->addresses.empty()) return {};
    return std::string(kPlain) + *pool->addresses.begin() + url.substr(path);
  }

  bool write_middleware(Protocol protocol, const Objects& objects, const std::string& name, Options options) {
    for (auto& [key, option] : options) {
      if (option.type == OptionType::middlewares) return false;
      auto& value = option.values.front();
      if (option.type == OptionType::service) value = named_service(protocol, objects, value);
      if (option.type == OptionType::address) value = reachable_url(objects, value);
      if (value.empty() && (option.type == OptionType::service || option.type == OptionType::address))
        return false;
    }
    for (const auto& [key, option] : options)
      write_option((protocol == Protocol::http ? "http.middlewares." : "tcp.middlewares.") + name + "." + key,
                   option);
    return true;
  }

  // Chains are replaced by their members, since they may nest without bound. False if one is missing.
  bool add_middlewares(Protocol protocol, const Objects& objects, const std::vector<std::string>& names,
                       std::size_t& budget, std::vector<std::string>& out) {
    for (const auto& name : names) {
      const auto* in =
          definer(protocol, objects, [&](const Objects& one) { return one.middlewares.contains(name); });
      if (in == nullptr || budget == 0) return false;
      --budget;
      const auto& options = in->middlewares.at(name);
      if (options.empty()) return false;  // one of its tags is not accepted
      if (const auto chain = options.find("chain.middlewares");
          chain != options.end() && options.size() == 1) {
        if (!add_middlewares(protocol, *in, chain->second.values, budget, out)) return false;
        continue;
      }
      out.push_back(name_in(*in, "tag", name));
      if (!write_middleware(protocol, *in, out.back(), options)) return false;
    }
    return true;
  }

  ConfigTree& tree_;
  const Book& book_;
  const std::string& ns_;
  const NamespaceRoutes& routes_;
  std::optional<std::string> not_foreign_;
};

// A request whose connection is refused, or not accepted in time, goes to the next instance.
void write_shared(ConfigTree& tree, const Settings& settings) {
  tree.set("http.middlewares._retry.retry.attempts", "5");
  tree.set("http.middlewares._retry.retry.initialinterval", "50ms");
  tree.set("http.serverstransports._usual.forwardingtimeouts.dialtimeout", "2s");
  tree.set("http.serverstransports._usual.maxidleconnsperhost", "200");
  tree.set("tcp.serverstransports._usual.dialtimeout", "5s");
  tree.set("http.middlewares._https.redirectscheme.scheme", "https");
  tree.set("http.middlewares._https.redirectscheme.port", std::to_string(settings.https_port));
  tree.set("http.middlewares._https.redirectscheme.permanent", "true");
}

// Whichever proxy gets the CA's request passes it to the one lego.
void write_challenges(ConfigTree& tree, const model::StateView& view, const Book& book) {
  if (!book.settings.dns_provider.empty()) return;
  for (const auto& [host, certificate] : book.ordered) {
    if (!certificate.order) continue;
    const auto addresses = challenge_addresses(view, certificate.order->job);
    if (addresses.empty()) continue;
    const auto name = "_challenge_" + to_hex(digest({host})), key = "http.routers." + name;
    write_pool(tree, Protocol::http, name, {.addresses = {addresses.begin(), addresses.end()}});
    tree.set(key + ".rule", host_matcher(host) + " && PathPrefix(`/.well-known/acme-challenge/`)");
    tree.set(key + ".priority", std::to_string(kOfChallenges));
    tree.set(key + ".service", name);
    tree.set(key + ".entrypoints", std::vector<std::string>{"web"});
    tree.set(key + ".middlewares", std::vector<std::string>{"_retry"});
  }
}

}  // namespace

std::string http_proxy_config(const model::StateView& view, const Book& book) {
  std::map<std::string, NamespaceRoutes> all;
  for (const auto& [job, claim] : book.claims) collect(view, claim, all[job.ns]);
  ConfigTree tree;
  write_shared(tree, book.settings);
  write_challenges(tree, view, book);
  for (const auto& [ns, routes] : all) {
    NamespaceWriter writer(tree, book, ns, routes);
    for (const auto& [key, route] : routes.blocks) writer.write(route);
    for (const auto& [scope, objects] : routes.http) writer.write(Protocol::http, objects);
    for (const auto& [scope, objects] : routes.tcp) writer.write(Protocol::tcp, objects);
  }
  return tree.text();
}

std::string tcp_proxy_config(const model::StateView& view, const Book& book, std::int64_t port) {
  Pool pool;
  for (const auto& [key, claim] : book.claims) {
    const auto job =
        std::count(claim.tcp_ports.begin(), claim.tcp_ports.end(), port) > 0 ? view.job(key) : nullptr;
    if (!job) continue;
    const auto instances = instances_of(view, key);
    each_block(*job, [&](const auto& group, const auto& service, const model::Ingress& block) {
      for (const auto& instance : instances)
        if (block.tcp_port == port && is_instance_of(instance, group, service)) pool.add(instance);
    });
  }
  ConfigTree tree;
  tree.set("tcp.serverstransports._usual.dialtimeout", "5s");
  tree.set("tcp.routers.port.rule", "HostSNI(`*`)");
  tree.set("tcp.routers.port.service", "port");
  write_pool(tree, Protocol::tcp, "port", pool);
  return tree.text();
}

std::string served_certificates(const Book& book) {
  std::string out;
  const auto add = [&](const Certificate& one) {
    if (one.issued) out += (out.empty() ? "" : " ") + certificate_variable(one.name, one.own).path;
  };
  for (const auto& [name, one] : book.own) add(one);
  for (const auto& [host, ns] : book.wanted())
    if (const auto one = book.ordered.find(host); one != book.ordered.end()) add(one->second);
  return out;
}

}  // namespace core::ingress
