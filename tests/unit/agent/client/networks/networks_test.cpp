// SPDX-License-Identifier: MPL-2.0
#include <catch2/catch.hpp>

#include <unistd.h>

#include "agent/client/networks/group_networks.h"
#include "agent/client/networks/name_space.h"
#include "agent/client/networks/resolver.h"
#include "agent/client/posix.h"
#include "tests/support/privileges.h"
#include "tests/support/skip.h"
#include "tests/support/temp_dir.h"

using namespace agent::client;

TEST_CASE("the address of a group is that of its own end", "[networks]") {
  const auto found = address_of(
      {R"({"cniVersion":"0.4.0","interfaces":[{"name":"nomad"},{"name":"veth1"},{"name":"eth0","sandbox":"/var/run/netns/a"}],
    "ips":[{"version":"4","interface":0,"address":"172.26.64.1/20"},{"version":"4","interface":2,"address":"172.26.64.7/20"}],"dns":{"nameservers":["10.0.0.2"]}})"});
  REQUIRE(found.ok());
  CHECK(found->ip == "172.26.64.7");
  CHECK(found->interface == "eth0");
  CHECK(found->dns == std::vector<std::string>{"10.0.0.2"});
  CHECK(address_of({R"({"interfaces":[]})"}).error().detail ==
        "the CNI result has no interface with an address");
}

TEST_CASE("lists of the operator are found by their name", "[networks]") {
  test::TempDir dir;
  REQUIRE(posix::replace_file(
              dir.path(), "10-a.conflist",
              R"({"name":"mine","cniVersion":"0.4.0","plugins":[{"type":"ptp"},{"type":"portmap"}]})", false)
              .ok());
  REQUIRE(posix::replace_file(dir.path(), "20-b.conf", R"({"name":"single","type":"macvlan"})", false).ok());
  REQUIRE(posix::replace_file(dir.path(), "30-c.conf", "{", false).ok());
  CHECK(cni_list_names(dir.path()) == std::vector<std::string>{"mine", "single"});
  const auto list = find_cni_list(dir.path(), "mine");
  REQUIRE(list.ok());
  CHECK(list->plugins.at(1).type == "portmap");
  CHECK(find_cni_list(dir.path(), "single")->plugins.at(0).type == "macvlan");
  CHECK(find_cni_list(dir.path(), "other").error().detail.find("is named \"other\"") != std::string::npos);
}

TEST_CASE("what a group says of DNS stands in for the node's", "[networks]") {
  const std::string node = "# made by hand\nnameserver 10.0.0.1\nsearch a.example\noptions ndots:2\n";
  CHECK(resolver_text(node, {}) == node);
  CHECK(resolver_text(node, {.servers = {"10.9.9.9"}, .searches = {}, .options = {}}) ==
        "# made by hand\nsearch a.example\noptions ndots:2\nnameserver 10.9.9.9\n");
  CHECK(resolver_text(node, {.servers = {}, .searches = {"b", "c"}, .options = {"rotate"}}) ==
        "# made by hand\nnameserver 10.0.0.1\nsearch b c\noptions rotate\n");
  CHECK(resolver_text(node, {.servers = {}, .searches = {"."}, .options = {}}) ==
        "# made by hand\nnameserver 10.0.0.1\noptions ndots:2\n");
  CHECK(hosts_text("10.1.1.1", "web").ends_with("\n10.1.1.1 web\n"));
}

TEST_CASE("a hostname is one", "[networks]") {
  CHECK(is_host_name("web-1.example"));
  for (const char* name : {"", "-web", "web-", "a..b", "a_b", "a b"}) CHECK_FALSE(is_host_name(name));
}

TEST_CASE("a name space stays until it is removed", "[networks]") {
  if (!test::is_privileged()) {
    test::skip("network namespaces need a privileged root");
    return;
  }
  test::TempDir dir;
  const auto path = dir / "spaces/a";
  REQUIRE(make_name_space(path).ok());
  CHECK(is_name_space(path));
  REQUIRE(remove_name_space(path).ok());
  CHECK_FALSE(posix::exists(path));
  CHECK(remove_name_space(path).ok());
}

TEST_CASE("a group without a network has 127.0.0.1, is found again and taken down", "[networks]") {
  if (!test::is_privileged()) {
    test::skip("network namespaces need a privileged root");
    return;
  }
  test::TempDir dir;
  const GroupNetworks networks({.records = dir / "records", .name_spaces = dir / "spaces"});
  core::model::Allocation alloc;
  alloc.id = {"a1"};
  alloc.shared.change([](auto& shared) { shared.networks.emplace_back().mode = "none"; });
  const auto made = networks.set_up(alloc, "global", {});
  REQUIRE(made.ok());
  CHECK(is_name_space(made->name_space));
  CHECK(posix::exists(made->resolver_file));
  const auto again = networks.set_up(alloc, "global", {});
  REQUIRE(again.ok());
  CHECK(again->name_space == made->name_space);
  CHECK(networks.take_down_but({alloc.id}).ok());
  CHECK(is_name_space(made->name_space));
  CHECK(networks.take_down_but({}).ok());
  CHECK_FALSE(posix::exists(made->name_space));
  CHECK_FALSE(networks.any());
}
