// SPDX-License-Identifier: MPL-2.0
// The requests about a project's job, variables and volumes.
#pragma once

#include <functional>

#include "cli/call.h"
#include "cli/common/job_file.h"
#include "core/api/diff.h"
#include "core/model/alloc/alloc.h"

namespace cli::project {

// Sends a request that changes nothing. If it gets no answer within some seconds, says that the command waits
// for `awaited`, and sends it again with the usual timeout.
core::Result<Reply> ask_aloud(const Call& call, const std::string& awaited,
                              const std::function<core::Result<Reply>(const Call&)>& send);
// Call::get() and Call::read() by way of ask_aloud().
core::Result<Reply> get_aloud(const Call& call, std::string_view failing, const std::string& path,
                              const Api::Parameters& parameters = {});
template <class T>
core::Result<T> read_aloud(const Call& call, std::string_view failing, const std::string& path,
                           const Api::Parameters& parameters = {}) {
  TRY(const auto reply, get_aloud(call, failing, path, parameters));
  return call.shown<T>(failing, reply.body.root());
}

// Unset if there is no such job. Its strings are exactly as stored, so that the job can be submitted again.
core::Result<std::optional<core::model::Job>> registered_job(const Call& call, const std::string& id);

struct Planned {
  std::optional<core::model::JobDiff> diff;
  std::map<std::string, core::model::AllocMetric> failed;
  std::map<std::string, std::vector<std::string>> remedies;
  core::Index job_modify_index;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Diff", &Planned::diff);
    visit("FailedTGAllocs", &Planned::failed);
    visit("Remedies", &Planned::remedies);
    visit("JobModifyIndex", &Planned::job_modify_index);
  }
};

// Plans the job. The body of the reply decodes as Planned.
core::Result<Reply> plan_of(const Call& call, const ReadJob& file);
// `expected`: the modify index of the registered job, or 0 if there is none.
std::string registration_body(const ReadJob& file, core::Index expected);
core::Result<Reply> submit(const Call& call, const ReadJob& file, core::Index expected);

using VariableItems = std::map<std::string, std::string>;
// Empty if there is no such variable, or if the token may not read it. `failing` begins the error.
core::Result<VariableItems> read_variable(const Call& call, std::string_view failing,
                                          const std::string& path);
core::Status store_variable(const Call& call, std::string_view failing, const std::string& path,
                            VariableItems items);
using Variables = std::map<std::string, VariableItems>;  // by path
// Returns what `stores` passes to store_variable(), and writes none of it.
Variables collect_variables(const std::function<void()>& stores);

struct ProjectVolume {
  std::string id, name, node, created_by;
  std::string why_kept;  // empty: `down -v` deletes it
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &ProjectVolume::id);
    visit("Name", &ProjectVolume::name);
    visit("NodeID", &ProjectVolume::node);
    visit("CreatedByJob", &ProjectVolume::created_by);
  }
};
// All host volumes of the namespace, not only the project's.
core::Result<std::vector<ProjectVolume>> host_volumes(const Call& call);

}  // namespace cli::project
