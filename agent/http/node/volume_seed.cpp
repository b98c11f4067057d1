// SPDX-License-Identifier: MPL-2.0
// /v1/client/volume/seed: what an attachment would change in a host volume of a node.
#include "agent/client/attachments/seeds.h"
#include "agent/http/own_node.h"
#include "agent/http/request_body.h"
#include "agent/http/routes.h"
#include "core/base/limits/attachments.h"

namespace agent::http {
namespace {

// The answer confirms guesses of contents, so the asker must be allowed to mount the volume.
core::Status answer_seed_preview(const Call& call, OwnNode& own) {
  TRY(auto seed, body_as<core::model::Seed>(call));
  if (!call.asker().free() && !call.asker().identity->rights.volume(seed.volume, true))
    return permission_denied(call.asker(), "a rule for the host volume");
  if (seed.entries.size() > core::limits::kAttachedFilesMax)
    return core::invalid("the request has more files than an attachment may have");
  const auto place = own.node.find_volume ? own.node.find_volume(call.ns(), seed.volume) : std::nullopt;
  if (!place)
    return core::Error{core::Errc::not_found, "this node has no host volume " + core::quoted(seed.volume)};
  return own.files.submit(
      [place = *place, seed = std::move(seed)] { return client::preview_seeding(place, seed); },
      [call](const core::Result<core::model::SeedPlan>& plan) {
        plan.ok() ? call.ok(core::to_json(*plan)) : call.fail(plan.error());
      });
}

}  // namespace

void preview_volume_seed(const Call& asked) {
  with_node(asked, [](const Call& call, OwnNode& own) {
    if (const auto begun = answer_seed_preview(call, own); !begun.ok()) call.fail(begun.error());
  });
}

}  // namespace agent::http
