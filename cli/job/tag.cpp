// SPDX-License-Identifier: MPL-2.0
// Names for versions of a job.
#include "cli/call.h"
#include "cli/commands.h"
#include "core/base/json_members.h"
#include "core/base/text/integer.h"
#include "core/model/job/job.h"

namespace cli {
namespace {

std::string tag_path(const std::string& job, const std::string& tag) {
  return "/v1/job/" + path_id(job) + "/versions/" + path_id(tag) + "/tag";
}

core::Result<std::string> tag_name(const Call& call) {
  if (!call.text("name").empty()) return call.text("name");
  return call.misused("A version tag name is required");
}

core::Result<std::uint64_t> version_to_tag(const Call& call, const std::string& job) {
  if (call.has("version")) {
    const auto number = core::parse_integer<std::uint64_t>(call.text("version"));
    if (!number) return call.misused("\"" + call.text("version") + "\" is not a version of a job");
    return *number;
  }
  TRY(const auto current, call.read<core::model::Job>("Error querying job", "/v1/job/" + path_id(job)));
  return current.version;
}

core::Result<int> apply_tag(Call& call) {
  TRY(const auto name, tag_name(call));
  TRY(const auto id, call.resolve("Error tagging job version", kJobs));
  TRY(const auto version, version_to_tag(call, id));
  core::json::Writer w;
  core::JsonMembers(w).add("Version", version).add("Description", call.text("description"));
  TRY(call.put("Error tagging job version", tag_path(id, name), w.take()));
  call.out("Job version " + std::to_string(version) + " tagged with name \"" + name + "\"");
  return 0;
}

core::Result<int> unset_tag(Call& call) {
  TRY(const auto name, tag_name(call));
  TRY(const auto id, call.resolve("Error removing tag", kJobs));
  if (auto removed = call.api.remove(tag_path(id, name)); !removed.ok())
    return core::within("Error removing tag", std::move(removed).error());
  call.out("Tag \"" + name + "\" removed from job \"" + id + "\"");
  return 0;
}

}  // namespace

Commands job_tag_commands() {
  const auto name = option("name", "name", "The tag's name.");
  return {
      {{"job tag apply",
        "Gives a version of a job a name",
        {"job"},
        {name, option("description", "text", "A description of the version."),
         option("version", "n", "The version; by default the newest.")},
        "Tags a version of a job with a name. A tagged version is kept regardless of the limit on old "
        "versions. 'nomad "
        "job revert' and 'nomad job history -diff-tag' take the name."},
       apply_tag},
      {{"job tag unset",
        "Removes a tag from a version of a job",
        {"job"},
        {name},
        "Removes a tag from a job version. The version is then garbage collected like any untagged version."},
       unset_tag}};
}

}  // namespace cli
