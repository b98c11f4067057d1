// SPDX-License-Identifier: MPL-2.0
#include "core/features/machines/membership/renewal.h"

#include <algorithm>

namespace core::server {
namespace {

using model::CaPhase;

constexpr Duration kRenewalFirstPause = 20ms;
// Failures are not logged for this long, since short ones are normal while a cluster starts.
constexpr Duration kRenewalQuiet = 2s;
// The interval of a periodic review, since the wall clock may jump and the files may be replaced.
constexpr Duration kRenewalReview = 1min;
// The longest pause after a failure while the cluster may be waiting for this agent.
constexpr Duration kRotationRetry = 3s;
// The retry interval if the certificate does not come from `cluster join`, and so has no standing.
constexpr Duration kStandingUnsupportedRetry = 10s;
// The tolerance when comparing the expiry in the member's record with the certificate's. They come from
// different clocks and moments.
constexpr Duration kListedExpirySlack = 10min;

// Renewal is requested at half of the certificate's lifetime, which leaves the other half to notice failures.
WallTime asks_at(const HeldCertificate& held) { return held.issued + (held.expires - held.issued) / 2; }
WallTime signs_at(const HeldCertificate& held) { return held.issued + (held.expires - held.issued) / 4 * 3; }

}  // namespace

const char* reason_to_sign(const HeldCertificate& held, WallTime now) {
  if (!held.signs) return nullptr;
  if (!held.expires.set()) return "it could not be read";
  if (now < held.valid_from) return "it was not valid yet";
  if (now >= held.expires) return "it had expired";
  if (now >= signs_at(held)) return "it was about to expire";
  if (!held.names_fit) return "its names or addresses had changed";
  return held.by_signer ? nullptr : "another CA had signed it";
}

std::optional<std::vector<std::string>> authorities_for(const Standing& standing,
                                                        const std::vector<std::string>& held) {
  const auto& signer = standing.new_signs() ? standing.new_authority : standing.old_authority;
  const auto& other = standing.new_signs() ? standing.old_authority : standing.new_authority;
  if (standing.phase == CaPhase::none || std::ranges::find(held, signer) == held.end()) return std::nullopt;
  std::vector<std::string> out{signer};
  if (standing.phase == CaPhase::trust || standing.phase == CaPhase::issue) out.push_back(other);
  for (const auto& authority : held)
    if (authority != signer && authority != other) out.push_back(authority);
  return out;
}

Instant CertificateRenewal::Pause::next(Instant now, Duration longest) {
  if (now - until > longest + 1min) last = {};
  last = std::clamp(2 * last, kRenewalFirstPause, longest);
  return until = now + last;
}

CertificateRenewal::Output CertificateRenewal::step(const Input& input, Now now) {
  if (const auto* reply = std::get_if<Replied>(&input)) on_reply(*reply, now);
  if (std::holds_alternative<Changed>(input)) {
    for (const auto duty : {Duty::sign, Duty::ask, Duty::standing})
      if (!waits_.in_call(duty)) waits_.clear(duty);
  }
  waits_.take_due(now.at);
  review(now);
  return outbox_.take();
}

void CertificateRenewal::on_reply(const Replied& reply, Now now) {
  const auto duty = waits_.take_caller(reply.call);
  if (!duty) return;
  if (duty == Duty::standing) return on_standing(reply.as<Standing>(), now);
  if (duty == Duty::adopt && adopt_next(reply)) return;
  const bool rotating = duty == Duty::adopt || (standing_ && standing_->awaited);
  const auto longest = rotating ? std::min(kRotationRetry, longest_pause_) : longest_pause_;
  auto& pause = duty == Duty::sign ? sign_pause_ : duty == Duty::ask ? ask_pause_ : adopt_pause_;
  waits_.until(*duty, pause.next(now.at, longest));
  if (!reply.result.ok()) {
    if (pause.last < std::min(kRenewalQuiet, longest)) return;
    LOG(log_, warn,
        duty == Duty::adopt ? "cannot follow the rotation of the CA" : "cannot renew the certificate",
        {"error", reply.result.error()});
  } else if (duty == Duty::adopt) {
    adopted_ = adopting_;
  } else if (duty == Duty::ask) {
    standing_.reset();
    waits_.clear(Duty::standing);
  }
}

// Starts the next adoption step, and returns whether there was one. After a failure the phase starts over.
bool CertificateRenewal::adopt_next(const Replied& reply) {
  if (!reply.result.ok()) ++adopt_.failures;
  if (!reply.result.ok() || to_adopt_.empty()) return false;
  adopt_.step = to_adopt_.front();
  to_adopt_.erase(to_adopt_.begin());
  waits_.call(Duty::adopt, adopt_);
  return true;
}

void CertificateRenewal::on_standing(Result<Standing> standing, Now now) {
  const bool reported = std::exchange(reported_, 0) != 0;
  if (!standing.ok()) {
    standing_.reset();
    const bool unsupported = standing.error().code == Errc::unsupported;
    return waits_.until(Duty::standing, unsupported ? now.at + kStandingUnsupportedRetry
                                                    : standing_pause_.next(now.at, kRotationRetry));
  }
  standing_pause_ = {};
  if (standing->awaited && standing->step != adopted_ && standing->step != adopting_) {
    ask_pause_ = adopt_pause_ = {};
    if (!waits_.in_call(Duty::ask)) waits_.clear(Duty::ask);
  }
  // If the cluster still awaits the step that was just reported, report it again only at the next regular
  // poll.
  if (reported && standing->awaited && standing->step == adopted_) reported_ = adopted_;
  waits_.until(Duty::standing, now.at + std::max(standing->ask_again, kRenewalFirstPause));
  standing_ = std::move(*standing);
}

void CertificateRenewal::review(Now now) {
  const auto held = observe_();
  if (!held.ok()) {
    if (held.error().code == Errc::unsupported || waits_.pending(Duty::review)) return;
    LOG(log_, warn, "cannot renew the certificate", {"error", held.error()});
    return waits_.until(Duty::review, now.at + longest_pause_);
  }
  renew(*held, now);
  const bool completed = follow_rotation(*held);
  const bool news = completed && reported_ != adopted_ && !waits_.in_call(Duty::standing);
  if (!news && waits_.pending(Duty::standing)) return;
  reported_ = completed ? adopted_ : 0;
  waits_.call(Duty::standing, AskStanding{reported_, standing_ ? standing_->digest() : ""});
}

void CertificateRenewal::renew(const HeldCertificate& held, Now now) {
  longest_pause_ = std::clamp<Duration>((held.expires - held.issued) / 20, 1s, 10min);
  auto review_in = std::min(kRenewalReview, longest_pause_);
  for (const auto due : {asks_at(held), signs_at(held)})
    if (due > now.wall) review_in = std::min(review_in, due - now.wall);
  waits_.until(Duty::review, now.at + review_in);
  if (standing_ && standing_->removed) return;
  if (reason_to_sign(held, now.wall) != nullptr) {
    if (!waits_.pending(Duty::sign)) waits_.call(Duty::sign, Sign{});
  } else if (should_ask(held, now.wall) && !waits_.pending(Duty::ask)) {
    waits_.call(Duty::ask, Ask{});
  }
}

bool CertificateRenewal::should_ask(const HeldCertificate& held, WallTime now) const {
  if (now < held.valid_from || now >= asks_at(held)) return true;
  if (!standing_) return false;
  if (!standing_->listed || standing_->address != held.address) return true;
  if (std::chrono::abs(standing_->expires.at - held.expires) > kListedExpirySlack) return true;
  return !held.by_signer && standing_->new_signs() && held.authorities.front() == standing_->new_authority;
}

bool CertificateRenewal::follow_rotation(const HeldCertificate& held) {
  if (!standing_ || standing_->removed) return false;
  auto wanted = authorities_for(*standing_, held.authorities);
  if (!wanted) return false;
  if (*wanted == held.authorities && (!standing_->awaited || adopted_ == standing_->step))
    return standing_->awaited && (held.by_signer || !standing_->new_signs());
  if (!waits_.pending(Duty::adopt)) {
    adopting_ = standing_->step;
    to_adopt_ = adoption_steps(*standing_, held.server);
    adopt_ = {*standing_, std::move(*wanted), to_adopt_.front(), adopt_.failures};
    to_adopt_.erase(to_adopt_.begin());
    waits_.call(Duty::adopt, adopt_);
  }
  return false;
}

}  // namespace core::server
