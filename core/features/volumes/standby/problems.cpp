// SPDX-License-Identifier: MPL-2.0
#include "core/features/volumes/standby/problems.h"

#include "core/features/volumes/standby/failover.h"
#include "core/model/stored_record.h"

namespace core::server {
namespace {

// An agent restarts, and the first copy of a small volume arrives, within this time.
constexpr Duration kStandbyProblemDelay = 20s;

health::Problem standby_problem(const model::VolumeStandby& standby, health::CauseKind cause,
                                const char* what, std::string detail, std::string remedy) {
  const auto& volume = standby.members.at(0);
  return {
      .id = "volume/" + standby.ns + "/" + volume.name + "/" + volume.id.substr(0, 8) +
            (cause == health::CauseKind::failed_over ? "/failover" : "/standby"),
      .kind = health::ObjectKind::volume,
      .ns = standby.ns,
      .name = volume.name,
      .object_id = volume.id,
      .cause = cause,
      .summary = "volume " + volume.name + (standby.ns == "default" ? "" : " in " + standby.ns) + ": " + what,
      .detail = std::move(detail),
      .remedy = std::move(remedy)};
}

std::optional<health::Suspicion> trouble_of_standby(const model::VolumeStandby& standby,
                                                    const model::StateView& view, WallTime now) {
  using enum health::CauseKind;
  const auto found = [&](health::CauseKind cause, const char* what, std::string remedy) {
    return health::Suspicion{
        standby_problem(standby, cause, what, "its standby is " + model::standby_text(view, standby),
                        std::move(remedy)),
        kStandbyProblemDelay};
  };
  const auto primary = view.node(standby.primary), node = view.node(standby.node);
  const bool usable = model::is_usable(view, standby);
  const bool has_some = model::is_usable(view, model::copied_part(standby));
  if (const auto why = has_some && (!primary || primary->away()) ? why_not_automatic(standby, view, now) : "";
      !why.empty()) {
    auto problem =
        found(standby_lagging, "its node is down, and it has not failed over",
              "Bring the node back, or give up any writes since that copy: " +
                  model::volume_command("failover", standby.ns, model::copied_part(standby).members.at(0).id))
            .problem;
    if (model::is_awaited(view, standby)) problem.severity = health::Severity::critical;
    problem.detail += ". No failover begins by itself: " + why;
    return health::Suspicion{std::move(problem)};
  }
  // No other standby can be made without the primary.
  if (node && node->away() && standby.has_copy() && (!primary || primary->away()))
    return found(standby_missing, "its node and its standby are down",
                 "Bring back the volume's node. If that is lost, bring back " + node->name +
                     ", and run: " + model::volume_command("failover", standby.ns, standby.members.at(0).id));
  if (!node || node->away() || !standby.obstacle.empty())
    return found(standby_missing, "it has no standby that could take over",
                 "Remove that cause, or add a machine on which its jobs can run: nomad cluster ticket");
  const auto* remedy =
      standby.status.error.empty()
          ? "Wait for the copy. If the network or a disk is too slow for the writes, raise `every`."
          : "Remove that cause; the standby keeps trying.";
  if (!usable) return found(standby_missing, "its standby has no copy yet", remedy);
  if (standby.status.current) return std::nullopt;
  if (!standby.policy.failover) return found(standby_lagging, "its standby lags", remedy);
  const bool too_old = now - standby.status.time.at > standby.policy.max_age;
  auto out = found(standby_lagging,
                   too_old ? "its standby is too old, so failover is off" : "its standby lags", remedy);
  out.problem.detail += std::string(too_old ? ". Automatic failover is off until the copy is younger"
                                            : ". Automatic failover ends when the copy is older") +
                        " than max_age (" + format_duration(standby.policy.max_age) + ")";
  return out;
}

}  // namespace

std::vector<health::Suspicion> standby_problems(const model::StateView& view, WallTime now) {
  std::vector<health::Suspicion> out;
  view.each<model::VolumeStandby>([&](const model::VolumeStandby& standby) {
    if (standby.is_fenced()) return;
    if (auto found = trouble_of_standby(standby, view, now)) {
      if (standby.policy.failover && found->problem.cause == health::CauseKind::standby_missing)
        found->problem.detail += ". Meanwhile failover is off";
      out.push_back(std::move(*found));
    }
    if (!standby.is_in(model::FailoverStage::done)) return;
    if (const auto& last = *standby.failover;
        last.automatic && now - last.changed.at < limits::kFailoverAnnounced)
      out.push_back({standby_problem(
          standby, health::CauseKind::failed_over, "it has failed over to its standby",
          "node " + last.from + " was down, so " + last.to + " went on with the copy of " +
              format_rfc3339(last.copy_time.at) + " of " + standby.label() +
              ". Later writes, if there were any, are not in that copy",
          "Once " + last.from + " is back, its own copy is in its trash: nomad volume trash")});
  });
  return out;
}

}  // namespace core::server
