// SPDX-License-Identifier: MPL-2.0
// The file that keeps a server's gossip keys: `serf.keyring` in its data directory, a JSON array of keys in
// base64, the primary key first. Once the file exists it overrides the key in the configuration.
//
// All functions block. A malformed file is Errc::invalid; the error never quotes its content, which may
// be keys.
#pragma once

#include <optional>
#include <string>

#include "core/base/log.h"
#include "net/secure/keys.h"
#include "store/env.h"

namespace agent::server {

// Errc::busy: the keyring has more keys than that.
core::Status check_size(const net::secure::Keyring& keys);

std::string keyring_path(const std::string& directory);
bool has_keyring(const std::string& directory);

core::Bytes encode(const net::secure::Keyring& keys);
core::Result<net::secure::Keyring> decode_keyring(core::ByteView text);

core::Result<net::secure::Keyring> read_keyring(store::Env& env, const std::string& path);
// The file is durable when this returns, and only its owner may read it.
core::Status write_keyring(store::Env& env, const std::string& path, const net::secure::Keyring& keys);

// The keyring that a server starts with: the file's, or, if there is no file yet, one with the configured
// key, which is written to the file. nullopt: there is neither. REQUIRES: `directory` exists.
core::Result<std::optional<net::secure::Keyring>> open_keyring(store::Env& env, const std::string& directory,
                                                               const std::string& configured,
                                                               const core::Logger& logger);

}  // namespace agent::server
