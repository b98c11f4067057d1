// SPDX-License-Identifier: MPL-2.0
#include "agent/config/audit.h"

namespace agent::config {

core::Result<Audit> audit_of(const Config& config) {
  Audit out;
  if (!config.audit.given()) return out;
  TRY(const auto document, core::json::parse(config.audit.text));
  const auto block = document.root();
  for (std::size_t i = 0; i < block.size(); ++i) {
    if (block.name(i) != "file")
      out.unused.push_back("audit." + std::string(block.name(i)));
    else if (block.member(i).kind() == core::json::Kind::string)
      out.file = block.member(i).string();
    else
      return core::invalid("audit.file must be the path of a file");
  }
  return out;
}

}  // namespace agent::config
