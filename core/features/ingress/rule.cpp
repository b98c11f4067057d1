// SPDX-License-Identifier: MPL-2.0
#include "core/features/ingress/rule.h"

#include <algorithm>
#include <vector>

#include "core/base/limits/ingress.h"
#include "core/base/text/ascii.h"
#include "core/model/job/ingress.h"
#include "core/model/validation/host_name.h"
#include "core/sched/rules/regex.h"

namespace core::ingress {
namespace {

struct Matcher {
  std::string_view name, written;
  bool pair = false;  // it takes a name and a value; other lists are alternatives
};
constexpr Matcher kHttpMatchers[] = {{"Host", "Host"},
                                     {"HostHeader", "Host"},
                                     {"HostRegexp", "HostRegexp"},
                                     {"Path", "Path"},
                                     {"PathPrefix", "PathPrefix"},
                                     {"PathRegexp", "PathRegexp"},
                                     {"Method", "Method"},
                                     {"ClientIP", "ClientIP"},
                                     {"Header", "Header", true},
                                     {"Headers", "Header", true},
                                     {"HeaderRegexp", "HeaderRegexp", true},
                                     {"HeadersRegexp", "HeaderRegexp", true},
                                     {"Query", "Query", true},
                                     {"QueryRegexp", "QueryRegexp", true}};
constexpr Matcher kTcpMatchers[] = {{"HostSNI", "Host"}, {"ClientIP", "ClientIP"}, {"ALPN", "ALPN"}};

Rule joined(Rule a, Rule b, bool both) {
  a.text += (both ? " && " : " || ") + b.text;
  a.hosts.merge(b.hosts);
  a.bounded = both ? a.bounded || b.bounded : a.bounded && b.bounded;
  if (a.path.empty() && both) a.path = b.path;
  return a;
}

bool accepts(std::string_view matcher, const std::string& value, std::size_t arguments) {
  if (value.empty() || (matcher.starts_with("Header") && arguments < 2)) return false;
  if (matcher.ends_with("Regexp")) return sched::Regex(value).valid();
  if (matcher.starts_with("Path")) return value.starts_with('/');
  return matcher != "ClientIP" || model::is_address_range(value);
}

class RuleParser {
 public:
  RuleParser(std::string_view text, Protocol protocol) : rest_(text), protocol_(protocol) {}

  Result<Rule> whole() {
    TRY(auto out, any_of(0));
    if (!ascii::trim(rest_).empty()) return expected("&& or ||");
    if (fault_.empty()) return out;
    if (!out.bounded) return invalid(fault_);
    out.fault = fault_;
    out.text.clear();
    for (const auto& host : out.hosts)
      out.text += (out.text.empty() ? "" : " || ") + host_matcher(host, protocol_);
    return out;
  }

 private:
  Error expected(const std::string& what) const {
    constexpr std::size_t kShown = 20;
    return invalid("expected " + what +
                   (rest_.empty() ? " at the end" : " at " + quoted(rest_.substr(0, kShown))));
  }

  bool take(std::string_view token) {
    rest_ = ascii::trim(rest_);
    if (!rest_.starts_with(token)) return false;
    rest_.remove_prefix(token.size());
    return true;
  }

  Result<Rule> any_of(std::size_t depth) {
    TRY(auto out, all_of(depth));
    while (take("||")) {
      TRY(auto other, all_of(depth));
      out = joined(std::move(out), std::move(other), false);
    }
    return out;
  }

  Result<Rule> all_of(std::size_t depth) {
    TRY(auto out, term(depth));
    while (take("&&")) {
      TRY(auto other, term(depth));
      out = joined(std::move(out), std::move(other), true);
    }
    return out;
  }

  Result<Rule> term(std::size_t depth) {
    if (depth > limits::kIngressRuleDepthMax) return invalid("it is nested too deeply");
    if (take("!")) {
      TRY(const auto inner, term(depth + 1));
      return Rule{.text = "!(" + inner.text + ")", .hosts = {}};
    }
    if (!take("(")) return call();
    TRY(auto inner, any_of(depth + 1));
    if (!take(")")) return expected("\")\"");
    inner.text = "(" + inner.text + ")";
    return inner;
  }

  const Matcher* matcher_named(std::string_view name) const {
    const auto find = [&](const auto& all) -> const Matcher* {
      for (const auto& one : all)
        if (ascii::same_word(one.name, name)) return &one;
      return nullptr;
    };
    return protocol_ == Protocol::http ? find(kHttpMatchers) : find(kTcpMatchers);
  }

  Result<std::string> argument() {
    const char quote = take("`") ? '`' : take("\"") ? '"' : '\0';
    const auto end = quote == '\0' ? rest_.npos : rest_.find(quote);
    if (end == rest_.npos) return expected("a text in backticks");
    std::string out(rest_.substr(0, end));
    if (quote == '"' && out.find_first_of("`\\") != out.npos) return expected("a text in backticks");
    rest_.remove_prefix(end + 1);
    return out;
  }

  Result<Rule> single(const Matcher& matcher, const std::string& value) const {
    if (matcher.written != "Host") {
      const bool path = matcher.written == "Path" || matcher.written == "PathPrefix";
      return Rule{.text = std::string(matcher.written) + "(`" + value + "`)",
                  .hosts = {},
                  .path = path && value != "/" ? value : ""};
    }
    auto host = ascii::lower(value);
    if (host.ends_with('.')) host.pop_back();
    if (host == "*" && protocol_ == Protocol::tcp)
      return invalid("HostSNI(`*`) needs a port of its own: use an ingress block with tcp_port");
    if (!model::is_ingress_host(host))
      return invalid(quoted(value) + " is not a host name" + model::host_name_hint(host));
    return Rule{.text = host_matcher(host, protocol_), .hosts = {host}, .bounded = true};
  }

  Result<Rule> call() {
    const auto name = ascii::trim(rest_.substr(0, rest_.find('(')));
    const auto* matcher = matcher_named(name);
    if (matcher == nullptr) return expected("a matcher such as Host");
    rest_.remove_prefix(name.size());
    if (!take("(")) return expected("\"(\"");
    std::vector<std::string> values;
    do {
      TRY(auto value, argument());
      values.push_back(std::move(value));
    } while (take(","));
    if (!take(")")) return expected("\")\"");
    for (const auto& value : values)
      if ((!matcher->pair || &value == &values.back()) && !accepts(matcher->written, value, values.size()))
        fault_ = std::string(name) + " does not take " + quoted(value);
    if (matcher->pair && values.size() > 2) return invalid(std::string(name) + " takes a name and a value");
    if (matcher->pair && values.size() == 2) return single(*matcher, values[0] + "`, `" + values[1]);
    TRY(auto out, single(*matcher, values[0]));
    for (std::size_t i = 1; i < values.size(); ++i) {
      TRY(auto other, single(*matcher, values[i]));
      out = joined(std::move(out), std::move(other), false);
    }
    if (values.size() > 1) out.text = "(" + out.text + ")";
    return out;
  }

  std::string_view rest_;
  Protocol protocol_;
  std::string fault_;
};

}  // namespace

Result<Rule> parse_rule(std::string_view text, Protocol protocol) {
  return RuleParser(text, protocol).whole();
}

std::string host_matcher(const std::string& host, Protocol protocol) {
  const std::string name = protocol == Protocol::http ? "Host" : "HostSNI";
  if (!host.starts_with("*.")) return name + "(`" + host + "`)";
  // As for a plain host, a dot at the end does not matter.
  std::string pattern = "(?i)^[^.]+";
  for (const char c : host.substr(1)) pattern += c == '.' ? std::string("\\.") : std::string(1, c);
  return name + "Regexp(`" + pattern + "\\.?$`)";
}

}  // namespace core::ingress
