// SPDX-License-Identifier: MPL-2.0
#pragma once

#include "core/base/bytes.h"

namespace core {

// RFC 2104, as raw bytes.
Bytes hmac_sha256(ByteView key, ByteView message);

}  // namespace core
