// SPDX-License-Identifier: MPL-2.0
// The node's metadata (${meta.KEY}): what its configuration says, and what operators changed since with
// `nomad node meta apply`. The changes are kept in the client's database.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "store/client_state/client_db.h"

namespace agent::client {

using MetaChanges = std::map<std::string, std::optional<std::string>>;  // nullopt: the key is gone

struct NodeMeta {
  std::map<std::string, std::string> configured;
  MetaChanges changed;

  std::map<std::string, std::string> merged() const;
};

core::Result<NodeMeta> load_meta(store::client_state::ClientDb& db,
                                 std::map<std::string, std::string> configured);
// Adds these changes to the stored ones, and returns the result. Errc::invalid: there would be too many.
core::Result<NodeMeta> store_meta(store::client_state::ClientDb& db,
                                  std::map<std::string, std::string> configured, const MetaChanges& changes);

}  // namespace agent::client
