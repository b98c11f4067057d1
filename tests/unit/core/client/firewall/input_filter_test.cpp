// SPDX-License-Identifier: MPL-2.0
#include "core/client/firewall/input_filter.h"

#include <catch2/catch.hpp>

namespace {

std::string closed_web_ports(const core::client::firewall::FilterListings& listings) {
  std::string out;
  for (const auto& [port, chain] : closed_ports(listings, {80, 443})) out += std::to_string(port) + " ";
  return out;
}

}  // namespace

TEST_CASE("ufw closes the ports that it admits from no source", "[firewall]") {
  const auto with = [](const std::string& rule) {
    return closed_web_ports({.iptables = {R"(-P INPUT DROP
-N ufw-before-input
-N ufw-not-local
-N ufw-user-input
-A INPUT -i nomad-wg -j ACCEPT
-A INPUT -j ufw-before-input
-A INPUT -m limit --limit 3/min -j LOG --log-prefix "[UFW BLOCK] "
-A ufw-before-input -i lo -j ACCEPT
-A ufw-before-input -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
-A ufw-before-input -p icmp -m icmp --icmp-type 8 -j ACCEPT
-A ufw-before-input -j ufw-not-local
-A ufw-before-input -j ufw-user-input
-A ufw-not-local -m addrtype --dst-type LOCAL -j RETURN
-A ufw-not-local -j DROP
-A ufw-user-input )" + rule}});
  };
  CHECK(with("-p tcp -m tcp --dport 22 -j ACCEPT") == "80 443 ");
  CHECK(with("-p udp -m udp --dport 443 -j ACCEPT") == "80 443 ");
  CHECK(with("-p tcp -m tcp ! --dport 80 -j ACCEPT") == "80 ");
  CHECK(with(R"(-p tcp -m multiport --dports 80,400:500 -m comment --comment "a -j DROP b" -j ACCEPT)")
            .empty());
  CHECK(with("-s 192.0.2.0/24 -p tcp -m tcp --dport 443 -j ACCEPT").empty());
  CHECK(with("-j NFQUEUE --queue-num 1").empty());
}

TEST_CASE("nftables closes a port only if no way leads to an accept", "[firewall]") {
  const auto with = [](const std::string& policy, const std::string& statements) {
    return closed_web_ports({R"({"nftables":[
      {"set":{"family":"inet","table":"f","name":"web","elem":[80,{"range":[440,450]}]}},
      {"chain":{"family":"inet","table":"f","name":"in","hook":"input","policy":")" +
                             policy + R"("}},
      {"rule":{"family":"inet","table":"f","chain":"in","expr":[)" +
                             statements + "]}}]}"});
  };
  const std::string web =
      R"({"match":{"op":"==","left":{"payload":{"protocol":"tcp","field":"dport"}},"right":"@web"}},)";
  const std::string cdn =
      R"({"match":{"op":"==","left":{"payload":{"protocol":"ip","field":"saddr"}},"right":"@cdn"}},)";
  CHECK(with("drop",
             R"({"vmap":{"key":{"ct":{"key":"state"}},"data":{"set":[["established",{"accept":null}]]}}})") ==
        "80 443 ");
  CHECK(with("accept", web + R"({"counter":{}},{"reject":null})") == "80 443 ");
  CHECK(with("accept", web + R"({"limit":{}},{"drop":null})").empty());
  CHECK(with("accept", cdn + web + R"({"drop":null})").empty());
  CHECK(with("drop", cdn + web + R"({"accept":null})").empty());
  CHECK(with("drop", R"({"jump":{"target":"in"}})").empty());
  CHECK(with("drop", "{").empty());
}
