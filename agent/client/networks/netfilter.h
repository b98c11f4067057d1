// SPDX-License-Identifier: MPL-2.0
// Reads the kernel's firewall and its forwarding, without starting a program. Blocking.
#pragma once

#include <optional>

#include "core/client/firewall/reconciler.h"

namespace agent::client {

namespace fw = core::client::firewall;

class NetfilterReader {
 public:
  // The tables are read only if one of them has changed since the last call. `has_iptables`: the chains of
  // iptables are left to that program, which cannot read them once they hold a rule that nft made.
  core::Result<fw::Sight> look(const fw::Settings& settings, bool has_iptables);
  // Whether the last look() found a chain of iptables-nft.
  bool saw_iptables_nft(fw::Family family) const { return tables_ && tables_->iptables_nft[family]; }

  struct Tables {
    fw::Sight sight;
    fw::ByFamily<bool> iptables_nft;
  };

 private:
  std::optional<Tables> tables_;
};

// Changes with any table of nftables. 0: they cannot be read.
std::uint64_t ruleset_generation();
// Whether the kernel has the table filter of iptables-legacy.
bool has_legacy_filter(fw::Family family);

fw::ByFamily<bool> forwarding();
core::Status start_forwarding(fw::Family family);
// Records that forwarding is on only for the sake of tasks. The record is the alias of the loopback device,
// which lasts exactly as long as the setting: over a flush of the rules and a restart, but not over a boot.
core::Status note_forwarding(fw::Family family);

// Removes the flows from the kernel's connection tracking.
core::Status forget_flows(const std::vector<fw::Flows>& flows, const fw::Translations& translations = {});

// The elements of fw::kRefusedSet, in the table and in its held copy. None if they cannot be read.
std::vector<fw::Refused> refused_connections(const fw::Settings& settings);

}  // namespace agent::client
