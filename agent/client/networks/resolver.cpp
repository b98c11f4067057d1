// SPDX-License-Identifier: MPL-2.0
#include "agent/client/networks/resolver.h"

#include <arpa/inet.h>
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>

#include "agent/client/posix.h"
#include "core/base/text/ascii.h"
#include "net/uv/address.h"

namespace agent::client {
namespace {

constexpr const char* kBehindStub = "/run/systemd/resolve/resolv.conf";

template <class Visit>
void each_line(std::string_view text, Visit visit) {
  while (!text.empty()) {
    const auto line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    visit(line);
  }
}

bool is_loopback_server(const std::string& ip) { return ip.starts_with("127.") || ip == "::1"; }

bool agent_answers_tasks() {
  const posix::Descriptor socket(::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(53);
  ::inet_pton(AF_INET, kTaskDnsAddress, &address.sin_addr);
  return ::bind(socket.number(), reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0 &&
         errno == EADDRINUSE;
}

std::string joined(const char* key, const std::vector<std::string>& words) {
  std::string line = key;
  for (const auto& word : words) line += " " + word;
  return line + "\n";
}

}  // namespace

std::vector<std::string> name_servers_in(std::string_view file) {
  std::vector<std::string> out;
  each_line(file, [&](std::string_view line) {
    const auto words = core::ascii::fields(line, " \t\r");
    if (words.size() >= 2 && words[0] == "nameserver" && words[1] != kTaskDnsAddress &&
        net::uv::is_ip(std::string(words[1])))
      out.emplace_back(words[1]);
  });
  return out;
}

bool asks_only_loopback(const std::vector<std::string>& servers) {
  return !servers.empty() && std::ranges::all_of(servers, is_loopback_server);
}

std::string resolver_behind_stub() {
  const auto file = posix::read_file(kBehindStub);
  return file.ok() ? *file : "";
}

std::string resolver_for_own_network(const std::string& node_file, const std::string& behind_stub,
                                     bool agent_forwards) {
  auto servers = name_servers_in(node_file);
  if (std::ranges::none_of(servers, is_loopback_server)) return node_file;
  if (asks_only_loopback(servers)) servers = name_servers_in(behind_stub);
  std::erase_if(servers, is_loopback_server);
  if (agent_forwards) servers.insert(servers.begin(), kTaskDnsAddress);
  return resolver_text(node_file, {std::move(servers), {}, {}});
}

std::string node_resolver(bool own_network) {
  const auto file = posix::read_file("/etc/resolv.conf");
  if (!file.ok()) return "";
  return own_network ? resolver_for_own_network(*file, resolver_behind_stub(), agent_answers_tasks()) : *file;
}

std::string resolver_text(const std::string& node_file, const core::model::Dns& asked) {
  std::string out;
  each_line(node_file, [&](std::string_view line) {
    const bool replaced =
        (line.starts_with("nameserver") && !asked.servers.empty()) ||
        (line.starts_with("options") && !asked.options.empty()) ||
        ((line.starts_with("search") || line.starts_with("domain")) && !asked.searches.empty());
    if (!replaced) out += std::string(line) + "\n";
  });
  auto searches = asked.searches;
  std::erase(searches, ".");  // it means no domain, and with it some versions of musl resolve no name
  if (!searches.empty()) out += joined("search", searches);
  for (const auto& server : asked.servers) out += "nameserver " + server + "\n";
  if (!asked.options.empty()) out += joined("options", asked.options);
  return out;
}

std::string hosts_text(const std::string& ip, const std::string& hostname) {
  std::string out = "127.0.0.1 localhost\n::1 localhost ip6-localhost ip6-loopback\n";
  if (!ip.empty() && !hostname.empty()) out += ip + " " + hostname + "\n";
  return out;
}

bool is_host_name(std::string_view name) {
  if (name.empty() || name.size() > 253) return false;
  while (!name.empty()) {
    const auto label = name.substr(0, name.find('.'));
    const bool fine =
        !label.empty() && label.size() <= 63 && label.front() != '-' && label.back() != '-' &&
        std::all_of(label.begin(), label.end(), [](char c) {
          return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-';
        });
    if (!fine) return false;
    name.remove_prefix(std::min(label.size() + 1, name.size()));
  }
  return true;
}

}  // namespace agent::client
