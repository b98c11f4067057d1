// SPDX-License-Identifier: MPL-2.0
// Changes that start from the stored job: going back to an earlier version, and scaling. The job is read,
// changed and registered again. That is refused if the job was changed in between.
#include <algorithm>

#include "agent/http/jobs/job_answers.h"
#include "agent/http/request_body.h"
#include "agent/http/routes.h"
#include "core/base/limits.h"
#include "core/model/alloc/deployment.h"

namespace agent::http {
namespace {

using core::model::Job;
using core::server::QueryAnswer;

core::server::RegisterJob over(Job job, core::Index current) {
  return {.job = std::move(job),
          .enforce_index = true,
          .job_modify_index = current,
          .preserve_counts = false,
          .by_management = false};
}

// Registers a stored version again, with the text that it was written in: a job that is scaled often would
// soon have no version with its text.
void register_again(const Call& call, core::server::RegisterJob command) {
  auto query = call.query(cs::GetJobSubmission{call.id(), command.job.version});
  if (!query.ok()) return call.fail(query.error());
  call.gateway().query(std::move(*query),
                       [call, command = std::move(command)](const core::Result<QueryAnswer>& answer) mutable {
                         if (!answer.ok()) return call.fail(answer.error());
                         if (answer->json)
                           if (auto read = core::from_json<core::model::JobSubmission>(
                                   *answer->json, {.bytes = answer->json->size()});
                               read.ok())
                             command.submission = std::move(*read);
                         submit_job(call, std::move(command));
                       });
}

struct RevertBody {
  std::string job;
  std::optional<std::uint64_t> version, from;
  bool now = false;  // without canaries; only to a stable version
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("JobID", &RevertBody::job);
    visit("JobVersion", &RevertBody::version);
    visit("EnforcePriorVersion", &RevertBody::from);
    visit("Now", &RevertBody::now);
  }
};

struct StableBody {
  std::string job;
  std::optional<std::uint64_t> version;
  bool stable = false;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("JobID", &StableBody::job);
    visit("JobVersion", &StableBody::version);
    visit("Stable", &StableBody::stable);
  }
};

struct ScaleBody {
  std::optional<std::int64_t> count;
  std::map<std::string, std::string> target;
  std::string message;
  bool error = false;
  core::json::Raw meta;
  std::uint64_t job_modify_index = 0;  // 0: whatever it is
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Count", &ScaleBody::count);
    visit("Target", &ScaleBody::target);
    visit("Message", &ScaleBody::message);
    visit("Error", &ScaleBody::error);
    visit("Meta", &ScaleBody::meta);
    visit("JobModifyIndex", &ScaleBody::job_modify_index);
  }
};

// The body. If it names a job, that must be the one in the path.
template <class Body>
core::Result<Body> body_for(const Call& call) {
  // Accepted but ignored: what other releases of Nomad check.
  TRY(auto body, body_as<Body>(call, {"PolicyOverride", "ConsulToken", "VaultToken"}));
  if constexpr (requires { body.job; })
    if (!body.job.empty() && body.job != call.id())
      return core::invalid(
          "Job ID does not match: the job ID in the request body differs from the one in the URL");
  return body;
}

void revert(const Call& call, const RevertBody& wanted, std::vector<Job> versions) {
  const auto current = std::max_element(versions.begin(), versions.end(), [](const Job& a, const Job& b) {
    return a.job_modify_index < b.job_modify_index;
  });
  if (current == versions.end()) return call.fail(500, "job not found");
  if (*wanted.version == current->version) return call.fail(500, "can't revert to current version");
  if (wanted.from && *wanted.from != current->version)
    return call.fail(500, "Current job has version " + std::to_string(current->version) +
                              "; enforcing version " + std::to_string(*wanted.from));
  const auto index = current->job_modify_index;
  const auto old = std::find_if(versions.begin(), versions.end(),
                                [&](const Job& job) { return job.version == *wanted.version; });
  if (old == versions.end())
    return call.fail(500, "job " + core::quoted(call.id()) + " in namespace " + core::quoted(current->ns) +
                              " at version " + std::to_string(*wanted.version) + " not found");
  if (wanted.now && !old->stable)
    return call.fail(400, "version " + std::to_string(old->version) +
                              " is not stable, so a revert to it cannot skip the canaries");
  auto command = over(std::move(*old), index);
  command.stable = wanted.now;
  command.reverts = true;
  register_again(call, std::move(command));
}

// The limits of a scaling policy also apply to requests by people.
core::Status check_bounds(const core::model::TaskGroup& group, std::int64_t count) {
  const auto policy = core::json::parse(group.scaling.given() ? group.scaling.text : "{}");
  if (!policy.ok() || policy->root().kind() != core::json::Kind::object) return core::ok_status();
  const auto bound = [&](const char* name) -> std::optional<std::int64_t> {
    const auto found = policy->root().find(name);
    if (!found.present || found.value.kind() != core::json::Kind::number) return std::nullopt;
    const auto value = found.value.int64();
    return value.ok() ? std::optional(*value) : std::nullopt;
  };
  const auto least = bound("Min"), most = bound("Max");
  if (least && count < *least)
    return core::invalid("group count was less than scaling policy minimum: " + std::to_string(count) +
                         " < " + std::to_string(*least));
  if (most && count > *most)
    return core::invalid("group count was greater than scaling policy maximum: " + std::to_string(count) +
                         " > " + std::to_string(*most));
  return core::ok_status();
}

core::model::GroupScaling scaling_of(const ScaleBody& wanted) {
  core::model::GroupScaling out{.group = wanted.target.at("Group"), .event = {}};
  out.event.count = wanted.count;
  out.event.message = wanted.message;
  out.event.error = wanted.error;
  out.event.meta = wanted.meta;
  return out;
}

void scale(const Call& call, const ScaleBody& wanted, Job job) {
  const auto& name = wanted.target.at("Group");
  const auto group =
      std::find_if(job.groups.begin(), job.groups.end(), [&](const auto& g) { return g.name == name; });
  if (group == job.groups.end())
    return call.fail(400,
                     "task group " + core::quoted(name) + " specified for scaling does not exist in job");
  if (job.stop) return call.fail(400, "job " + core::quoted(job.id.text) + " is stopped");
  if (const auto allowed = check_bounds(*group, *wanted.count); !allowed.ok())
    return call.fail(allowed.error());
  auto scaling = scaling_of(wanted);
  scaling.event.previous_count = group->count.value_or(0);
  group->count = *wanted.count;
  const auto index =
      wanted.job_modify_index != 0 ? core::Index{wanted.job_modify_index} : job.job_modify_index;
  const auto created = job.create_index;
  auto command = over(std::move(job), index);
  command.scaling = std::move(scaling);
  // A new version would cancel the deployment. The autoscaler waits when it reads these words.
  call.gateway().query({.request = cs::GetLatestDeployment{call.id()}, .ns = command.job.ns},
                       [call, command, created](const core::Result<QueryAnswer>& answer) {
                         if (!answer.ok()) return call.fail(answer.error());
                         const auto latest =
                             core::from_json<core::model::Deployment>(answer->json ? *answer->json : "");
                         if (latest.ok() && latest->active() && latest->job_create_index == created)
                           return call.fail(400, "job scaling blocked due to active deployment");
                         register_again(call, command);
                       });
}

}  // namespace

core::Status revert_job(const Call& call) {
  TRY(auto body, body_for<RevertBody>(call));
  if (!body.version) return core::invalid("JobVersion must be specified");
  read_then<std::vector<Job>>(call, cs::ListJobVersions{call.id()}, "job not found",
                              [call, wanted = body](std::vector<Job> versions, const QueryAnswer&) {
                                revert(call, wanted, std::move(versions));
                              });
  return core::ok_status();
}

core::Status set_job_stability(const Call& call) {
  TRY(auto body, body_for<StableBody>(call));
  if (!body.version) return core::invalid("JobVersion must be specified");
  call.write(
      core::server::SetJobStability{
          {.job = key_of(call, call.id()), .version = *body.version, .stable = body.stable}},
      [](const core::server::Answer& answer) {
        return "{\"JobModifyIndex\":" + std::to_string(answer.job_modify_index.value) +
               ",\"Index\":" + std::to_string(answer.index.value) + "}";
      });
  return core::ok_status();
}

core::Status scale_job(const Call& call) {
  TRY(auto body, body_for<ScaleBody>(call));
  if (const auto job = body.target.find("Job"); job != body.target.end() && job->second != call.id())
    return core::invalid("job ID in payload did not match URL");
  if (!body.target.contains("Group") || body.target.at("Group").empty())
    return core::invalid("missing task group name for scaling action");
  if (body.message.size() + body.meta.text.size() > core::limits::kScalingNoteBytesMax)
    return core::invalid("Message and Meta may have " + std::to_string(core::limits::kScalingNoteBytesMax) +
                         " bytes together, not more");
  // Clients decode it as an object.
  if (body.meta.given() && !body.meta.text.starts_with('{')) return core::invalid("Meta: expected an object");
  if (!body.count) {
    call.write(core::server::NoteScaling{{.job = key_of(call, call.id()), .scaling = scaling_of(body)}},
               eval_answer);
    return core::ok_status();
  }
  if (body.error) return core::invalid("scaling action should not contain count if error is true");
  read_then<Job>(call, cs::GetJob{call.id()}, "job " + core::quoted(call.id()) + " not found",
                 [call, wanted = body](Job job, const QueryAnswer&) { scale(call, wanted, std::move(job)); });
  return core::ok_status();
}

}  // namespace agent::http
