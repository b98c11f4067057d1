// SPDX-License-Identifier: MPL-2.0
#include "core/client/firewall/input_filter.h"

#include <algorithm>

#include "core/base/text/ascii.h"
#include "core/base/text/integer.h"
#include "core/client/firewall/cluster_part.h"

namespace core::client::firewall {
namespace {

// Follows every way that a packet can take. `stranger`: no uncertain rule accepts it.
class FilterWalk {
 public:
  FilterWalk(const InputFilter& filter, bool stranger) : filter_(filter), stranger_(stranger) {}

  std::optional<std::string> refusing_chain() {
    for (const auto& [name, accepts] : filter_.hooked)
      if (const auto ends = walk(name); !ends.accepted && !(ends.returned && accepts)) return name;
    return std::nullopt;
  }

 private:
  struct Ends {
    bool accepted = false, returned = false;
  };
  Ends walk(const std::string& name) {
    const auto chain = filter_.chains.find(name);
    const auto [known, fresh] = known_.try_emplace(name, Ends{true, true});
    if (fresh && chain != filter_.chains.end()) known->second = walk(chain->second);
    return known->second;
  }
  Ends walk(const std::vector<InputFilter::Rule>& rules) {
    using enum InputFilter::Verdict;
    Ends out;
    for (const auto& rule : rules) {
      const bool certain = rule.match == InputFilter::Match::yes;
      if (rule.match == InputFilter::Match::no || rule.verdict == none) continue;
      if (stranger_ && !certain && rule.verdict == accept) continue;
      const auto ends = rule.verdict == jump || rule.verdict == go_to
                            ? walk(rule.target)
                            : Ends{rule.verdict == accept, rule.verdict == leave};
      out.accepted |= ends.accepted;
      if (rule.verdict == jump && ends.returned) continue;
      out.returned |= ends.returned;
      if (certain) return out;
    }
    return {out.accepted, true};
  }

  const InputFilter& filter_;
  bool stranger_;
  std::map<std::string, Ends> known_;
};

// A quoted comment is one word.
std::vector<std::string> iptables_words(std::string_view line) {
  std::vector<std::string> out(1);
  bool in_quotes = false;
  for (std::size_t at = 0; at < line.size(); ++at) {
    if (line[at] == '"') in_quotes = !in_quotes;
    if (line[at] == ' ' && !in_quotes)
      out.emplace_back();
    else
      out.back() += line[at];
    if (line[at] == '\\') ++at;
  }
  return out;
}

InputFilter::Match iptables_match(std::string_view option, std::string_view value, std::int64_t port) {
  using enum InputFilter::Match;
  const auto any = [&](auto holds) {
    return std::ranges::any_of(ascii::fields(value, ","), holds) ? yes : no;
  };
  if (option == "-m") return value == "socket" || value == "rpfilter" ? maybe : yes;
  if (option == "--comment") return yes;
  if (option == "-p") return value == "tcp" || value == "6" ? yes : no;
  if (option == "-i") return InputFilter::from_device(value);
  if (option == "-s" || option == "-d") return value.starts_with("127.") ? no : maybe;
  if (option == "--ctstate" || option == "--state")
    return any([](std::string_view one) { return one == "NEW"; });
  if (option != "--dport" && option != "--dports") return maybe;
  return any([&](std::string_view range) {
    return parse_integer<int>(range.substr(0, range.find(':'))).value_or(0) <= port &&
           port <= parse_integer<int>(range.substr(range.find(':') + 1)).value_or(65535);
  });
}

std::string iptables_chain(const std::string& name) { return name + " of iptables"; }

// An unknown target, such as a queue, is a jump to an unknown chain, which may accept.
InputFilter::Rule iptables_rule(const std::vector<std::string>& parts, std::int64_t port) {
  using enum InputFilter::Verdict;
  InputFilter::Rule out;
  for (std::size_t at = 2; at + 1 < parts.size(); ++at) {
    const auto &option = parts[at], &value = parts[at + 1];
    if (!option.starts_with('-') || parts[at - 1] == "--comment") continue;
    if (option == "-j" || option == "-g") {
      out.target = iptables_chain(value);
      out.verdict = value == "ACCEPT"                                       ? accept
                    : value == "DROP" || value == "REJECT"                  ? refuse
                    : value == "RETURN"                                     ? leave
                    : value == "LOG" || value == "NFLOG" || value == "MARK" ? none
                    : option == "-j"                                        ? jump
                                                                            : go_to;
      break;
    }
    const auto match = iptables_match(option, value, port);
    out.match = std::min(out.match, parts[at - 1] == "!" ? InputFilter::negated(match) : match);
  }
  return out;
}

}  // namespace

InputFilter::Match InputFilter::from_device(std::string_view name) {
  const bool inner = name == "lo" || name.starts_with("nomad") || name.starts_with("docker") ||
                     name.starts_with(kClusterDevicePrefix);
  return inner ? Match::no : Match::maybe;
}

InputFilter iptables_input_filter(std::string_view listing, std::int64_t port) {
  InputFilter out;
  for (const auto line : ascii::fields(listing, "\n")) {
    const auto parts = iptables_words(line);
    if (parts.size() < 2) continue;
    auto& rules = out.chains[iptables_chain(parts[1])];
    if (parts[0] == "-P" && parts[1] == "INPUT")
      out.hooked[iptables_chain(parts[1])] = parts.back() != "DROP";
    if (parts[0] == "-A") rules.push_back(iptables_rule(parts, port));
  }
  return out;
}

std::map<std::int64_t, std::string> closed_ports(const FilterListings& listings,
                                                 const std::set<std::int64_t>& ports) {
  std::map<std::int64_t, std::string> out;
  for (const auto port : ports) {
    std::vector<InputFilter> filters;
    for (const auto& listing : listings.iptables) filters.push_back(iptables_input_filter(listing, port));
    filters.push_back(nft_input_filter(listings.nft, port));
    bool selective = false;
    for (const auto& filter : filters) {
      if (auto chain = FilterWalk(filter, false).refusing_chain()) out.emplace(port, std::move(*chain));
      selective |= FilterWalk(filter, true).refusing_chain().has_value();
    }
    if (selective && !out.contains(port)) return {};
  }
  return out;
}

}  // namespace core::client::firewall
