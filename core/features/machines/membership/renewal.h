// SPDX-License-Identifier: MPL-2.0
// The step function that keeps an agent's certificate usable, and follows a rotation of the CA
// (ca_rotation.h). The agent's key stays, so no crash can leave a certificate beside the wrong key.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "core/base/calls.h"
#include "core/base/log.h"
#include "core/features/machines/membership/adoption.h"
#include "core/features/machines/membership/standing.h"

namespace core::server {

// An agent's certificate, as read from its files and settings.
struct HeldCertificate {
  WallTime valid_from, issued, expires;  // all unset if the file cannot be read
  bool signs = false;                    // the agent has the CA's key
  bool names_fit = true;                 // the certificate has exactly the names and addresses that it should
  bool by_signer = true;                 // the first of `authorities` has signed it
  std::vector<std::string> authorities;  // the trusted CAs in PEM; the first signs
  std::string address;                   // of the agent's HTTP port
  bool server = false;
};

// Why the agent must sign a new certificate for itself at once, without asking the cluster; null if it need
// not. A server also calls this before it listens. The new certificate names the same member, so a removed
// server stays revoked.
const char* reason_to_sign(const HeldCertificate& held, WallTime now);
// The CAs that an agent must trust in the standing's phase. CAs that the rotation does not concern are kept.
// Unset if the agent does not trust the rotation's signing CA, as with a rotation in a restored state.
std::optional<std::vector<std::string>> authorities_for(const Standing& standing,
                                                        const std::vector<std::string>& held);

class CertificateRenewal {
 public:
  // Signs a certificate with the CA's key, and uses it. Answered by Unit.
  struct Sign {};
  // Has the cluster record a renewal, and uses the new certificate. Answered by Unit.
  struct Ask {};
  // One step of following the standing's phase. Answered by Unit.
  struct Adopt {
    Standing standing;
    std::vector<std::string> authorities;  // to trust in this phase
    AdoptionStep step = AdoptionStep::trust;
    std::size_t failures = 0;  // so far; each makes fetch_key ask the next server
  };
  // AskStanding is answered by Standing.
  using Request = std::variant<Sign, Ask, AskStanding, Adopt>;
  using Replied = core::Reply<std::variant<Unit, Standing>>;

  // The files, the settings or the address may have changed. Also the first input.
  struct Changed {};
  struct Wake {};
  using Input = std::variant<Changed, Replied, Wake>;
  using Output = Calls<Request>;
  struct Now {
    Instant at;
    WallTime wall;
  };

  // `observe` fails with Errc::unsupported while the agent is not to renew its certificate.
  CertificateRenewal(std::function<Result<HeldCertificate>()> observe, Logger logger)
      : observe_(std::move(observe)), log_(std::move(logger)), waits_(outbox_) {}
  CertificateRenewal(const CertificateRenewal&) = delete;
  CertificateRenewal& operator=(const CertificateRenewal&) = delete;

  [[nodiscard]] Output step(const Input& input, Now now);
  std::optional<Instant> next_deadline() const { return waits_.next_deadline(); }

 private:
  // Each duty but `review` either waits for a reply, or pauses after one.
  enum class Duty { sign, ask, standing, adopt, review };

  void on_reply(const Replied& reply, Now now);
  bool adopt_next(const Replied& reply);
  void on_standing(Result<Standing> standing, Now now);
  void review(Now now);
  void renew(const HeldCertificate& held, Now now);
  bool should_ask(const HeldCertificate& held, WallTime now) const;
  // Whether the agent has completed the step that the rotation awaits.
  bool follow_rotation(const HeldCertificate& held);

  // The pause after a call doubles while calls follow each other closely, whether they fail or not: with a
  // wrong clock a new certificate may be due at once.
  struct Pause {
    Duration last{};
    Instant until;
    Instant next(Instant now, Duration longest);
  };

  std::function<Result<HeldCertificate>()> observe_;
  Logger log_;
  Outbox<Request> outbox_;
  Waits<Duty, Request> waits_;
  std::optional<Standing> standing_;  // unset while it is unknown or outdated
  // Steps of a rotation: the one being adopted, the last one adopted, and the one reported.
  std::uint64_t adopting_ = 0, adopted_ = 0, reported_ = 0;
  Adopt adopt_;                         // the last Adopt request
  std::vector<AdoptionStep> to_adopt_;  // the adoption steps that follow it
  Pause sign_pause_, ask_pause_, standing_pause_, adopt_pause_;
  Duration longest_pause_ = 1min;
};

}  // namespace core::server
