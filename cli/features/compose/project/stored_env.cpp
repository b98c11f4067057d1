// SPDX-License-Identifier: MPL-2.0
#include "cli/features/compose/project/stored_env.h"

#include <format>

#include "core/features/compose/job_notes.h"
#include "core/features/compose/stored_env.h"

namespace cli::project {

core::Result<core::model::OpenVariable> exact_variable(const Call& call, const std::string& path) {
  constexpr auto kFailing = "Error reading the project's stored values";
  core::model::OpenVariable out;
  const auto reply = get_aloud(call, kFailing, "/v1/var/" + path);
  if (!reply.ok() && reply.error().code == core::Errc::not_found) return out;
  if (!reply.ok()) return reply.error();
  if (auto decoded = core::decode(reply->body.root(), out); !decoded.ok())
    return core::within(kFailing, std::move(decoded).error());
  return out;
}

core::Result<EnvAccess> add_stored_env(const Call& call, core::compose::ReadOptions& options,
                                       const core::compose::Files& files, EnvUse use) {
  if (call.spec.asks != Asks::agent) return EnvAccess::skipped;  // `job validate`
  // read_project() reports such an error.
  const auto demand = core::compose::stored_demand(options, files);
  if (!demand.ok() || !(use == EnvUse::deploy ? demand->has_variables : demand->lacks_values))
    return EnvAccess::skipped;
  const auto variable = exact_variable(call, core::compose::env_variable(demand->project));
  if (variable.ok()) {
    options.stored = {variable->items.begin(), variable->items.end()};
    return EnvAccess::read;
  }
  if (use == EnvUse::offline || !demand->lacks_values) return EnvAccess::skipped;
  if (variable.error().code != core::Errc::denied) return variable.error();
  if (use == EnvUse::deploy) {
    // A token that only builds and pushes need not be allowed to read jobs.
    const auto registered = registered_job(call, demand->project);
    if (registered.ok()) TRY(check_env_access(call, EnvAccess::denied, *registered));
    if (!registered.ok() && registered.error().code != core::Errc::denied) return registered.error();
  }
  return EnvAccess::denied;
}

core::Status check_env_access(const Call& call, EnvAccess access,
                              const std::optional<core::model::Job>& registered) {
  if (access != EnvAccess::denied || !registered || !core::compose::uses_stored_env(*registered))
    return core::ok_status();
  return core::Error{
      core::Errc::denied,
      std::format("Permission denied: project {} was deployed with stored values, which this token may not "
                  "read. Nothing was changed. Its policy needs this in the block namespace {}:\n"
                  "  variables {{\n    path {} {{ capabilities = [\"read\"] }}\n  }}",
                  core::quoted(registered->id.text), core::quoted(call.api.name_space()),
                  core::quoted(core::compose::env_variable(registered->id.text)))};
}

}  // namespace cli::project
