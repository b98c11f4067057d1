// SPDX-License-Identifier: MPL-2.0
#include "agent/addresses/template.h"

#include <catch2/catch.hpp>

using namespace agent::addresses;

namespace {

HostAddress at(const char* interface, const char* network, Flags flags) {
  return {interface, flags, parse_network(network).value()};
}

constexpr Flags kUsual{.up = true, .broadcast = true, .multicast = true};
constexpr Flags kLoopback{.up = true, .loopback = true};

Host server() {
  return {.addresses = {at("lo", "127.0.0.1/8", kLoopback), at("lo", "::1/128", kLoopback),
                        at("eth0", "10.0.0.5/24", kUsual), at("eth0", "fd00::5/64", kUsual),
                        at("eth0", "fe80::1/64", kUsual), at("eth1", "45.60.10.20/28", kUsual),
                        at("eth1", "10.0.0.77/16", kUsual),
                        at("eth2", "192.168.7.1/24", {.broadcast = true, .multicast = true}),
                        at("docker0", "172.17.0.1/16", kUsual),
                        at("wg0", "100.64.1.1/10", {.up = true, .point_to_point = true})},
          .default_interface = "eth0"};
}
Host lonely() { return {.addresses = {at("lo", "127.0.0.1/8", kLoopback)}, .default_interface = ""}; }
Host in_public() {
  return {.addresses = {at("ens3", "45.60.10.9/24", kUsual), at("ens3", "2600:1f18::9/64", kUsual),
                        at("ens4", "192.168.1.20/24", kUsual)},
          .default_interface = "ens3"};
}

std::string rendered(std::string_view text, const Host& host) {
  const auto out = render(text, host);
  return out.ok() ? *out : "error: " + out.error().detail;
}

struct Example {
  const char* text;
  const char* rendered;
};

}  // namespace

TEST_CASE("address templates on a server with networks of every kind", "[agent][addresses]") {
  const auto example = GENERATE(
      Example{
          R"({{ . | join "address" " " }})",
          R"(127.0.0.1 ::1 10.0.0.5 fd00::5 fe80::1 45.60.10.20 10.0.0.77 192.168.7.1 172.17.0.1 100.64.1.1)"},
      Example{R"({{ . | attr "address" }})", R"(127.0.0.1)"},
      Example{R"({{ . | include "name" "eth0" | attr "address" }})", R"(10.0.0.5)"},
      Example{R"({{ . | include "rfc" "6890" | include "name" "eth0" | attr "address" }})", R"(10.0.0.5)"},
      Example{R"({{ . | include "rfc" "6890" | include "name" "eth0" | join "address" " " }})",
              R"(10.0.0.5 fd00::5 fe80::1)"},
      Example{R"({{ . | exclude "rfc" "6890" | join "address" " " }})", R"(45.60.10.20)"},
      Example{R"({{ . | include "name" "^eth" | join "address" " " }})",
              R"(10.0.0.5 fd00::5 fe80::1 45.60.10.20 10.0.0.77 192.168.7.1)"},
      Example{R"({{ . | exclude "name" "lo|docker0" | join "address" " " }})",
              R"(10.0.0.5 fd00::5 fe80::1 45.60.10.20 10.0.0.77 192.168.7.1 100.64.1.1)"},
      Example{R"({{ . | include "network" "10.0.0.0/8" | join "address" " " }})", R"(10.0.0.5 10.0.0.77)"},
      Example{R"({{ . | include "flags" "up|loopback" | join "address" " " }})", R"(127.0.0.1 ::1)"},
      Example{R"({{ . | include "flags" "forwardable" | join "address" " " }})",
              R"(10.0.0.5 fd00::5 45.60.10.20 10.0.0.77 192.168.7.1 172.17.0.1 100.64.1.1)"},
      Example{R"({{ . | exclude "flags" "up" | join "name" " " }})", R"(eth2)"},
      Example{R"({{ . | include "rfc" "1918" | join "address" " " }})",
              R"(10.0.0.5 10.0.0.77 192.168.7.1 172.17.0.1)"},
      Example{R"({{ . | include "rfc" "6598" | join "address" " " }})", R"(100.64.1.1)"},
      Example{R"({{ . | include "size" "24" | join "address" " " }})", R"(10.0.0.5 192.168.7.1)"},
      Example{R"({{ . | include "type" "IPv4" | sort "size" | join "address" " " }})",
              R"(127.0.0.1 100.64.1.1 10.0.0.77 172.17.0.1 10.0.0.5 192.168.7.1 45.60.10.20)"},
      Example{R"({{ . | include "type" "IPv4" | sort "-size" | join "address" " " }})",
              R"(45.60.10.20 10.0.0.5 192.168.7.1 10.0.0.77 172.17.0.1 100.64.1.1 127.0.0.1)"},
      Example{R"({{ . | include "type" "IPv4" | sort "address" | join "address" " " }})",
              R"(10.0.0.5 10.0.0.77 45.60.10.20 100.64.1.1 127.0.0.1 172.17.0.1 192.168.7.1)"},
      Example{R"({{ . | sort "name" | unique "name" | join "name" " " }})",
              R"(docker0 eth0 eth1 eth2 lo wg0)"},
      Example{R"({{ . | include "type" "IPv4" | sort "private,address" | join "address" " " }})",
              R"(10.0.0.5 10.0.0.77 100.64.1.1 127.0.0.1 172.17.0.1 192.168.7.1 45.60.10.20)"},
      Example{R"({{ . | limit 2 | join "address" " " }})", R"(127.0.0.1 ::1)"},
      Example{R"({{ . | offset -2 | join "address" " " }})", R"(172.17.0.1 100.64.1.1)"},
      Example{R"({{ . | include "name" "eth0" | include "type" "IPv4" | limit 1 | attr "network" }})",
              R"(10.0.0.0)"},
      Example{
          R"({{ range . }}{{ .Name }}={{ attr "address" . }};{{ end }})",
          R"(lo=127.0.0.1;lo=::1;eth0=10.0.0.5;eth0=fd00::5;eth0=fe80::1;eth1=45.60.10.20;eth1=10.0.0.77;eth2=192.168.7.1;docker0=172.17.0.1;wg0=100.64.1.1;)"},
      Example{R"({{ range . }}{{ .Name }} {{ end }})", R"(lo lo eth0 eth0 eth0 eth1 eth1 eth2 docker0 wg0 )"},
      Example{
          R"({{ . | include "rfc" "6890" | include "name" "eth0" | include "type" "IPv4" | limit 1 | math "network" "+1" | attr "address" }})",
          R"(10.0.0.1)"},
      Example{
          R"({{ . | include "rfc" "6890" | include "name" "eth0" | include "type" "IPv4" | limit 1 | math "mask" "16" | attr "address" }})",
          R"(10.0.0.0)"},
      Example{
          R"({{ . | include "rfc" "6890" | include "name" "eth0" | include "type" "IPv4" | limit 1 | math "network" "-1" | attr "address" }})",
          R"(10.0.0.255)"},
      Example{R"({{ . | include "name" "eth0" | include "type" "IPv4" | attr "netmask" }})",
              R"(255.255.255.0)"},
      Example{R"({{ . | include "name" "eth0" | include "type" "IPv4" | attr "broadcast" }})",
              R"(10.0.0.255)"},
      Example{R"({{ . | include "name" "eth0" | include "type" "IPv4" | attr "size" }})", R"(256)"},
      Example{R"({{ . | include "name" "eth0" | include "type" "IPv4" | attr "string" }})", R"(10.0.0.5/24)"},
      Example{R"({{ . | include "name" "eth0" | include "type" "IPv4" | attr "name" }})", R"(eth0)"},
      Example{R"({{ . | include "name" "eth0" | include "type" "IPv4" | attr "flags" }})",
              R"(up|broadcast|multicast)"},
      Example{R"({{ . | include "name" "eth0" | include "type" "IPv4" | attr "first_usable" }})",
              R"(10.0.0.1)"},
      Example{R"({{ . | include "name" "eth0" | include "type" "IPv4" | attr "last_usable" }})",
              R"(10.0.0.254)"},
      Example{R"({{ . | include "name" "eth0" | include "type" "IPv4" | attr "mask_bits" }})", R"(24)"},
      Example{R"({{ . | include "name" "eth0" | include "type" "IPv4" | attr "hex" }})", R"(0a000005)"},
      Example{R"({{ . | include "name" "eth0" | include "type" "IPv4" | attr "uint32" }})", R"(167772165)"},
      Example{R"({{ . | include "name" "eth0" | include "type" "IPv4" | attr "binary" }})",
              R"(00001010000000000000000000000101)"},
      Example{R"(10.0.0.1)", R"(10.0.0.1)"}, Example{R"({{ . | limit 0 | join "address" "," }}|)", R"(|)"},
      Example{R"({{ . | include "name" "none" | attr "address" }}|)", R"(|)"},
      Example{R"({{ . | include "name" "eth0" | include "type" "IPv6" | attr "address" }})", R"(fd00::5)"},
      Example{
          R"({{ . | include "type" "IPv4" | include "flags" "forwardable" | include "flags" "up" | sort "type,size" | include "RFC" "6890" | join "address" " " }})",
          R"(100.64.1.1 10.0.0.77 172.17.0.1 10.0.0.5)"},
      Example{R"({{ . | exclude "flags" "loopback" | join "address" " " }}|)",
              R"(10.0.0.5 fd00::5 fe80::1 45.60.10.20 10.0.0.77 192.168.7.1 172.17.0.1 100.64.1.1|)"},
      Example{
          R"({{ . | include "type" "ip" | sort "type,address" | join "address" " " }})",
          R"(10.0.0.5 10.0.0.77 45.60.10.20 100.64.1.1 127.0.0.1 172.17.0.1 192.168.7.1 ::1 fd00::5 fe80::1)"},
      Example{R"({{ . | include "type" "IPv6" | attr "network" }})", R"(::1)"});
  CAPTURE(example.text);
  CHECK(rendered(example.text, server()) == example.rendered);
}

TEST_CASE("address templates on a host with no network", "[agent][addresses]") {
  const auto example = GENERATE(
      Example{R"({{ . | include "type" "IPv4" | exclude "flags" "loopback" | limit 1 | attr "address" }})",
              ""},
      Example{R"({{ . | exclude "flags" "loopback" | join "address" " " }}|)", R"(|)"},
      Example{R"({{ . | include "type" "ip" | sort "type,address" | join "address" " " }})", R"(127.0.0.1)"},
      Example{R"({{ . | attr "address" }})", R"(127.0.0.1)"},
      Example{R"({{ . | exclude "rfc" "6890" | join "address" " " }})", ""});
  CAPTURE(example.text);
  CHECK(rendered(example.text, lonely()) == example.rendered);
}

TEST_CASE("address templates on a host in a public network", "[agent][addresses]") {
  const auto example = GENERATE(
      Example{
          R"({{ . | include "type" "IPv4" | include "flags" "forwardable" | include "flags" "up" | sort "type,size" | include "RFC" "6890" | join "address" " " }})",
          R"(192.168.1.20)"},
      Example{R"({{ . | exclude "flags" "loopback" | join "address" " " }}|)",
              R"(45.60.10.9 2600:1f18::9 192.168.1.20|)"},
      Example{R"({{ . | include "type" "ip" | sort "type,address" | join "address" " " }})",
              R"(45.60.10.9 192.168.1.20 2600:1f18::9)"},
      Example{R"({{ . | include "type" "IPv6" | attr "network" }})", R"(2600:1f18::)"},
      Example{R"({{ . | exclude "rfc" "6890" | join "address" " " }})", R"(45.60.10.9 2600:1f18::9)"});
  CAPTURE(example.text);
  CHECK(rendered(example.text, in_public()) == example.rendered);
}

TEST_CASE("a template that cannot be meant is refused with what is wrong", "[agent][addresses]") {
  const auto example = GENERATE(
      Example{R"({{ . | offset 99 | join "address" " " }})", R"(offset 99 is beyond the 10 addresses)"},
      Example{R"({{ . | include "rfc" "6890" | include "name" "eth0" | math "zero" "1" }})",
              R"(unsupported math operation "zero")"},
      Example{R"({{ . | include "name" "eth0" | include "type" "IPv4" | attr "nope" }})",
              R"(unsupported attribute name "nope")"},
      Example{R"({{ . | include "nope" "x" }})", R"(invalid include selector "nope")"},
      Example{R"({{ . | include "name" "(" }})", R"(invalid pattern "(")"},
      Example{R"({{ GetNothing }})", R"(function "GetNothing" not defined)"},
      Example{R"({{ . | include "network" "bad" }})", R"("bad" is not a network)"},
      Example{R"({{ . | include "type" "odd" }})", R"(unsupported type "odd")"},
      Example{R"({{ . | include "rfc" "9" }})", R"(unsupported RFC "9")"},
      Example{R"({{ GetPrivateIP)", R"(unclosed action: a {{ has no closing }})"},
      Example{R"({{ range . }}x)", R"(unexpected EOF: an if, range, with, define or block has no {{end}})"},
      Example{R"({{ end }})", R"(unexpected {{end}})"}, Example{R"({{ }})", R"(missing value for command)"},
      Example{R"({{ GetInterfaceIP }})", R"(wrong number of args for GetInterfaceIP: want 1 got 0)"},
      Example{R"({{ GetInterfaceIP "eth0 }})", R"(unterminated quoted string)"},
      Example{R"({{ . | 7 }})", R"(non executable command in pipeline stage 2)"},
      Example{R"({{ key "a" }})", R"(function "key" not defined)"},
      Example{R"({{ attr "name" "eth0" }})", R"(the last argument must be a list of addresses)"},
      Example{R"({{ $x }})", R"(undefined variable "$x")"},
      Example{R"({{ (GetPrivateIP }})", R"(unclosed left paren: a ( has no closing ))"});
  CAPTURE(example.text);
  CHECK_THAT(rendered(example.text, server()),
             Catch::StartsWith("error: ") && Catch::EndsWith(example.rendered));
}

TEST_CASE("the address of an interface, a private and a public one are found by name", "[agent][addresses]") {
  CHECK(rendered(R"({{ GetInterfaceIP "eth0" }})", server()) == "10.0.0.5");
  CHECK(rendered(R"({{GetInterfaceIP "eth9"}})", server()).empty());
  CHECK(rendered(R"({{ GetInterfaceIP "lo" }})", server()).empty());  // other hosts could not reach it
  CHECK(rendered("{{ GetPrivateIP }}", server()) == "10.0.0.5");
  CHECK(rendered("{{ GetPublicIP }}:4647", server()) == "45.60.10.20:4647");
  CHECK(rendered("{{ GetPrivateIP }}", lonely()).empty());
  CHECK(rendered(R"({{ GetDefaultInterfaces | include "type" "IPv4" | attr "address" }})", in_public()) ==
        "45.60.10.9");
  CHECK(rendered(R"({{ GetPrivateInterfaces | include "network" "192.168.0.0/16" | attr "address" }})",
                 in_public()) == "192.168.1.20");
}

TEST_CASE("a template may choose by what there is", "[agent][addresses]") {
  const char* text = R"({{- with GetPublicIP -}} {{ . }} {{- else -}} none {{- end -}})";
  CHECK(rendered(text, server()) == "45.60.10.20");
  CHECK(rendered(text, lonely()) == "none");
  CHECK(rendered("{{ if GetPrivateIP }}{{ GetPrivateIP }}{{ else }}127.0.0.1{{ end }}", lonely()) ==
        "127.0.0.1");
}

TEST_CASE("an address template may use variables and Go's own functions", "[agent][addresses]") {
  const char* text = R"({{ $v4 := GetAllInterfaces | include "type" "IPv4" }})"
                     R"({{ range $v4 }}{{ if eq .Name "eth0" }}{{ . }} of {{ len $v4 }}{{ end }}{{ end }})";
  CHECK(rendered(text, server()) == "10.0.0.5/24 of 7");
}

TEST_CASE("this host has a loopback address", "[agent][addresses]") {
  CHECK(rendered(R"({{ GetAllInterfaces | include "name" "^lo$" | include "type" "IPv4" | attr "address" }})",
                 this_host()) == "127.0.0.1");
}
