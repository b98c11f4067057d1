// SPDX-License-Identifier: MPL-2.0
#include "core/features/ingress/records.h"

#include <algorithm>

#include "core/base/text/ascii.h"
#include "core/model/stored_record.h"

namespace core::ingress {
namespace {

template <class T>
model::Record as_record(const model::RecordKey& key, const T& value) {
  return {
      .kind = key.kind, .name = key.name, .doc = {to_json(value)}, .create_index = {}, .modify_index = {}};
}

template <class T>
std::optional<T> readable(const model::Record* record) {
  if (record == nullptr) return std::nullopt;
  auto decoded = model::decode_record<T>(*record);
  return decoded.ok() ? std::optional<T>(std::move(*decoded)) : std::nullopt;
}

bool is_certificate_record(const model::Record& record) {
  return record.name.starts_with(kOrderedRecords) || record.name.starts_with(kOwnRecords);
}

model::VariableKey variable_at(std::string path) {
  return {std::string(model::kIngressNamespace), std::move(path)};
}

}  // namespace

bool Issued::covers(const std::string& host) const {
  const auto wildcard = wildcard_for(host);
  return std::any_of(names.begin(), names.end(), [&](const std::string& name) {
    return ascii::same_word(name, host) || (!wildcard.empty() && ascii::same_word(name, wildcard));
  });
}

model::RecordKey claim_key(const model::JobKey& job) {
  return {model::RecordKind::cluster, std::string(kClaimRecords) + job.ns + "/" + job.id.text};
}
model::RecordKey certificate_key(const std::string& name, bool own) {
  return {model::RecordKind::cluster, std::string(own ? kOwnRecords : kOrderedRecords) + name};
}

model::Record record_of(const Settings& settings) { return as_record(kSettingsRecord, settings); }
model::Record record_of(const SettingsTrial& trial) {
  return as_record(SettingsTrial::kPlace.key(""), trial);
}
model::Record record_of(const Claim& claim) { return as_record(claim_key(claim.job), claim); }
model::Record record_of(const Certificate& certificate) {
  return as_record(certificate_key(certificate.name, certificate.own), certificate);
}

model::Record next_revision(const model::StateView& view) {
  return as_record(kRevisionRecord, std::map<std::string, Index>{{"After", view.index()}});
}

bool is_ingress_record(const model::Record& record) {
  return record.kind == model::RecordKind::cluster && record.name.starts_with(kRecords);
}

// The path has a digest of the name, because a variable's path allows no dots and is shorter than a host name
// may be.
model::VariableKey certificate_variable(const std::string& name, bool own) {
  return variable_at((own ? "certificates/own-" : "certificates/") + to_hex(digest({name})));
}
model::VariableKey account_variable() { return variable_at("acme/account"); }
model::VariableKey environment_variable() { return variable_at("acme/environment"); }

Settings settings_of(const model::StateView& view) {
  return readable<Settings>(view.record(kSettingsRecord).get()).value_or(Settings{});
}
ProxySettings next_proxy_settings(const model::StateView& view) {
  const auto settings = settings_of(view);
  const bool was_enabled = settings.proxy || view.variable(account_variable());
  return was_enabled ? settings.proxy_in_force() : ProxySettings{};
}
std::optional<Claim> find_claim(const model::StateView& view, const model::JobKey& job) {
  return readable<Claim>(view.record(claim_key(job)).get());
}
std::optional<Certificate> find_certificate(const model::StateView& view, const std::string& name, bool own) {
  return readable<Certificate>(view.record(certificate_key(name, own)).get());
}

Book Book::of(const model::StateView& view) {
  Book out{settings_of(view), {}, {}, {}};
  if (!view.record(kSettingsRecord) && !view.record(kRevisionRecord)) return out;
  view.each_record_in({.prefix = kRecords}, [&](const model::RecordPtr& record) {
    out.index = std::max(out.index, record->modify_index);
    if (record->name.starts_with(kClaimRecords)) {
      if (const auto claim = readable<Claim>(record.get())) out.claims.emplace(claim->job, *claim);
    } else if (is_certificate_record(*record)) {
      if (const auto one = readable<Certificate>(record.get()))
        (one->own ? out.own : out.ordered).emplace(one->name, *one);
    }
  });
  return out;
}

const Certificate* Book::own_for(const std::string& host) const {
  const Certificate* best = nullptr;
  for (const auto& [name, one] : own)
    if (one.issued && one.issued->covers(host) &&
        (best == nullptr || best->issued->until < one.issued->until))
      best = &one;
  return best;
}

std::map<std::string, std::string> Book::wanted() const {
  std::map<std::string, std::string> out;
  if (!settings.enabled) return out;
  for (const auto& [job, claim] : claims)
    for (const auto& [host, secure] : claim.hosts)
      if (secure && can_be_certified(host) && own_for(host) == nullptr) out.emplace(host, job.ns);
  return out;
}

std::string wildcard_for(const std::string& host) {
  const auto dot = host.find('.');
  return dot == host.npos ? "" : "*" + host.substr(dot);
}

bool can_be_certified(const std::string& host) {
  return host.find('.') != host.npos && !host.ends_with(".localhost") &&
         host.find_first_not_of("0123456789.") != host.npos;
}

}  // namespace core::ingress
