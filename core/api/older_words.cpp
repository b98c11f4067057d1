// SPDX-License-Identifier: MPL-2.0
#include "core/api/older_words.h"

#include <algorithm>

#include "core/base/json.h"
#include "core/base/text/ascii.h"

namespace core::api {
namespace {

// The words of one enum as they were released, separated by blanks. Never add a word here.
struct ReleasedWords {
  std::string_view of_level4, added_at_level5;
  // The word that stands for an unknown one. Null: the list entry that has the word is left out.
  std::string_view (*substitute)(std::string_view word) = nullptr;

  bool known(std::string_view word, FeatureLevel reader) const {
    const auto among = [&](std::string_view all) {
      return std::ranges::count(ascii::fields(all, " "), word) > 0;
    };
    return word.empty() || among(of_level4) || (reader >= kLevel5 && among(added_at_level5));
  }
};

constexpr ReleasedWords kHistoryKinds{
    "job node allocation evaluation deployment variable alert token setting", "volume"};
// The list of problems still names a condition that is left out.
constexpr ReleasedWords kConditionKinds{
    "oom_kills cpu_throttled process_stopped template_missing template_source template_failed vault_token "
    "port_closed disk_full inodes_full clock_wrong firewall cluster_network unreachable",
    "ports_blocked resolver"};
// An agent checks the right to read a problem by its kind, and the substitute needs the same right.
constexpr ReleasedWords kObjectKinds{
    "job node server backup certificate webhook", "volume procedure route",
    [](std::string_view word) -> std::string_view { return word == "route" ? "job" : "backup"; }};
constexpr ReleasedWords kCauseKinds{
    "task_failed crash_loop recurring_crash out_of_memory start_failed start_stuck prestart_stuck "
    "check_failing template_stale child_oom_killed throttled process_stopped port_closed node_lost unplaced "
    "unscheduled dependency update_failed update_outage update_paused canary_waiting run_failed run_stuck "
    "never_scheduled scaled_to_zero node_down node_flapping drain_stuck driver_unhealthy plugin_unhealthy "
    "disk_full clock_wrong firewall_failed network_failed unreachable server_down no_failure_tolerance "
    "no_leader backup_failed backup_overdue backup_lost backup_on_one_disk certificate_expiring "
    "certificate_unavailable host_refused webhook_refuses",
    "volume_missing volume_forked volume_unknown standby_missing standby_lagging failed_over stuck "
    "ports_blocked resolver_down requests_failing requests_hanging replica_failing route_closed "
    "route_unserved server_overloaded",
    [](std::string_view) { return std::string_view(); }};
// The command lists a "job" without asking for -force. The leader still refuses a removal that needs force.
constexpr ReleasedWords kStrandedKinds{"host-volume disk writer job move", "copy",
                                       [](std::string_view) { return std::string_view("job"); }};
// A receiver that was left out would hide its open alerts, and `doctor` would miss it.
constexpr ReleasedWords kAlertFormats{"json slack ntfy alertmanager", "",
                                      [](std::string_view) { return std::string_view("json"); }};
constexpr ReleasedWords kProcedureKinds{"", "move backup restore removal ca-rotation certificate failover"};

// Where an answer has a word of an enum.
struct WordPlace {
  std::string_view path_begins, path_ends;
  std::string_view members;  // from the root, separated by dots; a list stands for each of its entries
  const ReleasedWords* words;

  bool is_in(std::string_view path) const {
    return path.starts_with(path_begins) && path.ends_with(path_ends);
  }
};

constexpr WordPlace kWordPlaces[] = {{"/v1/history/", "", "Changes.Kind", &kHistoryKinds},
                                     {"/v1/node/", "", "Conditions.Kind", &kConditionKinds},
                                     {"/v1/problems", "", "Kind", &kObjectKinds},
                                     {"/v1/problems", "", "Cause", &kCauseKinds},
                                     {"/v1/procedures", "", "Kind", &kProcedureKinds},
                                     {"/v1/alerts", "", "Rules.Open.Cause", &kCauseKinds},
                                     {"/v1/alerts", "", "Rules.Format", &kAlertFormats},
                                     {"/v1/job/", "/health", "Causes.Kind", &kCauseKinds},
                                     {"/v1/job/", "/health", "Problem.Kind", &kObjectKinds},
                                     {"/v1/job/", "/health", "Problem.Cause", &kCauseKinds},
                                     {"/v1/cluster/removal-plan", "", "Stranded.Kind", &kStrandedKinds}};

// Rewrites the words at one place. Each function returns the new JSON of its value: nullopt if the value
// stays, and an empty string if the enclosing list entry is to be left out.
struct WordRewriter {
  const ReleasedWords& words;
  FeatureLevel reader;

  std::optional<std::string> value(json::Value v, std::string_view members) const {
    if (v.kind() == json::Kind::array) return list(v, members);
    if (v.kind() == json::Kind::object && !members.empty()) return object(v, members);
    if (v.kind() != json::Kind::string || !members.empty() || words.known(v.string(), reader))
      return std::nullopt;
    return words.substitute == nullptr ? "" : '"' + std::string(words.substitute(v.string())) + '"';
  }

  std::optional<std::string> list(json::Value v, std::string_view members) const {
    json::Writer w;
    bool changed = false;
    w.begin_array();
    for (std::size_t i = 0; i < v.size(); ++i) {
      const auto entry = value(v.element(i), members);
      changed = changed || entry;
      if (entry != "") w.raw(entry ? *entry : v.element(i).text());
    }
    w.end_array();
    return changed ? std::optional(w.take()) : std::nullopt;
  }

  std::optional<std::string> object(json::Value v, std::string_view members) const {
    const auto name = members.substr(0, members.find('.'));
    const auto found = v.find(name);
    if (!found.present) return std::nullopt;
    auto member = value(found.value, members.substr(std::min(name.size() + 1, members.size())));
    if (!member || member->empty()) return member;
    json::Writer w;
    w.begin_object();
    for (std::size_t i = 0; i < v.size(); ++i) {
      w.key(v.name(i));
      w.raw(v.name(i) == name ? *member : v.member(i).text());
    }
    w.end_object();
    return w.take();
  }
};

}  // namespace

bool may_have_unknown_words(std::string_view path, FeatureLevel reader) {
  return reader <= kLevel5 &&
         std::ranges::any_of(kWordPlaces, [&](const WordPlace& place) { return place.is_in(path); });
}

std::optional<std::string> with_known_words(std::string_view path, FeatureLevel reader,
                                            std::string_view json) {
  std::optional<std::string> out;
  if (reader > kLevel5) return out;
  for (const auto& place : kWordPlaces) {
    if (!place.is_in(path)) continue;
    const auto text = out ? std::string_view(*out) : json;
    const auto document = json::parse(text, {.bytes = text.size()});
    if (!document.ok()) break;
    if (auto changed = WordRewriter{*place.words, reader}.value(document->root(), place.members))
      out = std::move(changed);
  }
  return out;
}

}  // namespace core::api
