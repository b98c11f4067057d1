// SPDX-License-Identifier: MPL-2.0
// Services of Consul and of this cluster, Consul's nodes, and ways to group services.
#include <algorithm>

#include "core/base/text/integer.h"
#include "core/template/answers.h"
#include "core/template/functions/function.h"
#include "core/template/quote.h"

namespace core::tmpl {
namespace {

const std::string& text_of(const Value& record, std::string_view field) {
  return *record.record()->find(field)->text();
}

// ---- service -------------------------------------------------------------------------------------

bool is_word(std::string_view text, std::string_view also) {
  return !text.empty() && std::all_of(text.begin(), text.end(), [&](unsigned char c) {
    return std::isalnum(c) != 0 || c == '_' || also.find(static_cast<char>(c)) != also.npos;
  });
}

struct Query {  // "tag.name@datacenter~near|status,status"
  Need need{.source = Need::Source::service};
  std::string tag;
  std::vector<std::string> statuses{"passing"};
};

std::string taken_behind(std::string& text, char mark) {
  const auto at = text.find(mark);
  if (at == text.npos) return {};
  auto out = text.substr(at + 1);
  text.erase(at);
  return out;
}

Result<Query> parse_query(const std::string& text) {
  Query out;
  auto rest = text;
  const bool filters = rest.find('|') != rest.npos;
  const auto filter = taken_behind(rest, '|');
  out.need.near = taken_behind(rest, '~');
  out.need.datacenter = taken_behind(rest, '@');
  TRY(out.need.space, take_consul_query(rest));
  if (const auto dot = rest.rfind('.'); dot != rest.npos) {
    out.tag = rest.substr(0, dot);
    rest.erase(0, dot + 1);
  }
  const auto fine = [](const std::string& part, std::string_view also) {
    return part.empty() || is_word(part, also);
  };
  if (!is_word(rest, "-") || !fine(out.tag, "=:.-") || !fine(out.need.near, ".-") ||
      !fine(out.need.datacenter, ".-"))
    return invalid("health.service: invalid format: " + quoted_as_go(text));
  out.need.path = rest;
  if (!filters) return out;
  out.statuses.clear();
  for (std::size_t begin = 0; begin <= filter.size();) {
    const auto end = std::min(filter.find(',', begin), filter.size());
    const auto status = filter.substr(begin, end - begin);
    begin = end + 1;
    constexpr std::string_view kKnown[] = {"any", "passing", "warning", "critical", "maintenance"};
    if (std::find(std::begin(kKnown), std::end(kKnown), status) == std::end(kKnown))
      return invalid("health.service: invalid filter: " + quoted_as_go(status) + " in " + quoted_as_go(text));
    out.statuses.push_back(status);
  }
  return out;
}

template <Need::Source source>
Result<Value> service(Args args, Context& context) {
  std::string text;
  for (const auto& arg : args) text += (text.empty() ? "" : "|") + *plain_text(arg);
  if (text.empty()) return Value(Value::List(), type::kServices);
  TRY(auto query, parse_query(text));
  query.need.source = source;
  const auto* all = context.ask(query.need, false);
  Value::List out;
  if (all == nullptr || all->list() == nullptr) return Value(std::move(out), type::kServices);
  const auto wanted = [&](std::string_view status) {
    return std::find(query.statuses.begin(), query.statuses.end(), status) != query.statuses.end();
  };
  for (const auto& one : *all->list()) {
    // Consul answers for one datacenter; this cluster, whose instances have allocations, for all.
    const bool elsewhere = !query.need.datacenter.empty() && !text_of(one, "AllocID").empty() &&
                           text_of(one, "Datacenter") != query.need.datacenter;
    const bool tagged = query.tag.empty() || has_tag(one, query.tag);
    if (tagged && !elsewhere && (wanted("any") || wanted(text_of(one, "Status")))) out.push_back(one);
  }
  const auto place = [](const Value& one) { return std::pair(text_of(one, "Node"), text_of(one, "ID")); };
  if (query.need.near.empty())
    std::stable_sort(out.begin(), out.end(),
                     [&](const Value& a, const Value& b) { return place(a) < place(b); });
  return Value(std::move(out), type::kServices);
}

Result<Value> listed(const Value* known, std::string_view type) {
  return known != nullptr && known->list() != nullptr ? *known : Value(Value::List(), type);
}

Result<Value> services(Args args, Context& context) {
  auto where = args.empty() ? std::string() : *plain_text(args[0]);
  if (where.starts_with('@')) where.erase(0, 1);
  return listed(context.ask({.source = Need::Source::services, .datacenter = where}, false), type::kSnippets);
}

Result<Value> ca_leaf(Args args, Context& context) {
  if (args.empty() || text_at(args, 0).empty()) return Value();
  const auto* known = context.ask({.source = Need::Source::ca_leaf, .path = text_at(args, 0)}, true);
  return known == nullptr ? Value() : *known;
}

Result<Value> ca_roots(Args, Context& context) {
  return listed(context.ask({.source = Need::Source::ca_roots}, true), type::kAnys);
}

// ---- nodes ---------------------------------------------------------------------------------------

Result<Value> datacenters(Args, Context& context) {
  return listed(context.ask({.source = Need::Source::datacenters}, false), type::kTexts);
}

// nodes "@datacenter~near"; each part may be left out.
Result<Value> all_nodes(Args args, Context& context) {
  auto rest = args.empty() ? std::string() : text_at(args, 0);
  Need need{.source = Need::Source::nodes};
  need.near = taken_behind(rest, '~');
  need.datacenter = taken_behind(rest, '@');
  if (!rest.empty()) return invalid("catalog.nodes: invalid format: " + quoted_as_go(text_at(args, 0)));
  return listed(context.ask(need, false), type::kAnys);
}

// node "name@datacenter"; without a name, the node of the Consul agent. Nil if there is no such node.
Result<Value> one_node(Args args, Context& context) {
  Need need{.source = Need::Source::node, .path = args.empty() ? std::string() : text_at(args, 0)};
  need.datacenter = taken_behind(need.path, '@');
  const Value none;
  if (need.path.empty()) {
    const auto* own = context.ask({.source = Need::Source::own_node}, true);
    if (own == nullptr) return none;
    need.path = *own->text();
  }
  const auto* known = context.ask(need, false);
  return known != nullptr && known->valid() ? *known : none;
}

// ---- groups --------------------------------------------------------------------------------------

using Groups = std::map<std::string, Value::List, std::less<>>;

Result<Value> grouped(const Value& all, Groups groups) {
  const bool snippets = all.type() == type::kSnippets;
  Value::Map out;
  for (auto& [name, members] : groups) out.emplace(name, Value(std::move(members), all.type()));
  return Value(std::move(out), snippets ? type::kSnippetMap : type::kServiceMap);
}

Result<Value> by_tag(Args args, Context&) {
  Groups groups;
  const auto& all = args[0];
  if (all.type() != type::kServices && all.type() != type::kSnippets)
    return invalid("byTag: wrong argument type " + std::string(all.type()));
  if (all.list() == nullptr) return grouped(all, {});
  for (const auto& one : *all.list())
    for (const auto& tag : *one.record()->find("Tags")->list()) groups[*tag.text()].push_back(one);
  return grouped(all, std::move(groups));
}

Result<Value> by_port(Args args, Context&) {
  if (args[0].type() != type::kServices)
    return invalid("byPort: wrong argument type " + std::string(args[0].type()));
  Groups groups;
  for (const auto& one : *args[0].list())
    groups[std::to_string(*one.record()->find("Port")->whole())].push_back(one);
  return grouped(args[0], std::move(groups));
}

// "zone" or "rank|int": numbers are padded to five digits, so that they sort.
Result<std::string> meta_part(const Value& one, const std::string& wanted) {
  const auto bar = wanted.find('|');
  const auto name = wanted.substr(0, bar);
  const auto& meta = *one.record()->find("ServiceMeta")->map();
  const auto found = meta.find(name);
  if (found == meta.end()) return "_no_" + name + "_";
  const auto& text = *found->second.text();
  if (bar == wanted.npos || wanted.substr(bar + 1) != "int") return text;
  const auto number = parse_integer<std::int64_t>(text);
  if (!number)
    return invalid("cannot parse " + text + " as number : strconv.Atoi: parsing " + quoted_as_go(text) +
                   ": invalid syntax");
  const auto digits = std::to_string(*number);
  return std::string(digits.size() < 5 ? 5 - digits.size() : 0, '0') + digits;
}
Result<Value> by_meta(Args args, Context&) {
  Groups groups;
  if (args[1].type() != type::kServices)
    return invalid("byMeta: wrong argument type " + std::string(args[1].type()));
  for (const auto& one : *args[1].list()) {
    std::string key;
    const auto& wanted = text_at(args, 0);
    for (std::size_t begin = 0; begin <= wanted.size();) {
      const auto end = std::min(wanted.find(',', begin), wanted.size());
      TRY(const auto part, meta_part(one, wanted.substr(begin, end - begin)));
      key += (key.empty() ? "" : "_") + part;
      begin = end + 1;
    }
    groups[key].push_back(one);
  }
  return grouped(args[1], std::move(groups));
}

// Groups "db/host" and "db/user" under "db".
Result<Value> by_key(Args args, Context&) {
  std::map<std::string, Value::Map, std::less<>> groups;
  if (args[0].list() != nullptr)
    for (const auto& pair : *args[0].list()) {
      const auto& key = text_of(pair, "Key");
      const auto slash = key.find('/');
      if (slash == key.npos) continue;
      auto record = *pair.record();
      for (auto& [name, value] : record.fields)
        if (name == "Key") value = Value(key.substr(slash + 1));
      groups[key.substr(0, slash)].insert_or_assign(key.substr(slash + 1),
                                                    Value(std::move(record), type::kPair));
    }
  Value::Map out;
  for (auto& [name, members] : groups) out.emplace(name, Value(std::move(members), type::kPairMap));
  return Value(std::move(out), type::kPairMaps);
}

Result<Value> has_tag(Args args, Context&) {
  const auto& tags = *args[0].list();
  return Value(std::any_of(tags.begin(), tags.end(),
                           [&](const Value& tag) { return *tag.text() == text_at(args, 1); }));
}

constexpr Function kServiceFunctions[] = {{"service", "s*", service<Need::Source::service>},
                                          {"connect", "s*", service<Need::Source::connect>},
                                          {"caLeaf", "s*", ca_leaf},
                                          {"caRoots", "s*", ca_roots},
                                          {"byPort", "a", by_port},
                                          {"services", "s*", services},
                                          {"datacenters", "a*", datacenters},
                                          {"nodes", "s*", all_nodes},
                                          {"node", "s*", one_node},
                                          {"byTag", "a", by_tag},
                                          {"byMeta", "sa", by_meta},
                                          {"byKey", "P", by_key}};
constexpr Function kTagMethods[] = {{"Contains", "s", has_tag}};

}  // namespace

Result<std::string> take_consul_query(std::string& text) {
  auto query = taken_behind(text, '?');
  for (auto rest = query; !rest.empty();) {
    auto pair = std::exchange(rest, {});
    rest = taken_behind(pair, '&');
    const auto value = taken_behind(pair, '=');
    if (!is_word(value, "-") ||
        (pair != "ns" && pair != "partition" && pair != "peer" && pair != "sameness-group"))
      return invalid("invalid query parameter " + quoted_as_go(pair) +
                     ": ns, partition, peer and sameness-group are known");
  }
  return query;
}

std::span<const Function> service_functions() { return kServiceFunctions; }
std::span<const Function> tag_methods() { return kTagMethods; }

}  // namespace core::tmpl
