// SPDX-License-Identifier: MPL-2.0
// Job settings of Nomad that this release does not support, in one table for job files and the API. A job is
// refused if the missing setting would make it run elsewhere or differently than its author asks; otherwise a
// warning says that the setting has no effect.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/json.h"

namespace core::model {

struct Job;

struct Later {
  enum class Effect {
    refused,
    warned,
    nothing,  // ignored: it changes nothing about how a job runs, or other code reports it
  };
  std::string_view owner;   // the struct that the setting belongs to: "Job", "Task", ...
  std::string_view key;     // name in a job file; empty if only the API has it
  std::string_view member;  // name in the API
  Effect effect = Effect::refused;
  std::string_view harmless = {};  // a value that has no effect, besides an empty one
  std::string_view words = {};     // text of the message; empty: "is not supported by this release"
};

std::span<const Later> all_later();
// Finds a setting by its key in a job file, in upper or lower case.
std::optional<Later> later_key(std::string_view owner, std::string_view key);

struct Judgement {
  std::vector<std::string> refused, warnings;
  // Adds the message for a value of this setting, found at `where`, unless the value has no effect.
  void add(const Later& later, json::Value value, const std::string& where);
};

// Checks a job in the API's form for members that model::Job does not have.
Judgement judge_members(json::Value job);

}  // namespace core::model
