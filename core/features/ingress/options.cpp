// SPDX-License-Identifier: MPL-2.0
#include "core/features/ingress/options.h"

#include <algorithm>
#include <span>

#include "core/base/text/ascii.h"
#include "core/base/text/integer.h"
#include "core/base/time.h"

namespace core::ingress {
namespace {

using Type = OptionType;

struct OptionGroup {
  std::string_view sections;  // each has all the keys
  Type type;
  std::string_view keys;  // empty: the section itself
};

constexpr OptionGroup kHttpMiddlewareOptions[] = {
    {"addprefix", Type::text, "prefix"},
    {"basicauth digestauth", Type::list, "users"},
    {"basicauth digestauth", Type::text, "realm headerfield"},
    {"basicauth digestauth", Type::boolean, "removeheader"},
    {"buffering", Type::number,
     "maxrequestbodybytes memrequestbodybytes maxresponsebodybytes memresponsebodybytes"},
    {"buffering", Type::text, "retryexpression"},
    {"chain", Type::middlewares, "middlewares"},
    {"circuitbreaker", Type::text, "expression"},
    {"circuitbreaker", Type::duration, "checkperiod fallbackduration recoveryduration"},
    {"circuitbreaker", Type::number, "responsecode"},
    {"compress contenttype", Type::present, ""},
    {"compress", Type::list, "excludedcontenttypes includedcontenttypes encodings"},
    {"compress", Type::number, "minresponsebodybytes"},
    {"compress", Type::text, "defaultencoding"},
    {"errors", Type::list, "status"},
    {"errors", Type::service, "service"},
    {"errors", Type::path, "query"},
    {"forwardauth", Type::address, "address"},
    {"forwardauth", Type::boolean, "trustforwardheader preservelocationheader"},
    {"forwardauth", Type::list, "authresponseheaders authrequestheaders addauthcookiestoresponse"},
    {"forwardauth", Type::text, "authresponseheadersregex headerfield"},
    {"forwardauth", Type::number, "maxresponsebodysize"},
    {"grpcweb", Type::list, "alloworigins"},
    {"headers", Type::headers, "customrequestheaders customresponseheaders sslproxyheaders"},
    {"headers", Type::list,
     "accesscontrolallowheaders accesscontrolallowmethods accesscontrolalloworiginlist "
     "accesscontrolalloworiginlistregex accesscontrolexposeheaders allowedhosts hostsproxyheaders"},
    {"headers", Type::boolean,
     "accesscontrolallowcredentials addvaryheader stsincludesubdomains stspreload forcestsheader framedeny "
     "contenttypenosniff browserxssfilter isdevelopment sslredirect ssltemporaryredirect sslforcehost"},
    {"headers", Type::number, "accesscontrolmaxage stsseconds"},
    {"headers", Type::text,
     "customframeoptionsvalue custombrowserxssvalue contentsecuritypolicy contentsecuritypolicyreportonly "
     "publickey referrerpolicy permissionspolicy featurepolicy sslhost"},
    {"ipallowlist ipwhitelist", Type::list, "sourcerange ipstrategy.excludedips"},
    {"ipallowlist ipwhitelist", Type::number, "ipstrategy.depth"},
    {"ipallowlist", Type::number, "rejectstatuscode"},
    {"inflightreq", Type::number, "amount"},
    {"ratelimit", Type::number, "average burst"},
    {"ratelimit", Type::duration, "period"},
    {"inflightreq ratelimit", Type::number, "sourcecriterion.ipstrategy.depth"},
    {"inflightreq ratelimit", Type::list, "sourcecriterion.ipstrategy.excludedips"},
    {"inflightreq ratelimit", Type::text, "sourcecriterion.requestheadername"},
    {"inflightreq ratelimit", Type::boolean, "sourcecriterion.requesthost"},
    {"redirectregex replacepathregex", Type::text, "regex replacement"},
    {"redirectregex redirectscheme", Type::boolean, "permanent"},
    {"redirectscheme", Type::text, "scheme port"},
    {"replacepath", Type::text, "path"},
    {"retry", Type::number, "attempts"},
    {"retry", Type::duration, "initialinterval"},
    {"stripprefix", Type::list, "prefixes"},
    {"stripprefix", Type::boolean, "forceslash"},
    {"stripprefixregex", Type::list, "regex"}};

constexpr OptionGroup kTcpMiddlewareOptions[] = {{"ipallowlist ipwhitelist", Type::list, "sourcerange"},
                                                 {"inflightconn", Type::number, "amount"}};

constexpr OptionGroup kServiceOptions[] = {
    {"loadbalancer", Type::boolean, "passhostheader healthcheck.followredirects"},
    {"loadbalancer", Type::present, "sticky sticky.cookie"},
    {"loadbalancer", Type::text, "strategy healthcheck.hostname healthcheck.method healthcheck.scheme"},
    {"loadbalancer.sticky.cookie", Type::text, "name samesite path domain"},
    {"loadbalancer.sticky.cookie", Type::boolean, "secure httponly"},
    {"loadbalancer", Type::number, "sticky.cookie.maxage healthcheck.status"},
    {"loadbalancer", Type::duration,
     "healthcheck.interval healthcheck.timeout responseforwarding.flushinterval"},
    {"loadbalancer", Type::path, "healthcheck.path"},
    {"loadbalancer", Type::headers, "healthcheck.headers"}};

using OptionTypes = std::map<std::string, Type, std::less<>>;

OptionTypes types_of(std::span<const OptionGroup> groups) {
  OptionTypes out;
  for (const auto& group : groups)
    for (const auto section : ascii::fields(group.sections))
      for (const auto key : ascii::split(group.keys, ' '))
        out.emplace(std::string(section) + (key.empty() ? "" : ".") + std::string(key), group.type);
  return out;
}

bool is_plain_name(std::string_view name) {
  constexpr std::size_t kBytes = 128;
  return !name.empty() && name.size() <= kBytes &&
         ascii::lower(name).find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-_") == std::string::npos;
}

Result<std::vector<std::string>> values_of(Type type, std::string_view value) {
  using Values = std::vector<std::string>;
  switch (type) {
    case Type::text:
    case Type::headers:
    case Type::address:
      break;
    case Type::boolean:
    case Type::present: {
      TRY(const bool on, boolean_of(value));
      return Values{on ? "true" : "false"};
    }
    case Type::number:
      if (const auto number = parse_integer<std::int64_t>(value)) return Values{std::to_string(*number)};
      return invalid("the value is not a whole number");
    case Type::duration: {
      TRY(const auto time, parse_duration(std::string(value) + (parse_integer<int>(value) ? "s" : "")));
      if (time < Duration::zero()) return invalid("the value is negative");
      return Values{std::to_string(time.count()) + "ns"};
    }
    case Type::list: {
      Values out;
      for (const auto one : ascii::split(value, ','))
        if (!ascii::trim(one).empty()) out.emplace_back(ascii::trim(one));
      if (out.empty()) return invalid("the list is empty");
      return out;
    }
    case Type::path:
      if (!value.starts_with('/') || value.starts_with("//")) return invalid("the value is not a path");
      break;
    case Type::middlewares:
      return middleware_names(value);
    case Type::service: {
      TRY(auto name, object_name(value));
      return Values{std::move(name)};
    }
  }
  return Values{std::string(value)};
}

Status add_option(const OptionTypes& types, std::string_view key, std::string_view value, Options& out) {
  auto name = ascii::lower(key);
  auto type = types.find(name);
  if (type != types.end() && type->second == Type::headers)
    return invalid("the name of a header must follow");
  if (const auto dot = name.rfind('.'); type == types.end() && dot != name.npos) {
    const auto section = types.find(name.substr(0, dot));
    if (section != types.end() && section->second == Type::headers && is_plain_name(key.substr(dot + 1)))
      type = section;
  }
  if (type == types.end()) return invalid("the ingress does not support this option");
  TRY(auto values, values_of(type->second, value));
  if (type->second != Type::present || values[0] == "true") out[name] = {type->second, std::move(values)};
  return Unit{};
}

}  // namespace

Result<bool> boolean_of(std::string_view value) {
  const auto word = ascii::lower(value);
  if (word == "true" || word == "1") return true;
  if (word == "false" || word == "0") return false;
  return invalid("the value is neither true nor false");
}

Result<std::string> object_name(std::string_view text) {
  auto name = ascii::lower(ascii::trim(text));
  for (const std::string_view provider : {"@nomad", "@docker", "@swarm", "@consulcatalog"})
    if (name.ends_with(provider)) name.resize(name.size() - provider.size());
  if (name.find('@') != name.npos) return invalid(quoted(name) + " is not defined by tags");
  if (!is_plain_name(name))
    return invalid(quoted(name) + " is not a name of letters, digits, \"-\" and \"_\"");
  return name;
}

Result<std::vector<std::string>> middleware_names(std::string_view list) {
  std::vector<std::string> out;
  for (const auto one : ascii::fields(list, ", ")) {
    if (one == "retry@file") continue;
    TRY(auto name, object_name(one));
    out.push_back(std::move(name));
  }
  return out;
}

Status add_middleware_option(Protocol protocol, std::string_view key, std::string_view value, Options& out) {
  static const auto kHttp = types_of(kHttpMiddlewareOptions), kTcp = types_of(kTcpMiddlewareOptions);
  return add_option(protocol == Protocol::http ? kHttp : kTcp, key, value, out);
}

Status add_service_option(std::string_view key, std::string_view value, Options& out) {
  static const auto kTypes = types_of(kServiceOptions);
  return add_option(kTypes, key, value, out);
}

}  // namespace core::ingress
