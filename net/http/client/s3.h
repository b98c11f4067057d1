// SPDX-License-Identifier: MPL-2.0
// Signs requests to S3 and compatible services (AWS Signature Version 4).
#pragma once

#include <string>
#include <string_view>

#include "core/base/time.h"
#include "net/http/client/client.h"

namespace net::http {

struct S3Keys {
  std::string region, id, secret;
};

// Signs all headers whose names begin with "x-amz-". `body_sha256`: raw bytes. REQUIRES: the request has its
// Host header and its whole target.
void sign_for_s3(Outgoing& request, const S3Keys& keys, core::ByteView body_sha256, core::WallTime now);

// If the refusal says that the bucket is not in `region`: a clause that names the right one. Else empty.
std::string wrong_s3_region(const Response& refusal, std::string_view region);

}  // namespace net::http
