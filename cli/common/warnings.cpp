// SPDX-License-Identifier: MPL-2.0
#include "cli/common/warnings.h"

namespace cli {

void show_reply_warnings(const Call& call, const Reply& reply) {
  const auto& root = reply.body.root();
  if (root.kind() != core::json::Kind::object) return;
  const auto found = root.find("Warnings");
  if (!found.present) return;
  if (const auto text = call.shown<std::string>("", found.value); text.ok() && !text->empty())
    call.err("Warning: " + *text);
  if (const auto texts = call.shown<std::vector<std::string>>("", found.value); texts.ok())
    for (const auto& text : *texts) call.err("Warning: " + text);
}

}  // namespace cli
