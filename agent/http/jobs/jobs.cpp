// SPDX-License-Identifier: MPL-2.0
#include <algorithm>

#include "agent/driver_faults.h"
#include "agent/http/computations.h"
#include "agent/http/jobs/attachments.h"
#include "agent/http/jobs/job_answers.h"
#include "agent/http/jobs/older_command.h"
#include "agent/http/jobs/registration.h"
#include "agent/http/request_body.h"
#include "agent/http/routes.h"
#include "core/base/json_members.h"
#include "core/base/text/integer.h"
#include "core/model/job/job.h"
#include "core/model/job/later.h"
#include "core/model/validation/repeated_text.h"
#include "core/model/validation/warnings.h"
#include "core/sched/rules/rule_faults.h"
#include "core/server/queries/dry_run.h"

namespace agent::http {
namespace {

using core::Errc;
using core::Error;
using core::server::Answer;
namespace json = core::json;

// The number and tag of a job's version. The rest of the job is not decoded on the event loop.
struct VersionName {
  struct Tag {
    std::string name;
    template <class Visit>
    static void fields(Visit&& visit) {
      visit("Name", &Tag::name);
    }
  };
  std::uint64_t version = 0;
  std::optional<Tag> tag;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Version", &VersionName::version);
    visit("VersionTag", &VersionName::tag);
  }
};

std::string versions_answer(const core::server::QueryAnswer& answer, std::string_view diffs) {
  json::Writer w;
  w.begin_object();
  w.key("Versions");
  w.raw(*answer.json);
  w.key("Diffs");
  w.raw(diffs);
  w.key("Index");
  w.uint64(answer.index.value);
  w.key("LastContact");
  w.int64(answer.last_contact.count());
  w.key("KnownLeader");
  w.boolean(answer.known_leader);
  w.end_object();
  return w.take();
}

std::string versions_without_diffs(const core::server::QueryAnswer& answer) {
  return versions_answer(answer, "null");
}

core::Result<bool> flag(json::Value object, std::string_view name) {
  const auto found = object.find(name);
  if (!found.present || found.value.is_null()) return false;
  if (found.value.kind() != json::Kind::boolean)
    return Error{Errc::invalid, std::string(name) + ": expected a boolean"};
  return found.value.boolean();
}

struct EvaluateBody {
  struct Options {
    bool force_reschedule = false;
    template <class Visit>
    static void fields(Visit&& visit) {
      visit("ForceReschedule", &Options::force_reschedule);
    }
  };
  std::string job;
  Options options;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("JobID", &EvaluateBody::job);
    visit("EvalOptions", &EvaluateBody::options);
  }
};

struct Sent {
  core::model::Job job;
  std::vector<std::string> refused;   // members that core::model::Job does not support
  std::vector<std::string> warnings;  // members without effect
};

// Checks the members of the body beside the job. `wishes`: those that the call reads itself. Also accepted
// are the job's source text, members that would change nothing here, and the job's own namespace.
core::Status check_wishes(const Call& call, json::Value body, const core::model::Job& job, Names wishes) {
  wishes.insert(wishes.end(), {"Job", "Region", "Submission", "PolicyOverride"});
  if (const auto ns = body.find("Namespace"); ns.present && ns.value.kind() == json::Kind::string &&
                                              ns.value.string() == (job.ns.empty() ? "default" : job.ns))
    wishes.emplace_back("Namespace");
  return check_names(call, body, wishes);
}

core::Result<Sent> job_in(const Call& call, json::Value body, Names wishes) {
  if (body.kind() != json::Kind::object)
    return Error{Errc::invalid, "the request body must be a JSON object with the field \"Job\""};
  const auto found = body.find("Job");
  if (!found.present || found.value.is_null()) return Error{Errc::invalid, "Job must be specified"};
  auto job = core::model::job_from_api(found.value);
  if (!job.ok()) return core::within("Job", std::move(job).error());
  TRY(check_wishes(call, body, *job, std::move(wishes)));
  // Servers set these. A job with another's id as its parent would have that job's variables and policies.
  job->parent_id.clear();
  job->nomad_token_id.clear();
  auto judged = core::model::judge_members(found.value);
  for (auto& warning : job_warnings(*job)) judged.warnings.push_back(std::move(warning));
  return Sent{std::move(*job), std::move(judged.refused), std::move(judged.warnings)};
}

// The region in which the job is registered: the body's, else the query's, else the job's own. As in Nomad,
// "global" means the region of this agent.
core::Result<std::string> region_of(const Call& call, json::Value body, const core::model::Job& job) {
  std::string region;
  if (const auto found = body.find("Region"); found.present && !found.value.is_null())
    TRY(core::decode(found.value, region));
  if (region.empty()) region = call.request().query.get("region").value_or("");
  if (region.empty() && !call.before_v0_5()) region = job.region;
  return region.empty() || region == "global" ? call.api().self.region : region;
}

// If the job names no namespace, Nomad's command line sends it as a parameter.
void settle_namespace(const Call& call, core::model::Job& job) {
  if (job.ns.empty()) job.ns = "default";
  if (const auto asked = call.ns(); asked != "*" && job.ns == "default") job.ns = asked;
}

struct Registration {
  core::server::RegisterJob command;
  std::vector<std::string> warnings;
  core::model::AttachmentContents attached;
};

// The text that the job was written in.
core::Result<std::optional<core::model::JobSubmission>> submission_in(json::Value body) {
  std::optional<core::model::JobSubmission> submission;
  const auto found = body.find("Submission");
  if (!found.present || found.value.is_null()) return submission;
  if (auto read = core::decode(found.value, submission); !read.ok())
    return core::within("Submission", std::move(read).error());
  if (submission->source.empty()) submission.reset();
  return submission;
}

core::Result<Registration> registration(const Call& call, json::Value body) {
  TRY(auto sent, job_in(call, body,
                        {"EnforceIndex", "PreserveCounts", "PreserveResources", "JobModifyIndex",
                         "EvalPriority", "Stopped", "Attachments"}));
  if (!sent.refused.empty()) return Error{Errc::rejected, core::model::multi_error(sent.refused)};
  core::server::RegisterJob command;
  command.job = std::move(sent.job);
  if (command.job.id.empty()) return Error{Errc::invalid, "Job ID hasn't been provided"};
  TRY(command.enforce_index, flag(body, "EnforceIndex"));
  TRY(command.preserve_counts, flag(body, "PreserveCounts"));
  TRY(command.preserve_resources, flag(body, "PreserveResources"));
  TRY(command.stopped, flag(body, "Stopped"));
  if (const auto found = body.find("JobModifyIndex"); found.present && !found.value.is_null())
    TRY(core::decode(found.value, command.job_modify_index));
  if (const auto found = body.find("EvalPriority"); found.present && !found.value.is_null())
    TRY(core::decode(found.value, command.eval_priority));
  TRY(command.submission, submission_in(body));
  TRY(command.job.region, region_of(call, body, command.job));
  settle_namespace(call, command.job);
  TRY(auto attached, attachments_in(body, command.job));
  return Registration{std::move(command), std::move(sent.warnings), std::move(attached)};
}

void submit_registration(const Call& call, const std::shared_ptr<Registration>& sent) {
  if (!core::model::has_attachments(sent->command.job))
    return submit_job(call, std::move(sent->command), std::move(sent->warnings));
  with_attachments(call, std::move(sent->command.job), sent->attached, [call, sent](auto settled) {
    sent->command.job = std::move(settled.job);
    sent->command.attachments = std::move(settled.added);
    submit_job(call, std::move(sent->command), std::move(sent->warnings));
  });
}

// The refusal names no volume: after a revert, the job is one that the asker may be unable to read.
Error mount_refusal(const Call& call) {
  return permission_denied(call.asker(),
                           "a host_volume rule for each host volume of the job, host-volume-create for those "
                           "that it creates, csi-mount-volume and "
                           "plugin:read for CSI volumes, and csi-register-plugin for a CSI plugin");
}

core::Result<Registration> local_registration(const Call& call, json::Value body) {
  TRY(auto sent, registration(call, body));
  const auto& job = sent.command.job;
  if (job.region != call.api().self.region || job.ns != call.ns())
    return core::invalid("job " + core::quoted(job.id.text) +
                         " is of another region or namespace than the request");
  if (const auto faults = driver_faults(job); !faults.empty())
    return core::Error{Errc::rejected, core::model::multi_error(faults)};
  if (!may(call.asker(), Right::submit_job, job.ns))
    return permission_denied(call.asker(), describe(Right::submit_job, job.ns));
  if (!may_mount(call.asker(), job)) return mount_refusal(call);
  sent.command.by_management = call.asker().manages();
  return sent;
}

// Why this agent would not register a job that it plans.
struct Obstacles {
  bool plan_only = false;
  std::string refusal;

  Obstacles(const Call& call, const core::model::Job& job)
      : plan_only(!may(call.asker(), Right::submit_job, job.ns)) {
    if (const auto faults = driver_faults(job); !faults.empty())
      refusal = core::model::multi_error(faults);
    else if (!plan_only && !may_mount(call.asker(), job))
      refusal = mount_refusal(call).detail;
  }

  std::string added_to(const std::string& plan) const {
    json::Writer w;
    {
      core::JsonMembers members(w, plan);
      if (plan_only) members.add("PlanOnly", true);
      if (!refusal.empty()) members.add("RegistrationRefusal", refusal);
    }
    return w.take();
  }
};

}  // namespace

std::string eval_answer_with(const Answer& answer, std::vector<std::string> warnings) {
  warnings.insert(warnings.end(), answer.warnings.begin(), answer.warnings.end());
  json::Writer w;
  w.begin_object();
  w.key("EvalID");
  w.string(answer.eval_id.text);
  w.key("EvalCreateIndex");
  w.uint64(answer.eval_create_index.value);
  w.key("JobModifyIndex");
  w.uint64(answer.job_modify_index.value);
  w.key("Warnings");
  w.string(core::model::warning_text(warnings));
  w.key("Index");
  w.uint64(answer.index.value);
  w.key("LastContact");
  w.uint64(0);
  w.key("KnownLeader");
  w.boolean(false);
  w.end_object();
  return w.take();
}

std::string eval_answer(const Answer& answer) { return eval_answer_with(answer, {}); }

core::model::JobKey key_of(const Call& call, std::string id) {
  const auto ns = call.request().query.get("namespace");
  return {ns && !ns->empty() && *ns != "*" ? std::string(*ns) : "default", core::JobId{std::move(id)}};
}

core::Status register_job(const Call& call) {
  TRY(const auto document, call.body());
  TRY(auto sent, registration(call, document.root()));
  auto& command = sent.command;
  const bool named = call.request().path != "/v1/jobs";
  if (named && call.id().empty()) return core::Error{core::Errc::rejected, "missing job ID"};
  if (named && command.job.id.text != call.id())
    return core::invalid(
        "Job ID does not match name: the job ID in the request body differs from the one in the URL");
  const auto& self = call.api().self;
  if (command.job.region != self.region ||
      ((command.stopped || core::model::has_attachments(command.job)) && !self.server)) {
    call.pass_on(command.job.region);
    return core::ok_status();
  }
  if (const auto faults = driver_faults(command.job); !faults.empty())
    return core::Error{Errc::rejected, core::model::multi_error(faults)};
  const auto ns = command.job.ns;
  call.authorize(call.right(), ns,
                 [sent = std::make_shared<Registration>(std::move(sent))](const Call& known) {
                   unless_stripped(known, sent->command, [known, sent] { submit_registration(known, sent); });
                 });
  return core::ok_status();
}

void with_registration(const Call& call, json::Value body, OnRegistration then) {
  auto read = local_registration(call, body);
  if (!read.ok()) return call.fail(read.error());
  const auto sent = std::make_shared<Registration>(std::move(*read));
  unless_stripped(call, sent->command, [call, sent, then = std::move(then)] {
    with_attachments(call, std::move(sent->command.job), sent->attached, [sent, then](auto settled) {
      sent->command.job = std::move(settled.job);
      sent->command.attachments = std::move(settled.added);
      then(std::move(sent->command), std::move(sent->warnings));
    });
  });
}

void submit_job(const Call& call, core::server::RegisterJob command, std::vector<std::string> warnings) {
  if (!command.scaling && !may_mount(call.asker(), command.job)) return call.fail(mount_refusal(call));
  command.by_management = call.asker().manages();
  call.write(std::move(command), [warnings = std::move(warnings)](const Answer& answer) {
    return eval_answer_with(answer, warnings);
  });
}

bool purges_job(const Call& call) {
  const auto purge = bool_parameter(call.request(), "purge", call.before_v0_5());
  return purge.ok() && *purge;
}

core::Status deregister_job(const Call& call) {
  const auto& request = call.request();
  TRY(const auto purge, bool_parameter(request, "purge", call.before_v0_5()));
  TRY(const auto hurry, bool_parameter(request, "no_shutdown_delay", false));
  const auto priority = core::parse_integer<std::int64_t>(request.query.get("eval_priority").value_or("0"));
  if (!priority) return core::invalid("eval_priority is not a number");
  call.write(core::server::DeregisterJob{.job = key_of(call, call.id()),
                                         .purge = purge,
                                         .eval_priority = *priority,
                                         .no_shutdown_delay = hurry},
             eval_answer);
  return core::ok_status();
}

core::Status evaluate_job(const Call& call) {
  EvaluateBody body;
  if (!call.request().body.empty()) {
    TRY(auto given, body_as<EvaluateBody>(call));
    body = std::move(given);
  }
  if (!body.job.empty() && body.job != call.id())
    return core::invalid(
        "JobID not same as job name: the job ID in the request body differs from the one in the URL");
  call.write(core::server::EvaluateJob{key_of(call, call.id()), body.options.force_reschedule}, eval_answer);
  return core::ok_status();
}

// Answers with what registering the job would do.
core::Status plan_job(const Call& call) {
  TRY(auto document, call.body());
  TRY(auto sent, job_in(call, document.root(), {"Diff", "Attachments"}));
  if (!sent.refused.empty()) return core::Error{Errc::rejected, core::model::multi_error(sent.refused)};
  auto& job = sent.job;
  if (job.id.empty()) return core::invalid("Job must have a valid ID");
  if (job.id.text != call.id())
    return core::invalid(
        "Job ID does not match: the job ID in the request body differs from the one in the URL");
  TRY(const auto region, region_of(call, document.root(), job));
  if (region != call.api().self.region || (core::model::has_attachments(job) && !call.api().self.server)) {
    call.pass_on(region);
    return core::ok_status();
  }
  TRY(const auto diff, flag(document.root(), "Diff"));
  job.region = region;
  settle_namespace(call, job);
  const auto ns = job.ns;
  const auto level = call.gateway().check_level(job);
  TRY(auto attached, attachments_in(document.root(), job));
  cs::PlanJob plan{.job = std::move(job), .diff = diff, .warnings = core::model::warning_text(sent.warnings)};
  call.authorize(
      call.right(), ns, [plan = std::move(plan), attached = std::move(attached), level](const Call& known) {
        if (!level.ok()) return known.fail(level.error());
        with_attachments(
            known, plan.job, attached, [known, diff = plan.diff, warnings = plan.warnings](auto settled) {
              const Obstacles obstacles(known, settled.job);
              known.gateway().query(
                  cs::Query{cs::PlanJob{.job = std::move(settled.job), .diff = diff, .warnings = warnings}},
                  [known, obstacles](const core::Result<core::server::QueryAnswer>& planned) {
                    planned.ok() ? known.ok(obstacles.added_to(*planned->json), planned->index)
                                 : known.fail(planned.error());
                  });
            });
      });
  return core::ok_status();
}

core::Status job_versions(const Call& call) {
  TRY(const auto diffs, bool_parameter(call.request(), "diffs", false));
  const auto& query = call.request().query;
  const auto tag = query.get("diff_tag").value_or("");
  const auto number = query.get("diff_version").value_or("");
  const auto version = core::parse_integer<std::uint64_t>(number.empty() ? "0" : number);
  if (!version) return core::invalid("diff_version must be a job version number");
  if (!tag.empty() && !number.empty()) return core::invalid("diff_tag and diff_version exclude each other");
  constexpr auto kMissing = "job versions not found";
  const bool has_base = !tag.empty() || !number.empty();
  if (!has_base && !diffs) {
    call.read(cs::ListJobVersions{call.id()}, kMissing, versions_without_diffs);
    return core::ok_status();
  }
  read_then<std::vector<VersionName>>(
      call, cs::ListJobVersions{call.id()}, kMissing,
      [call, has_base, tag = std::string(tag), version = *version](const std::vector<VersionName>& versions,
                                                                   const core::server::QueryAnswer& answer) {
        const auto base = std::find_if(versions.begin(), versions.end(), [&](const VersionName& one) {
          return tag.empty() ? one.version == version : one.tag && one.tag->name == tag;
        });
        if (has_base && base == versions.end())
          return call.fail(
              404, tag.empty() ? "job has no version " + std::to_string(version)
                               : "tag " + core::quoted(tag) + " not found on job " + core::quoted(call.id()));
        const auto position = static_cast<std::size_t>(base - versions.begin());
        diff_versions(call, *answer.json, has_base ? std::optional(position) : std::nullopt,
                      [call, answer](const core::Result<std::string>& found) {
                        found.ok() ? call.ok(versions_answer(answer, *found), answer)
                                   : call.fail(found.error());
                      });
      });
  return core::ok_status();
}

core::Status validate_job(const Call& call) {
  TRY(auto document, call.body());
  TRY(auto sent, job_in(call, document.root(), {}));
  settle_namespace(call, sent.job);
  core::model::canonicalize(sent.job, call.api().self.region);
  if (!call.permits(sent.job.ns)) return core::ok_status();
  auto errors = core::sched::job_faults(sent.job);
  for (const auto& fits :
       {call.gateway().check_level(sent.job), core::model::check_repeated_text(sent.job, nullptr)})
    if (!fits.ok()) errors.push_back(fits.error().detail);
  errors.insert(errors.end(), sent.refused.begin(), sent.refused.end());
  for (auto& fault : start_faults(sent.job)) errors.push_back(std::move(fault.sentence));
  json::Writer w;
  w.begin_object();
  w.key("DriverConfigValidated");
  w.boolean(true);
  w.key("ValidationErrors");
  core::encode(w, errors);
  w.key("Error");
  w.string(errors.empty() ? "" : core::model::multi_error(errors));
  w.key("Warnings");
  w.string(core::model::warning_text(sent.warnings));
  w.end_object();
  call.ok(w.take());
  return core::ok_status();
}

}  // namespace agent::http
