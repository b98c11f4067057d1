// SPDX-License-Identifier: MPL-2.0
#include "agent/client/networks/netfilter.h"

#include <netinet/in.h>
#include <sys/socket.h>
// The kernel's headers must follow those of the C library.
#include <linux/netfilter.h>
#include <linux/netfilter/nf_conntrack_common.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netfilter/nfnetlink_conntrack.h>
#include <linux/rtnetlink.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <map>
#include <set>

#include "agent/client/networks/netlink.h"
#include "agent/client/posix.h"
#include "core/base/digests/digest.h"
#include "net/uv/addresses/interfaces.h"

namespace agent::client {
namespace {

using core::Result;
using core::Status;
using netlink::Attributes;

constexpr std::uint64_t kTableOwned = 2;  // NFT_TABLE_F_OWNER, which older headers lack
constexpr int kDumpTries = 5;             // a dump fails if the rules change meanwhile

netlink::Request netfilter_request(int subsystem, int type, int flags, int family) {
  nfgenmsg header{};
  header.nfgen_family = static_cast<std::uint8_t>(family);
  return {subsystem << 8 | type, flags, netlink::bytes_of(header)};
}

void mix(std::uint64_t& digest, std::string_view bytes) {
  digest = digest * 1099511628211U + core::checksum(core::ByteView(bytes));
}

// ---- nftables ----

struct TableName {
  int family = 0;
  std::string name;
  friend bool operator<(const TableName& a, const TableName& b) {
    return std::tie(a.family, a.name) < std::tie(b.family, b.name);
  }
};

Status dump_rules(netlink::Socket& socket, const TableName& table, const std::string& chain,
                  const std::function<void(const Attributes&)>& visit) {
  auto request = netfilter_request(NFNL_SUBSYS_NFTABLES, NFT_MSG_GETRULE, NLM_F_DUMP, table.family);
  request.put_text(NFTA_RULE_TABLE, table.name);
  if (!chain.empty()) request.put_text(NFTA_RULE_CHAIN, chain);
  return socket.ask(request, "list the rules of nftables", 0,
                    [&](std::string_view, const Attributes& rule) { visit(rule); });
}

// nft keeps a list of type, length and value with each rule; type 0 is the comment.
std::string comment_of(const Attributes& rule) {
  for (auto rest = rule.bytes(NFTA_RULE_USERDATA); rest.size() >= 2;) {
    const auto value = rest.substr(2, static_cast<unsigned char>(rest[1]));
    if (rest[0] == 0) return std::string(value.substr(0, value.find('\0')));
    rest.remove_prefix(2 + value.size());
  }
  return "";
}

bool refuses_everything(const Attributes& rule) {
  bool refuses = false, matches = false;
  rule.nested(NFTA_RULE_EXPRESSIONS).each([&](std::uint16_t, std::string_view bytes) {
    const Attributes expression(bytes);
    const auto name = expression.text(NFTA_EXPR_NAME);
    const auto verdict =
        expression.nested(NFTA_EXPR_DATA).nested(NFTA_IMMEDIATE_DATA).nested(NFTA_DATA_VERDICT);
    if (name == "reject" || (name == "immediate" && !verdict.bytes(NFTA_VERDICT_CODE).empty() &&
                             verdict.big_endian(NFTA_VERDICT_CODE) == NF_DROP))
      refuses = true;
    else if (name != "counter" && name != "log")
      matches = true;
  });
  return refuses && !matches;
}

class TableReading {
 public:
  TableReading(netlink::Socket& socket, const fw::Settings& settings, bool has_iptables)
      : socket_(socket), settings_(settings), has_iptables_(has_iptables) {}

  Result<NetfilterReader::Tables> read() {
    TRY(dump(NFT_MSG_GETTABLE, [&](int family, const Attributes& table) {
      flags_[{family, table.text(NFTA_TABLE_NAME)}] = table.big_endian(NFTA_TABLE_FLAGS);
    }));
    TRY(dump(NFT_MSG_GETCHAIN, [&](int family, const Attributes& chain) { sort_chain(family, chain); }));
    TRY(read_own());
    for (const auto& [table, chain] : of_iptables_)  // their counters change, so only the handles count
      TRY(dump_rules(socket_, table, chain, [&](const Attributes& rule) {
        mix(out_.sight.iptables, rule.bytes(NFTA_RULE_HANDLE));
      }));
    for (auto& [table, chain] : foreign_) {
      TRY(read_foreign(table, chain));
      out_.sight.chains.push_back(std::move(chain));
    }
    return std::move(out_);
  }

 private:
  Status dump(int type, const std::function<void(int family, const Attributes&)>& visit) {
    auto request = netfilter_request(NFNL_SUBSYS_NFTABLES, type, NLM_F_DUMP, NFPROTO_UNSPEC);
    return socket_.ask(request, "list the tables of nftables", 0,
                       [&](std::string_view header, const Attributes& one) { visit(header[0], one); });
  }

  void sort_chain(int family, const Attributes& chain) {
    if (family != NFPROTO_INET && family != NFPROTO_IPV4 && family != NFPROTO_IPV6) return;
    const TableName table{family, chain.text(NFTA_CHAIN_TABLE)};
    const auto name = chain.text(NFTA_CHAIN_NAME);
    if (family == NFPROTO_INET && table.name == settings_.table) {
      for (const auto part : {NFTA_CHAIN_NAME, NFTA_CHAIN_HOOK, NFTA_CHAIN_POLICY})
        mix(own_digest_, chain.bytes(static_cast<std::uint16_t>(part)));
      return;
    }
    if (family == NFPROTO_INET && table.name == held_table(settings_)) return;
    if (has_iptables_ && family != NFPROTO_INET &&
        (name == "INPUT" || name == "FORWARD" || name.starts_with("NOMAD-"))) {
      if (table.name != "filter") return;
      out_.iptables_nft[family == NFPROTO_IPV4 ? fw::Family::ipv4 : fw::Family::ipv6] = true;
      mix(out_.sight.iptables, chain.bytes(NFTA_CHAIN_HANDLE));
      return of_iptables_.push_back({table, name});
    }
    // firewalld's other table is its panic mode, which must hold.
    if (chain.text(NFTA_CHAIN_TYPE) != "filter" || table.name.starts_with("firewalld_")) return;
    const auto hook = chain.nested(NFTA_CHAIN_HOOK).big_endian(NFTA_HOOK_HOOKNUM);
    if (hook != NF_INET_LOCAL_IN && hook != NF_INET_FORWARD) return;
    foreign_.push_back({table,
                        {.family = family == NFPROTO_INET   ? "inet"
                                   : family == NFPROTO_IPV4 ? "ip"
                                                            : "ip6",
                         .table = table.name,
                         .name = name,
                         .forward = hook == NF_INET_FORWARD,
                         .drops = chain.big_endian(NFTA_CHAIN_POLICY) == NF_DROP,
                         .locked = (flags_[table] & kTableOwned) != 0}});
  }

  Status read_own() {
    const TableName own{NFPROTO_INET, settings_.table};
    const auto found = flags_.find(own);
    if (found == flags_.end()) return core::ok_status();
    auto& table = out_.sight.table.emplace(fw::Sight::OwnTable{0, own_digest_ + found->second});
    return dump_rules(socket_, own, "", [&](const Attributes& rule) {
      ++table.rules;
      mix(table.digest, rule.bytes(NFTA_RULE_CHAIN));
      mix(table.digest, rule.bytes(NFTA_RULE_EXPRESSIONS));
    });
  }

  Status read_foreign(const TableName& table, fw::ForeignChain& chain) {
    if (chain.locked)
      return dump_rules(socket_, table, "", [&](const Attributes& rule) {
        mix(chain.digest, rule.bytes(NFTA_RULE_HANDLE));
        if (rule.bytes(NFTA_RULE_EXPRESSIONS).find(settings_.bridge + '\0') != std::string_view::npos)
          chain.names_bridge = true;
      });
    return dump_rules(socket_, table, chain.name, [&](const Attributes& rule) {
      const auto handle = rule.big_endian(NFTA_RULE_HANDLE);
      if (!chain.refusal && refuses_everything(rule)) chain.refusal = handle;
      // A rule behind the refusal has no effect.
      if (auto comment = comment_of(rule); !comment.empty() && !chain.refusal)
        chain.commented.push_back({handle, std::move(comment)});
    });
  }

  netlink::Socket& socket_;
  const fw::Settings& settings_;
  bool has_iptables_;
  std::map<TableName, std::uint64_t> flags_;
  std::uint64_t own_digest_ = 0;
  std::vector<std::pair<TableName, std::string>> of_iptables_;
  std::vector<std::pair<TableName, fw::ForeignChain>> foreign_;
  NetfilterReader::Tables out_;
};

// 0 if the kernel has no nftables; nft then says so.
std::uint64_t nftables_generation(netlink::Socket& socket) {
  std::uint64_t generation = 0;
  auto request = netfilter_request(NFNL_SUBSYS_NFTABLES, NFT_MSG_GETGEN, 0, NFPROTO_UNSPEC);
  (void)socket.call(
      request, [&](std::string_view, const Attributes& one) { generation = one.big_endian(NFTA_GEN_ID); });
  return generation;
}

// ---- iptables-legacy ----

// struct ipt_getinfo and ip6t_getinfo, whose headers are not C++. It changes when a rule is added or removed.
std::string legacy_filter_info(fw::Family family) {
  constexpr int kGetInfo = 64;
  constexpr std::size_t kInfoBytes = 84;
  if (!has_legacy_filter(family)) return "";  // the question would create the table
  const bool v4 = family == fw::Family::ipv4;
  const posix::Descriptor socket(::socket(v4 ? AF_INET : AF_INET6, SOCK_RAW | SOCK_CLOEXEC, IPPROTO_RAW));
  std::string info = "filter";
  info.resize(kInfoBytes);
  auto size = static_cast<socklen_t>(info.size());
  (void)::getsockopt(socket.number(), v4 ? IPPROTO_IP : IPPROTO_IPV6, kGetInfo, info.data(), &size);
  return info;
}

// ---- forwarding ----

const char* forwarding_file(fw::Family family) {
  return family == fw::Family::ipv4 ? "/proc/sys/net/ipv4/ip_forward"
                                    : "/proc/sys/net/ipv6/conf/all/forwarding";
}
std::string forwarding_note(fw::Family family) {
  return family == fw::Family::ipv4 ? "[nomad forwards IPv4]" : "[nomad forwards IPv6]";
}

netlink::Request loopback_request(int type) {
  ifinfomsg header{};
  header.ifi_index = 1;  // in every namespace
  return {type, 0, netlink::bytes_of(header)};
}

Result<std::string> loopback_alias() {
  TRY(auto socket, netlink::Socket::open(NETLINK_ROUTE));
  std::string alias;
  auto request = loopback_request(RTM_GETLINK);
  TRY(socket.ask(request, "read the loopback device", 0,
                 [&](std::string_view, const Attributes& link) { alias = link.text(IFLA_IFALIAS); }));
  return alias;
}

// ---- connection tracking ----

bool is_stale(const Attributes& flow, fw::Family family, const std::vector<fw::Flows>& flows,
              const std::set<std::string>& own) {
  const bool v4 = family == fw::Family::ipv4;
  const auto sent = flow.nested(CTA_TUPLE_ORIG), ports = sent.nested(CTA_TUPLE_PROTO);
  if (ports.big_endian(CTA_PROTO_NUM) != IPPROTO_UDP) return false;
  const auto port = static_cast<std::int64_t>(ports.big_endian(CTA_PROTO_DST_PORT));
  const std::string to(sent.nested(CTA_TUPLE_IP).bytes(v4 ? CTA_IP_V4_DST : CTA_IP_V6_DST));
  const auto goes_to =
      flow.nested(CTA_TUPLE_REPLY).nested(CTA_TUPLE_IP).bytes(v4 ? CTA_IP_V4_SRC : CTA_IP_V6_SRC);
  return std::ranges::any_of(flows, [&](const fw::Flows& one) {
    return port >= one.port.host && port < one.port.host + one.port.count &&
           (one.port.ip.empty() ? own.contains(to) : to == netlink::address_bytes(one.port.ip)) &&
           goes_to != netlink::address_bytes(one.unless_to[family]);
  });
}

bool is_lost(const Attributes& flow, const fw::Translations& translations) {
  const auto sent = flow.nested(CTA_TUPLE_ORIG);
  const auto address = [](const Attributes& tuple, std::uint16_t end) {
    return static_cast<core::model::Ipv4>(tuple.nested(CTA_TUPLE_IP).big_endian(end));
  };
  const bool lasts = sent.nested(CTA_TUPLE_PROTO).big_endian(CTA_PROTO_NUM) == IPPROTO_TCP &&
                     (flow.big_endian(CTA_STATUS) & IPS_SEEN_REPLY) != 0;
  return !lasts && translations.contains(
                       {address(sent, CTA_IP_V4_DST), address(flow.nested(CTA_TUPLE_REPLY), CTA_IP_V4_SRC)});
}

}  // namespace

Result<fw::Sight> NetfilterReader::look(const fw::Settings& settings, bool has_iptables) {
  for (int tries = 1;; ++tries) {
    TRY(auto socket, netlink::Socket::open(NETLINK_NETFILTER));
    const auto generation = nftables_generation(socket);
    if (tables_ && tables_->sight.generation == generation) break;
    auto read = generation == 0 ? Tables{} : TableReading(socket, settings, has_iptables).read();
    if (!read.ok() && tries < kDumpTries) continue;
    TRY(tables_, std::move(read));
    tables_->sight.generation = generation;
    break;
  }
  auto sight = tables_->sight;
  sight.forwards = forwarding();
  TRY(const auto alias, loopback_alias());
  for (const auto family : fw::kFamilies) {
    mix(sight.iptables, legacy_filter_info(family));
    sight.guarded[family] = alias.find(forwarding_note(family)) != std::string::npos;
  }
  return sight;
}

std::uint64_t ruleset_generation() {
  auto socket = netlink::Socket::open(NETLINK_NETFILTER);
  return socket.ok() ? nftables_generation(*socket) : 0;
}

bool has_legacy_filter(fw::Family family) {
  const auto names = posix::read_file(family == fw::Family::ipv4 ? "/proc/net/ip_tables_names"
                                                                 : "/proc/net/ip6_tables_names");
  return names.ok() && names->find("filter") != std::string::npos;
}

fw::ByFamily<bool> forwarding() {
  fw::ByFamily<bool> out;
  for (const auto family : fw::kFamilies) {
    const auto text = posix::read_file(forwarding_file(family));
    out[family] = text.ok() && !text->starts_with('0');
  }
  return out;
}

Status note_forwarding(fw::Family family) {
  TRY(const auto alias, loopback_alias());
  if (alias.find(forwarding_note(family)) != std::string::npos) return core::ok_status();
  TRY(auto socket, netlink::Socket::open(NETLINK_ROUTE));
  auto request = loopback_request(RTM_NEWLINK);
  return socket.ask(request.put(IFLA_IFALIAS, alias + forwarding_note(family)),
                    "set the alias of the loopback device");
}

Status start_forwarding(fw::Family family) {
  TRY(note_forwarding(family));
  return posix::write_file(forwarding_file(family), "1");
}

// A key has three words: two addresses, and the port in the first half of the last.
std::vector<fw::Refused> refused_connections(const fw::Settings& settings) {
  std::vector<fw::Refused> out;
  auto socket = netlink::Socket::open(NETLINK_NETFILTER);
  if (!socket.ok()) return out;
  const auto add = [&](std::uint16_t, std::string_view element) {
    const auto key = Attributes(element).nested(NFTA_SET_ELEM_KEY).bytes(NFTA_DATA_VALUE);
    std::array<std::uint32_t, 3> words{};
    if (key.size() != sizeof words) return;
    std::memcpy(words.data(), key.data(), sizeof words);
    out.push_back({ntohl(words[0]), ntohl(words[1]), static_cast<std::uint16_t>(ntohl(words[2]) >> 16)});
  };
  for (const auto& table : {settings.table, held_table(settings)}) {
    auto request = netfilter_request(NFNL_SUBSYS_NFTABLES, NFT_MSG_GETSETELEM, NLM_F_DUMP, NFPROTO_INET);
    request.put_text(NFTA_SET_ELEM_LIST_TABLE, table).put_text(NFTA_SET_ELEM_LIST_SET, fw::kRefusedSet);
    (void)socket->call(request, [&](std::string_view, const Attributes& list) {
      list.nested(NFTA_SET_ELEM_LIST_ELEMENTS).each(add);
    });
  }
  return out;
}

Status forget_flows(const std::vector<fw::Flows>& flows, const fw::Translations& translations) {
  std::set<std::string> own;
  for (const auto& device : net::uv::interfaces())
    for (const auto& address : device.addresses) own.insert(netlink::address_bytes(address.ip));
  struct Stale {
    int family;
    std::string tuple, zone;
  };
  std::vector<Stale> stale;
  TRY(auto socket, netlink::Socket::open(NETLINK_NETFILTER));
  auto list = netfilter_request(NFNL_SUBSYS_CTNETLINK, IPCTNL_MSG_CT_GET, NLM_F_DUMP, AF_UNSPEC);
  TRY(socket.ask(
      list, "list the tracked connections", 0, [&](std::string_view header, const Attributes& flow) {
        if (is_stale(flow, header[0] == AF_INET ? fw::Family::ipv4 : fw::Family::ipv6, flows, own) ||
            is_lost(flow, translations))
          stale.push_back(
              {header[0], std::string(flow.bytes(CTA_TUPLE_ORIG)), std::string(flow.bytes(CTA_ZONE))});
      }));
  for (const auto& flow : stale) {
    auto request = netfilter_request(NFNL_SUBSYS_CTNETLINK, IPCTNL_MSG_CT_DELETE, 0, flow.family);
    request.put(static_cast<int>(CTA_TUPLE_ORIG) | NLA_F_NESTED, flow.tuple);
    if (!flow.zone.empty()) request.put(CTA_ZONE, flow.zone);
    TRY(socket.ask(request, "remove a tracked connection", ENOENT));
  }
  return core::ok_status();
}

}  // namespace agent::client
