// SPDX-License-Identifier: MPL-2.0
// Encryption for the holder of a secret key by somebody who has only the public one (X25519 and
// XSalsa20-Poly1305, libsodium's sealed boxes).
#pragma once

#include "core/base/bytes.h"
#include "core/base/result.h"
#include "net/secure/keys.h"

namespace net::secure {

core::Bytes box_public_key(const Key& secret);
// Errc::invalid: not a public key.
core::Result<core::Bytes> seal_box(core::ByteView public_key, core::ByteView plain);
// Errc::denied: for another key, or changed.
core::Result<core::Bytes> open_box(const Key& secret, core::ByteView sealed);

}  // namespace net::secure
