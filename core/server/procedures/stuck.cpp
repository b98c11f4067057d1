// SPDX-License-Identifier: MPL-2.0
#include "core/server/procedures/stuck.h"

#include "core/procedures/adapters.h"

namespace core::server {

std::vector<health::Suspicion> stuck_procedures(const model::StateView& view, WallTime now) {
  std::vector<health::Suspicion> out;
  procedures::each_procedure_record(view, [&](const model::RecordPtr& record) {
    const auto one = procedures::active_in(*record);
    if (!one || now - one->since.at < one->row().patience) return;
    out.push_back({{.id = "procedure/" + one->id,
                    .kind = health::ObjectKind::procedure,
                    .ns = one->ns,
                    .name = one->subject,
                    .object_id = one->id,
                    .cause = health::CauseKind::stuck,
                    .summary = "the " + one->title + " is stuck",
                    .detail = "it has been in the stage " + quoted(one->stage) + " since " +
                              format_rfc3339(one->since.at) + (one->error.empty() ? "" : ": " + one->error),
                    .remedy = one->row().cancelable ? "Bring back the machines that take part, or end it: " +
                                                          command_for("cancel", *one)
                                                    : "Bring back the machines that take part, or remove "
                                                      "those that are lost: nomad cluster remove"}});
  });
  return out;
}

}  // namespace core::server
