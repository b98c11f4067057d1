// SPDX-License-Identifier: MPL-2.0
#include "cli/common/deployment_text.h"

#include <algorithm>
#include <set>

#include "cli/common/job_health.h"

namespace cli {
namespace {

using core::model::DeployedGroup;
using core::model::Deployment;

// The timeout of each blocking query.
constexpr const char* kDeploymentWait = "2s";

bool any_group(const Deployment& deployment, bool (*wanted)(const DeployedGroup&)) {
  return std::any_of(deployment.groups.begin(), deployment.groups.end(),
                     [&](const auto& item) { return wanted(item.second); });
}

// Leaves out columns that are empty for every group.
std::string groups_text(const Call& call, const Deployment& deployment) {
  const bool canaries = any_group(deployment, [](const DeployedGroup& g) { return g.desired_canaries > 0; });
  const bool reverts = any_group(deployment, [](const DeployedGroup& g) { return g.auto_revert; });
  const bool deadlines =
      any_group(deployment, [](const DeployedGroup& g) { return g.require_progress_by.at.set(); });
  const auto number = [](std::int64_t n) { return std::to_string(n); };
  std::vector<Row> rows{{"Task Group"}};
  const auto head = [&](bool shown, const char* name) {
    if (shown) rows[0].emplace_back(name);
  };
  head(reverts, "Auto Revert");
  head(canaries, "Promoted");
  head(true, "Desired");
  head(canaries, "Canaries");
  for (const auto* name : {"Placed", "Healthy", "Unhealthy"}) head(true, name);
  head(deadlines, "Progress Deadline");
  for (const auto& [name, group] : deployment.groups) {
    Row row{name};
    if (reverts) row.emplace_back(group.auto_revert ? "true" : "false");
    if (canaries) row.emplace_back(group.desired_canaries == 0 ? "N/A" : group.promoted ? "true" : "false");
    row.push_back(number(group.desired_total));
    if (canaries) row.push_back(group.desired_canaries == 0 ? "N/A" : number(group.desired_canaries));
    row.insert(row.end(),
               {number(group.placed_allocs), number(group.healthy_allocs), number(group.unhealthy_allocs)});
    if (deadlines)
      row.push_back(group.require_progress_by.at.set() ? absolute_time(group.require_progress_by.at) : "N/A");
    rows.push_back(std::move(row));
  }
  return call.table(std::move(rows));
}

std::string progress_text(const Deployment& deployment) {
  std::string out;
  for (const auto& [name, group] : deployment.groups) {
    out += (out.empty() ? "" : "; ") + name + ": " + std::to_string(group.healthy_allocs) + " of " +
           std::to_string(group.desired_total) + " healthy";
    if (group.unhealthy_allocs > 0) out += ", " + std::to_string(group.unhealthy_allocs) + " unhealthy";
  }
  return out;
}

class DeploymentFollower {
 public:
  DeploymentFollower(const Context& context, const Api& api, std::string id, bool whole_ids)
      : context_(context), api_(api), id_(std::move(id)), shown_(core::quoted(shown_id(id_, whole_ids))) {}

  int follow(const DeploymentWatch& watch) {
    context_.ui.out("==> Monitoring deployment " + shown_);
    for (;;) {
      Api::Parameters wait;
      if (index_ > 0) wait = {{"index", std::to_string(index_)}, {"wait", kDeploymentWait}};
      const auto reply = api_.get("/v1/deployment/" + path_id(id_), wait);
      if (!reply.ok()) return fail("Error reading deployment: " + reply.error().detail);
      index_ = reply->index;
      Deployment deployment;
      if (const auto decoded = decode_shown(reply->body.root(), deployment); !decoded.ok())
        return fail("Error reading deployment: " + decoded.error().detail);
      tell(deployment);
      if (!deployment.active()) return finish(deployment);
      if (deployment.status == core::model::DeploymentStatus::running) tell_causes(deployment);
      if (watch && !tell_watched(watch)) return 1;
    }
  }

 private:
  void say(const std::string& text) const { context_.ui.out(fitted(text, context_.columns)); }

  int fail(const std::string& why) {
    end_line();
    return context_.ui.err(fitted("==> " + why, context_.columns)), 1;
  }

  bool tell_watched(const DeploymentWatch& watch) {
    const auto lines = watch();
    if (!lines || !lines->empty()) end_line();
    for (const auto& line : lines.value_or(std::vector<std::string>())) say("==> " + line);
    return lines.has_value();
  }

  // On a terminal the progress is a single line, which is overwritten.
  void tell(const Deployment& deployment) {
    const auto progress = "    " + progress_text(deployment);
    if (std::exchange(progress_, progress) != progress) {
      if (context_.columns == 0)
        context_.ui.out(progress);
      else
        open_line_ = context_.ui.raw("\r\x1b[K" + progress.substr(0, context_.columns - 1));
    }
    if (std::exchange(description_, deployment.status_description) == deployment.status_description ||
        !deployment.active())
      return;
    end_line();
    say("    " + description_);
    if (description_ == core::model::deployment::kNeedsPromotion)
      say("    When the canaries do well: nomad deployment promote " + shown_id(id_, context_.columns == 0));
  }

  // Each cause once, as soon as it is known. What is merely starting is not told before the end.
  void tell_causes(const Deployment& deployment) {
    auto health = health_of(api_, deployment.job_key());
    if (!health || !needs_attention(health->health)) return;
    std::erase_if(health->causes,
                  [&](const auto& cause) { return cause.alloc.empty() || !told_.insert(cause.text).second; });
    if (health->causes.empty()) return;
    end_line();
    say("    Job " + deployment.job_id.text + ": " + health_text(*health));
    for (const auto& line : cause_lines(api_, deployment.ns, health->causes))
      context_.ui.out("      " + line);
  }

  // After an automatic revert the job's health is that of another version, so the allocations are asked.
  void tell_failure(const Deployment& deployment) {
    const auto reply = api_.get("/v1/deployment/allocations/" + path_id(id_));
    std::vector<core::model::Allocation> allocs;
    if (!reply.ok() || !decode_shown(reply->body.root(), allocs).ok()) return;
    std::vector<core::health::Cause> causes;
    for (const auto& alloc : allocs)
      if (const auto found = core::health::examine(alloc, context_.now());
          !alloc.is_healthy() && !found.text.empty() && told_.insert(found.text).second)
        causes.push_back(core::health::cause_of(alloc, found));
    for (const auto& line : cause_lines(api_, deployment.ns, causes)) context_.ui.out("      " + line);
  }

  int finish(const Deployment& deployment) {
    end_line();
    say("==> Deployment " + shown_ + " finished with status " +
        core::quoted(core::to_word(deployment.status)));
    if (deployment.status == core::model::DeploymentStatus::successful) return 0;
    say("    " + deployment.status_description);
    if (deployment.status == core::model::DeploymentStatus::failed) tell_failure(deployment);
    return 1;
  }

  void end_line() {
    if (std::exchange(open_line_, false)) context_.ui.raw("\n");
  }

  const Context& context_;
  const Api& api_;
  std::string id_, shown_;
  std::uint64_t index_ = 0;
  std::string progress_, description_ = core::model::deployment::kRunning;
  std::set<std::string> told_;
  bool open_line_ = false;
};

}  // namespace

std::string deployment_text(const Call& call, const Deployment& deployment, bool brief) {
  std::vector<std::pair<std::string, std::string>> lines{{"ID", call.id(deployment.id.text)}};
  if (!brief)
    lines.insert(lines.end(), {{"Job ID", deployment.job_id.text},
                               {"Job Version", std::to_string(deployment.job_version)}});
  lines.insert(lines.end(), {{"Status", std::string(core::to_word(deployment.status))},
                             {"Description", deployment.status_description}});
  auto out = call.key_values(lines);
  if (!deployment.groups.empty()) out += "\n\nDeployed\n" + groups_text(call, deployment);
  return out;
}

int follow_deployment(const Context& context, const Api& api, const std::string& id, bool whole_ids,
                      const DeploymentWatch& watch) {
  return DeploymentFollower(context, api, id, whole_ids).follow(watch);
}

}  // namespace cli
