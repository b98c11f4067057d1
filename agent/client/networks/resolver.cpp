// SPDX-License-Identifier: MPL-2.0
#include "agent/client/networks/resolver.h"

#include <algorithm>

#include "agent/client/posix.h"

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

bool asks_loopback(std::string_view file) {
  bool found = false;
  each_line(file, [&](std::string_view line) {
    found = found || line.starts_with("nameserver 127.") || line == "nameserver ::1";
  });
  return found;
}

std::string joined(const char* key, const std::vector<std::string>& words) {
  std::string line = key;
  for (const auto& word : words) line += " " + word;
  return line + "\n";
}

}  // namespace

std::string node_resolver(bool own_network) {
  const auto file = posix::read_file("/etc/resolv.conf");
  if (!file.ok()) return "";
  if (!own_network || !asks_loopback(*file)) return *file;
  const auto behind = posix::read_file(kBehindStub);
  return behind.ok() ? *behind : *file;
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
  if (!asked.searches.empty()) out += joined("search", asked.searches);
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
