// SPDX-License-Identifier: MPL-2.0
// The stored state of the check of a group's latest update.
#pragma once

#include <optional>

#include "core/features/ingress/release/messages.h"
#include "core/model/view.h"

namespace core::ingress {

// `stopped`: the deployment has ended for another reason.
enum class ReleaseStage { judging, passed, failed, stopped };
constexpr std::array<std::string_view, 4> words(ReleaseStage) {
  return {"judging", "passed", "failed", "stopped"};
}

// From the least to the most serious. Only `failing` and `hanging` fail a release that is not strict.
enum class FindingKind { unchecked, slow, not_found, redirect_loop, hanging, failing };
constexpr std::array<std::string_view, 6> words(FindingKind) {
  return {"unchecked", "slow", "not_found", "redirect_loop", "hanging", "failing"};
}

struct ReleaseFinding {
  FindingKind kind = FindingKind::failing;
  AllocId alloc = {};
  std::string text = {};
  std::vector<std::string> addresses = {};  // of the instance, if visitors' requests have shown it
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Kind", &ReleaseFinding::kind);
    visit("AllocID", &ReleaseFinding::alloc);
    visit("Text", &ReleaseFinding::text);
    visit("Addresses", &ReleaseFinding::addresses);
  }
  friend bool operator==(const ReleaseFinding&, const ReleaseFinding&) = default;
};

struct Release {
  static constexpr model::RecordPlace kPlace{.prefix = "ingress/release/"};

  ReleaseKey key = {};
  Timestamp began = {};
  ReleaseStage stage = ReleaseStage::judging;
  Index until = {};   // allocations from this index on are not part of it; 0: no such limit yet
  Index revert = {};  // a later version that is a revert, and so is not checked
  std::vector<AllocId> inherited = {};  // of earlier releases that have not passed
  std::vector<AllocId> admitted = {};   // their probes have passed, so they get traffic
  std::vector<AllocId> proven = {};     // they have taken the place of the old instances
  // What the old instances did: their answers to the probes, and their counts before the update.
  bool has_baseline = false;
  ProbeResults baseline = {};
  RequestCounts before = {};
  bool watched = false;  // the new instances have served visitors for long enough, or there are none
  bool paused = false;   // they get no traffic, until their open requests have had time to end
  std::optional<ReleaseFinding> failure = {};
  Timestamp failed_at = {};
  std::vector<ReleaseFinding> warnings = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Release", &Release::key);
    visit("Began", &Release::began);
    visit("Stage", &Release::stage);
    visit("Until", &Release::until);
    visit("Revert", &Release::revert);
    visit("Inherited", &Release::inherited);
    visit("Admitted", &Release::admitted);
    visit("Proven", &Release::proven);
    visit("HasBaseline", &Release::has_baseline);
    visit("Baseline", &Release::baseline);
    visit("Before", &Release::before);
    visit("Watched", &Release::watched);
    visit("Paused", &Release::paused);
    visit("Failure", &Release::failure);
    visit("FailedAt", &Release::failed_at);
    visit("Warnings", &Release::warnings);
  }
  friend bool operator==(const Release&, const Release&) = default;
};

model::RecordKey release_record_key(const model::JobKey& job, const std::string& group);
model::Record record_of(const Release& release);
// The results are valid as long as the view.
const Release* find_release(const model::StateView& view, const model::JobKey& job, const std::string& group);
std::vector<const Release*> releases_of(const model::StateView& view, const model::JobKey& job);

bool is_among(const std::vector<AllocId>& ids, const AllocId& id);

}  // namespace core::ingress
