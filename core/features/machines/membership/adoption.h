// SPDX-License-Identifier: MPL-2.0
// The steps in which an agent follows one phase of a rotation of the CA. Each can be repeated, so an agent
// that is interrupted begins the phase again.
//
// The new gossip key and the new wrapping key are derived from the new CA's key, so only one secret has to be
// distributed.
#pragma once

#include <vector>

#include "core/features/machines/membership/standing.h"

namespace core::server {

enum class AdoptionStep {
  fetch_key,             // gets the new CA's key from another server, unless it is here
  install_gossip_key,    // accepts the new gossip key
  use_gossip_key,        // encrypts gossip with the new key
  drop_old_gossip_keys,  // accepts only the new gossip key
  use_wrapping_key,      // wraps root keys with the new key
  trust,                 // replaces the trusted CAs; the first of them signs
  drop_old_ca_key,
  load_authority,  // reloads the signing CA from the files
  seal_kit,        // puts the new keys into the recovery kit
  replace_root_key,
  back_up,
};

std::vector<AdoptionStep> adoption_steps(const Standing& standing, bool server);

}  // namespace core::server
