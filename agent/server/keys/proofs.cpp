// SPDX-License-Identifier: MPL-2.0
#include "agent/server/keys/proofs.h"

#include <utility>

#include "core/server/rpc/methods.h"
#include "net/rpc/answer.h"
#include "net/secure/keys.h"

namespace agent::server {
namespace {

constexpr core::Duration kIssuerAnswersWithin = std::chrono::seconds(5);

}  // namespace

void Proofs::serve(net::rpc::Dispatcher& dispatcher) {
  dispatcher.on_request(
      core::server::kResolveProof, net::rpc::kServers, lifetime_.guard([this](net::rpc::Inbound inbound) {
        resolve_own(std::string(inbound.body),
                    [reply = inbound.reply](const core::Result<core::acl::Report>& report) {
                      report.ok() ? reply.ok(core::to_compact_json(*report)) : reply.fail(report.error());
                    });
      }));
}

std::shared_ptr<const std::string> Proofs::issue(std::string shown, core::acl::ProofScope scope) {
  auto text = core::acl::proof_text(net::secure::random_uuid(), self_);
  const auto key = net::secure::secret_digest(text);
  open_.try_emplace(key, Issued{std::move(shown), std::move(scope)});
  return {new std::string(std::move(text)),
          [forget = lifetime_.guard([this, key] { open_.erase(key); })](const std::string* over) mutable {
            delete over;
            forget();
          }};
}

void Proofs::resolve(const std::string& proof, net::uv::Done<core::acl::Report> done) {
  const auto issuer = core::acl::issuer_of(proof);
  if (issuer == self_) return resolve_own(proof, std::move(done));
  const auto address = issuer ? wire_.find(*issuer) : std::nullopt;
  if (!address) return done(core::acl::proof_refused());
  pool_.request({*address}, core::server::kResolveProof, proof,
                {.timeout = kIssuerAnswersWithin, .repeatable = true},
                lifetime_.guard([done = std::move(done)](const core::Result<core::Bytes>& body) mutable {
                  done(net::rpc::decoded<core::acl::Report>(body));
                }));
}

void Proofs::resolve_own(const std::string& proof, net::uv::Done<core::acl::Report> done) {
  const auto found = open_.find(net::secure::secret_digest(proof));
  if (found == open_.end()) return done(core::acl::proof_refused());
  const auto issued = found->second;
  look_up_(issued.shown,
           [scope = issued.scope, done = std::move(done)](core::Result<core::acl::Report> report) mutable {
             if (report.ok()) report->proof = scope;
             done(std::move(report));
           });
}

}  // namespace agent::server
