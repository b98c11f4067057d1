// SPDX-License-Identifier: MPL-2.0
// Reads and writes small objects in S3 and compatible services. Blocking.
#pragma once

#include <optional>
#include <string>

#include "net/http/client/s3.h"

namespace net::http {

struct S3Access {
  S3Keys keys;
  std::string session_token = {};
};

// `url`: "https://host/bucket/key". Unset: there is no such object or bucket. Errc::too_large above 64 KiB.
core::Result<std::optional<core::Bytes>> get_s3_object(const std::string& url, const S3Access& access);
core::Status put_s3_object(const std::string& url, const S3Access& access, core::ByteView content);

}  // namespace net::http
