// SPDX-License-Identifier: MPL-2.0
#include "agent/client/fingerprint/fingerprint.h"

#include <utility>

#include "agent/client/fingerprint/chosen.h"
#include "core/base/version.h"
#include "core/model/settings/cluster_level.h"

namespace agent::client {

Fingerprint fingerprint_chosen(const FingerprintOptions& options, const config::Choice& choice) {
  constexpr std::pair<std::string_view, void (*)(const FingerprintOptions&, Fingerprint&)> kSubjects[] = {
      {"arch", fingerprint_arch},       {"cpu", fingerprint_cpu},   {"memory", fingerprint_memory},
      {"storage", fingerprint_storage}, {"host", fingerprint_host}, {"network", fingerprint_network},
      {"cgroup", fingerprint_cgroup},   {"gpu", fingerprint_gpu}};
  Fingerprint out;
  for (const auto& [name, look] : kSubjects)
    if (choice.has(name)) look(options, out);
  if (!options.version.empty()) out.attributes["nomad.version"] = options.version;
  out.attributes[core::model::kReleaseAttribute] = core::kOwnVersion;
  out.attributes[core::model::kLevelAttribute] = to_string(core::kOwnLevel);
  out.attributes["nomad.service_discovery"] = "true";
  out.attributes["plugins.secrets.nomad.version"] = out.attributes["plugins.secrets.vault.version"] = "1.0.0";
  if (!options.revision.empty()) out.attributes["nomad.revision"] = options.revision;
  if (!options.advertise_address.empty())
    out.attributes["nomad.advertise.address"] = options.advertise_address;
  return out;
}

Fingerprint fingerprint_machine(const FingerprintOptions& options) { return fingerprint_chosen(options, {}); }

}  // namespace agent::client
