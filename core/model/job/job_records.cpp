// SPDX-License-Identifier: MPL-2.0
#include "core/model/job/job_records.h"

#include <utility>

#include "core/base/limits.h"
#include "core/model/stored_record.h"

namespace core::model {

std::size_t JobSubmission::size() const {
  auto all = source.size() + variables.size();
  for (const auto& [name, value] : variable_flags) all += name.size() + value.size();
  return all;
}

Status validate(const VersionTag& tag) {
  if (tag.name.empty()) return Error{Errc::invalid, "a tag needs a name"};
  if (tag.name.size() > limits::kTagNameMax)
    return Error{Errc::invalid,
                 "a tag's name may have at most " + std::to_string(limits::kTagNameMax) + " characters"};
  if (tag.name.find('/') != std::string::npos)
    return Error{Errc::invalid, "a tag's name cannot include slashes"};
  if (tag.description.size() > limits::kTagDescriptionMax)
    return Error{Errc::invalid, "a tag's description may have at most " +
                                    std::to_string(limits::kTagDescriptionMax) + " characters"};
  return Unit{};
}

RecordKey scaling_record(std::string_view ns, std::string_view job) {
  return {RecordKind::scaling_events, std::string(ns) + "/" + std::string(job)};
}

ScalingHistory scaling_history(const RecordPtr& record) {
  if (!record) return {};
  auto read = decode_record<ScalingHistory>(*record);
  return read.ok() ? std::move(read).value() : ScalingHistory{};
}

Record with_event(const RecordKey& key, const RecordPtr& before, GroupScaling scaling) {
  auto history = scaling_history(before);
  auto& events = history[scaling.group];
  events.insert(events.begin(), std::move(scaling.event));
  if (events.size() > limits::kScalingEventsKept) events.resize(limits::kScalingEventsKept);
  return {.kind = key.kind,
          .name = key.name,
          .doc = {to_compact_json(history)},
          .create_index = {},
          .modify_index = {}};
}

}  // namespace core::model
