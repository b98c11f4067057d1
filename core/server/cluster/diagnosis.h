// SPDX-License-Identifier: MPL-2.0
// The checks of `nomad doctor` for a cluster and its machines, from the facts that the agents report.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/fields.h"
#include "core/base/time.h"
#include "core/health/problem.h"
#include "core/server/cluster/backups.h"
#include "core/server/nodes/identity.h"

namespace core::server {

struct AgentFacts {
  std::string name, release;
  bool server = false, client = false;
  Timestamp time;
  std::string open_rpc, open_http;  // what strangers can do; empty: nothing
  Timestamp certificate_issued, certificate_expires;
  bool renews = false;
  std::string directory;
  std::uint64_t disk_bytes = 0, disk_free_bytes = 0;
  std::string cgroups;                    // why tasks get no limits; empty: they do
  std::vector<std::string> packages;      // the packages that a client lacks
  std::vector<std::string> closed_ports;  // of other servers, each with its error
  std::vector<std::string> duplicates;    // from the leader: recent_duplicates()
  std::vector<std::string> unusable;      // a sentence for each program of a client that fails its trial
  std::string wrong_address;  // a sentence if a server without a leader advertises a foreign address
  bool only_ipv6 = false;     // a client reaches other machines only by IPv6
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Name", &AgentFacts::name);
    visit("Release", &AgentFacts::release);
    visit("Server", &AgentFacts::server);
    visit("Client", &AgentFacts::client);
    visit("Time", &AgentFacts::time);
    visit("OpenRPC", &AgentFacts::open_rpc);
    visit("OpenHTTP", &AgentFacts::open_http);
    visit("CertificateIssued", &AgentFacts::certificate_issued);
    visit("CertificateExpires", &AgentFacts::certificate_expires);
    visit("Renews", &AgentFacts::renews);
    visit("Directory", &AgentFacts::directory);
    visit("DiskBytes", &AgentFacts::disk_bytes);
    visit("DiskFreeBytes", &AgentFacts::disk_free_bytes);
    visit("Cgroups", &AgentFacts::cgroups);
    visit("MissingPackages", &AgentFacts::packages);
    visit("ClosedPorts", &AgentFacts::closed_ports);
    visit("Duplicates", &AgentFacts::duplicates);
    visit("UnusablePrograms", &AgentFacts::unusable);
    visit("WrongAddress", &AgentFacts::wrong_address);
    visit("OnlyIPv6", &AgentFacts::only_ipv6);
  }
};

inline constexpr const char* kAddressAdvice =
    "If the machine's address has changed, give it the old one again. Or write the new one into the "
    "`advertise` block of its configuration, and restart the agent.";

enum class Verdict { ok, warning, failure };  // the exit codes of Nagios plugins
constexpr std::array<std::string_view, 3> words(Verdict) { return {"ok", "warning", "failure"}; }

struct Finding {
  std::string check;
  Verdict verdict = Verdict::ok;
  std::string text, advice = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Check", &Finding::check);
    visit("Verdict", &Finding::verdict);
    visit("Text", &Finding::text);
    visit("Advice", &Finding::advice);
  }
};

struct AskedAgent {
  AgentFacts facts;
  WallTime asked, answered;  // by the caller's clock
};

struct ClusterFacts {
  std::vector<AskedAgent> agents;
  std::size_t voters = 0;
  std::vector<std::string> unhealthy_servers, down_nodes;
  std::optional<BackupStatus> backup;     // unset: not known
  std::vector<health::Problem> problems;  // the leader's list
  WallTime now;
};

Finding examine_backup(const BackupStatus& backup, WallTime now);
// The faults of one machine. Checks that pass give no finding.
std::vector<Finding> examine_machine(const AgentFacts& facts);
// The listed problems, what the agents' own facts add to them, and one finding for each check that passes
// everywhere. The facts cover how the machines are set up, and what has only just
// begun.
std::vector<Finding> examine_cluster(const ClusterFacts& given);

}  // namespace core::server
