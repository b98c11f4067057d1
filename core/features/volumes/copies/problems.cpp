// SPDX-License-Identifier: MPL-2.0
#include "core/features/volumes/copies/problems.h"

#include <set>

#include "core/features/volumes/copies/failover.h"
#include "core/features/volumes/copies/survey.h"
#include "core/features/volumes/model/copy_list.h"
#include "core/features/volumes/model/standby.h"

namespace core::server {

namespace {

// A problem is raised only after this delay, in which the other nodes report and the leader adopts what it
// can.
constexpr Duration kCopyProblemDelay = 5s;
constexpr Duration kOldCopyProblemDelay = 2min;

std::string places_of_copies(const Survey& survey, const model::StateView& view) {
  std::set<std::string> places;
  const auto add = [&](const NodeId& id, const model::DynamicHostVolume& volume) {
    if (const auto node = view.node(id)) places.insert(node->name + ":" + volume.host_path);
  };
  if (survey.volume != nullptr && (survey.own == nullptr || survey.own->has_writes()))
    add(survey.volume->node, *survey.volume);
  for (const auto& rival : survey.rivals) add(rival.report->node, rival.mark->volume);
  std::string out;
  for (const auto& place : places) out += (out.empty() ? "" : " and ") + place;
  return out;
}

health::Problem volume_problem(const model::DynamicHostVolume& volume, health::CauseKind cause,
                               const char* what, std::string detail, std::string remedy) {
  return {
      .id = "volume/" + volume.ns + "/" + volume.name + "/" + volume.id.substr(0, 8),
      .kind = health::ObjectKind::volume,
      .ns = volume.ns,
      .name = volume.name,
      .object_id = volume.id,
      .severity = health::Severity::critical,
      .cause = cause,
      .summary = "volume " + volume.name + (volume.ns == "default" ? "" : " in " + volume.ns) + ": " + what,
      .detail = std::move(detail),
      .remedy = std::move(remedy)};
}

// Unset while its node is away, or if its copy has turned out unwritten.
std::optional<health::Suspicion> problem_of_given_up(const model::GivenUpVolume& volume,
                                                     const model::StateView& view) {
  const auto node = view.node(volume.node);
  const auto* report = view.get<model::NodeCopies>(volume.node.text);
  if (!node || report == nullptr) return std::nullopt;
  const auto place = [&](const std::string& path) {
    return "its instance got a new volume while " + node->name + " was down. The data is in " + node->name +
           ":" + path;
  };
  if (const auto* entry = trashed_copy(view, volume); entry != nullptr && !entry->expires.at.set())
    return health::Suspicion{
        volume_problem(entry->volume, health::CauseKind::volume_forked,
                       "it was written after its node's last report", place(entry->path),
                       "Bring it back: " + model::volume_command("undelete -replace", volume.ns, entry->id) +
                           ". Or remove it: " + model::volume_command("trash -empty", volume.ns, entry->id))};
  for (const auto& mark : report->copies)
    if (mark.volume.id == volume.id && mark.has_writes())
      return health::Suspicion{
          volume_problem(mark.volume, health::CauseKind::volume_forked,
                         "its old copy is not in the trash yet", place(mark.volume.host_path),
                         "A task still uses it, or the node's log says why it cannot go there."),
          kOldCopyProblemDelay};
  return std::nullopt;
}

// The part of a remedy that names the volume's newest other copy.
std::string use_of_spare_copy(const model::DynamicHostVolume& volume, const model::StateView& view) {
  const auto restore =
      volume.backup ? "or run `" + model::volume_command("restore", volume.ns, volume.id) + "`, " : "";
  const auto copies = model::spare_copies_of(view, volume);
  if (copies.empty() || copies.front().kind == model::CopyKind::backup) return restore;
  const auto& copy = copies.front();
  const auto run = "run `" + copy.command + "`, ";
  if (!view.node(copy.node)->away()) return "or " + run;
  return "or bring back its " + (copy.kind == model::CopyKind::standby ? std::string("standby") : "copy") +
         " on " + copy.place + " and " + run + restore;
}

health::Problem problem_of_copies(const Survey& survey, const model::StateView& view) {
  const auto& volume = survey.volume != nullptr ? *survey.volume : survey.rivals.front().mark->volume;
  const auto command = [&](const char* verb) { return model::volume_command(verb, volume.ns, volume.id); };
  const auto found = [&](health::CauseKind cause, const char* what, std::string detail, std::string remedy) {
    return volume_problem(volume, cause, what, std::move(detail), std::move(remedy));
  };
  if (survey.volume == nullptr)
    return found(health::CauseKind::volume_unknown, "the restored servers do not know it",
                 "its data is in " + places_of_copies(survey, view), "Take it back: " + command("undelete"));
  if (const auto* other = survey.namesake)
    return found(health::CauseKind::volume_missing, "another volume has taken its name on its node",
                 "its data is in " + places_of_copies(survey, view),
                 "Move the other one away: " + model::volume_command("move", other->ns, other->id));
  if (!survey.rivals.empty())
    return found(
        health::CauseKind::volume_forked, "its copies differ",
        "it is not known which has all writes, so no new allocation gets the volume. There is data in " +
            places_of_copies(survey, view),
        "Choose one; the others go to the trash: " + command("adopt") + " NODE");
  const auto node = view.node(volume.node)->name;
  return found(health::CauseKind::volume_missing, "its node cannot offer it",
               "on " + node + ": " + survey.own->fault,
               "Bring back its disk or the machine that has it, " + use_of_spare_copy(volume, view) +
                   (survey.own->has_writes() ? "or accept the data as it is: " + command("adopt") + " " + node
                                             : "or look for it in the trash: nomad volume trash"));
}

}  // namespace

std::vector<health::Suspicion> copy_problems(const model::StateView& view) {
  std::vector<health::Suspicion> out;
  for (const auto& [key, survey] : survey_copies(view))
    if (survey.own != nullptr || !survey.rivals.empty())
      out.push_back({problem_of_copies(survey, view), kCopyProblemDelay});
  view.each<model::GivenUpVolume>([&](const model::GivenUpVolume& volume) {
    if (auto found = problem_of_given_up(volume, view)) out.push_back(std::move(*found));
  });
  return out;
}

}  // namespace core::server
