// SPDX-License-Identifier: MPL-2.0
#include "core/template/data_file.h"

#include <algorithm>

#include "core/template/answers.h"

namespace core::tmpl {
namespace {

using JsonKind = json::Kind;

Error wrong_kind(std::string_view where, std::string_view wanted, json::Value got) {
  return invalid(std::string(where) + " must be " + std::string(wanted) + ", not " +
                 std::string(json::to_string(got.kind())));
}

Result<std::string> text_in(std::string_view where, json::Value value) {
  if (value.kind() != JsonKind::string) return wrong_kind(where, "a string", value);
  return std::string(value.string());
}
Result<std::vector<std::string>> texts_in(std::string_view where, json::Value value) {
  if (value.kind() != JsonKind::array) return wrong_kind(where, "a list", value);
  std::vector<std::string> out;
  for (std::size_t i = 0; i < value.size(); ++i) {
    TRY(auto text, text_in(where, value.element(i)));
    out.push_back(std::move(text));
  }
  return out;
}
template <class Map>
Status read_texts(std::string_view where, json::Value value, Map& out) {
  if (value.kind() != JsonKind::object) return wrong_kind(where, "an object", value);
  for (std::size_t i = 0; i < value.size(); ++i) {
    TRY(out[std::string(value.name(i))], text_in(where, value.member(i)));
  }
  return ok_status();
}

Result<Instance> instance_in(json::Value value) {
  constexpr std::string_view kWhere = "a service";
  if (value.kind() != JsonKind::object) return wrong_kind(kWhere, "an object", value);
  Instance out;
  const std::pair<std::string_view, std::string*> texts[] = {
      {"Name", &out.name},       {"ID", &out.id},
      {"Node", &out.node},       {"NodeAddress", &out.node_address},
      {"Address", &out.address}, {"Datacenter", &out.datacenter},
      {"Status", &out.status}};
  for (std::size_t i = 0; i < value.size(); ++i) {
    const auto name = value.name(i);
    const auto member = value.member(i);
    const auto text =
        std::find_if(std::begin(texts), std::end(texts), [&](const auto& one) { return one.first == name; });
    if (text != std::end(texts)) {
      TRY(*text->second, text_in(name, member));
    } else if (name == "Port") {
      if (member.kind() != JsonKind::number) return wrong_kind(name, "a number", member);
      TRY(out.port, member.int64());
    } else if (name == "Tags") {
      TRY(out.tags, texts_in(name, member));
    } else if (name == "Meta") {
      TRY(read_texts(name, member, out.meta));
    } else {
      return invalid("a service has no member " + quoted(name));
    }
  }
  return out;
}

// The nodes and datacenters are those of the instances, and the agent's own node is that of the first.
Value of_nodes(const Need& need, const std::vector<Instance>& instances) {
  if (need.source == Need::Source::own_node) return instances.empty() ? Value() : Value(instances[0].node);
  std::vector<CatalogNode> all;
  std::vector<Instance> there;
  std::set<std::string> datacenters;
  for (const auto& one : instances) {
    if (std::ranges::find(all, one.node, &CatalogNode::name) == all.end())
      all.push_back({.name = one.node, .address = one.node_address, .datacenter = one.datacenter});
    if (one.node == need.path) there.push_back(one);
    if (!one.datacenter.empty()) datacenters.insert(one.datacenter);
  }
  if (need.source == Need::Source::datacenters) return texts({datacenters.begin(), datacenters.end()});
  if (need.source == Need::Source::nodes) return nodes(std::move(all));
  const auto found = std::ranges::find(all, need.path, &CatalogNode::name);
  return found == all.end() ? Value() : node_with(*found, std::move(there));
}

}  // namespace

Result<DataFile> DataFile::parse(std::string_view text) {
  TRY(const auto document, json::parse(text));
  const auto root = document.root();
  if (root.kind() != JsonKind::object) return wrong_kind("the data", "an object", root);
  DataFile out;
  for (std::size_t i = 0; i < root.size(); ++i) {
    const auto name = root.name(i);
    const auto value = root.member(i);
    if (name == "env") {
      TRY(read_texts(name, value, out.environment));
    } else if (name == "kv") {
      TRY(read_texts(name, value, out.keys_));
    } else if (name == "services") {
      if (value.kind() != JsonKind::array) return wrong_kind(name, "a list", value);
      for (std::size_t k = 0; k < value.size(); ++k) {
        TRY(auto facts, instance_in(value.element(k)));
        out.instances_.push_back(std::move(facts));
      }
    } else if (name == "secrets") {
      if (value.kind() != JsonKind::object) return wrong_kind(name, "an object", value);
      for (std::size_t k = 0; k < value.size(); ++k)
        out.secrets_.emplace(value.name(k), secret(value.member(k)));
    } else if (name == "variables") {
      if (value.kind() != JsonKind::object) return wrong_kind(name, "an object", value);
      for (std::size_t k = 0; k < value.size(); ++k)
        TRY(read_texts(name, value.member(k), out.variables_[std::string(value.name(k))]));
    } else if (name == "delims") {
      TRY(const auto both, texts_in(name, value));
      if (both.size() != 2 || both[0].empty() || both[1].empty())
        return invalid("delims must be the left and the right delimiter");
      out.settings.delimiters = {both[0], both[1]};
    } else if (name == "error_on_missing_key") {
      if (value.kind() != JsonKind::boolean) return wrong_kind(name, "true or false", value);
      out.settings.error_on_missing_key = value.boolean();
    } else if (name == "denied") {
      TRY(const auto denied, texts_in(name, value));
      out.settings.denied = {denied.begin(), denied.end()};
    } else {
      return invalid(
          "there is no member " + quoted(name) +
          "; there are env, kv, services, secrets, variables, delims, error_on_missing_key and denied");
    }
  }
  return out;
}

Value DataFile::answer(const Need& need) const {
  switch (need.source) {
    case Need::Source::key: {
      const auto found = keys_.find(need.path);
      return found == keys_.end() ? Value() : Value(found->second);
    }
    case Need::Source::keys:
      return key_pairs(keys_, need.path);
    case Need::Source::services:
    case Need::Source::nomad_services: {
      std::map<std::string, std::set<std::string>> out;
      for (const auto& one : instances_) out[one.name].insert(one.tags.begin(), one.tags.end());
      return catalog(out);
    }
    case Need::Source::ingress:
    case Need::Source::ca_leaf:
    case Need::Source::ca_roots:
      return Value();
    case Need::Source::service:
    case Need::Source::connect:
    case Need::Source::nomad_service: {
      Value::List out;
      for (const auto& one : instances_)
        if (one.name == need.path) out.push_back(instance(one));
      return {std::move(out), type::kServices};
    }
    case Need::Source::datacenters:
    case Need::Source::nodes:
    case Need::Source::node:
    case Need::Source::own_node:
      return of_nodes(need, instances_);
    case Need::Source::secret: {
      // The full path in a mount with versions has "data" after the name of the mount; templates may leave
      // it out.
      const auto slash = need.path.find('/');
      for (const auto& path : {need.path, slash == need.path.npos ? need.path
                                                                  : need.path.substr(0, slash) + "/data" +
                                                                        need.path.substr(slash)})
        if (const auto found = secrets_.find(path); found != secrets_.end()) return found->second;
      return {};
    }
    case Need::Source::secrets: {
      std::set<std::string> out;
      for (const auto& [path, _] : secrets_)
        if (path.starts_with(need.path + "/")) {
          const auto rest = path.substr(need.path.size() + 1);
          out.insert(rest.substr(0, rest.find('/') == rest.npos ? rest.npos : rest.find('/') + 1));
        }
      return out.empty() ? Value() : texts({out.begin(), out.end()});
    }
    case Need::Source::variable: {
      const auto found = variables_.find(need.path);
      return found == variables_.end() ? Value() : variable({.path = found->first}, found->second);
    }
    case Need::Source::variables: {
      Value::List out;
      for (const auto& [path, _] : variables_)
        if (path.starts_with(need.path)) out.push_back(variable_meta({.path = path}));
      return {std::move(out), type::kAnys};
    }
  }
  UNREACHABLE();
}

Result<Tried> try_template(std::string_view text, const DataFile& data, Outside outside) {
  TRY(const auto parsed, Template::parse(text, data.settings));
  outside.environment.insert(data.environment.begin(), data.environment.end());
  outside.shows_secrets = true;
  Known known;
  for (;;) {
    TRY(auto rendering, parsed.render(known, outside));
    const auto before = known.size();
    for (const auto& need : rendering.needs)
      if (!known.contains(need)) known.emplace(need, data.answer(need));
    if (known.size() == before) return Tried{std::move(rendering.text), std::move(rendering.missing)};
  }
}

}  // namespace core::tmpl
