// SPDX-License-Identifier: MPL-2.0
// The certificates of machines and servers, and their renewal. Nothing is really signed: a CA is a name.
#pragma once

#include <functional>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "core/features/machines/membership/renewal.h"
#include "tests/sim/client/agent_life.h"
#include "tests/sim/server/node.h"

namespace sim::fleet {

struct Fleet;

inline constexpr const char *kFirstCa = "first CA", *kNextCa = "next CA";

// What a server has on its disk. Each key is named after the CA from whose key it is derived.
struct ServerKeys {
  std::set<std::string> of_authorities = {kFirstCa}, of_gossip = {kFirstCa};
  std::string gossips_with = kFirstCa, wraps_with = kFirstCa, sealed_in_kit = kFirstCa;
};

struct Certificate {
  core::model::ClusterMember member;  // its id, name, role and address
  core::WallTime issued = {}, expires = {};
  std::string issuer = kFirstCa;
  std::vector<std::string> authorities = {kFirstCa};  // that its holder trusts
  ServerKeys keys = {};

  bool valid(core::WallTime now) const { return issued <= now && now < expires; }
  bool trusts(const std::string& authority) const;
  // Whether its holder accepts a connection with the holder of `other`.
  bool accepts(const Certificate& other, core::WallTime now) const {
    return other.valid(now) && trusts(other.issuer);
  }
};

// One life of an agent's CertificateRenewal. Does what agent/features/machines/certificate/renewal and
// agent/server/storage do around it.
class Renewer {
 public:
  using Answer = core::server::Answer;
  using Serve = std::function<void(Node& server, const client::Done<Answer>& reply)>;
  // Has a server serve a request, and answers with that server.
  using Call = std::function<void(Serve, client::Done<const Node*>)>;
  Renewer(Fleet& fleet, Certificate& held, Call call);

 private:
  using Renewal = core::server::CertificateRenewal;
  using Response = decltype(Renewal::Replied::result)::Value;

  void carry_out(const Renewal::Request& request, const client::Done<Response>& done);
  void adopt(const Renewal::Adopt& adopt, const client::Done<Response>& done);
  void ask(const client::Done<Response>& done);
  void ask_standing(std::uint64_t completed, const client::Done<Response>& done);

  Fleet& fleet_;
  Certificate& held_;
  Call call_;
  client::Timers timers_;
  client::Stepper<core::server::CertificateRenewal> renewal_;
};

// The servers as a certificate authority.
class Authority {
 public:
  explicit Authority(Fleet& fleet);

  // Call every second: starts and ends the renewal of each server with its process.
  void look();
  // A server has signed its certificate while its clock was wrong.
  void spoil(core::Rng& rng);
  const Certificate& of(const Node& server) const;
  // Gives `held` a new certificate from this CA.
  void sign(Certificate& held, const std::string& issuer) const;
  core::Duration lifetime() const { return lifetime_; }

  // A running server has a valid certificate within seconds.
  std::string check_servers_valid() const;
  // During a rotation of the CA all members accept each other's CA, and servers each other's gossip. After it
  // none accepts the old CA, or has one of its keys.
  std::string check_trust() const;

 private:
  struct Server {
    Node& node;
    Certificate certificate;
    std::uint64_t life = 0;  // of `renewer`
    std::unique_ptr<Renewer> renewer = {};
    core::Instant fine_at = {};  // when it was last seen down or with a valid certificate
  };
  void start(Server& server);

  Fleet& fleet_;
  core::Duration lifetime_;
  std::vector<Server> servers_;
};

}  // namespace sim::fleet
