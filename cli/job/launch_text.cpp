// SPDX-License-Identifier: MPL-2.0
#include "cli/job/launch_text.h"

#include "cli/text/output.h"
#include "core/model/job/derived/children.h"

namespace cli {
namespace {

constexpr int kShownLaunches = 3;

std::string launches_after(const core::model::Job& job, core::WallTime time, int count) {
  std::string out;
  auto next = core::model::next_launch(job, time);
  for (int shown = 0; next && shown < count; ++shown, next = core::model::next_launch(job, *next))
    out += (out.empty() ? "" : ", ") + absolute_time(*next);
  return out;
}

}  // namespace

std::string next_launch_text(const core::model::Job& job, core::WallTime now) {
  if (job.stop) return "none (job stopped)";
  if (!job.periodic->enabled) return "none (disabled)";
  const auto next = core::model::next_launch(job, now);
  return next ? absolute_time(*next) + " (" + relative_time(*next, now) + ")"
              : "none (the schedule has no future time)";
}

std::string next_launches_text(const core::model::Job& job, core::WallTime now) {
  const auto out = launches_after(job, now, kShownLaunches);
  return out.empty() ? next_launch_text(job, now) : out;
}

std::string later_launches_text(const core::model::Job& job, core::WallTime now) {
  const auto next = core::model::next_launch(job, now);
  return next ? launches_after(job, *next, kShownLaunches - 1) : "";
}

}  // namespace cli
