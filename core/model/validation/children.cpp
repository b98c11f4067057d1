// SPDX-License-Identifier: MPL-2.0
// Rules for periodic and parameterized jobs, and for the file with a dispatch's payload.
#include <algorithm>
#include <set>

#include "core/cron/expression.h"
#include "core/model/job/validation.h"

namespace core::model {
namespace {

void check_spec(const std::string& spec, Faults& faults) {
  if (const auto parsed = cron::Expression::parse(spec); !parsed.ok())
    faults.add("Invalid cron spec " + quoted(spec) + ": " + parsed.error().detail);
}

void check_periodic(const Periodic& periodic, Faults& faults) {
  if (periodic.spec.empty() && periodic.specs.empty())
    faults.add("Must specify a spec: the periodic block needs cron or crons");
  if (!periodic.spec.empty() && !periodic.specs.empty()) faults.add("Only one of cron and crons may be used");
  if (periodic.spec_type != "cron")
    faults.add("Unknown periodic specification type " + quoted(periodic.spec_type));
  if (!periodic.spec.empty()) check_spec(periodic.spec, faults);
  for (const auto& spec : periodic.specs) check_spec(spec, faults);
  if (const auto zone = cron::Zone::find(periodic.time_zone); !zone.ok())
    faults.add("Invalid time zone " + quoted(periodic.time_zone) + ": " + zone.error().detail);
}

void check_parameterized(const Parameterized& wanted, Faults& faults) {
  if (wanted.payload != "optional" && wanted.payload != "required" && wanted.payload != "forbidden")
    faults.add("Unknown payload requirement: " + quoted(wanted.payload) +
               "; payload in the parameterized block must be optional, required or forbidden");
  if (wanted.max_running < 0) faults.add("max_running must not be negative");
  const std::set<std::string_view> optional(wanted.meta_optional.begin(), wanted.meta_optional.end());
  for (const auto& key : wanted.meta_required)
    if (optional.contains(key))
      faults.add("Meta key " + quoted(key) + " can't be both required and optional");
}

}  // namespace

void check_children(const Job& job, Faults& faults) {
  if (job.periodic) {
    if (!job.ends()) faults.add("Periodic can only be used with \"batch\" or \"sysbatch\" scheduler");
    check_periodic(*job.periodic, faults);
  }
  if (job.parameterized) {
    if (!job.ends())
      faults.add("Parameterized job can only be used with \"batch\" or \"sysbatch\" scheduler");
    check_parameterized(*job.parameterized, faults);
    if (job.periodic && job.parameterized->max_running > 0)
      faults.add("max_running cannot be used with periodic: its dispatched jobs never end");
  }
  if (job.dispatched || job.payload || !job.dispatch_token.empty())
    faults.add("job can't be submitted with 'Dispatched' set");
}

// The agent writes the file with its own rights, so a path out of the task's directory could overwrite any
// file of the node.
void check_dispatch_payload(const DispatchPayload& wanted, Faults& faults) {
  const std::string_view file = wanted.file;
  if (file.find('\0') != std::string_view::npos)
    return faults.add("dispatch_payload file must not contain a zero byte");
  bool names_a_file = false;
  for (std::size_t at = 0; at <= file.size();) {
    const auto end = std::min(file.find('/', at), file.size());
    const auto part = file.substr(at, end - at);
    if (part == "..")
      return faults.add("dispatch_payload file " + quoted(file) + " is outside the task's directory");
    names_a_file = !part.empty() && part != ".";
    at = end + 1;
  }
  if (!names_a_file) faults.add("dispatch_payload file " + quoted(file) + " is not a file name");
}

}  // namespace core::model
