// SPDX-License-Identifier: MPL-2.0
// The answers of /v1/history, as the commands read them.
#pragma once

#include <vector>

#include "cli/call.h"
#include "core/history/history_entry.h"

namespace cli {

inline constexpr std::string_view kHistoryFailing = "Error querying the history";

struct HistoryReach {
  core::Index index, begins, ends;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Index", &HistoryReach::index);
    visit("Begins", &HistoryReach::begins);
    visit("Ends", &HistoryReach::ends);
  }
};

struct HistoryPage {
  std::vector<core::history::HistoryEntry> changes;
  core::Index older, begins;
  bool truncated = false;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Changes", &HistoryPage::changes);
    visit("Older", &HistoryPage::older);
    visit("Begins", &HistoryPage::begins);
    visit("Truncated", &HistoryPage::truncated);
  }
};

inline core::Error nothing_known(const Call& call, const HistoryPage& page) {
  auto text = "The history has no record of " + core::quoted(call.word(0));
  if (page.begins.value > 0) text += " since it begins, after entry " + to_string(page.begins);
  return {core::Errc::not_found, text + ". Name a job, a node, or at least 8 characters of an id."};
}

// "job web", "allocation 5bf0f873".
inline std::string object_text(const Call& call, const core::history::HistoryEntry& one) {
  using Of = core::history::Kind;
  if (one.kind == Of::setting) return one.id;
  const auto kind = std::string(core::to_word(one.kind)) + " ";
  if (one.kind == Of::job || one.kind == Of::variable) return kind + one.id;
  if (one.name.empty()) return kind + call.id(one.id);
  return kind + (one.kind == Of::token ? call.id(one.id) + " (" + one.name + ")" : one.name);
}

// "token 3eefe80c (deploy) at 10.0.0.9". Empty for what the cluster did by itself.
inline std::string asker_text(const Call& call, const core::model::Origin& by) {
  const auto& name = by.user.empty() ? by.name : by.user;
  const auto who =
      by.accessor.empty() ? name : "token " + call.id(by.accessor) + (name.empty() ? "" : " (" + name + ")");
  return who + (who.empty() || by.address.empty() ? "" : " at ") + by.address;
}

}  // namespace cli
