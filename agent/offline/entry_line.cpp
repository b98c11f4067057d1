// SPDX-License-Identifier: MPL-2.0
#include "agent/offline/entry_line.h"

#include "core/base/fields.h"
#include "core/base/json.h"
#include "core/base/time.h"
#include "core/model/log/payload.h"

namespace agent {
namespace {

using core::raft::Entry;
using core::raft::EntryKind;

// Clears what nodes and holders of locks prove themselves with.
void hide_secrets(core::model::Event& event) {
  namespace model = core::model;
  if (auto* const node = event.get_if<model::NodeRegistered>()) node->node.secret_id.clear();
  if (auto* const set = event.get_if<model::VariableSet>()) set->lock_id.clear();
  if (auto* const deleted = event.get_if<model::VariableDeleted>()) deleted->lock_id.clear();
  if (auto* const locked = event.get_if<model::VariableLocked>()) locked->lock.id.clear();
  if (auto* const unlocked = event.get_if<model::VariableUnlocked>()) unlocked->lock_id.clear();
}

// The event in an entry, as the API names it, without secrets.
core::Result<std::string> event_json(const Entry& entry, std::string& type) {
  if (entry.kind == EntryKind::noop) return type = "Noop", std::string("{}");
  if (entry.kind == EntryKind::configuration) {
    type = "Configuration";
    TRY(const auto configuration, core::raft::decode_configuration(*entry.payload));
    core::json::Writer w;
    w.begin_array();
    for (const auto& peer : configuration.peers) {
      w.begin_object();
      w.key("ID");
      w.string(peer.id.text);
      w.key("Address");
      w.string(peer.address);
      w.key("Voter");
      w.boolean(peer.voter);
      w.end_object();
    }
    w.end_array();
    return w.take();
  }
  TRY(auto event, core::model::decode_event(entry.type, *entry.payload));
  type = core::model::name_of(event);
  hide_secrets(event);
  return core::model::encode_payload(event);
}

}  // namespace

bool is_entry_type(std::string_view name) {
  return core::model::is_event_name(name) || name == "Noop" || name == "Configuration";
}

core::Result<std::string> entry_line(const Entry& entry, const EntryTypes& wanted) {
  std::string type;
  TRY(const auto event, event_json(entry, type));
  if (!wanted.empty() && !wanted.contains(type)) return std::string();
  core::json::Writer w;
  w.begin_object();
  w.key("Index");
  w.uint64(entry.id.index.value);
  w.key("Term");
  w.uint64(entry.id.term.value);
  w.key("Time");
  w.string(core::format_rfc3339(entry.time));
  w.key("Type");
  w.string(type);
  if (const auto origin = core::model::origin_in(*entry.payload); !origin.empty()) {
    w.key("By");
    core::encode(w, origin);
  }
  w.key("Digest");
  w.string(core::to_hex(entry.digest));
  w.key("Event");
  w.raw(event);
  w.end_object();
  return w.take() + "\n";
}

}  // namespace agent
