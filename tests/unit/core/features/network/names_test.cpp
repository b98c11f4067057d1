// SPDX-License-Identifier: MPL-2.0
// Names in the cluster network, from the servers' directory to a node's rules.
#include "core/features/network/client/names/names.h"
#include "core/features/compose/job_notes.h"

#include <catch2/catch.hpp>

#include "core/features/network/model/admission.h"
#include "core/features/network/model/isolation.h"
#include "core/features/network/model/peer.h"
#include "core/features/network/server/name_addresses.h"
#include "core/model/cluster/cluster.h"
#include "core/model/job/properties.h"
#include "core/model/names/job_rules.h"
#include "core/server/stored_records.h"
#include "tests/support/builders.h"
#include "tests/support/printers.h"

namespace {

using namespace std::chrono_literals;
namespace cm = core::model;
using core::client::names::Names;

cm::Ipv4 cluster_ip(const char* text) { return cm::ipv4_from_text(text).value(); }

// Each group has a service "<job>-<group>".
cm::JobPtr named_job(const std::string& ns, const std::string& id, const std::vector<std::string>& groups,
                     const std::function<void(cm::Job&)>& change = {}) {
  test::JobBuilder builder(id);
  for (const auto& name : groups) builder.group(name).task("t");
  auto job = builder.build();
  job.ns = ns;
  for (auto& group : job.groups) {
    group.networks.emplace_back().mode = cm::NetworkMode::cluster;
    group.services.emplace_back().name = id + "-" + group.name;
  }
  if (change) change(job);
  return std::make_shared<const cm::Job>(std::move(job));
}

// A leader, and a node with the subnet 10.224.1.0/24.
struct NamesScene {
  cm::Cluster cluster;
  core::Index index;
  core::Instant now;
  core::server::NameDirectory directory{{.page = 4, .removals = 2}};
  core::server::NameAddresses addresses;
  cm::NodePtr node = test::NodeBuilder().share();
  std::uint64_t allocs = 0;
  std::optional<Names> names{std::in_place};
  std::optional<cm::NamesPlace> asked;
  std::shared_ptr<const core::client::firewall::ClusterRules> rules;
  std::vector<Names::Answer> answers;
  std::vector<core::client::NetworkReported> reports;
  std::size_t received = 0;  // entries

  NamesScene() {
    apply(cm::NodeChanged{node});
    put(cm::ClusterNetwork{true, "10.224.0.0/20"}.record());
    link();
    tell(core::client::Woke{});
  }
  void link(const std::vector<cm::Ipv4Range>& silent = {},
            const std::optional<std::vector<cm::Ipv4>>& nodes = {}) {
    const auto range = *cm::Ipv4Range::parse("10.224.0.0/20");
    tell(
        Names::LinkChanged{{core::client::mesh::Link::State::ready, "", true, range, cm::service_range(range),
                            *cm::Ipv4Range::parse("10.224.1.0/24"), "nomad-wg", 4649, 1420, silent, nodes}});
  }
  void apply(cm::Fact fact) {
    ++index.value;
    std::vector<cm::Change> changes;
    changes.push_back({index, std::move(fact)});
    cluster.apply(changes);
    directory.follow(changes, *cluster.snapshot());
    addresses.follow(directory, *cluster.snapshot(), now);
  }
  void put(cm::Record record) { apply(cm::RecordChanged{core::server::stored_record(std::move(record))}); }
  void lead() {
    const auto event = addresses.advance(directory, now);
    addresses.agenda.close_batch()(true, now);
    for (const auto& record : event.records) put(record);
    for (const auto& key : event.removed) apply(cm::RecordRemoved{cluster.snapshot()->record(key)});
  }
  void run(const cm::JobPtr& job) {
    apply(cm::JobChanged{job});
    lead();
  }
  cm::AllocPtr change(const cm::AllocPtr& alloc, const std::function<void(cm::Allocation&)>& how) {
    auto next = std::make_shared<cm::Allocation>(*alloc);
    how(*next);
    apply(cm::AllocChanged{next});
    return next;
  }
  cm::AllocPtr start(const cm::JobPtr& job, const std::string& group, const char* address,
                     const std::vector<cm::UnpassedCheck>& checks = {}) {
    const auto placed = test::AllocBuilder(job, node).id(test::uuid(++allocs)).group(group).share();
    return change(placed, [&](cm::Allocation& alloc) {
      cm::TaskState task;
      task.state = cm::TaskStatus::running;
      task.checks = checks;
      task.network = {address, {job->group(group)->services.front().name}};
      alloc.ns = job->ns;
      alloc.create_index = index;
      alloc.client_status = cm::ClientStatus::running;
      alloc.task_states = cm::TaskStates{{"t", task}};
      alloc.shared.change([&](cm::Resources& shared) { shared.networks = job->group(group)->networks; });
    });
  }
  Names::Output tell(const Names::Input& input) {
    auto out = names->step(input, {now, {}});
    if (out.rules) rules = *out.rules;
    if (out.fetch) asked = out.fetch;
    answers.insert(answers.end(), out.answers.begin(), out.answers.end());
    reports.insert(reports.end(), out.reports.begin(), out.reports.end());
    return out;
  }
  void see(const cm::AllocPtr& alloc, bool stopping = false) {
    tell(Names::Seen{alloc->id, alloc, alloc->task_states.unpack(), stopping});
  }
  cm::AllocPtr start_here(const cm::JobPtr& job, const std::string& group, const char* address) {
    auto alloc = start(job, group, address);
    see(alloc);
    tell(Names::Joined{allocs, alloc->id, cluster_ip(address)});
    return alloc;
  }
  void follow() {
    for (;;) {
      now += 100ms;
      tell(core::client::Woke{});
      const auto update = directory.since(asked.value());
      if (!update) return;
      received += update->size();
      tell(Names::Fetched{*update});
    }
  }
  std::optional<cm::Ipv4> resolve(const cm::AllocPtr& asker, std::string_view name) const {
    return core::client::names::resolve(names->catalogue(), *asker, name);
  }
  // Unset: connections wait.
  std::optional<std::vector<cm::Ipv4>> backends(const cm::AllocPtr& asker, std::string_view name) const {
    const auto found = rules->backends.find(resolve(asker, name).value());
    return found == rules->backends.end() ? std::nullopt : std::optional(found->second);
  }
  bool admits(const char* from, const char* to, std::int64_t port) const {
    return std::ranges::any_of(rules->groups.at(cluster_ip(to)).admitted, [&](const auto& one) {
      return rules->audiences.at(one.audience).contains(cluster_ip(from)) &&
             (one.ports.empty() || std::ranges::count(one.ports, port) > 0);
    });
  }
};

}  // namespace

TEST_CASE("a group is found in its job, and a service in its namespace", "[names]") {
  NamesScene s;
  const auto shop = named_job("default", "shop", {"web", "db"}), blog = named_job("default", "blog", {"app"}),
             other = named_job("other", "crm", {"db"});
  for (const auto& job : {shop, blog, other}) s.run(job);
  const auto web = s.start_here(shop, "web", "10.224.1.2"), app = s.start_here(blog, "app", "10.224.1.3");
  s.start(shop, "db", "10.224.2.2");
  CHECK(s.answers.empty());  // no group starts before its names resolve
  s.follow();
  CHECK(s.answers.size() == 2);
  CHECK(s.backends(web, "DB") == std::vector{cluster_ip("10.224.2.2")});
  CHECK(s.backends(app, "shop-db") == std::vector{cluster_ip("10.224.2.2")});
  CHECK(s.backends(web, "web") == std::vector{cluster_ip("10.224.1.2")});
  CHECK(!s.resolve(app, "db"));
  CHECK(!s.resolve(web, "crm-db"));
  CHECK(s.backends(web, "crm-db.other.internal") == std::vector<cm::Ipv4>());
}

TEST_CASE("new connections go to instances that pass their checks and do not stop", "[names]") {
  NamesScene s;
  const auto shop = named_job("default", "shop", {"web", "db"});
  s.run(shop);
  const auto web = s.start_here(shop, "web", "10.224.1.2");
  const auto old = s.start(shop, "db", "10.224.2.2");
  const auto slow = s.start(shop, "db", "10.224.3.2", {{"shop-db", "up", true, ""}});
  s.follow();
  const auto address = s.resolve(web, "shop-db");
  CHECK(s.backends(web, "shop-db") == std::vector{cluster_ip("10.224.2.2")});
  CHECK(s.backends(web, "db") == std::vector{cluster_ip("10.224.2.2")});

  s.received = 0;
  s.change(old, [](cm::Allocation& alloc) { alloc.desired_status = cm::DesiredStatus::stop; });
  s.follow();
  CHECK(s.received == 1);
  CHECK(!s.backends(web, "shop-db"));
  CHECK(s.backends(web, "db") == std::vector{cluster_ip("10.224.3.2")});

  s.change(old, [](cm::Allocation& alloc) { alloc.client_status = cm::ClientStatus::complete; });
  s.change(slow, [](cm::Allocation& alloc) {
    auto tasks = alloc.task_states.unpack();
    tasks["t"].checks = {{"shop-db", "up", false, "500", true}};
    alloc.task_states = tasks;
  });
  s.follow();
  CHECK(s.backends(web, "shop-db") == std::vector<cm::Ipv4>());
  CHECK(s.resolve(web, "shop-db") == address);
}

TEST_CASE("allow blocks narrow the own namespace, and add others", "[names]") {
  NamesScene s;
  const auto shop = named_job("default", "shop", {"web", "db", "api"}, [](cm::Job& job) {
    job.groups[1].networks[0].allow = {{"", "", "web", {5432}}};
    job.groups[2].networks[0].allow = {{"other", "", "", {}}};
  });
  const auto blog = named_job("default", "blog", {"web"}), crm = named_job("other", "shop", {"web"});
  for (const auto& job : {shop, blog, crm}) s.run(job);
  const char *web = "10.224.1.2", *db = "10.224.1.3", *api = "10.224.1.4", *neighbour = "10.224.2.2",
             *stranger = "10.224.2.3";
  s.start_here(shop, "web", web);
  const auto database = s.start_here(shop, "db", db);
  s.start_here(shop, "api", api);
  s.start(blog, "web", neighbour);
  s.start(crm, "web", stranger);
  s.follow();
  CHECK((s.admits(neighbour, web, 80) && !s.admits(stranger, web, 80)));
  CHECK((s.admits(web, db, 5432) && s.admits(db, db, 22)));
  CHECK((!s.admits(web, db, 22) && !s.admits(neighbour, db, 5432) && !s.admits(stranger, db, 5432)));
  CHECK((s.admits(stranger, api, 80) && s.admits(neighbour, api, 80)));

  s.reports.clear();
  const Names::RefusalsRead knock{{{cluster_ip(stranger), cluster_ip(db), 5432}}};
  s.tell(knock);
  s.tell(knock);
  REQUIRE(s.reports.size() == 1);
  CHECK(s.reports[0].alloc == database->id);
  CHECK_THAT(
      s.reports[0].refusals.at(0).text,
      Catch::Contains("10.224.2.3 in namespace other to its port 5432 was refused: namespaces are isolated"));
  s.now += 11min;
  s.tell(Names::RefusalsRead{});
  CHECK(s.reports.back().refusals.empty());
}

TEST_CASE("segments hide and close their members to others", "[names]") {
  NamesScene s;
  const auto shop = named_job("default", "shop", {"proxy", "web", "db"}, [](cm::Job& job) {
    job.groups[0].networks[0].segments = {{"edge", true}};
    job.groups[1].networks[0].segments = {{"edge", true}, {"back", false, true}};
    job.groups[2].networks[0].segments = {{"back", false, true, {"My_Postgres.local"}}};
  });
  const auto blog = named_job("default", "blog", {"app"}, [](cm::Job& job) {
    job.groups[0].networks[0].segments = {{"edge", true}, {"back"}};
  });
  s.run(shop);
  s.run(blog);
  const auto proxy = s.start_here(shop, "proxy", "10.224.1.2"), web = s.start_here(shop, "web", "10.224.1.3");
  s.start_here(shop, "db", "10.224.1.4");
  const auto app = s.start_here(blog, "app", "10.224.1.5");
  s.follow();
  CHECK(s.backends(web, "my_postgres.local") == std::vector{cluster_ip("10.224.1.4")});
  CHECK(s.backends(proxy, "app") == std::vector{cluster_ip("10.224.1.5")});
  CHECK((!s.resolve(proxy, "db") && !s.resolve(app, "my_postgres.local")));
  CHECK((s.admits("10.224.1.3", "10.224.1.4", 1) && s.admits("10.224.1.5", "10.224.1.3", 1)));
  CHECK((!s.admits("10.224.1.2", "10.224.1.4", 1) && !s.admits("10.224.1.5", "10.224.1.4", 1)));
  CHECK((s.rules->groups.at(cluster_ip("10.224.1.4")).internal &&
         !s.rules->groups.at(cluster_ip("10.224.1.3")).internal));
}

TEST_CASE("a project's own names win over those of other projects in a shared segment", "[names]") {
  const auto project = [](const std::string& id, const std::vector<std::string>& groups, bool db_in_edge) {
    return named_job("default", id, groups, [&](cm::Job& job) {
      job.meta[cm::kProjectMeta] = id;
      for (auto& group : job.groups) {
        const auto aliases =
            group.name == "db" ? std::vector<std::string>{"sql"} : std::vector<std::string>();
        if (group.name != "db" || db_in_edge)
          group.networks[0].segments.push_back({"edge", true, false, aliases});
        group.networks[0].segments.push_back({id + "_default", true, false, aliases});
      }
    });
  };
  NamesScene s;
  const bool shares_db = GENERATE(false, true);
  const std::string name = GENERATE("db", "sql");
  const auto shop = project("shop", {"app", "db"}, shares_db), wiki = project("wiki", {"db"}, true),
             blog = project("blog", {"app"}, true);
  for (const auto& job : {wiki, shop, blog}) s.run(job);
  const auto app = s.start_here(shop, "app", "10.224.1.2"),
             outsider = s.start_here(blog, "app", "10.224.1.3");
  s.start(wiki, "db", "10.224.2.2");
  s.follow();
  CHECK(s.backends(app, name) == std::vector<cm::Ipv4>());  // its own does not run yet

  const auto own = s.start(shop, "db", "10.224.2.3", {{.service = "shop-db", .check = "healthcheck"}});
  s.follow();
  CHECK(s.backends(app, name) == std::vector{cluster_ip("10.224.2.3")});
  CHECK_THAT(core::client::names::hosts_lines(s.names->catalogue(), *app),
             Catch::Contains(cm::ipv4_text(s.resolve(app, name).value()) + " " + name + "\n"));

  s.change(own, [](cm::Allocation& alloc) { alloc.client_status = cm::ClientStatus::failed; });
  s.start(shop, "db", "10.224.2.4");
  s.follow();
  CHECK(s.backends(app, name) == std::vector{cluster_ip("10.224.2.4")});
  CHECK(s.backends(outsider, name).value().size() == (shares_db ? 2 : 1));
}

TEST_CASE("a project of an earlier release keeps a name's address until another project has that name",
          "[names]") {
  const auto project = [](const std::string& id, const std::vector<std::string>& groups,
                          core::FeatureLevel level) {
    return named_job("default", id, groups, [&](cm::Job& job) {
      job.meta[cm::kProjectMeta] = id;
      core::compose::note_level(job, level);
      for (auto& group : job.groups) group.networks[0].segments.push_back({"edge", true, false, {}});
    });
  };
  NamesScene s;
  const auto level = GENERATE(core::kLevel5, core::kLevel6);
  const auto shop = project("shop", {"app", "db"}, level), blog = project("blog", {"web"}, level),
             wiki = project("wiki", {"db"}, level);
  for (const auto& job : {shop, blog}) s.run(job);
  const auto app = s.start_here(shop, "app", "10.224.1.2"),
             outsider = s.start_here(blog, "web", "10.224.1.3");
  s.start(shop, "db", "10.224.2.3");
  s.follow();
  CHECK((s.resolve(app, "db").value() == s.resolve(outsider, "db").value()) == (level == core::kLevel5));

  s.run(wiki);
  s.start(wiki, "db", "10.224.2.2");
  s.follow();
  CHECK(s.backends(app, "db") == std::vector{cluster_ip("10.224.2.3")});
}

TEST_CASE("an isolated group reaches no node, and nothing outside while the nodes are unknown", "[names]") {
  NamesScene s;
  const std::vector nodes{cluster_ip("192.0.2.1"), cluster_ip("192.0.2.2")};
  s.link({}, nodes);
  s.start_here(named_job("shop", "shop", {"web"}), "web", "10.224.1.2");
  CHECK(s.rules->node_addresses.empty());
  s.start_here(named_job("draft", "shop", {"web"}, [](cm::Job& job) { cm::isolate(job, core::kLevel7); }),
               "web", "10.224.1.3");
  const auto group = [&](const char* address) { return s.rules->groups.at(cluster_ip(address)); };
  CHECK(s.rules->node_addresses == nodes);
  CHECK((group("10.224.1.3").isolated && !group("10.224.1.3").internal));
  s.link();
  CHECK(group("10.224.1.3").internal);
  CHECK((!group("10.224.1.2").isolated && !group("10.224.1.2").internal));
}

TEST_CASE("a restarted agent has the same rules without a server", "[names]") {
  NamesScene s;
  const auto shop = named_job("default", "shop", {"web", "db"});
  s.run(shop);
  const auto web = s.start_here(shop, "web", "10.224.1.2");
  s.start(shop, "db", "10.224.2.2");
  s.follow();
  const auto before = std::exchange(s.rules, nullptr);
  s.names.emplace(
      core::from_json<core::client::names::Saved>(core::to_compact_json(s.names->saved())).value());
  s.link();
  s.see(web);
  s.tell(Names::Found{web->id, cluster_ip("10.224.1.2")});
  CHECK(!s.rules);
  const auto out = s.tell(core::client::Woke{});
  CHECK((*s.rules == *before));
  CHECK_THAT(out.hosts.at(web->id), Catch::Contains(cm::ipv4_text(*s.resolve(web, "db")) + " db\n"));
  CHECK(!s.directory.since(*out.fetch));
}

TEST_CASE("a node that has missed forgotten removals gets everything again", "[names]") {
  NamesScene s;
  const auto shop = named_job("default", "shop", {"web", "db"});
  s.run(shop);
  s.start_here(shop, "web", "10.224.1.2");
  std::vector<cm::AllocPtr> all;
  for (const char* address : {"10.224.2.2", "10.224.2.3", "10.224.2.4"})
    all.push_back(s.start(shop, "db", address));
  s.follow();
  REQUIRE(s.rules->members.size() == 4);
  for (const auto& one : all)
    s.change(one, [](cm::Allocation& alloc) { alloc.client_status = cm::ClientStatus::lost; });
  s.follow();
  CHECK(s.rules->members.size() == 1);
}

TEST_CASE("an instance is drained when its requests are answered", "[names]") {
  NamesScene s;
  const auto shop = named_job("default", "shop", {"web"});
  s.run(shop);
  const auto web = s.start_here(shop, "web", "10.224.1.2");
  s.follow();
  s.see(web, true);
  CHECK(!s.backends(web, "web"));
  const auto drained_after = [&](core::Duration time, bool busy) {
    s.now += time;
    s.tell(core::client::Woke{});
    s.tell(Names::UseRead{web->id, Names::Use{true, busy}});
    return s.reports.back().drained;
  };
  CHECK(!drained_after(0s, false));
  CHECK(!drained_after(2s, true));
  CHECK(drained_after(1s, false));
}

TEST_CASE("names have different addresses, and keep them for an hour after their job", "[names]") {
  NamesScene s;
  const auto shop = named_job("default", "shop", {"web"}, [](cm::Job& job) {
    auto& segment = job.groups[0].networks[0].segments.emplace_back();
    for (int i = 0; i < 100; ++i) segment.aliases.push_back("a" + std::to_string(i));
  });
  const auto taken = [&] {
    std::set<cm::Ipv4> out;
    for (const auto& key : cm::name_keys(*shop))
      if (const auto address = s.directory.address_of(key)) out.insert(*address);
    return out.size();
  };
  s.run(shop);
  CHECK(taken() == 102);
  s.apply(cm::JobRemoved{key(*shop), shop});
  s.now += 59min;
  s.lead();
  CHECK(taken() == 102);
  s.now += 1min;
  s.lead();
  CHECK(taken() == 0);
}

TEST_CASE("a node cannot give its group an address of another subnet", "[names]") {
  NamesScene s;
  cm::NetworkPeer peer{s.node->id};
  peer.subnet = "10.224.1.0/24";
  s.put(cm::to_record(std::as_const(peer)));
  const auto shop = named_job("default", "shop", {"web"});
  const auto believed = [&](const char* address) {
    const auto alloc = s.start(shop, "web", address);
    auto tasks = alloc->task_states.unpack();
    core::server::check_presence(tasks, *alloc, *s.cluster.snapshot());
    return !cm::presence_in(tasks)->address.empty();
  };
  CHECK((believed("10.224.1.2") && !believed("10.224.2.2") && !believed("10.224.1.1")));
}

TEST_CASE("another node's instance changes only elements of the table", "[names]") {
  namespace fw = core::client::firewall;
  NamesScene s;
  const auto shop = named_job("default", "shop", {"web", "db"});
  s.run(shop);
  s.start_here(shop, "web", "10.224.1.2");
  s.follow();
  const auto before = fw::table_of({}, {}, {}, fw::cluster_part(*s.rules));
  s.start(shop, "db", "10.224.2.2");
  s.follow();
  const auto now = fw::table_of({}, {}, {}, fw::cluster_part(*s.rules));
  const auto script = fw::table_changes({}, &before, now);
  CHECK_THAT(script,
             Catch::Contains("add element inet nomad members { 10.224.2.2 }") && !Catch::Contains("chain"));
  CHECK_THAT(fw::table_changes({}, nullptr, now), Catch::Contains("members { 10.224.1.2, 10.224.2.2 }"));
  CHECK(fw::table_changes({}, &now, now).empty());
}

TEST_CASE("keys of the cluster network that would protect nothing are refused", "[names]") {
  const auto faults = [](const std::function<void(cm::NetworkResource&)>& change) {
    cm::Faults out;
    cm::check_cluster_mode(
        named_job("default", "shop", {"web"}, [&](cm::Job& job) { change(job.groups[0].networks[0]); })
            ->groups[0],
        out);
    return out.list.size();
  };
  CHECK(faults([](auto& network) { network.allow = {{"*", "", "", {80}}}; }) == 0);
  CHECK(faults([](auto& network) { network.allow = {{"*", "shop", "", {}}}; }) == 1);
  CHECK(faults([](auto& network) { network.allow.emplace_back(); }) == 1);
  CHECK(faults([](auto& network) { network.segments = {{"a", false, false, {"two words"}}}; }) == 1);
  CHECK(faults([](auto& network) { network.dynamic_ports.emplace_back().host_ip = "127.0.0.1"; }) == 1);
  CHECK(faults([](auto& network) {
          network.mode = cm::NetworkMode::bridge;
          network.allow = {{"", "shop", "", {}}};
        }) == 1);
}

TEST_CASE("an allow block for a group that cannot connect gets a warning", "[names]") {
  const auto warnings = [](const cm::Allow& allow) {
    const auto job = named_job("default", "shop", {"db", "web", "old"}, [&](cm::Job& made) {
      made.groups[0].networks[0].allow = {allow};
      made.groups[2].networks[0].mode = cm::NetworkMode::bridge;
    });
    const auto all = cm::allow_warnings(job->groups[0], *job);
    return all.empty() ? std::string() : all.front();
  };
  CHECK(warnings({"", "", "web", {}}).empty());
  CHECK(warnings({"", "crm", "wbe", {}}).empty());
  CHECK(warnings({"other", "shop", "wbe", {}}).empty());
  CHECK_THAT(warnings({"", "", "wbe", {}}), Catch::Contains("no such group"));
  CHECK_THAT(warnings({"default", "shop", "old", {}}), Catch::Contains("network mode"));
}

TEST_CASE("an ingress port on which nothing listens is a condition", "[names]") {
  using core::client::names::Listeners;
  NamesScene s;
  const auto shop = named_job("default", "shop", {"web", "checked"}, [](cm::Job& job) {
    for (auto& group : job.groups) {
      group.services[0].port_label = "80";
      group.services[0].ingress.emplace_back().host = "shop.example.com";
    }
    job.groups[1].services[0].checks.emplace_back();
  });
  s.run(shop);
  const auto web = s.start_here(shop, "web", "10.224.1.2");
  s.start_here(shop, "checked", "10.224.1.3");
  const auto said_after = [&](core::Duration time, const Listeners& found) -> std::string {
    s.now += time;
    if (s.tell(core::client::Woke{}).read_listeners != std::vector{web->id}) return "no look";
    const auto changes = s.tell(Names::ListenersRead{web->id, found}).conditions;
    return changes.empty() ? "nothing" : changes[0].condition ? changes[0].condition->detail : "ended";
  };
  CHECK(said_after(5s, {}) == "nothing");
  CHECK_THAT(said_after(10s, {{8080}}), Catch::Contains("port 80, but the group listens on 8080"));
  CHECK(said_after(2s, {{8080}}) == "nothing");
  CHECK_THAT(said_after(2s, {{}, {80}}), Catch::Contains("only on the loopback address"));
  CHECK(said_after(2s, {{80}}) == "ended");
  CHECK(said_after(2s, {}) == "no look");
}

TEST_CASE("the node's name server answers groups only without the agent", "[names]") {
  namespace fw = core::client::firewall;
  NamesScene s;
  const auto shop = named_job("default", "shop", {"web"});
  s.run(shop);
  s.tell(Names::NodeResolver{cluster_ip("192.0.2.53")});
  s.start_here(shop, "web", "10.224.1.2");
  const auto table = [&] { return fw::table_of({}, {}, {}, fw::cluster_part(*s.rules)); };
  const std::string refusal = "10.224.1.0 udp dport 53 reject";
  CHECK_THAT(table().held_script, Catch::Contains("dnat ip to 192.0.2.53") && !Catch::Contains(refusal));
  s.tell(Names::DnsOpened{5300});
  CHECK_THAT(table().held_script, Catch::Contains(refusal));
  CHECK_THAT(table().script, Catch::Contains("dnat ip to 192.0.2.53") && !Catch::Contains(refusal));
}

TEST_CASE("a node that knows nothing of the network guards its groups, and new ones wait", "[names]") {
  NamesScene s;
  const auto job = named_job("default", "shop", {"web", "db"});
  const auto db = s.start(job, "db", "10.224.1.2"), web = s.start(job, "web", "");
  s.names.emplace();
  s.rules = nullptr;
  s.see(db);
  s.see(web);
  s.tell(Names::Found{db->id, cluster_ip("10.224.1.2")});
  s.tell(Names::LinkChanged{{core::client::mesh::Link::State::unknown, "no server"}});
  s.tell(core::client::Woke{});
  REQUIRE(s.rules);
  CHECK(s.rules->site.subnet.text() == "10.224.1.0/24");
  CHECK_FALSE(s.admits("10.224.2.2", "10.224.1.2", 80));

  CHECK(s.tell(Names::Ask{1, web->id}).remarks.at(0).text == "Waiting for the cluster network: no server");
  s.now += 1h;
  s.tell(core::client::Woke{});
  CHECK(s.names->next_deadline().value_or(core::Instant::max()) > s.now);
  s.tell(Names::LinkChanged{{core::client::mesh::Link::State::waiting, "no device"}});
  CHECK(s.answers.empty());
  s.link();
  CHECK(s.answers.at(0).link.ok());
}

TEST_CASE("a port of the node is open to groups only while the job that names it listens alone", "[names]") {
  using core::client::names::NodeSocket;
  using Places = std::set<core::client::names::NodePorts::Place>;
  NamesScene s;
  const auto job = named_job("default", "proxy", {"g"}, [](cm::Job& changed) {
    changed.groups[0].networks = {{}};
    changed.groups[0].networks[0].reserved_ports.push_back({.label = "tcp", .value = 5432});
  });
  const auto proxy = s.start(job, "g", "");
  s.see(proxy);
  CHECK(s.rules->open_ports.empty());
  const auto open_with = [&](std::vector<NodeSocket> sockets) {
    s.tell(Names::NodeSocketsRead{std::move(sockets)});
    s.now += 1s;
    CHECK(s.tell(core::client::Woke{}).read_node_sockets.value().ports.contains(5432));
    return s.rules->open_ports;
  };
  const NodeSocket own{"own", 0, 5432, proxy->id}, of_host{"host", 0, 5432};
  CHECK(open_with({of_host}).empty());
  CHECK(open_with({own, of_host}).empty());
  CHECK(open_with({{"other job", 0, 5432, {"other"}}, {"not named", 0, 22, proxy->id}}).empty());
  CHECK(open_with({{"first address", 1, 5432, proxy->id}, {"second address", 2, 5432}}) == Places{{1, 5432}});
  CHECK(open_with({own}) == Places{{0, 5432}});

  s.names.emplace(s.names->saved());
  s.see(proxy);
  s.link();
  s.tell(core::client::Woke{});
  CHECK(s.rules->open_ports == Places{{0, 5432}});
  CHECK(open_with({{"own", 0, 5432}}) == Places{{0, 5432}});
  SECTION("the task closes it") { open_with({}); }
  SECTION("the allocation ends") { s.tell(Names::Seen{proxy->id}); }
  SECTION("the sockets cannot be read") { s.tell(Names::NodeSocketsRead{core::invalid("no")}); }
  CHECK(s.rules->open_ports.empty());
}

TEST_CASE("a name avoids the instances on silent nodes, unless it has no others") {
  NamesScene s;
  const auto job = named_job("default", "shop", {"web", "db"});
  s.run(job);
  const auto web = s.start_here(job, "web", "10.224.1.2");
  const auto db = s.start(job, "db", "10.224.2.2");
  s.start(job, "db", "10.224.3.2");
  s.follow();
  const auto second = cluster_ip("10.224.2.2"), third = cluster_ip("10.224.3.2");
  s.link({cm::Ipv4Range::around(second, 24)});
  CHECK(s.backends(web, "db").value() == std::vector{third});
  s.link({cm::Ipv4Range::around(second, 24), cm::Ipv4Range::around(third, 24)});
  CHECK(s.backends(web, "db").value() == std::vector{second, third});

  // Connections are reset only if the servers miss the node too.
  CHECK(s.rules->members.contains(second));
  s.change(db, [](cm::Allocation& alloc) { alloc.client_status = cm::ClientStatus::unknown; });
  s.follow();
  CHECK_FALSE(s.rules->members.contains(second));
  s.link();
  CHECK(s.rules->members.contains(second));
}
