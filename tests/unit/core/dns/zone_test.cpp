// SPDX-License-Identifier: MPL-2.0
#include "core/dns/zone.h"

#include <catch2/catch.hpp>

#include "tests/support/dns_text.h"

using core::dns::Code;
using core::dns::Service;
using core::dns::Zone;
using core::model::CheckedRegistration;

namespace {

CheckedRegistration instance(const std::string& address, std::int64_t port,
                             std::vector<std::string> tags = {}, const std::string& datacenter = "dc1") {
  CheckedRegistration out;
  out.service_name = "web";
  out.address = address;
  out.port = port;
  out.tags = std::move(tags);
  out.datacenter = datacenter;
  return out;
}

// What a client reads that asks this.
test::DnsText asked(const std::string& name, int type, const std::vector<CheckedRegistration>& instances = {},
                    int room = 0) {
  const auto question = core::dns::read_question(test::dns_question(name, type, room));
  REQUIRE(question.ok());
  const Zone zone("nomad");
  const auto meaning = zone.meaning(question->name);
  const auto* service = std::get_if<Service>(&meaning);
  std::vector<const CheckedRegistration*> in_order;
  for (const auto& one : instances) in_order.push_back(&one);
  const auto reply =
      service != nullptr ? zone.answer(*question, *service, in_order) : zone.answer(*question, meaning);
  const auto message = core::dns::write_reply(*question, reply, question->room);
  CHECK(message.size() <= question->room);
  return test::dns_text(message);
}

Service wanted(const std::string& name) {
  const auto meaning = Zone("nomad").meaning(name);
  CAPTURE(name);
  REQUIRE(std::holds_alternative<Service>(meaning));
  return std::get<Service>(meaning);
}

}  // namespace

TEST_CASE("a service is found by its name, tag, namespace and datacenter", "[dns]") {
  CHECK(wanted("web.service.nomad").name == "web");
  CHECK(wanted("web.service.nomad").ns == "default");
  CHECK(wanted("WEB.Service.NOMAD").name == "web");
  CHECK(wanted("WEB.Service.NOMAD").written == "WEB");
  CHECK(wanted("blue.web.service.nomad").tag == "blue");
  CHECK(wanted("_web._blue.service.nomad").tag == "blue");
  CHECK(wanted("_web._blue.service.nomad").name == "web");
  CHECK(wanted("_web._tcp.service.nomad").tag.empty());
  const auto full = wanted("blue.web.service.shop.ns.dc2.dc.nomad");
  CHECK(full.name == "web");
  CHECK(full.tag == "blue");
  CHECK(full.ns == "shop");
  CHECK(full.datacenter == "dc2");
}

TEST_CASE("names of others are refused, and names that cannot be do not exist", "[dns]") {
  CHECK(asked("example.com", ns_t_a).code == static_cast<int>(Code::refused));
  CHECK(asked("xnomad", ns_t_a).code == static_cast<int>(Code::refused));
  for (const char* name : {"web.nomad", "a.b.web.service.nomad", "zz.addr.nomad"}) {
    CAPTURE(name);
    const auto answer = asked(name, ns_t_a);
    CHECK(answer.code == static_cast<int>(Code::no_such_name));
    CHECK(answer.authority == "nomad SOA ns.nomad\n");
  }
}

// A resolver that asks label by label (RFC 9156) takes NXDOMAIN for a parent to deny all names below it.
TEST_CASE("a name that only has names below it exists, without records", "[dns]") {
  for (const char* name : {"service.nomad", "addr.nomad"}) {
    CAPTURE(name);
    const auto answer = asked(name, ns_t_a);
    CHECK(answer.code == 0);
    CHECK(answer.answers.empty());
    CHECK(answer.authority == "nomad SOA ns.nomad\n");
  }
}

TEST_CASE("addresses of instances are each told once", "[dns]") {
  const std::vector<CheckedRegistration> web{instance("10.0.0.1", 80, {"blue"}), instance("10.0.0.1", 81),
                                             instance("10.0.0.2", 80, {"Green"}), instance("fd00::1", 80)};
  CHECK(asked("web.service.nomad", ns_t_a, web).answers ==
        "web.service.nomad A 10.0.0.1\nweb.service.nomad A 10.0.0.2\n");
  CHECK(asked("web.service.nomad", ns_t_aaaa, web).answers == "web.service.nomad AAAA fd00::1\n");
  CHECK(asked("green.web.service.nomad", ns_t_a, web).answers == "green.web.service.nomad A 10.0.0.2\n");
  const auto other = asked("red.web.service.nomad", ns_t_a, web);
  CHECK(other.code == static_cast<int>(Code::no_such_name));
  CHECK(asked("web.service.dc2.dc.nomad", ns_t_a, web).code == static_cast<int>(Code::no_such_name));
  const auto no_text = asked("web.service.nomad", ns_t_txt, web);
  CHECK(no_text.code == 0);
  CHECK(no_text.answers.empty());
  CHECK_FALSE(no_text.authority.empty());
}

TEST_CASE("ports are told with names that have the address", "[dns]") {
  const auto answer =
      asked("web.service.nomad", ns_t_srv, {instance("10.0.0.1", 8080), instance("fd00::1", 80)});
  CHECK(answer.answers ==
        "web.service.nomad SRV 8080 0a000001.addr.nomad\n"
        "web.service.nomad SRV 80 fd000000000000000000000000000001.addr.nomad\n");
  CHECK(answer.additional ==
        "0a000001.addr.nomad A 10.0.0.1\nfd000000000000000000000000000001.addr.nomad AAAA "
        "fd00::1\n");
  CHECK(asked("0a000001.addr.nomad", ns_t_a).answers == "0a000001.addr.nomad A 10.0.0.1\n");
  CHECK(asked("0a000001.addr.nomad", ns_t_aaaa).code == 0);
}

TEST_CASE("an instance whose address is a name is an alias", "[dns]") {
  const std::vector<CheckedRegistration> outside{instance("db.example.com", 5432)};
  CHECK(asked("web.service.nomad", ns_t_a, outside).answers == "web.service.nomad NAME db.example.com\n");
  CHECK(asked("web.service.nomad", ns_t_srv, outside).answers ==
        "web.service.nomad SRV 5432 db.example.com\n");
  CHECK(asked("web.service.nomad", ns_t_a, {instance("not a name", 1)}).answers.empty());
}

TEST_CASE("an instance with an unusable address hides no others", "[dns]") {
  for (const auto& bad : {std::string(".example.com"), std::string("a..b"), std::string(64, 'a') + ".com"}) {
    CAPTURE(bad);
    const auto answer =
        asked("web.service.nomad", ns_t_srv, {instance(bad, 1), instance("db.example.com.", 2)});
    CHECK(answer.answers == "web.service.nomad SRV 2 db.example.com\n");
    CHECK_FALSE(answer.truncated);
  }
}

TEST_CASE("an answer that a datagram cannot hold says so", "[dns]") {
  std::vector<CheckedRegistration> many;
  for (int i = 0; i < 200; ++i) many.push_back(instance("10.0.0." + std::to_string(i), 80));
  const auto small = asked("web.service.nomad", ns_t_a, many);
  CHECK(small.truncated);
  CHECK(std::count(small.answers.begin(), small.answers.end(), '\n') == 29);
  const auto large = asked("web.service.nomad", ns_t_a, many, 4096);
  CHECK_FALSE(large.truncated);
  CHECK(std::count(large.answers.begin(), large.answers.end(), '\n') == 200);
}

TEST_CASE("what is no question about one name gets no records", "[dns]") {
  const auto question = test::dns_question("web.service.nomad", ns_t_a);
  for (std::size_t size = 0; size < question.size(); ++size) {
    CAPTURE(size);
    CHECK_FALSE(core::dns::read_question(core::ByteView(question).substr(0, size)).ok());
  }
  auto reply = question;
  reply[2] = static_cast<char>(reply[2] | 0x80);
  CHECK_FALSE(core::dns::read_question(reply).ok());
  auto notify = question;
  notify[2] = 4 << 3;
  const auto read = core::dns::read_question(notify);
  REQUIRE(read.ok());
  CHECK(read->fault == Code::not_implemented);
  const auto text = test::dns_text(core::dns::write_reply(*read, {.code = read->fault}, read->room));
  CHECK(text.code == static_cast<int>(Code::not_implemented));
}

TEST_CASE("instances that fail their checks are left out while another passes", "[dns]") {
  std::vector web{instance("10.0.0.1", 80), instance("10.0.0.2", 80)};
  web[0].failing = true;
  CHECK(asked("web.service.nomad", ns_t_a, web).answers == "web.service.nomad A 10.0.0.2\n");
  web[1].failing = true;
  CHECK(asked("web.service.nomad", ns_t_a, web).answers ==
        "web.service.nomad A 10.0.0.1\nweb.service.nomad A 10.0.0.2\n");
}
