// SPDX-License-Identifier: MPL-2.0
// The formats in which other programs want keys, passwords and signatures.
#pragma once

#include <string>
#include <string_view>

#include "core/base/result.h"

namespace core::git {

// The line of authorized_keys for a P-256 key in the PEM format of SEC 1 (RFC 5656, section 3.1).
Result<std::string> ssh_public_key(std::string_view pem, std::string_view comment);

// Apache's MD5 hash, which Traefik reads. It is fast, and so only for random passwords.
// REQUIRES: `salt` has at most 8 letters and digits.
std::string apr1_hash(std::string_view password, std::string_view salt);

// As in the headers of GitHub's and Gitea's webhooks, without "sha256=".
std::string webhook_signature(std::string_view secret, std::string_view body);

}  // namespace core::git
