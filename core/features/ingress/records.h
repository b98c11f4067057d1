// SPDX-License-Identifier: MPL-2.0
// The records of the ingress in the state. They are of the kind `cluster`. Private keys are
// in variables of the namespace model::kIngressNamespace, so they are encrypted, and part of every backup.
#pragma once

#include <any>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/features/ingress/requested_routes.h"
#include "core/model/view.h"

namespace core::ingress {

inline constexpr std::string_view kRecords = "ingress/", kOrderedRecords = "ingress/certificate/";
inline constexpr std::string_view kClaimRecords = "ingress/job/", kOwnRecords = "ingress/own/";
inline constexpr std::string_view kSettingsName = "ingress/settings";
inline const model::RecordKey kSettingsRecord{model::RecordKind::cluster, std::string(kSettingsName)};
// A revision for optimistic locking. Each write of the leader's duty updates this record, on condition that
// it is unchanged since the duty read it. Each removal of a record updates it too, since a removed record
// leaves no modify index.
inline const model::RecordKey kRevisionRecord{model::RecordKind::cluster, "ingress/revision"};

// How Traefik or lego is run.
struct Program {
  std::string image = {};   // empty: the pinned one, unless there is a path
  std::string path = {};    // on the nodes
  std::string driver = {};  // for a path: "exec" or "raw_exec"; empty: the leader chooses
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Image", &Program::image);
    visit("Path", &Program::path);
    visit("Driver", &Program::driver);
  }
  friend bool operator==(const Program&, const Program&) = default;
};

enum class AccessLog { paths, queries, off };
constexpr std::array<std::string_view, 3> words(AccessLog) { return {"paths", "queries", "off"}; }

struct ProxySettings {
  std::int64_t memory_mb = 256, memory_max_mb = 2048;  // reserved, and the limit
  Duration read_timeout = 1h;                          // for a request with its body
  std::vector<std::string> trusted = {};               // ranges whose X-Forwarded headers count
  std::vector<std::string> proxy_protocol = {};        // ranges whose PROXY headers count
  AccessLog access_log = AccessLog::paths;
  bool outlasts_drain = true;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("MemoryMB", &ProxySettings::memory_mb);
    visit("MemoryMaxMB", &ProxySettings::memory_max_mb);
    visit("ReadTimeout", &ProxySettings::read_timeout);
    visit("TrustedProxies", &ProxySettings::trusted);
    visit("ProxyProtocol", &ProxySettings::proxy_protocol);
    visit("AccessLog", &ProxySettings::access_log);
    visit("OutlastsDrain", &ProxySettings::outlasts_drain);
  }
  friend bool operator==(const ProxySettings&, const ProxySettings&) = default;
};

struct Settings {
  bool enabled = false;
  std::int64_t http_port = 80, https_port = 443;
  std::string node_pool = "all";
  Program traefik = {}, lego = {};
  std::string email = {};  // empty: no certificate is ordered
  std::string directory = "https://acme-v02.api.letsencrypt.org/directory";
  // In PEM: the CA of the ACME server's TLS certificate. Empty: the system's CAs.
  std::string authority = {};
  std::string dns_provider = {};  // empty: HTTP challenges
  std::vector<std::string> lego_arguments = {};
  // In the state, unset means that the ingress was last enabled by release 0.4. In a request, unset keeps the
  // stored value.
  std::optional<ProxySettings> proxy = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Enabled", &Settings::enabled);
    visit("HTTPPort", &Settings::http_port);
    visit("HTTPSPort", &Settings::https_port);
    visit("NodePool", &Settings::node_pool);
    visit("Traefik", &Settings::traefik);
    visit("Lego", &Settings::lego);
    visit("Email", &Settings::email);
    visit("ACMEDirectory", &Settings::directory);
    visit("ACMECA", &Settings::authority);
    visit("DNSProvider", &Settings::dns_provider);
    visit("LegoArguments", &Settings::lego_arguments);
    visit("Proxy", &Settings::proxy, kLevel5, kOmittedIfUnused);
  }
  friend bool operator==(const Settings&, const Settings&) = default;
  ProxyPorts ports() const { return {http_port, https_port}; }
  ProxySettings proxy_in_force() const { return proxy.value_or(ProxySettings{.outlasts_drain = false}); }
};

// A change of the settings that is being tried on one proxy, or that was reverted.
struct SettingsTrial {
  static constexpr model::RecordPlace kPlace{.prefix = "ingress/trial"};
  Settings before = {};
  model::Job proxy = {};  // the proxies' job before the change
  Timestamp began = {};
  std::string failure = {};  // empty: the trial is under way
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Before", &SettingsTrial::before);
    visit("Proxy", &SettingsTrial::proxy);
    visit("Began", &SettingsTrial::began);
    visit("Failure", &SettingsTrial::failure);
  }
};

// The hosts and ports that one job was granted. Each belongs to one namespace (owners.h).
struct Claim {
  model::JobKey job = {};
  std::map<std::string, bool> hosts = {};  // each with whether the proxies need a certificate for it
  std::vector<std::int64_t> tcp_ports = {};
  // The hosts and port_name()s that were requested but not granted, each with the reason.
  std::map<std::string, std::string> withheld = {};
  std::vector<Entry> entries = {};
  std::vector<std::string> faults = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Job", &Claim::job);
    visit("Hosts", &Claim::hosts);
    visit("TCPPorts", &Claim::tcp_ports);
    visit("Withheld", &Claim::withheld);
    visit("Entries", &Claim::entries);
    visit("Faults", &Claim::faults);
  }
  friend bool operator==(const Claim&, const Claim&) = default;
};
inline std::string port_name(std::int64_t port) { return "port " + std::to_string(port); }

// The public facts of a certificate.
struct Issued {
  std::vector<std::string> names = {};
  std::string issuer = {};
  Timestamp from = {}, until = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Names", &Issued::names);
    visit("Issuer", &Issued::issuer);
    visit("NotBefore", &Issued::from);
    visit("NotAfter", &Issued::until);
  }
  friend bool operator==(const Issued&, const Issued&) = default;
  bool covers(const std::string& host) const;
};

// One run of lego.
struct Order {
  JobId job = {};
  Timestamp began = {};
  bool released = false;  // the proxies know where the challenge goes, so lego may start
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("JobID", &Order::job);
    visit("Began", &Order::began);
    visit("Released", &Order::released);
  }
  friend bool operator==(const Order&, const Order&) = default;
};

struct Certificate {
  std::string name = {};  // the host; for an operator's own certificate, its first name
  bool own = false;
  std::optional<Issued> issued = {};
  std::string directory = {};  // the ACME directory that issued it
  std::optional<Order> order = {};
  std::vector<Timestamp> ordered = {}, failed = {};  // the last few times, oldest first
  std::uint64_t failures = 0;                        // the number of consecutive failures
  std::string failure = {};                          // the cause of the last failure
  Timestamp retry_at = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Name", &Certificate::name);
    visit("Own", &Certificate::own);
    visit("Issued", &Certificate::issued);
    visit("Directory", &Certificate::directory);
    visit("Order", &Certificate::order);
    visit("Ordered", &Certificate::ordered);
    visit("Failed", &Certificate::failed);
    visit("Failures", &Certificate::failures);
    visit("Failure", &Certificate::failure);
    visit("RetryAt", &Certificate::retry_at);
  }
  friend bool operator==(const Certificate&, const Certificate&) = default;
};

model::RecordKey claim_key(const model::JobKey& job);
model::RecordKey certificate_key(const std::string& name, bool own);
model::Record record_of(const Settings& settings);
model::Record record_of(const Claim& claim);
model::Record record_of(const SettingsTrial& trial);
model::Record record_of(const Certificate& certificate);
model::Record next_revision(const model::StateView& view);
bool is_ingress_record(const model::Record& record);

// A certificate's variable has the items kChainItem and kKeyItem. The ACME account's variable has only
// kKeyItem. The items of environment_variable() are lego's environment.
model::VariableKey certificate_variable(const std::string& name, bool own);
model::VariableKey account_variable();
model::VariableKey environment_variable();
inline constexpr const char *kChainItem = "chain", *kKeyItem = "key";

// Records that cannot be read count as missing.
Settings settings_of(const model::StateView& view);
// What an `ingress enable` without options for the proxies would set.
ProxySettings next_proxy_settings(const model::StateView& view);
std::optional<Claim> find_claim(const model::StateView& view, const model::JobKey& job);
std::optional<Certificate> find_certificate(const model::StateView& view, const std::string& name, bool own);

// All records of the ingress, decoded from one view of the state.
struct Book {
  Settings settings;
  std::map<model::JobKey, Claim> claims;
  std::map<std::string, Certificate> ordered, own;  // by name

  Index index = {};  // of the last change

  static Book of(const model::StateView& view);
  // The operator's own certificate for the host that expires last. Null if there is none.
  const Certificate* own_for(const std::string& host) const;
  // The hosts that need a certificate from the CA, each with its namespace.
  std::map<std::string, std::string> wanted() const;
};

// "*.example.com" for "shop.example.com"; empty if there is none.
std::string wildcard_for(const std::string& host);
// False for addresses, "localhost" and other names of one label.
bool can_be_certified(const std::string& host);

}  // namespace core::ingress
