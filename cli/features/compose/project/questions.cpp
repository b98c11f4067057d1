// SPDX-License-Identifier: MPL-2.0
#include "cli/features/compose/project/questions.h"

namespace cli::project {

void Questions::warn(const Call& call, const std::string& warning) {
  if (said_.insert(warning).second) call.err(fitted("Warning: " + warning, call.context.columns));
}

core::Status Questions::confirm(const Call& call, const std::vector<std::string>& warnings,
                                std::string_view question) {
  const auto before = said_.size();
  for (const auto& warning : warnings) warn(call, warning);
  if (asks_ && said_.size() > before && unless_confirmed(call.context, question, "Cancelled"))
    return core::Error{core::Errc::rejected, "Nothing was changed."};
  return core::ok_status();
}

}  // namespace cli::project
