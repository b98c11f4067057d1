// SPDX-License-Identifier: MPL-2.0
// Requests to the controllers of storage plugins (core/server/commands/csi_api.h), and the secrets that go
// with them. Secrets are stored as an encrypted variable, never with the volume or the request.
#pragma once

#include <functional>
#include <map>
#include <string>

#include "agent/http/api.h"
#include "core/server/commands/csi_work.h"

namespace agent::http {

using Secrets = std::map<std::string, std::string>;
struct VolumeName {
  std::string ns = "default", id;
};
using Next = std::function<void()>;

// How often a request reads the state while it waits for a controller, even if nothing changed.
inline constexpr core::Duration kLookAfter = std::chrono::seconds(30);
// Until when a request waits for a controller.
core::Instant controller_deadline(const Call& call);

// Official clients send secrets in a header where there is no body: "k=v,k=v".
core::Result<Secrets> secrets_in_header(const Call& call);
void keep_secrets(const Call& call, const VolumeName& volume, Secrets secrets, Next then);
void read_secrets(const Call& call, const VolumeName& volume, std::function<void(Secrets)> then);
// Puts back what read_secrets() gave before a request that has failed. Calls `then` in any case.
void restore_secrets(const Call& call, const VolumeName& volume, Secrets before, Next then);
void forget_secrets(const Call& call, const VolumeName& volume, Next then);

// A request about a plugin's storage, with the plugin and the page that the query names.
core::Result<core::server::ChangeCsiVolume> listing_command(const Call& call, core::server::CsiVerb verb);
// Sends it to the plugin's controller, and calls `then` with the answer; a failure is answered to the client.
void ask_controller(const Call& call, core::server::ChangeCsiVolume request, Secrets secrets,
                    std::function<void(core::server::CsiListing, core::Index)> then);

}  // namespace agent::http
