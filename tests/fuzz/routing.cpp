// SPDX-License-Identifier: MPL-2.0
// What decides where a connection goes: DNS messages, and the rules and tags of Traefik.
#include <arpa/nameser.h>

#include <algorithm>

#include "core/base/assert.h"
#include "core/base/text/ascii.h"
#include "core/dns/zone.h"
#include "core/features/ingress/release/counter.h"
#include "core/features/ingress/release_policy.h"
#include "core/features/ingress/tags.h"
#include "core/features/ingress/traffic/reading.h"
#include "core/model/job/ingress.h"
#include "tests/fuzz/target.h"

namespace fuzz {
namespace {

namespace dns = core::dns;
namespace ingress = core::ingress;

// The C library can read each reply. The message's ID is also the number of instances.
void dns_message(core::ByteView in) {
  const auto question = dns::read_question(in);
  if (!question.ok()) return;
  std::vector<core::model::CheckedRegistration> all(question->id % 64U);
  std::vector<const core::model::CheckedRegistration*> instances;
  for (auto& one : all) {
    const std::array<std::string, 3> beginnings{"10.0.0.", "fd00::", "db.example.host"};
    one.address = beginnings.at(instances.size() % 3) + std::to_string(instances.size());
    instances.push_back(&one);
  }
  const dns::Zone zone("nomad");
  const auto meaning = zone.meaning(question->name);
  const auto* service = std::get_if<dns::Service>(&meaning);
  const auto reply = question->fault != dns::Code::ok ? dns::Reply{question->fault}
                     : service != nullptr             ? zone.answer(*question, *service, instances)
                                                      : zone.answer(*question, meaning);
  const auto out = dns::write_reply(*question, reply, question->room);
  ASSERT(out.size() <= question->room && out.substr(0, 2) == in.substr(0, 2));
  ASSERT(!dns::read_question(out).ok());  // or two agents could answer each other for ever
  ns_msg parsed{};
  ASSERT(::ns_initparse(reinterpret_cast<const unsigned char*>(out.data()), static_cast<int>(out.size()),
                        &parsed) == 0);
  for (const auto section : {ns_s_qd, ns_s_an, ns_s_ns, ns_s_ar})
    for (int i = 0; i < ns_msg_count(parsed, section); ++i) {
      ns_rr record{};
      ASSERT(::ns_parserr(&parsed, section, i, &record) == 0);
    }
}

std::vector<core::Bytes> dns_examples() {
  using namespace std::string_literals;
  std::vector<core::Bytes> out;
  for (const auto name : {"nomad", "web.service.shop.ns.dc1.dc.nomad", "_web._tcp.service.nomad",
                          "0a000001.addr.nomad", "example.com"})
    for (const auto type : {dns::Type::a, dns::Type::srv, dns::Type::soa, dns::Type::any}) {
      auto& message = out.emplace_back("\0\40\1\0\0\1\0\0\0\0\0\1"s);
      for (const auto label : core::ascii::fields(name, "."))
        (message += static_cast<char>(label.size())) += label;
      message +=
          "\0\0"s + static_cast<char>(type) + "\0\1"s + "\0\0\51\4\0\0\0\0\0\0\0"s;  // and an OPT record
    }
  return out;
}

// The text that Traefik gets asks for the hosts that were checked. A wildcard becomes a pattern, and the
// added brackets may exceed the limit of depth.
void check_rule(const ingress::Rule& rule, ingress::Protocol protocol) {
  ASSERT(
      std::ranges::all_of(rule.hosts, [](const auto& host) { return core::model::is_ingress_host(host); }));
  ASSERT(!rule.bounded || !rule.hosts.empty());
  if (rule.text.find("Regexp(`(?i)^[^.]+") != std::string::npos) return;
  const auto again = ingress::parse_rule(rule.text, protocol);
  ASSERT(again.ok() ? again->hosts == rule.hosts && again->bounded == rule.bounded && again->fault.empty()
                    : again.error().detail == "it is nested too deeply");
}

void traefik_texts(core::ByteView in) {
  for (const auto protocol : {ingress::Protocol::http, ingress::Protocol::tcp})
    if (const auto rule = ingress::parse_rule(in, protocol); rule.ok()) check_rule(*rule, protocol);
  std::vector<std::string> tags{"traefik.enable=true"};
  for (const auto line : core::ascii::fields(in, "\n")) tags.emplace_back(line);
  const auto tagged = ingress::read_tags("web", tags);
  for (const auto& [name, router] : tagged.http.routers) check_rule(router.rule, ingress::Protocol::http);
  for (const auto& [name, router] : tagged.tcp.routers) check_rule(router.rule, ingress::Protocol::tcp);
  (void)ingress::read_logged_request(in);
  (void)ingress::read_ended_requests(in);
  ingress::ReleasePolicy policy;
  (void)ingress::read_release_tag(std::string(ingress::kReleaseTags) + std::string(in), policy);
}

}  // namespace

std::vector<Target> routing_targets() {
  return {{"dns", dns_message, dns_examples},
          {"traefik", traefik_texts, [] { return literals_of("core/features/ingress"); }}};
}

}  // namespace fuzz
