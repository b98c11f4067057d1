// SPDX-License-Identifier: MPL-2.0
#include "core/model/job/derived/children.h"

#include <algorithm>
#include <cstdio>
#include <set>

#include "core/base/limits.h"
#include "core/base/text/base64.h"
#include "core/cron/expression.h"
#include "core/model/job/zero_bytes.h"

namespace core::model {
namespace {

Job child_of(const Job& parent, JobId id) {
  auto child = parent;
  child.parent_id = parent.id.text;
  child.name = id.text;
  child.id = std::move(id);
  child.launched = {};
  return child;
}

std::string listed(const std::vector<std::string>& keys) {
  std::string out;
  for (const auto& key : keys) out += (out.empty() ? "" : " ") + key;
  return "[" + out + "]";
}

Status check_payload(const Job& parent, const Dispatch& dispatch) {
  const auto& wanted = parent.parameterized->payload;
  const auto bytes = from_base64(dispatch.payload.value_or(""));
  if (!bytes) return invalid("the payload is not base64");
  if (bytes->size() > limits::kDispatchPayloadBytesMax)
    return Error{Errc::rejected, "Payload exceeds maximum size; " + std::to_string(bytes->size()) + " > " +
                                     std::to_string(limits::kDispatchPayloadBytesMax)};
  if (wanted == "required" && bytes->empty())
    return Error{Errc::rejected, "Payload is not provided but required by parameterized job"};
  if (wanted == "forbidden" && !bytes->empty())
    return Error{Errc::rejected, "Payload provided but forbidden by parameterized job"};
  return Unit{};
}

Status check_meta_keys(const Parameterized& wanted, const std::map<std::string, std::string>& given) {
  std::set<std::string_view> permitted(wanted.meta_required.begin(), wanted.meta_required.end());
  permitted.insert(wanted.meta_optional.begin(), wanted.meta_optional.end());
  std::vector<std::string> unknown, missing;
  for (const auto& [key, value] : given)
    if (!permitted.contains(key)) unknown.push_back(key);
  if (!unknown.empty())
    return Error{Errc::rejected, "Dispatch request included unpermitted metadata keys: " + listed(unknown)};
  for (const auto& key : wanted.meta_required)
    if (!given.contains(key)) missing.push_back(key);
  if (!missing.empty())
    return Error{Errc::rejected, "Dispatch did not provide required meta keys: " + listed(missing)};
  if (const auto key = zero_byte_in(given); !key.empty())
    return Error{Errc::rejected,
                 "Meta." + key + " holds a zero byte, behind which a program would see nothing"};
  return Unit{};
}

}  // namespace

std::optional<WallTime> next_launch(const Job& job, WallTime after) {
  if (!job.periodic || !job.periodic->enabled || job.stop || (job.parameterized && !job.dispatched))
    return std::nullopt;
  const auto zone = cron::Zone::find(job.periodic->time_zone);
  if (!zone.ok()) return std::nullopt;  // the server that took the job has more time zones
  std::optional<WallTime> first;
  const auto look = [&](const std::string& spec) {
    const auto expression = cron::Expression::parse(spec);
    const auto next = expression.ok() ? expression->next(after, *zone) : std::nullopt;
    if (next && (!first || *next < *first)) first = next;
  };
  if (!job.periodic->spec.empty()) look(job.periodic->spec);
  for (const auto& spec : job.periodic->specs) look(spec);
  return first;
}

std::optional<WallTime> launched_until(const Job& job, WallTime now) {
  if (!job.launched.set() || job.launched - now >= 24h) return std::nullopt;
  return job.launched;
}

JobId periodic_id(const Job& parent, WallTime launch) {
  return {parent.id.text + "/periodic-" +
          std::to_string(std::chrono::floor<std::chrono::seconds>(Duration(launch.ns)).count())};
}

Job periodic_child(const Job& parent, WallTime launch) {
  auto child = child_of(parent, periodic_id(parent, launch));
  child.periodic.reset();
  return child;
}

JobId dispatch_id(const Job& parent, const std::string& prefix, WallTime now, Rng& rng) {
  char suffix[9];
  std::snprintf(suffix, sizeof suffix, "%08x", static_cast<unsigned>(rng.next()));
  const auto seconds = std::chrono::floor<std::chrono::seconds>(Duration(now.ns)).count();
  return {parent.id.text + "/dispatch-" + (prefix.empty() ? "" : prefix + "-") + std::to_string(seconds) +
          "-" + suffix};
}

Job dispatched_child(const Job& parent, const Dispatch& dispatch) {
  auto child = child_of(parent, dispatch.id);
  child.dispatched = true;
  child.payload = dispatch.payload;
  child.dispatch_token = dispatch.token;
  if (dispatch.priority != 0) child.priority = dispatch.priority;
  for (const auto& [key, value] : dispatch.meta) child.meta[key] = value;
  return child;
}

Status check_dispatch(const Job& parent, const Dispatch& dispatch) {
  if (!parent.parameterized || parent.dispatched)
    return Error{Errc::rejected, "Specified job " + quoted(parent.id.text) + " is not a parameterized job"};
  if (parent.stop) return Error{Errc::rejected, "Specified job " + quoted(parent.id.text) + " is stopped"};
  TRY(check_payload(parent, dispatch));
  TRY(check_meta_keys(*parent.parameterized, dispatch.meta));
  if (dispatch.priority != 0 &&
      (dispatch.priority < limits::kPriorityMin || dispatch.priority > limits::kPriorityMax))
    return Error{Errc::rejected, "Job priority must be between [" + std::to_string(limits::kPriorityMin) +
                                     ", " + std::to_string(limits::kPriorityMax) + "]"};
  return Unit{};
}

}  // namespace core::model
