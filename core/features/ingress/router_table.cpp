// SPDX-License-Identifier: MPL-2.0
#include "core/features/ingress/router_table.h"
#include "core/base/text/ascii.h"
#include "core/base/text/join.h"

#include <algorithm>
#include <format>

namespace core::ingress {
namespace {

constexpr std::int64_t kLowestAsked = -999, kHighestAsked = 1'000'000, kAbovePlain = 20'000'000;
// Traefik removes this header unless it trusts the sender.
constexpr const char* kCameOverHttps =
    "HeaderRegexp(`X-Forwarded-Proto`, `(?i)^(https|wss)(, *(https|wss))*$`)";

// The priority that is written for the row. The gaps leave room for its closed fallback router below it, and
// its variant for trusted proxies above it.
std::int64_t rank_of(const TableRow& row) {
  return 12 * (std::clamp(row.priority, kLowestAsked, kHighestAsked) - kLowestAsked + 1) +
         (row.guarded ? 6 : 0) + (row.of_block ? 3 : 0);
}

// True if the guarded rule must be excluded from `other`, because both may match a request. A guarded rule
// for any host and any path is a catch-all, and guards only the requests that no other router takes.
bool may_share_requests(const Rule& guard, const Rule& other) {
  if (!guard.bounded || !other.bounded) return guard.bounded || !guard.path.empty();
  return std::ranges::any_of(guard.hosts, [&](const std::string& host) {
    return std::ranges::any_of(other.hosts, [&](const std::string& theirs) {
      return host == theirs || wildcard_for(host) == theirs || host == wildcard_for(theirs);
    });
  });
}

std::string rule_beside_guards(const TableRow& row, const std::vector<TableRow>& all) {
  std::string guards;
  for (const auto& other : all)
    if (other.guarded && !row.guarded && other.of_block != row.of_block && other.secure == row.secure &&
        other.protocol == row.protocol && may_share_requests(other.rule, row.rule))
      guards += " && !(" + other.rule.text + ")";
  return guards.empty() ? row.rule.text : "(" + row.rule.text + ")" + guards;
}

// A rule for paths with dot segments, and for other spellings of `path`. Services differ in what they accept
// as a slash, and in case sensitivity.
std::string disguised_paths(std::string_view path) {
  const std::string slash = R"((/|%2f|%5c|\x5c))", end = "(" + slash + "|;|%3b|$)";
  auto out = "PathRegexp(`(?i)" + slash + "([.]|%2e){1,2}" + end + "`)";
  while (path.ends_with('/')) path.remove_suffix(1);
  if (path.empty()) return out;
  std::string exact, loose;
  for (const char c : path) {
    const auto letter = ascii::lower(c);
    const bool plain = (letter >= 'a' && letter <= 'z') || c == '/' || (c & 0x80) != 0;
    const auto text = plain ? std::string(1, c) : std::format("\\x{:02x}", c);
    exact += text;
    loose += c == '/' ? "((;[^/]*)?" + slash + ")+" : text;
  }
  return std::format("{} || (PathRegexp(`(?i)^{}{}`) && !PathRegexp(`^{}(/|$)`))", out, loose, end, exact);
}

}  // namespace

std::vector<std::string> write_routers(ConfigTree& tree, const TableRow& row,
                                       const std::vector<TableRow>& all, const ProxySettings& settings) {
  std::vector<std::string> names;
  const auto write_on = [&](const std::string& name, bool tls, const std::string& rule, std::int64_t rank) {
    const auto write = [&](const std::string& kind, const std::string& text, std::int64_t priority,
                           const std::string& service, const std::vector<std::string>& middlewares) {
      const auto key = (row.protocol == Protocol::http ? "http.routers." : "tcp.routers.") +
                       names.emplace_back(kind + name);
      tree.set(key + ".rule", text);
      tree.set(key + ".priority", std::to_string(priority));
      tree.set(key + ".service", service);
      tree.set(key + ".entrypoints", std::vector<std::string>{tls ? "websecure" : "web"});
      tree.set(key + ".middlewares", middlewares);
      if (tls) tree.switch_on(key + ".tls");
      if (row.passthrough) tree.set(key + ".tls.passthrough", "true");
    };
    // Without this closed router, the requests would reach a router with a shorter rule, which lacks the
    // guards.
    if (row.service.empty() || row.has_fallback) write("closed", rule, rank - 1, kClosedService, {});
    if (row.service.empty()) return;
    write("", rule, rank, row.service, row.middlewares);
    if (row.allow_list.empty() || settings.trusted.empty()) return;
    auto middlewares = row.middlewares;
    std::ranges::replace(middlewares, row.allow_list, row.allow_list + kFrontedEnding);
    write("fronted",
          std::format("({}) && (ClientIP(`{}`))", rule, join(settings.trusted, "`) || ClientIP(`")), rank + 1,
          row.service, middlewares);
  };
  const auto rule = rule_beside_guards(row, all);
  write_on((row.secure ? "secure" : "plain") + row.name, row.secure, rule, rank_of(row));
  // Serve requests whose TLS a trusted proxy has terminated. Traefik does not redirect these, so a plain
  // router would otherwise serve them without the guards of the secure one. This router is written even if
  // the settings trust no proxy, since a running Traefik keeps its previous settings until it is replaced.
  if (row.secure && row.protocol == Protocol::http)
    write_on("offloaded" + row.name, false, "(" + rule + ") && " + kCameOverHttps,
             kAbovePlain + rank_of(row));
  return names;
}

void refuse_disguised_paths(ConfigTree& tree, const TableRow& row) {
  if (row.protocol != Protocol::http || !row.rule.bounded || row.rule.hosts.empty()) return;
  std::string hosts;
  for (const auto& host : row.rule.hosts) hosts += (hosts.empty() ? "" : " || ") + host_matcher(host);
  tree.set("http.middlewares._nobody.ipallowlist.sourcerange", std::vector<std::string>{"0.0.0.0/32"});
  for (const std::string entry : {"web", "websecure"}) {
    const auto key = "http.routers._disguised_" + entry + row.name;
    tree.set(key + ".rule", "(" + hosts + ") && (" + disguised_paths(row.rule.path) + ")");
    tree.set(key + ".priority", std::to_string(kOwnPriority - 1));
    tree.set(key + ".service", kClosedService);
    tree.set(key + ".entrypoints", std::vector{entry});
    tree.set(key + ".middlewares", std::vector<std::string>{"_nobody"});
    if (entry != "web") tree.switch_on(key + ".tls");
  }
}

}  // namespace core::ingress
