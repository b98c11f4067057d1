// SPDX-License-Identifier: MPL-2.0
#include "agent/discovery/rendezvous_messages.h"

#include <algorithm>
#include <cctype>

#include "agent/config/atlas.h"
#include "agent/discovery/source.h"
#include "core/base/limits.h"

namespace agent::discovery {
namespace {

bool is_name(std::string_view text) {
  return !text.empty() && text.size() <= core::limits::kInfrastructureBytesMax &&
         std::all_of(text.begin(), text.end(), [](unsigned char c) { return c > ' ' && c < 0x7f; });
}

}  // namespace

core::Status validate(const RendezvousVisit& visit) {
  const auto wrong = [](std::string what) { return core::Error{core::Errc::invalid, std::move(what)}; };
  if (!config::is_infrastructure(visit.infrastructure))
    return wrong("Infrastructure: must be 1 to 128 letters, digits, '.', '_', '-' and '/'");
  if (!is_name(visit.peer.name)) return wrong("Peer.Name: must be 1 to 128 characters without spaces");
  if (!is_name(visit.peer.region)) return wrong("Peer.Region: must be 1 to 128 characters without spaces");
  if (!usable_address(visit.peer.address)) return wrong("Peer.Address: must have the form host:port");
  return core::ok_status();
}

}  // namespace agent::discovery
