// SPDX-License-Identifier: MPL-2.0
#include "core/features/machines/membership/enrollment.h"

#include <catch2/catch.hpp>

#include <string>

#include "core/server/cluster/diagnosis.h"
#include "core/server/stored_records.h"
#include "tests/support/memory_state.h"

using namespace core::server;
using namespace std::chrono_literals;
using core::WallTime;

namespace {

constexpr WallTime kNow{1'800'000'000'000'000'000};

}  // namespace

TEST_CASE("a ticket survives its text, and no changed or shortened text is one") {
  const TicketText ticket{
      MemberRole::server, std::string(32, '\xfb'), std::string(16, '\xff'), {"10.0.0.1:4646", "[::1]:1"}};
  const auto text = format_ticket(ticket);
  CHECK(text.find_first_of("+/= ") == std::string::npos);
  const auto parsed = parse_ticket(text);
  REQUIRE(parsed.ok());
  CHECK(format_ticket(*parsed) == text);
  CHECK(parsed->servers == ticket.servers);
  for (std::size_t at = 0; at < text.size(); ++at) {
    auto changed = text;
    changed[at] = changed[at] == 'A' ? 'B' : 'A';
    CHECK_FALSE(parse_ticket(changed).ok());
    CHECK_FALSE(parse_ticket(text.substr(0, at)).ok());
  }
  CHECK_FALSE(parse_ticket("nomad-client-" + text.substr(13)).ok());
}

TEST_CASE("the certificate of a damaged member record is refused") {
  test::MemoryState state;
  state.apply({{{}, core::model::RecordChanged{stored_record(cluster_record(member_key("k2"), "["))}}});
  CHECK(revoked_names(state, "eu") == std::set<std::string>{"k2.member.eu.nomad"});
}

TEST_CASE("the names of a certificate tell its member and role") {
  const auto server = certified_by({"server.eu.nomad", "k1.member.eu.nomad"}, "eu");
  CHECK(server.id == "k1");
  CHECK(server.role == MemberRole::server);
  CHECK(certified_by({"client.eu.nomad", "k2.member.eu.nomad"}, "eu").role == MemberRole::client);
  CHECK(certified_by({"client.eu.nomad", "k2.member.us.nomad"}, "eu").id.empty());
}

TEST_CASE("a backup is due soon at first and after a failure, and in spite of a wrong clock") {
  BackupStatus last;
  CHECK_FALSE(backup_due(last, 1h, kNow, kNow + 59s));
  CHECK(backup_due(last, 1h, kNow, kNow + 1min));
  last.attempted = {kNow};
  CHECK_FALSE(backup_due(last, 1h, kNow, kNow + 59min));
  CHECK(backup_due(last, 1h, kNow, kNow + 1h));
  CHECK(backup_due(last, 1h, kNow, kNow + -2h));
  last.error = "disk full";
  CHECK(backup_due(last, 1h, kNow, kNow + 1min));
}

TEST_CASE("only this cluster's oldest backups are deleted, and never the one just made") {
  const auto name = [](core::Duration later) { return backup_name("aaaaaaaa-1", kNow + later); };
  const std::vector<std::string> names{
      name(3h), name(1h), name(2h), name(0h), backup_name("bbbbbbbb-1", kNow), "nomad-aaaaaaaa-mine.snap"};
  CHECK(surplus_backups(names, "aaaaaaaa-1", name(3h), 2) == std::vector{name(0h), name(1h)});
  CHECK(surplus_backups(names, "aaaaaaaa-1", name(0h), 1) == std::vector{name(1h), name(2h), name(3h)});
  CHECK(surplus_backups(names, "aaaaaaaa-1", name(3h), 9).empty());
}

TEST_CASE("each fault of a cluster is the doctor's first finding") {
  ClusterFacts cluster;
  cluster.now = kNow;
  cluster.voters = 3;
  cluster.backup.emplace().every = 1h;
  cluster.backup->saved = {kNow + -1h};
  cluster.backup->has_keys = true;
  cluster.agents.assign(2, {{}, kNow, kNow + 5s});
  for (auto& agent : cluster.agents) agent.facts.time = {kNow + 4s};
  auto& facts = cluster.agents[1].facts;
  const auto first = [&] {
    const auto finding = examine_cluster(cluster).front();
    return finding.verdict == Verdict::ok ? "ok"
                                          : finding.check + " " + std::string(core::to_word(finding.verdict));
  };
  const auto with = [&]<class T>(T& fact, std::type_identity_t<T> value) {
    std::swap(fact, value);
    const auto found = first();
    std::swap(fact, value);
    return found;
  };
  CHECK(first() == "ok");
  CHECK(with(cluster.voters, 2) == "servers warning");
  CHECK(with(cluster.backup->saved, {kNow + -3h}) == "backup failure");
  CHECK(with(cluster.backup->has_keys, false) == "backup warning");
  CHECK(with(facts.time, {kNow + -3s}) == "clocks warning");
  CHECK(with(facts.time, {kNow + 2min}) == "clocks failure");
  CHECK(with(facts.release, "0.2") == "releases warning");
  CHECK(with(facts.open_http, "open") == "security failure");
  CHECK(with(facts.packages, {"git"}) == "packages warning");
  CHECK(with(facts.unusable, {"restic is too old"}) == "packages warning");
  CHECK(with(facts.only_ipv6, true) == "network warning");
  CHECK(with(facts.disk_bytes, 1 << 30) == "disk failure");
  facts.certificate_issued = {kNow + -300 * 24h};
  CHECK(with(facts.certificate_expires, {kNow + 65 * 24h}) == "ok");
  CHECK(with(facts.certificate_expires, {kNow + 24h}) == "certificates failure");
  facts.renews = true;
  CHECK(with(facts.certificate_expires, {kNow + 65 * 24h}) == "certificates warning");
}
