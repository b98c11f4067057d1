// SPDX-License-Identifier: MPL-2.0
// The commands of the features, as the kernel sees them. core/server/feature_rows.h makes their rows.
#pragma once

#include <any>
#include <cstdint>
#include <optional>
#include <variant>

#include "core/model/caller.h"
#include "core/model/log/event.h"

namespace core::model {
class StateView;
}

namespace core::server {

struct Answer;
struct Setting;
struct State;
struct Write;

struct CommandRow {
  std::uint16_t method = 0;
  const char* name = nullptr;
  FeatureLevel since = {};
  std::optional<model::Caller> caller = {};  // unset: only servers send it
  bool prompt = false;                       // see Lane::prompt
  model::Codec codec = {};

  // A row has exactly one of the next three.
  // As those of commands.h. It may move from the command.
  Result<std::variant<Write, Answer>> (*prepare)(std::any& command, Setting&) = nullptr;
  // For a command that only changes records.
  Result<model::Event> (*decide)(const std::any& command, const model::StateView&, WallTime) = nullptr;
  // For a report that the leader keeps in memory, and does not write.
  Status (*take_report)(State&, const std::any& command) = nullptr;

  // Whether a node reports on an order that the view lacks. A leader that is still applying entries must not
  // acknowledge it, since the node would never send it again.
  bool (*names_unknown_order)(const std::any& command, const model::StateView&) = nullptr;

  template <class T>
  static constexpr bool kDescribes = requires {
    T::kMethod;
    T::kSince;
  };
  template <class T>
  static const CommandRow& of() {
    const auto* row = find(T::kMethod);
    ASSERT(row != nullptr);
    return *row;
  }
  // Null if no feature has a command with this number.
  static const CommandRow* find(std::uint16_t method);
};
using FeatureCommand = Opaque<CommandRow>;

}  // namespace core::server
