// SPDX-License-Identifier: MPL-2.0
// Downloads: http, https, and S3 with signed requests.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "core/base/result.h"

namespace agent::client {

struct Download {
  std::string url;
  std::map<std::string, std::string> headers = {};
  bool insecure = false;  // do not verify certificates
  std::uint64_t bytes_max = 0;
  std::string s3_region = {};  // if set together with the keys, the request is signed
  std::string s3_key = {}, s3_secret = {};
};

// Downloads to the file. Errc::unavailable: a retry may succeed.
core::Status download(const Download& what, int file);

// The agent's proxy settings, as variables for a git that fetches `url`.
std::vector<std::string> proxy_variables_for_git(const std::string& url);

}  // namespace agent::client
