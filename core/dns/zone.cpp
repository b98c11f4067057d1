// SPDX-License-Identifier: MPL-2.0
#include "core/dns/zone.h"

#include <arpa/inet.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <set>
#include <utility>

namespace core::dns {
namespace {

using model::CheckedRegistration;

char lower_letter(char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c; }

std::string in_lower_case(std::string_view text) {
  std::string out(text);
  std::transform(out.begin(), out.end(), out.begin(), lower_letter);
  return out;
}

// Removes `end` from the end of the name, and the dot before it.
bool strip(std::string_view& name, std::string_view end) {
  if (in_lower_case(name.substr(name.size() - std::min(end.size(), name.size()))) != end) return false;
  if (name.size() > end.size() && name[name.size() - end.size() - 1] != '.') return false;
  name.remove_suffix(std::min(name.size(), end.size() + 1));
  return true;
}

// Removes the last label and returns it.
std::string_view take_label(std::string_view& name) {
  const auto dot = name.rfind('.');
  const auto label = dot == name.npos ? name : name.substr(dot + 1);
  name = dot == name.npos ? std::string_view() : name.substr(0, dot);
  return label;
}

// "0a000001" and, for IPv6, 32 digits.
Meaning address_of(std::string_view digits) {
  std::array<unsigned char, 16> bytes{};
  if (digits.size() != 8 && digits.size() != 32) return Missing{};
  for (std::size_t i = 0; i < digits.size(); ++i) {
    const auto c = lower_letter(digits[i]);
    const int value = c >= '0' && c <= '9' ? c - '0' : c >= 'a' && c <= 'f' ? c - 'a' + 10 : -1;
    if (value < 0) return Missing{};
    bytes.at(i / 2) = static_cast<unsigned char>(bytes.at(i / 2) << 4 | value);
  }
  std::array<char, INET6_ADDRSTRLEN> text{};
  ::inet_ntop(digits.size() == 8 ? AF_INET : AF_INET6, bytes.data(), text.data(), text.size());
  return Address{text.data()};
}

// The digits of an IP address; empty if `text` is none.
std::string digits_of(const std::string& text) {
  std::array<unsigned char, 16> bytes{};
  std::size_t size = 0;
  if (::inet_pton(AF_INET, text.c_str(), bytes.data()) == 1)
    size = 4;
  else if (::inet_pton(AF_INET6, text.c_str(), bytes.data()) == 1)
    size = 16;
  std::string out;
  for (std::size_t i = 0; i < size; ++i)
    for (const int digit : {bytes.at(i) >> 4, bytes.at(i) & 0xf}) out += "0123456789abcdef"[digit];
  return out;
}

// Whether a message can carry the name: one that it cannot would end the list of instances.
bool is_host_name(std::string_view text) {
  constexpr std::size_t kNameMax = 253, kLabelMax = 63;
  const auto fits = [](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '-' || c == '_';
  };
  if (text.empty() || text.size() > kNameMax) return false;
  while (!text.empty()) {
    const auto label = text.substr(0, text.find('.'));
    if (label.empty() || label.size() > kLabelMax || !std::all_of(label.begin(), label.end(), fits))
      return false;
    text.remove_prefix(std::min(label.size() + 1, text.size()));
  }
  return true;
}

Type type_of(const std::string& ip) { return ip.find(':') == ip.npos ? Type::a : Type::aaaa; }

bool wants(Type asked, Type type) { return asked == type || asked == Type::any; }

bool is_chosen(const Service& service, const CheckedRegistration& one) {
  if (!service.datacenter.empty() && in_lower_case(one.datacenter) != service.datacenter) return false;
  return service.tag.empty() || std::any_of(one.tags.begin(), one.tags.end(), [&](const std::string& tag) {
           return in_lower_case(tag) == service.tag;
         });
}

// The records of one type, for addresses that may be IP addresses or names.
class Answers {
 public:
  Answers(const Question& question, const std::string& domain, std::size_t instances)
      : question_(question), domain_(domain) {
    reply_.answers.reserve(instances);
  }

  // `one` must outlive the object.
  void add(const CheckedRegistration& one) {
    const auto digits = digits_of(one.address);
    if (digits.empty() && !is_host_name(one.address)) return;
    if (wants(question_.type, Type::srv)) add_port(one, digits);
    if (!digits.empty() && wants(question_.type, type_of(one.address)) && seen_.insert(one.address).second)
      reply_.answers.push_back({question_.name, type_of(one.address), one.address});
    // A name with an alias has no other records, so the alias is only used where there is nothing else.
    if (digits.empty() && question_.type != Type::srv) alias_ = one.address;
  }
  Reply take() {
    if (reply_.answers.empty() && !alias_.empty())
      reply_.answers.push_back({question_.name, Type::cname, alias_});
    return std::move(reply_);
  }

 private:
  void add_port(const CheckedRegistration& one, const std::string& digits) {
    const auto target = digits.empty() ? one.address : digits + ".addr." + domain_;
    reply_.answers.push_back({question_.name, Type::srv, target, static_cast<std::uint16_t>(one.port)});
    if (!digits.empty() && targets_.insert(target).second)
      reply_.additional.push_back({target, type_of(one.address), one.address});
  }

  const Question& question_;
  const std::string& domain_;
  Reply reply_;
  std::set<std::string_view> seen_;
  std::set<std::string> targets_;
  std::string alias_;
};

}  // namespace

Zone::Zone(std::string_view domain) : domain_(in_lower_case(domain)) {}

Meaning Zone::meaning(std::string_view name) const {
  if (!strip(name, domain_)) return Outside{};
  if (name.empty()) return Top{};
  Service out;
  if (strip(name, "dc")) out.datacenter = in_lower_case(take_label(name));
  if (strip(name, "ns")) out.ns = in_lower_case(take_label(name));
  if (name.empty()) return Parent{};
  const auto kind = in_lower_case(take_label(name));
  const auto rest = in_lower_case(name);
  if (kind == "addr" && name.empty()) return Parent{};
  if (kind == "service" && (name.empty() || (rest.starts_with('_') && rest.find('.') == rest.npos)))
    return Parent{};
  if (kind == "addr" && !name.empty()) return address_of(name);
  if (kind != "service" || name.empty()) return Missing{};
  out.written = take_label(name);
  if (!name.empty()) out.tag = in_lower_case(take_label(name));
  if (!name.empty()) return Missing{};
  if (out.written.starts_with('_') && out.tag.starts_with('_')) {  // the service comes first in RFC 2782
    auto service = out.tag.substr(1);
    out.tag = in_lower_case(out.written.substr(1));
    if (out.tag == "tcp" || out.tag == "udp") out.tag.clear();
    out.written = std::move(service);
  }
  out.name = in_lower_case(out.written);
  return out;
}

Reply Zone::finished(Reply reply, bool exists) const {
  if (!reply.answers.empty()) return reply;
  if (!exists) reply.code = Code::no_such_name;
  reply.authority.push_back({domain_, Type::soa, "ns." + domain_});
  return reply;
}

Reply Zone::answer(const Question& question, const Meaning& meaning) const {
  Reply out;
  if (std::holds_alternative<Outside>(meaning)) {
    out.code = Code::refused;
    return out;
  }
  if (const auto* address = std::get_if<Address>(&meaning)) {
    const auto type = type_of(address->ip);
    if (wants(question.type, type)) out.answers.push_back({question.name, type, address->ip});
  } else if (std::holds_alternative<Top>(meaning)) {
    if (wants(question.type, Type::soa)) out.answers.push_back({question.name, Type::soa, "ns." + domain_});
    if (wants(question.type, Type::ns)) out.answers.push_back({question.name, Type::ns, "ns." + domain_});
  }
  return finished(std::move(out), !std::holds_alternative<Missing>(meaning));
}

Reply Zone::answer(const Question& question, const Service& service,
                   const std::vector<const CheckedRegistration*>& instances) const {
  Answers answers(question, domain_, instances.size());
  bool exists = false;
  const bool any_passes = std::ranges::any_of(
      instances, [&](const auto* one) { return !one->failing && is_chosen(service, *one); });
  for (const auto* one : instances) {
    if (!is_chosen(service, *one) || (one->failing && any_passes)) continue;
    exists = true;
    answers.add(*one);
  }
  return finished(answers.take(), exists);
}

}  // namespace core::dns
