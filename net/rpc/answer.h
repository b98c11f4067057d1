// SPDX-License-Identifier: MPL-2.0
// Decodes the answer to a request. An answer that is expected to be a core::Unit is not read.
#pragma once

#include "core/base/bytes.h"
#include "core/base/fields.h"
#include "core/base/limits.h"

namespace net::rpc {

template <class T>
core::Result<T> decoded(const core::Result<core::Bytes>& body) {
  if (!body.ok()) return body.error();
  if constexpr (std::is_same_v<T, core::Unit>)
    return core::Unit{};
  else
    return core::from_json<T>(*body, {.bytes = core::limits::kFrameBytesMax});
}

}  // namespace net::rpc
