// SPDX-License-Identifier: MPL-2.0
// The commands of the ingress; core/features/ingress/server decides them. The server that receives one fills
// in `issued` and the sealed items, and clears the plain ones, before the command goes on to the leader.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/base/feature_level.h"
#include "core/features/ingress/records.h"
#include "core/features/ingress/release/messages.h"
#include "core/model/caller.h"
#include "core/server/commands/commands.h"
#include "core/usage/traffic.h"

namespace core::server {

// Replaces the settings. The leader then starts, updates or stops the proxies.
struct ConfigureIngress {
  static constexpr const char* kName = "Ingress.Configure";
  static constexpr std::uint16_t kMethod = 170;
  static constexpr FeatureLevel kSince = kLevel4;
  ingress::Settings settings;
  std::optional<model::Items> environment = {};  // lego's environment; unset: keep the stored one
  bool clears_environment = false;
  model::SealedItems sealed_environment = {};
  model::SealedItems sealed_account = {};  // a new key, which is used if there is none yet
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Settings", &ConfigureIngress::settings);
    visit("Environment", &ConfigureIngress::environment);
    visit("ClearsEnvironment", &ConfigureIngress::clears_environment);
    visit("SealedEnvironment", &ConfigureIngress::sealed_environment);
    visit("SealedAccount", &ConfigureIngress::sealed_account);
  }
};

struct CertificateFiles {
  std::string chain = {}, key = {};  // PEM
  std::optional<ingress::Issued> issued = {};
  model::SealedItems sealed = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Chain", &CertificateFiles::chain);
    visit("Key", &CertificateFiles::key);
    visit("Issued", &CertificateFiles::issued);
    visit("Sealed", &CertificateFiles::sealed);
  }
};

enum class CertificateVerb { add, remove, retry, cancel };
constexpr std::array<std::string_view, 4> words(CertificateVerb) {
  return {"add", "remove", "retry", "cancel"};
}
struct ChangeCertificate {
  static constexpr const char* kName = "Ingress.ChangeCertificate";
  static constexpr std::uint16_t kMethod = 171;
  static constexpr FeatureLevel kSince = kLevel4;
  CertificateVerb verb = CertificateVerb::add;
  std::string name = {};  // for `add` it is taken from the certificate
  CertificateFiles files = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Verb", &ChangeCertificate::verb);
    visit("Name", &ChangeCertificate::name);
    visit("Files", &ChangeCertificate::files);
  }
};

// Sent by the node on which lego has exited. Has no effect if that order is already over.
struct ReportOrder {
  static constexpr const char* kName = "Ingress.ReportOrder";
  static constexpr std::uint16_t kMethod = 172;
  static constexpr FeatureLevel kSince = kLevel4;
  static constexpr auto kCaller = model::Caller::node;
  NodeId node;
  std::string secret_id;
  AllocId alloc;
  std::string host;
  CertificateFiles files = {};  // empty: the order has failed
  std::string output = {};
  std::vector<std::string> resolved = {};        // the host's addresses
  std::vector<std::string> reaching_proxy = {};  // those of them at which a proxy answers HTTPS
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &ReportOrder::node);
    visit("SecretID", &ReportOrder::secret_id);
    visit("AllocID", &ReportOrder::alloc);
    visit("Host", &ReportOrder::host);
    visit("Files", &ReportOrder::files);
    visit("Output", &ReportOrder::output);
    visit("Resolved", &ReportOrder::resolved);
    visit("ReachingProxy", &ReportOrder::reaching_proxy);
  }
};

// Sent by the node of a proxy that has served requests. The leader keeps the samples in memory only.
struct ReportTraffic {
  static constexpr const char* kName = "Ingress.ReportTraffic";
  static constexpr std::uint16_t kMethod = 173;
  static constexpr FeatureLevel kSince = kLevel5;
  static constexpr auto kCaller = model::Caller::node;
  NodeId node;
  std::string secret_id;
  std::vector<usage::RouteSample> routes = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &ReportTraffic::node);
    visit("SecretID", &ReportTraffic::secret_id);
    visit("Routes", &ReportTraffic::routes);
  }
};

// Sent by the node of a proxy while routed groups are updated. The leader keeps the samples in memory only.
struct ReportReleases {
  static constexpr const char* kName = "Ingress.ReportReleases";
  static constexpr std::uint16_t kMethod = 174;
  static constexpr FeatureLevel kSince = kLevel6;
  static constexpr auto kCaller = model::Caller::node;
  NodeId node;
  std::string secret_id;
  std::vector<ingress::ReleaseSample> releases = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &ReportReleases::node);
    visit("SecretID", &ReportReleases::secret_id);
    visit("Releases", &ReportReleases::releases);
  }
};

Result<Prepared> prepare(ConfigureIngress&& command, Setting& s);
Result<Prepared> prepare(ChangeCertificate&& command, Setting& s);
Result<Prepared> prepare(ReportOrder&& command, Setting& s);

Status take_report(State& s, const ReportTraffic& report);
Status take_report(State& s, const ReportReleases& report);

}  // namespace core::server
