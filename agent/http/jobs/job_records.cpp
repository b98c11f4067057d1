// SPDX-License-Identifier: MPL-2.0
// The records of a job besides its specification: the text that it was written in, the tags of its
// versions, and how it was scaled. Also the actions of its tasks.
#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "agent/http/jobs/job_answers.h"
#include "agent/http/request_body.h"
#include "agent/http/routes.h"
#include "core/base/text/integer.h"
#include "core/filter/filter.h"

namespace agent::http {
namespace {

using core::model::Job;

struct TagBody {
  std::uint64_t version = 0;
  bool latest = false;
  std::string description;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Version", &TagBody::version);
    visit("Latest", &TagBody::latest);
    visit("Description", &TagBody::description);
  }
};

struct NamedTag {
  core::model::JobKey job;
  std::string tag;
};

// The router gives both names as one: "JOB/versions/TAG".
NamedTag tag_in_path(const Call& call) {
  constexpr std::string_view kBetween = "/versions/";
  const auto at = call.id().rfind(kBetween);
  return {key_of(call, call.id().substr(0, at)), call.id().substr(at + kBetween.size())};
}

std::string tag_answer(const core::model::VersionTag& tag, core::Index index) {
  core::json::Writer w;
  w.begin_object();
  core::encode_members(w, tag);
  w.key("Index");
  w.uint64(index.value);
  w.end_object();
  return w.take();
}

// Reads the tag as it was stored: its time is that of the log's entry.
void answer_with_tag(const Call& call, const NamedTag& wanted, core::Index written) {
  read_then<std::vector<Job>>(
      call, cs::ListJobVersions{wanted.job.id.text}, "job versions not found",
      [call, wanted, written](const std::vector<Job>& versions, const core::server::QueryAnswer&) {
        const auto found = std::find_if(versions.begin(), versions.end(), [&](const Job& job) {
          return job.version_tag && job.version_tag->name == wanted.tag;
        });
        call.ok(
            tag_answer(found == versions.end() ? core::model::VersionTag{} : *found->version_tag, written),
            written);
      });
}

struct ListedAction : core::model::Action {
  std::string task, group;
  template <class Visit>
  static void fields(Visit&& visit) {
    Action::fields(visit);
    visit("TaskName", &ListedAction::task);
    visit("TaskGroupName", &ListedAction::group);
  }
};

}  // namespace

core::Status job_submission(const Call& call) {
  const auto version = call.request().query.get("version").value_or("");
  const auto number = core::parse_integer<std::uint64_t>(version);
  if (!number) return core::invalid("Unable to parse job submission version parameter");
  call.read(cs::GetJobSubmission{call.id(), *number}, "job source not found");
  return core::ok_status();
}

core::Status tag_version(const Call& call) {
  const auto body = body_as<TagBody>(call, {"Name"});  // which the path has
  if (!body.ok()) return body.error();
  if (body->latest && body->version != 0)
    return core::invalid("version must be zero when tagging latest, got: " + std::to_string(body->version));
  const auto wanted = tag_in_path(call);
  core::server::TagJobVersion command{{.job = wanted.job,
                                       .name = wanted.tag,
                                       .description = body->description,
                                       .version = body->version,
                                       .removed = false}};
  if (body->latest) command.tag.version.reset();
  call.submit(std::move(command), [call, wanted](const core::Result<core::server::Answer>& answer) {
    if (!answer.ok()) return call.fail(answer.error());
    answer_with_tag(call, wanted, answer->index);
  });
  return core::ok_status();
}

void untag_version(const Call& call) {
  const auto wanted = tag_in_path(call);
  call.write(core::server::TagJobVersion{{.job = wanted.job,
                                          .name = wanted.tag,
                                          .description = {},
                                          .version = std::nullopt,
                                          .removed = true}},
             [](const core::server::Answer& answer) { return tag_answer({}, answer.index); });
}

void job_actions(const Call& call) {
  read_then<Job>(call, cs::GetJob{call.id()}, "job not found",
                 [call](const Job& job, const core::server::QueryAnswer& answer) {
                   std::vector<ListedAction> all;
                   for (const auto& group : job.groups)
                     for (const auto& task : group.tasks)
                       for (const auto& action : task.actions) all.push_back({action, task.name, group.name});
                   const auto chosen = core::filter::selected(call.request().query.get("filter").value_or(""),
                                                              std::move(all));
                   if (!chosen.ok()) return call.fail(400, chosen.error().detail);
                   call.ok(chosen->empty() ? "[]" : core::to_json(*chosen), answer);
                 });
}

}  // namespace agent::http
