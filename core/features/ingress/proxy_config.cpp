// SPDX-License-Identifier: MPL-2.0
#include "core/features/ingress/proxy_config.h"

#include <algorithm>

#include "core/base/limits/ingress.h"
#include "core/base/text/ascii.h"
#include "core/base/text/base64.h"
#include "core/features/ingress/header_aliases.h"
#include "core/features/ingress/route_objects.h"
#include "core/features/ingress/router_table.h"
#include "core/features/ingress/traffic/memory.h"

namespace core::ingress {
namespace {

// The base priority of `ingress` blocks with a wildcard host. They come after all routers whose priority is
// not negative.
constexpr std::int64_t kOfWildcards = -999;

// Qualifies a name with its kind and namespace. The result is unique, because a namespace's name has no "_".
std::string scoped(const char* kind, const std::string& ns, const std::string& name) {
  return kind + ("_" + ns) + "_" + name;
}

bool logs_paths(const Settings& settings) {
  return settings.proxy && settings.proxy->access_log == AccessLog::paths;
}

// The ports in URLs for visitors. Behind a load balancer these are the default ports, not those of the
// proxies.
ProxyPorts public_ports(const Settings& settings) {
  const auto proxy = settings.proxy_in_force();
  return proxy.trusted.empty() && proxy.proxy_protocol.empty() ? settings.ports() : ProxyPorts{};
}

void write_pool(ConfigTree& tree, Protocol protocol, const std::string& name, const Pool& pool,
                const char* transport = "_usual") {
  const bool http = protocol == Protocol::http;
  const auto key = (http ? "http.services." : "tcp.services.") + name + ".loadbalancer.";
  std::vector<std::string> servers;
  for (const auto& [address, alloc] : pool.addresses)
    servers.push_back((http ? pool.balancer.scheme + "://" : "") + address);
  tree.set_each(key + "servers", http ? "url" : "address", servers);
  tree.set(key + "serverstransport", transport);
}

void write_header_remover(ConfigTree& tree, const std::string& name, const std::set<std::string>& headers) {
  tree.set_blanks("http.middlewares." + name + ".headers.customrequestheaders", headers);
}

class NamespaceWriter {
 public:
  NamespaceWriter(ConfigTree& tree, const Book& book, const std::string& ns, const NamespaceRoutes& routes,
                  Routing& out)
      : tree_(tree),
        book_(book),
        settings_(book.settings.proxy_in_force()),
        ns_(ns),
        routes_(routes),
        out_(out) {}

  void write() && {
    for (const auto& [key, route] : routes_.blocks) add(route);
    for (const auto& [port, route] : routes_.ports)
      route_of(route.job, {.tcp_port = port}).instances = route.pool.addresses;
    for (const auto protocol : {Protocol::http, Protocol::tcp})
      for (const auto& [scope, objects] : protocol == Protocol::http ? routes_.http : routes_.tcp)
        for (const auto& [name, router] : objects.routers) add(protocol, objects, name, router);
    for (std::size_t i = 0; i < rows_.size(); ++i) {
      if (rows_[i].service.empty() || rows_[i].has_fallback)
        write_pool(tree_, rows_[i].protocol, kClosedService, {});
      if (rows_[i].guarded) refuse_disguised_paths(tree_, rows_[i]);
      std::ranges::move(write_routers(tree_, rows_[i], rows_, settings_),
                        std::back_inserter(of_rows_[i]->routers));
    }
  }

 private:
  // The middlewares of a router, with the members of its chains.
  struct Chain {
    std::vector<std::string> names = {};
    std::size_t budget = limits::kIngressMiddlewaresMax;
    bool guards = false, replaces_path = false;
    std::string fault = {};
  };

  Route& route_of(const JobId& job, const Entry& entry) {
    const auto url = url_of(entry, book_.settings.ports());
    auto& route = out_.routes[{ns_, job.text, url}];
    route.urls.insert(url);
    return route;
  }

  void add_row(TableRow row, bool secure, Route& route, bool replaces_path = false) {
    row.secure = secure;
    if (row.protocol == Protocol::http) {
      row.middlewares.emplace(row.middlewares.begin(), "_aliases");
      row.middlewares.emplace_back("_retry");
      if (logs_paths(book_.settings) && !replaces_path)
        row.middlewares.emplace(row.middlewares.begin(), "_path");
    }
    rows_.push_back(std::move(row));
    of_rows_.push_back(&route);
  }

  void write_middlewares(const model::Ingress& block, TableRow& row) {
    const auto add = [&](const char* kind) {
      return "http.middlewares." + row.middlewares.emplace_back(kind + row.name);
    };
    if (!block.allow.empty()) {
      const auto key = add("allow");
      row.allow_list = row.middlewares.back();
      for (const char* ending : {"", kFrontedEnding})
        tree_.set(key + ending + ".ipallowlist.sourcerange", block.allow);
      tree_.set(key + kFrontedEnding + ".ipallowlist.ipstrategy.excludedips", settings_.trusted);
    }
    if (!block.basic_auth.empty()) {
      const auto key = add("password");
      tree_.set(key + ".basicauth.users", block.basic_auth);
      tree_.set(key + ".basicauth.removeheader", "true");
    }
    if (!block.redirect.empty()) {
      const auto key = add("redirect") + ".redirectregex.";
      tree_.set(key + "regex", "^[a-z]+://[^/]*");
      tree_.set(key + "replacement",
                url_of({.host = block.redirect, .https = block.https}, public_ports(book_.settings)));
      tree_.set(key + "permanent", "true");
    }
    if (block.strip_path) tree_.set(add("") + ".stripprefix.prefixes", std::vector{block.path});
  }

  void add(const BlockRoute& asked) {
    const auto& block = asked.block;
    const auto name = scoped("block", ns_, to_hex(digest({block.host, "\n", block.path})));
    TableRow row{.name = name,
                 .rule = {host_matcher(block.host), {block.host}, true, block.path},
                 .of_block = true,
                 .guarded = block.is_guarded(),
                 .service = name,
                 .has_fallback = block.is_guarded()};
    // The priority is the length that the rule would have with PathPrefix alone, so that routers from tags
    // with longer paths come first.
    const auto length = std::ssize(block.path);
    row.priority = block.host.starts_with('*') ? std::min<std::int64_t>(kOfWildcards + length, 0)
                                               : std::ssize(row.rule.text) + (length > 0 ? length + 18 : 0);
    if (length > 0) row.rule.text += " && (Path(`" + block.path + "`) || PathPrefix(`" + block.path + "/`))";
    write_middlewares(block, row);
    write_pool(tree_, Protocol::http, name, {{.scheme = block.grpc ? "h2c" : "http"}, asked.pool.addresses});
    auto& route = route_of(asked.job, {block.host, block.path, block.https});
    route.instances = asked.pool.addresses;
    route.redirects = !block.redirect.empty();
    if (block.https) add_row(row, true, route);
    if (block.https) row.middlewares.emplace(row.middlewares.begin(), "_https");
    add_row(std::move(row), false, route);
  }

  void add(Protocol protocol, const Objects& objects, const std::string& name, const Router& router) {
    const auto& hosts = router.rule.hosts;
    auto& route =
        route_of(objects.job, {hosts.empty() ? "*" : *hosts.begin(), router.rule.path, router.secure});
    for (const auto& host : hosts)
      route.urls.insert(url_of({host, router.rule.path, router.secure}, book_.settings.ports()));
    Chain chain;
    const bool absent = objects.absent.contains(name);
    if (!router.rule.fault.empty())
      chain.fault = "its rule is faulty: " + router.rule.fault;
    else if (router.closed)
      chain.fault = "one of its tags is not accepted";
    else
      add_middlewares(protocol, objects, router.middlewares, chain);
    TableRow row{.name = name_in(objects, "", name),
                 .protocol = protocol,
                 .rule = router.rule,
                 .priority = router.priority,
                 .passthrough = router.passthrough,
                 .guarded = chain.guards || !chain.fault.empty(),
                 .middlewares = chain.names,
                 .has_fallback = !chain.names.empty()};
    if (!row.rule.bounded) row.rule.text = "(" + row.rule.text + ")" + not_foreign();
    const auto* pool = absent                   ? nullptr
                       : router.service.empty() ? &objects.router_pools.at(name)
                                                : find_service(protocol, objects, router.service).second;
    if (absent) chain.fault = "the service that defines it has no instance";
    if (chain.fault.empty() && pool == nullptr)
      chain.fault = "no running job defines its service " + quoted(router.service);
    if (chain.fault.empty()) {
      row.service = router.service.empty() ? write_service(protocol, name_in(objects, "router", name), *pool)
                                           : named_service(protocol, objects, router.service);
      route.instances.insert(pool->addresses.begin(), pool->addresses.end());
    } else {
      route.closed = "router " + quoted(name) + ": " + chain.fault;
    }
    if (router.plain) add_row(row, false, route, chain.replaces_path);
    if (router.secure) add_row(row, true, route, chain.replaces_path);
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

  // The URL as the proxy may call it: that of a service in the namespace, or an https URL, whose certificate
  // the proxy verifies. Empty for any other URL.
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
    return std::string(kPlain) + pool->addresses.begin()->first + url.substr(path);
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

  // Adds a middleware that removes aliases of the headers that `name` sets. It goes first in the chain, so
  // that it deletes nothing that another middleware has set.
  void remove_aliases(const std::string& name, const Options& options, Chain& out) {
    const auto aliases = aliases_of(options);
    if (!aliases.login_pattern.empty())
      tree_.set("http.middlewares." + name + "." + kLoginPattern, aliases.login_pattern);
    if (aliases.names.empty()) return;
    write_header_remover(tree_, *out.names.insert(out.names.begin(), "aliases" + name), aliases.names);
  }

  // Chains are replaced by their members, since they may nest without bound.
  void add_middlewares(Protocol protocol, const Objects& objects, const std::vector<std::string>& names,
                       Chain& out) {
    for (const auto& name : names) {
      const auto fail = [&](const char* why) { out.fault = "its middleware " + quoted(name) + why; };
      if (!out.fault.empty()) return;
      const auto* in =
          definer(protocol, objects, [&](const Objects& one) { return one.middlewares.contains(name); });
      if (in == nullptr) return fail(" is defined by no running job");
      if (out.budget-- == 0) return fail(" is over the limit of middlewares");
      const auto& options = in->middlewares.at(name);
      if (options.empty()) return fail(" has a tag that is not accepted");
      if (const auto chain = options.find("chain.middlewares");
          chain != options.end() && options.size() == 1) {
        add_middlewares(protocol, *in, chain->second.values, out);
        continue;
      }
      out.guards |= may_guard(options);
      out.replaces_path |= options.begin()->first.starts_with("replacepath");
      const auto written = out.names.emplace_back(name_in(*in, "tag", name));
      if (!write_middleware(protocol, *in, written, options))
        return fail(" names a service that has no ready instance");
      remove_aliases(written, options, out);
    }
  }

  ConfigTree& tree_;
  const Book& book_;
  ProxySettings settings_;
  const std::string& ns_;
  const NamespaceRoutes& routes_;
  Routing& out_;
  std::vector<TableRow> rows_;
  std::vector<Route*> of_rows_;
  std::optional<std::string> not_foreign_;
};

// Writes the middlewares and transports that all routes share. With them, a request whose connection is
// refused or times out is retried on the next instance.
void write_shared(ConfigTree& tree, const Settings& settings) {
  tree.set("http.middlewares._retry.retry.attempts", "5");
  tree.set("http.middlewares._retry.retry.initialinterval", "50ms");
  tree.set("http.serverstransports._usual.forwardingtimeouts.dialtimeout", "2s");
  tree.set("http.serverstransports._usual.maxidleconnsperhost", "200");
  tree.set("tcp.serverstransports._usual.dialtimeout", "5s");
  write_header_remover(tree, "_aliases", aliases_of_proxy_headers());
  tree.set("http.middlewares._https.redirectscheme.scheme", "https");
  tree.set("http.middlewares._https.redirectscheme.port", std::to_string(public_ports(settings).https));
  tree.set("http.middlewares._https.redirectscheme.permanent", "true");
  // Traefik logs a path only together with its query. This middleware leaves the path unchanged, but copies
  // it without the query into X-Replaced-Path, which can be logged.
  if (!logs_paths(settings)) return;
  tree.set("http.middlewares._path.replacepathregex.regex", "^/");
  tree.set("http.middlewares._path.replacepathregex.replacement", "/");
}

// Routes each ACME challenge from every proxy to the lego that runs the order. This includes HTTPS, since a
// CDN may have redirected the CA's request.
void write_challenges(ConfigTree& tree, const model::StateView& view, const Book& book) {
  if (!book.settings.dns_provider.empty()) return;
  for (const auto& [host, certificate] : book.ordered) {
    if (!certificate.order) continue;
    Pool pool;
    for (const auto& address : challenge_addresses(view, certificate.order->job)) pool.addresses[address];
    if (pool.addresses.empty()) continue;
    const auto name = "_challenge_" + to_hex(digest({host}));
    write_pool(tree, Protocol::http, name, pool);
    for (const std::string entry : {"web", "websecure"}) {
      const auto key = "http.routers." + name + entry;
      tree.set(key + ".rule", host_matcher(host) + " && PathPrefix(`/.well-known/acme-challenge/`)");
      tree.set(key + ".priority", std::to_string(kOwnPriority));
      tree.set(key + ".service", name);
      tree.set(key + ".entrypoints", std::vector{entry});
      tree.set(key + ".middlewares", std::vector<std::string>{"_retry"});
      if (entry != "web") tree.switch_on(key + ".tls");
    }
  }
}

// A router from tags exists only while its service has an instance.
void add_unrouted(const model::StateView& view, const Book& book, Routing& out) {
  std::set<std::string_view> routed;
  for (const auto& [key, route] : out.routes) routed.insert(route.urls.begin(), route.urls.end());
  for (const auto& [job, claim] : book.claims)
    for (const auto& entry : claim.entries)
      if (auto url = url_of(entry, book.settings.ports());
          claim.hosts.contains(entry.host) && !routed.contains(url))
        out.unrouted.try_emplace(entry.host, usage::RouteKey{job.ns, job.id.text, std::move(url)});
  view.each<RouteMemory>([&](const RouteMemory& memory) {
    if (memory.loss) out.unrouted.try_emplace(memory.entry.host, memory.route);
  });
}

}  // namespace

Routing routing_of(const model::StateView& view, const Book& book) {
  std::map<std::string, NamespaceRoutes> all;
  for (const auto& [job, claim] : book.claims) all[job.ns].add(view, claim);
  ConfigTree tree;
  write_shared(tree, book.settings);
  write_challenges(tree, view, book);
  Routing out;
  for (const auto& [ns, routes] : all) NamespaceWriter(tree, book, ns, routes, out).write();
  add_unrouted(view, book, out);
  out.config = tree.text();
  return out;
}

// The index is in base64, because Traefik executes the file as a template.
std::string routes_file(const Routing& routing) {
  RouterIndex index;
  for (const auto& [key, route] : routing.routes)
    for (const auto& router : route.routers) index[router] = key;
  for (const auto& [host, key] : routing.unrouted) index[unrouted_key(host)] = key;
  return "#" + to_base64(to_json(index)) + "\n" + routing.config;
}

Result<RouterIndex> read_router_index(std::string_view file) {
  const auto text = file.starts_with('#') ? from_base64(file.substr(1, file.find('\n') - 1)) : std::nullopt;
  if (!text) return invalid("the routes have no index");
  return *text == "null" ? RouterIndex{} : from_json<RouterIndex>(*text, {.bytes = text->size()});
}

std::string tcp_proxy_config(const model::StateView& view, const Book& book, std::int64_t port) {
  NamespaceRoutes routes;
  for (const auto& [key, claim] : book.claims)
    if (std::ranges::count(claim.tcp_ports, port) > 0) routes.add(view, claim);
  const auto& [job, block, pool] = routes.ports[port];
  ConfigTree tree;
  tree.set("tcp.serverstransports._usual.dialtimeout", "5s");
  tree.set("tcp.routers.port.rule", "HostSNI(`*`)");
  tree.set("tcp.routers.port.service", "port");
  tree.set("tcp.middlewares.allow.ipallowlist.sourcerange", block.allow);
  if (block.is_guarded()) tree.set("tcp.routers.port.middlewares", std::vector<std::string>{"allow"});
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
