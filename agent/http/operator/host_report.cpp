// SPDX-License-Identifier: MPL-2.0
#include "agent/http/operator/host_report.h"

#include <sys/utsname.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <fstream>
#include <iterator>
#include <map>
#include <string_view>
#include <vector>

#include "agent/addresses/host.h"
#include "agent/client/usage/host_use.h"
#include "core/base/fields.h"
#include "core/base/text/url_login.h"

namespace agent::http {
namespace {

struct DiskSize {
  std::uint64_t total = 0, used = 0;  // MiB
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("DiskMB", &DiskSize::total);
    visit("UsedMB", &DiskSize::used);
  }
};
struct HostReport {
  std::string os;
  std::vector<std::map<std::string, std::string>> network;
  std::string resolv_conf, hosts;
  std::map<std::string, std::string> environment;
  std::map<std::string, DiskSize> disk;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("OS", &HostReport::os);
    visit("Network", &HostReport::network);
    visit("ResolvConf", &HostReport::resolv_conf);
    visit("Hosts", &HostReport::hosts);
    visit("Environment", &HostReport::environment);
    visit("Disk", &HostReport::disk);
  }
};

std::string content_of(const char* path) {
  std::ifstream file(path, std::ios::binary);
  return {std::istreambuf_iterator<char>(file), {}};
}

std::string system_name() {
  utsname host{};
  ::uname(&host);
  return std::string(host.sysname) + " " + host.release + " " + host.version + " " + host.machine;
}

// Any other variable may hold a secret.
bool is_harmless(std::string_view name) {
  constexpr std::array<std::string_view, 14> kHarmless{
      "HOME",         "HOSTNAME", "INVOCATION_ID", "LANG",  "LOGNAME", "NOMAD_ADDR", "NOMAD_NAMESPACE",
      "NOMAD_REGION", "PATH",     "PWD",           "SHELL", "TERM",    "TZ",         "USER"};
  return name.starts_with("LC_") || std::find(kHarmless.begin(), kHarmless.end(), name) != kHarmless.end();
}

std::map<std::string, std::string> shown_environment() {
  std::map<std::string, std::string> out;
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string_view text(*entry);
    const auto equals = std::min(text.find('='), text.size());
    const auto name = text.substr(0, equals);
    out[std::string(name)] = is_harmless(name)
                                 ? core::without_logins(text.substr(std::min(equals + 1, text.size())))
                                 : "<redacted>";
  }
  return out;
}

}  // namespace

std::string host_report() {
  constexpr std::uint64_t kMiB = 1 << 20;
  HostReport out;
  out.os = system_name();
  for (const auto& found : addresses::this_host().addresses)
    out.network.push_back({{"name", found.interface}, {"address", format_network(found.network)}});
  out.resolv_conf = content_of("/etc/resolv.conf");
  out.hosts = content_of("/etc/hosts");
  out.environment = shown_environment();
  if (const auto use = client::HostUse().look("/"); use.ok())
    for (const auto& disk : use->disks) out.disk[disk.mountpoint] = {disk.size / kMiB, disk.used / kMiB};
  return core::to_json(out);
}

}  // namespace agent::http
