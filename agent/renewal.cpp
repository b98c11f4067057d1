// SPDX-License-Identifier: MPL-2.0
#include "agent/renewal.h"

#include <algorithm>
#include <utility>

#include "net/tls/member_certificate.h"
#include "store/env_posix.h"
#include "store/replace_file.h"

namespace agent {
namespace {

constexpr core::Duration kRenewalFirstPause = std::chrono::milliseconds(20);
// Shorter failures are usual while a cluster starts.
constexpr core::Duration kRenewalQuiet = std::chrono::seconds(2);
// The wall clock may jump, and the files may be replaced.
constexpr core::Duration kRenewalCheckInterval = std::chrono::hours(1);

}  // namespace

Renewal::Renewal(net::uv::Loop& loop, const config::Config& config, Hooks hooks, core::Logger logger)
    : loop_(loop), config_(config), hooks_(std::move(hooks)), log_(std::move(logger)), timer_(loop, [this] {
        check_certificate();
      }) {
  timer_.arm(loop_.now());
}

void Renewal::check_certificate() {
  if (asking_ || !config_.tls.auto_renew) return;
  if (const auto begun = renew_if_due(); !begun.ok()) ended(begun);
}

core::Status Renewal::renew_if_due() {
  TRY(const auto certificate, net::tls::read_pem(config_.tls.cert_file));
  TRY(const auto facts, net::tls::read_certificate(certificate));
  TRY(const auto key, net::tls::read_pem(config_.tls.key_file));
  TRY(const auto public_key, net::tls::public_key_of(key));
  TRY(key_id_, net::tls::key_id(key));
  pause_max_ = std::clamp<core::Duration>((facts.not_after - facts.issued) / 20, std::chrono::seconds(1),
                                          std::chrono::minutes(10));
  const auto left = core::server::renewal_time(facts.issued, facts.not_after) - loop_.wall();
  if (left.count() > 0 && listed()) {
    timer_.arm(loop_.now() + std::min(left, kRenewalCheckInterval));
    return core::ok_status();
  }
  asking_ = true;
  hooks_.issue(
      {.secret = {}, .name = config_.node_name, .address = config_.advertise.http, .public_key = public_key},
      lifetime_.guard([this](const core::Result<std::string>& issued) {
        asking_ = false;
        ended(issued.ok() ? install(*issued) : issued.error());
      }));
  return core::ok_status();
}

core::Status Renewal::install(const std::string& certificate) {
  TRY(const auto facts, net::tls::read_certificate(certificate));
  store::PosixEnv env;
  TRY(store::replace_file(env, config_.tls.cert_file, certificate));
  TRY(hooks_.reload());
  LOG(log_, info, "renewed the certificate", {"expires", facts.expires});
  return core::ok_status();
}

// A pause follows a success too: with a wrong clock the new certificate may be due at once.
void Renewal::ended(const core::Status& status) {
  pause_ = status.ok() ? core::Duration{} : std::clamp(2 * pause_, kRenewalFirstPause, pause_max_);
  if (!status.ok() && pause_ >= std::min(kRenewalQuiet, pause_max_))
    LOG(log_, warn, "cannot renew the certificate", {"error", status.error()});
  timer_.arm(loop_.now() + (status.ok() ? pause_max_ : pause_));
}

}  // namespace agent
