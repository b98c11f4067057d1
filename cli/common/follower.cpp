// SPDX-License-Identifier: MPL-2.0
#include "cli/common/follower.h"

#include "cli/common/progress.h"

namespace cli {

namespace {

constexpr core::Duration kProcedureLooksApart = std::chrono::milliseconds(200);
// Long enough for an election, or the restart of a server.
constexpr core::Duration kProcedureUnseenFor = std::chrono::minutes(1);

}  // namespace

core::Result<Procedure> follow_procedure(const Call& call,
                                         const std::function<core::Result<Procedure>()>& read,
                                         const std::function<core::Status(const Procedure&)>& on_change) {
  Procedure last;
  auto seen_at = call.context.now();
  const auto look = [&]() -> core::Result<bool> {
    const auto now = read();
    if (!now.ok() && now.error().code != core::Errc::not_found &&
        call.context.now() - seen_at < kProcedureUnseenFor)
      return false;
    if (!now.ok()) return now.error();
    seen_at = call.context.now();
    const auto before = std::exchange(last, *now);
    if (before.stage != last.stage || before.error != last.error) TRY(on_change(last));
    return !last.active();
  };
  TRY(poll_progress(kProcedureLooksApart, look));
  return last;
}

void show_stage(const Call& call, const Procedure& procedure) {
  const auto& row = procedure.row();
  if (procedure.active())
    call.out("==> " + (row.name.empty() ? procedure.stage : std::string(row.text)) +
             (procedure.error.empty() ? "" : " (" + procedure.error + ")"));
}

}  // namespace cli
