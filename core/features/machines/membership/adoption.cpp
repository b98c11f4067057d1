// SPDX-License-Identifier: MPL-2.0
#include "core/features/machines/membership/adoption.h"

namespace core::server {

// A phase ends when all members have completed it. So all servers accept the new gossip key before one uses
// it, and use it before one drops the others.
std::vector<AdoptionStep> adoption_steps(const Standing& standing, bool server) {
  using Step = AdoptionStep;
  if (!server) return {Step::trust};
  if (standing.phase == model::CaPhase::cancelled) return {Step::trust, Step::load_authority};
  std::vector<Step> out{Step::fetch_key, Step::install_gossip_key};
  if (standing.new_signs()) out.push_back(Step::use_gossip_key);
  if (standing.old_retired()) out.push_back(Step::drop_old_gossip_keys);
  if (standing.new_signs()) out.push_back(Step::use_wrapping_key);
  out.push_back(Step::trust);
  if (standing.phase == model::CaPhase::retire) out.push_back(Step::drop_old_ca_key);
  out.push_back(Step::load_authority);
  // The kit has the new wrapping key before a root key needs it.
  if (standing.phase == model::CaPhase::seal && standing.awaited)
    out.insert(out.end(), {Step::seal_kit, Step::replace_root_key, Step::back_up});
  return out;
}

}  // namespace core::server
