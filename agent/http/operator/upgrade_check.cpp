// SPDX-License-Identifier: MPL-2.0
// /v1/operator/upgrade-check: what operators should change before they upgrade.
#include "agent/http/routes.h"

namespace agent::http {
namespace {

std::string vault_findings(const std::string& jobs, core::Index index) {
  return "{\"JobsWithoutVaultIdentity\":" + jobs +
         ",\"OutdatedNodes\":[],\"VaultTokens\":null,\"Index\":" + to_string(index) +
         ",\"LastContact\":0,\"KnownLeader\":true,\"NextToken\":\"\"}";
}

std::string vault_findings_of(const core::server::QueryAnswer& answer) {
  return vault_findings(*answer.json, answer.index);
}
std::string no_vault_findings(const core::server::QueryAnswer& answer) {
  return vault_findings("[]", answer.index);
}

}  // namespace

// Clients of every release can use identities, so no node is outdated.
void check_vault_identities(const Call& call) {
  call.read(cs::ListJobsWithoutVaultIdentity{}, "",
            call.api().self.vault_identity ? no_vault_findings : vault_findings_of);
}

}  // namespace agent::http
