// SPDX-License-Identifier: MPL-2.0
#include "cli/features/compose/dry_run.h"

#include "cli/common/monitor.h"
#include "core/model/validation/warnings.h"

namespace cli::compose {
namespace {

struct ForeseenRegistration {
  std::string job_warnings, refusal;
  std::vector<std::string> warnings;
  bool disabled = false, plan_only = false;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Warnings", &ForeseenRegistration::job_warnings);
    visit("RegistrationWarnings", &ForeseenRegistration::warnings);
    visit("RegistrationRefusal", &ForeseenRegistration::refusal);
    visit("RegistrationDisabled", &ForeseenRegistration::disabled);
    visit("PlanOnly", &ForeseenRegistration::plan_only);
  }
};

bool has_management_token(const Call& call) {
  const auto token = call.api.get("/v1/acl/token/self");
  std::string type;
  return token.ok() && core::decode(token->body.root().find("Type").value, type).ok() && type == "management";
}

// The plan places all groups at once. It does not count the room that a migration frees when it ends, or a
// service that the update removes.
bool may_get_room(const core::model::TaskGroup& group, const core::model::Job& next,
                  const core::compose::Progress* running) {
  const auto is_removed = [&](const core::model::Allocation& alloc) {
    return !alloc.client_terminal() && next.group(alloc.task_group) == nullptr;
  };
  return std::ranges::any_of(group.depends_on,
                             [](const std::string& text) { return text.ends_with(":complete"); }) ||
         (running != nullptr && std::ranges::any_of(running->allocs, is_removed));
}

}  // namespace

core::Status foresee_registration(const Call& call, const Reply& plan) {
  TRY(const auto foreseen, call.shown<ForeseenRegistration>("Error during plan", plan.body.root()));
  const auto refuse = [](const std::string& why) {
    return core::Error{core::Errc::rejected, "The servers would refuse the project: " + why};
  };
  if (!foreseen.refusal.empty()) return refuse(foreseen.refusal);
  if (foreseen.disabled && !has_management_token(call))
    return refuse("job registration is disabled by the scheduler configuration");
  // Such a token is made for dry runs, so it is no error.
  if (foreseen.plan_only) call.err("Warning: this token may only plan; 'up' needs the capability submit-job");
  for (const auto& text : {foreseen.job_warnings, core::model::warning_text(foreseen.warnings)})
    if (!text.empty()) call.err(fitted("Job Warnings:\n" + text, call.context.columns));
  return core::ok_status();
}

core::Result<int> foresee_placement(const Call& call, const Reply& plan, const core::model::Job& next,
                                    const core::compose::Progress* running, const Names& services) {
  TRY(auto planned, call.shown<project::Planned>("Error during plan", plan.body.root()));
  int code = 0;
  for (const auto& group : next.groups) {
    if (const auto failed = planned.failed.find(group.name); failed != planned.failed.end()) {
      const bool certain = !may_get_room(group, next, running) || failed->second.nodes_exhausted == 0;
      call.err("Service " + core::quoted(group.name) +
               (certain ? " would not be placed:" : " has no room unless a service that ends frees some:"));
      for (const auto& line : metric_lines(failed->second, "  ")) call.err(line);
      for (const auto& remedy : planned.remedies[group.name]) call.err("  Would help: " + remedy);
      if (certain) code = 2;
    } else if (const auto node = running != nullptr ? running->down_node(group) : std::nullopt;
               node && group.count != 0 && core::compose::has_service(group, services)) {
      call.err("Service " + core::quoted(group.name) + " would wait for node " + *node + ", which is down");
      code = 2;
    }
  }
  return code;
}

}  // namespace cli::compose
