// SPDX-License-Identifier: MPL-2.0
// CSI volumes. Competing claims are decided here, in log order.
#include "core/model/volume/csi_rules.h"
#include "store/state/apply/apply.h"

namespace store::state {
namespace {

using core::Errc;
using core::Error;
using Key = model::CsiVolumesChanged::Key;

std::optional<model::CsiVolume> stored_volume(const Key& key, const Draft& draft) {
  const auto record = draft.record(model::csi_key(key.ns, key.id));
  if (!record) return std::nullopt;
  return model::csi_volume(*record);
}

const Error kVolumeNotFound{Errc::not_found, "volume not found"};

void put_volume(model::CsiVolume volume, Draft& draft) { draft.put(model::to_record(volume)); }

// A volume id that is in use cannot be registered again for a different volume.
Status check_registered(const model::CsiVolume& volume, const Draft& draft) {
  const auto stored = stored_volume({volume.ns, volume.id, {}}, draft);
  if (!stored || stored->claims.empty()) return core::ok_status();
  if (stored->plugin_id == volume.plugin_id && stored->external_id == volume.external_id)
    return core::ok_status();
  return Error{Errc::rejected, "volume exists and is in use: " + volume.id};
}

void put_registered(model::CsiVolume volume, Draft& draft) {
  volume.create_time = volume.modify_time = draft.time();
  volume.claims.clear();
  if (auto stored = stored_volume({volume.ns, volume.id, {}}, draft)) {
    volume.create_time = stored->create_time;
    volume.claims = std::move(stored->claims);
  }
  ensure_namespace(volume.ns, draft);
  put_volume(std::move(volume), draft);
}

// With `force`, claims of ended allocations do not prevent the removal of a volume.
Status check_removable(const model::CsiVolumesChanged::Removal& removal, const Draft& draft) {
  const auto stored = stored_volume(removal.volume, draft);
  if (!stored) return kVolumeNotFound;
  for (const auto& [id, claim] : stored->claims) {
    if (claim.state == model::CsiClaimState::failed) continue;
    const auto alloc = draft.alloc(id);
    if (!removal.force || (alloc && !alloc->client_terminal()))
      return Error{Errc::rejected, "volume in use: " + stored->id};
  }
  return core::ok_status();
}

// The first claim in the log gets the volume. Later ones are refused if the access mode does not allow them.
Status check_claim(const model::CsiVolumesChanged::Claimed& claimed, const Draft& draft) {
  const auto stored = stored_volume(claimed.by, draft);
  if (!stored) return kVolumeNotFound;
  const auto alloc = draft.alloc(claimed.by.alloc);
  if (!alloc || alloc->client_terminal()) return Error{Errc::not_found, "allocation not found"};
  const auto refusal =
      model::csi_refusal(*stored, claimed.claim, [&](const auto& id) { return id == claimed.by.alloc; });
  if (!refusal.empty()) return Error{Errc::unavailable, refusal};
  return core::ok_status();
}

template <class Change>
void change_volume(const Key& key, Draft& draft, Change change) {
  auto volume = stored_volume(key, draft);
  if (!volume) return;  // removed meanwhile
  change(*volume);
  put_volume(std::move(*volume), draft);
}

}  // namespace

Status apply(model::CsiVolumesChanged event, Draft& draft, Applied&) {
  for (const auto& removal : event.removed) TRY(check_removable(removal, draft));
  for (const auto& claimed : event.claimed) TRY(check_claim(claimed, draft));
  for (const auto& volume : event.volumes) TRY(check_registered(volume, draft));
  for (auto& volume : event.volumes) put_registered(std::move(volume), draft);
  for (auto& claimed : event.claimed)
    change_volume(claimed.by, draft,
                  [&](auto& volume) { take_csi_claim(volume, claimed.by.alloc, std::move(claimed.claim)); });
  for (const auto& key : event.released)
    change_volume(key, draft, [&](auto& volume) { release_csi_claim(volume, key.alloc); });
  for (const auto& done : event.attached)
    change_volume(done.claim, draft, [&](auto& volume) {
      finish_csi_attach(volume, done.claim.alloc, done.context, done.failure);
    });
  for (const auto& done : event.detached)
    change_volume(done.claim, draft,
                  [&](auto& volume) { finish_csi_detach(volume, done.claim.alloc, done.failure); });
  for (const auto& removal : event.removed)
    if (const auto stored = draft.record(model::csi_key(removal.volume.ns, removal.volume.id)))
      draft.remove(stored);
  for (auto& listing : event.listings) draft.put(std::move(listing));
  for (const auto& key : event.listings_done)
    if (const auto stored = draft.record(key)) draft.remove(stored);
  return core::ok_status();
}

}  // namespace store::state
