// SPDX-License-Identifier: MPL-2.0
#include "core/client/csi/names.h"

#include "core/base/text/plain_name.h"

namespace core::client::csi {

std::string file_name(std::string_view id) {
  const bool hidden = id.starts_with('.');  // also "." and ".."
  return (hidden ? "~2e" : "") + plain_name(id.substr(hidden ? 1 : 0), "[].");
}

std::string use_of(const model::CsiClaim& claim) {
  return (claim.write ? "rw-" : "ro-") + file_name(claim.mode.attachment_mode) + "-" +
         file_name(claim.mode.access_mode);
}

std::string staging_path(std::string_view ns, std::string_view volume, std::string_view use) {
  return "staging/" + file_name(ns) + "/" + file_name(volume) + "/" + std::string(use);
}

std::string target_path(std::string_view alloc, std::string_view volume, std::string_view use) {
  return "per-alloc/" + file_name(alloc) + "/" + file_name(volume) + "/" + std::string(use);
}

}  // namespace core::client::csi
