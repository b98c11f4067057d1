// SPDX-License-Identifier: MPL-2.0
#include "core/acl/proof.h"

#include "core/base/digests/digest.h"

namespace core::acl {
namespace {

constexpr std::string_view kProofPrefix = "proof.";

}  // namespace

ProofScope scope_of(NodeId node, std::string_view method, std::string_view target, std::string_view body) {
  return {std::move(node), hex(sha256(sha256(method) + sha256(target) + sha256(body)))};
}

std::string proof_text(std::string_view random, const ServerId& issuer) {
  return std::string(kProofPrefix).append(random).append(".").append(issuer.text);
}

std::optional<ServerId> issuer_of(std::string_view text) {
  if (!text.starts_with(kProofPrefix)) return std::nullopt;
  const auto dot = text.find('.', kProofPrefix.size());
  if (dot == text.npos) return std::nullopt;
  return ServerId{std::string(text.substr(dot + 1))};
}

Error proof_refused() {
  return {Errc::denied, "Permission denied: the proof is for another request, or its request is over"};
}

Status check_proof(const ProofScope& proven, const ProofScope& arrived, bool in_use) {
  if (in_use || arrived.node.empty() || proven.node != arrived.node || proven.request != arrived.request)
    return proof_refused();
  return Unit{};
}

// An unchecked header may be the ticket for an allocation's data, which only the node can check. ACL tokens
// are UUIDs, and workload identities have dots.
Credential credential_for(const Forwarded& request) {
  const auto& token = request.token;
  if (token.empty() || issuer_of(token)) return Credential::none;
  if (!request.checked)
    return is_uuid(token) || token.find('.') != token.npos ? Credential::none : Credential::unchanged;
  return request.on_server ? Credential::proof : Credential::by_server;
}

}  // namespace core::acl
