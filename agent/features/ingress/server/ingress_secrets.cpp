// SPDX-License-Identifier: MPL-2.0
// Completes the commands of the ingress on the server that receives them: examines their certificates, and
// encrypts their keys.
#include <algorithm>
#include <utility>

#include "agent/server/feature_table.h"
#include "core/base/text/ascii.h"
#include "core/features/ingress/server/ingress_commands.h"
#include "net/tls/certificates.h"

namespace agent::server {
namespace {

namespace ingress = core::ingress;
using core::model::Items;
using core::server::CertificateFiles;

core::Result<core::model::SealedItems> sealed_items(const core::model::VariableKey& key, const Items& items,
                                                    const SealItems& seal) {
  TRY(core::model::check_variable_items(items));
  return seal(key, core::to_json(items));
}

// Checks the certificate and its key, and returns the items of its variable. Both are encoded anew, so the
// proxies get nothing but PEM.
core::Result<Items> examine_files(CertificateFiles& files) {
  const auto chain = std::exchange(files.chain, {}), keys = std::exchange(files.key, {});
  files = {};
  TRY(const auto facts, net::tls::read_certificate(chain));
  const auto key = net::tls::key_for(facts.pem, keys);
  if (!key.ok())
    return core::invalid("the private key is not that of the first certificate, or has a passphrase");
  ingress::Issued issued{.issuer = facts.issuer, .from = {facts.not_before}, .until = {facts.not_after}};
  for (const auto& name : facts.names)
    if (core::model::is_ingress_host(core::ascii::lower(name)))
      issued.names.push_back(core::ascii::lower(name));
  if (issued.names.empty())
    return core::invalid("the certificate has no DNS name among its alternative names");
  Items items{{ingress::kKeyItem, *key}};
  for (const auto& one : net::tls::certificates_in(chain)) items[ingress::kChainItem] += one;
  TRY(core::model::check_variable_items(items));
  files.issued = std::move(issued);
  return items;
}

core::Status seal_secrets(core::server::ConfigureIngress& command, const SealItems& seal) {
  const auto& authority = command.settings.authority;
  if (!authority.empty() && net::tls::certificates_in(authority).empty())
    return core::invalid("the CA of the ACME directory has no certificate in PEM format");
  command.sealed_environment = {};
  if (const auto environment = std::exchange(command.environment, {}); environment && !environment->empty()) {
    for (const auto& [name, value] : *environment)
      if (core::ascii::lower(name).find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_") != name.npos)
        return core::invalid(core::quoted(name) + " is not the name of an environment variable");
    TRY(command.sealed_environment, sealed_items(ingress::environment_variable(), *environment, seal));
  }
  TRY(command.sealed_account,
      sealed_items(ingress::account_variable(), {{ingress::kKeyItem, net::tls::make_sec1_key()}}, seal));
  return core::ok_status();
}

// Visitors also refuse a certificate while its issuer is not valid. A chain may have several versions of
// that.
void limit_to_issuers(const std::vector<std::string>& chain, ingress::Issued& issued) {
  std::optional<core::WallTime> from, until;
  for (std::size_t i = 1; i < chain.size(); ++i)
    if (const auto facts = net::tls::read_certificate(chain[i]);
        facts.ok() && net::tls::signed_by(chain.front(), chain[i])) {
      from = std::min(from.value_or(facts->not_before), facts->not_before);
      until = std::max(until.value_or(facts->not_after), facts->not_after);
    }
  if (from) issued.from.at = std::max(issued.from.at, *from);
  if (until) issued.until.at = std::min(issued.until.at, *until);
}

core::Status seal_secrets(core::server::ChangeCertificate& command, const SealItems& seal) {
  const auto chain = net::tls::certificates_in(command.files.chain);
  TRY(const auto items, examine_files(command.files));
  limit_to_issuers(chain, *command.files.issued);
  command.name = command.files.issued->names.front();
  TRY(command.files.sealed, sealed_items(ingress::certificate_variable(command.name, true), items, seal));
  return core::ok_status();
}

// Files that cannot be used make the order fail.
core::Status seal_secrets(core::server::ReportOrder& command, const SealItems& seal) {
  const bool has_files = !command.files.chain.empty();
  const auto items = examine_files(command.files);
  if (!items.ok()) {
    if (has_files) command.output = "lego has left unusable files: " + items.error().detail;
    return core::ok_status();
  }
  TRY(command.files.sealed, sealed_items(ingress::certificate_variable(command.host, false), *items, seal));
  return core::ok_status();
}

bool has_ingress_secrets(const core::server::Command& command) {
  if (const auto* configure = command.get_if<core::server::ConfigureIngress>())
    return configure->settings.enabled;
  if (const auto* change = command.get_if<core::server::ChangeCertificate>())
    return change->verb == core::server::CertificateVerb::add;
  return command.is<core::server::ReportOrder>();
}

// The sealed and derived fields are filled in here. Values that the sender has put into them are discarded.
core::Result<core::server::Command> with_sealed_secrets(core::server::Command command,
                                                        const SealItems& seal) {
  if (auto* configure = command.get_if<core::server::ConfigureIngress>()) TRY(seal_secrets(*configure, seal));
  if (auto* change = command.get_if<core::server::ChangeCertificate>()) TRY(seal_secrets(*change, seal));
  if (auto* report = command.get_if<core::server::ReportOrder>()) TRY(seal_secrets(*report, seal));
  return command;
}

}  // namespace

extern const FeatureTable kIngressServerTable{.has_secrets = has_ingress_secrets,
                                              .seal_secrets = with_sealed_secrets};

}  // namespace agent::server
