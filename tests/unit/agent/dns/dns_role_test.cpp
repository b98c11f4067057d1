// SPDX-License-Identifier: MPL-2.0
#include "agent/dns/dns_role.h"

#include <catch2/catch.hpp>

#include "agent/gateway_log.h"
#include "core/base/fields.h"
#include "net/uv/udp.h"
#include "tests/support/dns_text.h"
#include "tests/support/test_loop.h"

using agent::dns::DnsRole;
using core::Bytes;
using core::server::Query;
using core::server::QueryAnswer;

namespace {

// Answers queries about services when the test says so.
class Catalogue final : public agent::Gateway {
 public:
  void query(Query query, net::uv::Done<QueryAnswer> done) override {
    if (query.is<core::server::ListServices>()) return void(listing = std::move(done));
    queries.push_back(query);
    if (silent) return;
    if (!reachable) return done(core::Error{core::Errc::unavailable, "no servers"});
    if (query.min_index >= index.value && query.min_index != 0) return void(blocked = std::move(done));
    done(answer());
  }
  QueryAnswer answer() const {
    QueryAnswer out;
    out.index = index;
    out.json = std::make_shared<const std::string>(services.at(std::string(queries.back().id())));
    return out;
  }
  void change(const std::string& name, const std::string& json) {
    services[name] = json;
    ++index.value;
    std::exchange(blocked, {})(answer());
  }

  void command(core::server::Command, net::uv::Done<core::server::Answer>) override {}
  void leader(bool, net::uv::Done<std::string>) override {}
  void peers(net::uv::Done<std::vector<std::string>>) override {}
  void save_state(bool, net::uv::Done<agent::SavedState>) override {}
  void restore_state(agent::ByteSource, agent::RestoreOptions, net::uv::Done<agent::Restoration>) override {}
  void read_log(core::Index, net::uv::Done<agent::LogPage>) override {}
  void remove_server(core::server::ServerName, net::uv::Done<core::Unit>) override {}
  void hand_over(core::server::ServerName, net::uv::Done<core::server::HandedOver>) override {}

  bool reachable = true, silent = false;
  net::uv::Done<QueryAnswer> listing;  // the query for the versions of all services
  core::Index index{10};
  std::map<std::string, std::string> services{
      {"none", "[]"}, {"web", "[]"}, {"Upper", "[]"}, {"upper", "[]"}};
  std::vector<Query> queries;
  net::uv::Done<QueryAnswer> blocked;
};

std::string at(const std::string& ip) {
  return R"([{"ServiceName":"web","Address":")" + ip + R"(","Port":80}])";
}

// Of a service with one instance.
std::string version(const std::string& name, int modify_index = 0) {
  return R"({"Namespace":"default","ServiceName":")" + name + R"(","Instances":1,"ModifyIndex":)" +
         std::to_string(modify_index) + "}";
}

class Resolver {
 public:
  Resolver() {
    const agent::config::Dns config{.enabled = true, .address = "127.0.0.1", .domain = "nomad", .port = 0};
    // It answers over UDP and TCP on one port: another process may have the second of a port that is free as
    // the first.
    auto started = DnsRole::start(loop_.loop, config, catalogue, core::Rng(1));
    for (int more = 50; more > 0 && !started.ok() && started.error().code == core::Errc::in_use; --more)
      started = DnsRole::start(loop_.loop, config, catalogue, core::Rng(1));
    REQUIRE(started.ok());
    role_ = std::move(*started);
  }
  test::DnsText ask(const std::string& name, int type = ns_t_a) {
    Bytes reply;
    auto socket = net::uv::UdpSocket::bind(loop_.loop, support::kLoopback,
                                           [&](core::ByteView bytes, const net::uv::Address&) {
                                             reply = bytes;
                                             loop_.stop();
                                           });
    REQUIRE(socket.ok());
    REQUIRE(socket->send(role_->local(), test::dns_question(name, type)).ok());
    loop_.run();
    return test::dns_text(reply);
  }
  // Over TCP; the question arrives in two pieces.
  test::DnsText ask_long(const std::string& name) {
    Bytes reply;
    std::optional<net::uv::Stream> stream;
    const auto question = test::dns_question(name, ns_t_a);
    net::uv::TcpConnect connect(loop_.loop, role_->local(), std::chrono::seconds(5), [&](auto connected) {
      stream.emplace(std::move(*connected));
      stream->read(
          [&](core::ByteView bytes) {
            reply.append(bytes);
            if (reply.size() >= 2 && reply.size() - 2 == expected(reply)) loop_.stop();
          },
          [](const core::Status&) {});
      stream->write(Bytes{0, static_cast<char>(question.size())} + question.substr(0, 7),
                    [&](const auto&) { stream->write(question.substr(7)); });
    });
    loop_.run();
    return test::dns_text(reply.substr(2));
  }
  // Answers the query for all services, and waits until so many of them were read.
  void list(const std::string& versions, std::size_t read) {
    run_until([&] { return catalogue.listing != nullptr; });
    QueryAnswer answer;
    answer.index = catalogue.index;
    answer.json = std::make_shared<const std::string>(versions);
    catalogue.queries.clear();
    std::exchange(catalogue.listing, {})(answer);
    run_until([&] { return catalogue.queries.size() >= read; });
  }
  void run_until(const std::function<bool()>& condition) {
    net::uv::Timer look(loop_.loop, [&] {
      condition() ? loop_.stop() : look.arm(loop_.loop.now() + std::chrono::milliseconds(1));
    });
    look.arm(loop_.loop.now());
    loop_.run();
  }

  Catalogue catalogue;

 private:
  static std::size_t expected(const Bytes& reply) {
    return static_cast<std::size_t>(static_cast<unsigned char>(reply[0])) << 8 |
           static_cast<unsigned char>(reply[1]);
  }

  support::TestLoop loop_;
  std::unique_ptr<DnsRole> role_;
};

}  // namespace

TEST_CASE("services are answered from memory, which follows their changes", "[agent][dns]") {
  Resolver resolver;
  auto& catalogue = resolver.catalogue;
  catalogue.services["web"] = at("10.0.0.1");
  CHECK(resolver.ask("web.service.nomad").answers == "web.service.nomad A 10.0.0.1\n");
  REQUIRE(catalogue.queries.size() == 2);  // the second waits for a change
  CHECK(catalogue.queries[0].min_index == 0);
  CHECK(catalogue.queries[1].min_index == 10);
  CHECK(resolver.ask("web.service.nomad").answers == "web.service.nomad A 10.0.0.1\n");
  CHECK(catalogue.queries.size() == 2);

  catalogue.change("web", at("10.0.0.2"));
  CHECK(resolver.ask("web.service.nomad").answers == "web.service.nomad A 10.0.0.2\n");
  CHECK(catalogue.queries.size() == 3);

  catalogue.reachable = false;
  std::exchange(catalogue.blocked, {})(core::Error{core::Errc::unavailable, "closed"});
  CHECK(resolver.ask("web.service.nomad").answers == "web.service.nomad A 10.0.0.2\n");
  CHECK(resolver.ask("none.service.nomad").code == static_cast<int>(core::dns::Code::server_failure));
}

TEST_CASE("a service without instances is not watched", "[agent][dns]") {
  Resolver resolver;
  CHECK(resolver.ask("none.service.nomad").code == static_cast<int>(core::dns::Code::no_such_name));
  CHECK(resolver.catalogue.queries.size() == 1);
  CHECK(resolver.ask("none.service.nomad").code == static_cast<int>(core::dns::Code::no_such_name));
  CHECK_FALSE(resolver.catalogue.blocked);
}

TEST_CASE("questions about names that do not exist displace no service", "[agent][dns]") {
  Resolver resolver;
  auto& catalogue = resolver.catalogue;
  catalogue.services["web"] = at("10.0.0.1");
  CHECK(resolver.ask("web.service.nomad").answers == "web.service.nomad A 10.0.0.1\n");
  for (int i = 0; i < 1100; ++i) {
    const auto name = "no" + std::to_string(i);
    catalogue.services[name] = "[]";
    resolver.ask(name + ".service.nomad");
  }
  catalogue.reachable = false;
  CHECK(resolver.ask("web.service.nomad").answers == "web.service.nomad A 10.0.0.1\n");
}

TEST_CASE("a service with letters in upper case is found as it is written", "[agent][dns]") {
  Resolver resolver;
  resolver.catalogue.services["Upper"] = at("10.0.0.3");
  CHECK(resolver.ask("Upper.service.nomad").answers == "Upper.service.nomad A 10.0.0.3\n");
}

TEST_CASE("an answer for a datagram too long comes over TCP", "[agent][dns]") {
  Resolver resolver;
  std::string all;
  for (int i = 0; i < 100; ++i)
    all += (i == 0 ? "" : ",") + std::string(R"({"Port":80,"Address":"10.0.0.)") + std::to_string(i) + "\"}";
  resolver.catalogue.services["web"] = "[" + all + "]";
  CHECK(resolver.ask("web.service.nomad").truncated);
  const auto whole = resolver.ask_long("web.service.nomad");
  CHECK_FALSE(whole.truncated);
  CHECK(std::count(whole.answers.begin(), whole.answers.end(), '\n') == 100);
}

TEST_CASE("without servers, services are answered that were never asked for", "[agent][dns]") {
  Resolver resolver;
  auto& catalogue = resolver.catalogue;
  catalogue.services["web"] = at("10.0.0.1");
  catalogue.services["Upper"] = at("10.0.0.3");
  resolver.list("[" + version("Upper") + "," + version("web") + "]", 2);
  SECTION("they refuse connections") {
    catalogue.reachable = false;
    CHECK(resolver.ask("web.service.nomad").answers == "web.service.nomad A 10.0.0.1\n");
    CHECK(resolver.ask("Upper.service.nomad").answers == "Upper.service.nomad A 10.0.0.3\n");
    CHECK(resolver.ask("none.service.nomad").code == static_cast<int>(core::dns::Code::server_failure));
    catalogue.services["web"] = at("10.0.0.2");
    catalogue.reachable = true;
    resolver.run_until([&] { return catalogue.blocked != nullptr; });
    CHECK(resolver.ask("web.service.nomad").answers == "web.service.nomad A 10.0.0.2\n");
  }
  SECTION("they are silent") {
    catalogue.silent = true;
    CHECK(resolver.ask("web.service.nomad").answers == "web.service.nomad A 10.0.0.1\n");
    CHECK(resolver.ask("web.service.nomad").answers == "web.service.nomad A 10.0.0.1\n");
    CHECK(catalogue.queries.size() == 3);
  }
}

TEST_CASE("the copy of the catalogue reads what has changed, and drops what is gone", "[agent][dns]") {
  Resolver resolver;
  auto& catalogue = resolver.catalogue;
  for (const auto* name : {"db", "gone", "web"}) catalogue.services[name] = at("10.0.0.1");
  resolver.list("[" + version("db") + "," + version("gone") + "," + version("web") + "]", 3);
  catalogue.services["db"] = R"([{"Address":"10.0.0.2","Port":80,"ModifyIndex":11}])";
  resolver.list("[" + version("db", 11) + "," + version("web") + "]", 1);
  REQUIRE(catalogue.queries.size() == 1);
  catalogue.reachable = false;
  CHECK(resolver.ask("db.service.nomad").answers == "db.service.nomad A 10.0.0.2\n");
  CHECK(resolver.ask("web.service.nomad").answers == "web.service.nomad A 10.0.0.1\n");
  CHECK(resolver.ask("gone.service.nomad").answers.empty());
}

TEST_CASE("the watch of a service that is forgotten is cancelled", "[agent][dns]") {
  support::TestLoop t;
  Catalogue catalogue;
  agent::dns::Directory directory(t.loop, catalogue);
  const auto look_up = [&](int number) {
    const auto name = "s" + std::to_string(10000 + number);
    catalogue.services[name] = at("10.0.0.1");
    directory.find("default", name, [](const auto&) {});
  };
  look_up(0);
  bool dropped = false;
  REQUIRE(catalogue.queries.back().min_index > 0);
  catalogue.queries.back().cancellation->on_cancel(
      [&](auto mode) { dropped = mode == core::server::Cancellation::Mode::drop; });
  for (int i = 1; i < 1024; ++i) look_up(i);
  CHECK(!dropped);
  look_up(1024);
  CHECK(dropped);
}
