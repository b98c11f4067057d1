// SPDX-License-Identifier: MPL-2.0
#include "core/model/log/stripped_job.h"

#include <format>

#include "core/model/job/job.h"
#include "core/model/log/level_walk.h"

namespace core::model {
namespace {

NeededLevel newest_member(const Job& job) {
  LevelWalk walk;
  walk.members(job);
  return walk.take();
}

}  // namespace

Status check_not_stripped(const Job& stored, const Job& sent, const JobSender& sender) {
  if (!sender.level || *sender.level >= kOwnLevel) return Unit{};
  const auto newest = newest_member(stored);
  if (newest.level <= *sender.level || newest.level <= newest_member(sent).level) return Unit{};
  return Error{Errc::rejected,
               std::format("job {} would lose its field {}, which needs release {}: upgrade the nomad "
                           "command and the agent that it asks",
                           core::quoted(stored.id.text), newest.feature, release_of(newest.level))};
}

}  // namespace core::model
