// SPDX-License-Identifier: MPL-2.0
#include "core/model/alloc/packed_states.h"

#include <algorithm>

#include "core/base/binary_fields.h"
#include "core/model/alloc/task_end.h"

namespace core::model {
namespace packing {

// Texts that nearly every task has. They take one byte, their place in this list.
constexpr std::string_view kUsualTexts[] = {"",
                                            "Received",
                                            "Task received by client",
                                            "Task Setup",
                                            "Building Task Directory",
                                            "message",
                                            "Started",
                                            "Task started by client",
                                            "Terminated",
                                            "Exit Code: 0",
                                            "exit_code",
                                            "signal",
                                            "0"};
constexpr std::uint8_t kSpeltOut = std::size(kUsualTexts);

struct Packer : Writer {};
struct Unpacker : Reader {
  using Reader::Reader;
};
using core::get;
using core::put;

void put(Packer& w, const std::string& text) {
  const auto place = std::ranges::find(kUsualTexts, text) - std::begin(kUsualTexts);
  w.u8(static_cast<std::uint8_t>(place));
  if (place == kSpeltOut) w.string(text);
}
Status get(Unpacker& r, std::string& out) {
  TRY(const auto place, r.u8());
  if (place < kSpeltOut) return out = kUsualTexts[place], ok_status();
  TRY(out, r.string(r.remaining()));
  return ok_status();
}

void put(Packer& w, TaskStatus status) { w.u8(static_cast<std::uint8_t>(status)); }
Status get(Unpacker& r, TaskStatus& out) {
  TRY(const auto number, r.u8());
  out = static_cast<TaskStatus>(number);
  return ok_status();
}

void put(Packer& w, ConditionKind kind) { w.u8(static_cast<std::uint8_t>(kind)); }
Status get(Unpacker& r, ConditionKind& out) {
  TRY(const auto number, r.u8());
  out = static_cast<ConditionKind>(number);
  return ok_status();
}

void put(Packer& w, WallTime time) { w.i64(time.ns); }
Status get(Unpacker& r, WallTime& out) { return get(r, out.ns); }
void put(Packer& w, Timestamp time) { put(w, time.at); }
Status get(Unpacker& r, Timestamp& out) { return get(r, out.at); }

template <class T>
void put(Packer& w, const std::optional<T>& item) {
  w.u8(item ? 1 : 0);
  if (item) put(w, *item);
}
template <class T>
Status get(Unpacker& r, std::optional<T>& out) {
  TRY(const auto present, r.u8());
  return present == 0 ? ok_status() : get(r, out.emplace());
}

template <class T>
void put(Packer& w, const std::vector<T>& items) {
  w.u32(static_cast<std::uint32_t>(items.size()));
  for (const auto& item : items) put(w, item);
}
template <class T>
Status get(Unpacker& r, std::vector<T>& out) {
  TRY(const auto count, r.u32());
  out.resize(count);
  for (auto& item : out) TRY(get(r, item));
  return ok_status();
}

template <class T>
void put(Packer& w, const std::map<std::string, T>& items) {
  w.u32(static_cast<std::uint32_t>(items.size()));
  for (const auto& [name, item] : items) {
    put(w, name);
    put(w, item);
  }
}
template <class T>
Status get(Unpacker& r, std::map<std::string, T>& out) {
  TRY(auto left, r.u32());
  for (; left > 0; --left) {
    std::string name;
    TRY(get(r, name));
    TRY(get(r, out[std::move(name)]));
  }
  return ok_status();
}

// REQUIRES: there are tasks.
std::uint8_t traits_of(const TaskStates& states) {
  bool untroubled = true, succeeded = true, started = false;
  for (const auto& [name, task] : states) {
    untroubled = untroubled && task.state == TaskStatus::running && task.restarts == 0 &&
                 task.checks.empty() && task.conditions.empty() && template_failure(task) == nullptr;
    succeeded = succeeded && task.successful();
    started = started || task.started_at.at.set();
  }
  unsigned out = PackedStates::kThere;
  if (untroubled) out |= PackedStates::kUntroubled;
  if (succeeded) out |= PackedStates::kSucceeded;
  if (started) out |= PackedStates::kStarted;
  if (interrupted(states)) out |= PackedStates::kInterrupted;
  if (presence_in(states) != nullptr) out |= PackedStates::kInNetwork;
  return static_cast<std::uint8_t>(out);
}

}  // namespace packing

PackedStates::PackedStates(const TaskStates& states) {
  if (states.empty()) return;
  traits_ = packing::traits_of(states);
  packing::Packer packer;
  put(packer, states);
  bytes_ = SharedBytes(packer.bytes());
}

TaskStates PackedStates::unpack() const {
  TaskStates out;
  if (empty()) return out;
  packing::Unpacker unpacker(resolved().bytes_.view());
  const auto unpacked = get(unpacker, out);
  ASSERT(unpacked.ok());
  return out;
}

void encode(json::Writer& w, const PackedStates& v) { core::encode(w, v.unpack()); }

Status decode(json::Value v, PackedStates& out) {
  TaskStates states;
  TRY(core::decode(v, states));
  out = states;
  return ok_status();
}

}  // namespace core::model
