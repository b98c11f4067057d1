// SPDX-License-Identifier: MPL-2.0
// Reads the JSON of nftables, which libnftables-json(5) describes.
#include <algorithm>

#include "core/base/json.h"
#include "core/client/firewall/input_filter.h"

namespace core::client::firewall {
namespace {

// A value that may be absent, or of another kind than expected.
struct NftValue {
  std::optional<json::Value> value = {};

  bool is(json::Kind kind) const { return value && value->kind() == kind; }
  explicit operator bool() const { return value.has_value(); }
  NftValue operator[](std::string_view name) const {
    const auto found = is(json::Kind::object) ? value->find(name) : json::Value::Found{};
    return found.present ? NftValue{found.value} : NftValue{};
  }
  std::string text() const { return is(json::Kind::string) ? std::string(value->string()) : ""; }
  // A single value counts as a list of one.
  std::vector<NftValue> list() const {
    if (!is(json::Kind::array)) return std::vector<NftValue>(value ? 1 : 0, *this);
    std::vector<NftValue> out;
    for (std::size_t i = 0; i < value->size(); ++i) out.push_back({value->element(i)});
    return out;
  }
};

class NftInput {
 public:
  explicit NftInput(std::int64_t port) : port_(static_cast<double>(port)) {}

  InputFilter read(const std::vector<NftValue>& objects) && {
    std::set<std::string> skipped;
    for (const auto& object : objects) {
      // Dormant tables have a flag, and some versions of nft garble its name.
      if (const auto table = object["table"]; table["flags"] && table["name"].text() != "firewalld")
        skipped.insert(table["family"].text() + " " + table["name"].text());
      if (const auto set = object["set"]) sets_[name_in(set, "@" + set["name"].text())] = set["elem"];
      const auto chain = object["chain"];
      if (!chain) continue;
      const auto name = name_in(chain, chain["name"].text()), family = chain["family"].text();
      out_.chains.try_emplace(name);
      if (chain["hook"].text() == "input" && (family == "inet" || family == "ip") &&
          !skipped.contains(table_name(chain)))
        out_.hooked[name] = chain["policy"].text() != "drop";
    }
    for (const auto& object : objects) {
      rule_ = object["rule"];
      if (rule_ && !rule_["comment"].text().starts_with("nomad: ")) read_rule();
    }
    return std::move(out_);
  }

 private:
  using Match = InputFilter::Match;
  using Verdict = InputFilter::Verdict;

  static std::string table_name(const NftValue& object) {
    return object["family"].text() + " " + object["table"].text();
  }
  static std::string name_in(const NftValue& object, const std::string& name) {
    return name + " of the nftables table " + table_name(object);
  }
  static Match known(bool holds) { return holds ? Match::yes : Match::no; }

  void read_rule() {
    auto match = Match::yes;
    for (const auto& statement : rule_["expr"].list()) {
      if (const auto test = statement["match"]) {
        match = std::min(match, compare(test["left"], test["op"].text(), test["right"]));
      } else if (const auto map = statement["vmap"]; map["data"]["set"]) {
        for (const auto& entry : map["data"]["set"].list())
          if (const auto pair = entry.list(); pair.size() == 2)
            add(std::min(match, compare(map["key"], "==", pair[0])), pair[1]);
      } else if (!statement["counter"] && !statement["log"]) {
        add(match, statement);
        match = std::min(match, Match::maybe);  // such as a limit
      }
    }
  }

  void add(Match match, const NftValue& statement) {
    auto& rules = out_.chains[name_in(rule_, rule_["chain"].text())];
    if (statement["accept"]) rules.push_back({match, Verdict::accept});
    if (statement["drop"] || statement["reject"]) rules.push_back({match, Verdict::refuse});
    if (statement["return"]) rules.push_back({match, Verdict::leave});
    if (const auto to = statement["jump"])
      rules.push_back({match, Verdict::jump, name_in(rule_, to["target"].text())});
    if (const auto to = statement["goto"])
      rules.push_back({match, Verdict::go_to, name_in(rule_, to["target"].text())});
    // A jump to an unknown chain may accept.
    if (statement["vmap"] || statement["queue"] || statement["synproxy"] || statement["xt"] ||
        !statement.is(json::Kind::object))
      rules.push_back({match, Verdict::jump});
  }

  Match compare(const NftValue& left, const std::string& operation, const NftValue& right) const {
    const auto protocol = left["payload"]["protocol"].text();
    if (!protocol.empty() && protocol != "tcp" && protocol != "th" && protocol != "ip" &&
        protocol != "ether" && protocol != "vlan")
      return Match::no;
    if (operation != "==" && operation != "in" && operation != "!=") return Match::maybe;
    const auto match = contains(right, left["payload"]["field"].text() + left["meta"]["key"].text() +
                                           (left["ct"] ? "ct " + left["ct"]["key"].text() : ""));
    return operation == "!=" ? InputFilter::negated(match) : match;
  }

  Match contains(const NftValue& values, const std::string& field) const {
    if (values["set"]) return contains(values["set"], field);
    if (values["elem"]) return contains(values["elem"]["val"], field);
    if (values.text().starts_with('@')) {
      const auto set = sets_.find(name_in(rule_, values.text()));
      return set == sets_.end() || field != "dport" ? Match::maybe : contains(set->second, field);
    }
    if (!values.is(json::Kind::array)) return equals(values, field);
    auto out = Match::no;
    for (const auto& one : values.list()) out = std::max(out, contains(one, field));
    return out;
  }

  Match equals(const NftValue& one, const std::string& field) const {
    if (field == "dport") {
      const auto ends = (one["range"] ? one["range"] : one).list();
      if (ends.empty() || !ends.front().is(json::Kind::number) || !ends.back().is(json::Kind::number))
        return Match::maybe;
      return known(ends.front().value->number() <= port_ && port_ <= ends.back().value->number());
    }
    const auto word = one["prefix"] ? one["prefix"]["addr"].text() : one.text();
    if (word.empty()) return Match::maybe;
    if (field == "l4proto" || field == "protocol") return known(word == "tcp" || word == "ip");
    if (field == "nfproto") return known(word == "ipv4");
    if (field == "ct state") return known(word == "new");
    if (field == "iif" || field == "iifname") return InputFilter::from_device(word);
    return (field == "ct status" && word == "dnat") || word.starts_with("127.") ? Match::no : Match::maybe;
  }

  double port_;
  NftValue rule_;
  std::map<std::string, NftValue> sets_;
  InputFilter out_;
};

}  // namespace

InputFilter nft_input_filter(std::string_view listing, std::int64_t port) {
  const auto document = json::parse(listing, {.bytes = listing.size()});
  return document.ok() ? NftInput(port).read(NftValue{document->root()}["nftables"].list()) : InputFilter{};
}

}  // namespace core::client::firewall
