// SPDX-License-Identifier: MPL-2.0
// Compares the versions of a job: small ones on the event loop, others in a child process.
#include <utility>

#include "agent/http/computations.h"
#include "agent/http/streams.h"
#include "core/api/diff.h"
#include "core/base/limits.h"
#include "core/base/text/integer.h"

namespace agent::http {
namespace {

constexpr std::size_t kVersionsOnLoopBytes = 64 * core::limits::kKiB;
constexpr core::Duration kDiffElapsed = std::chrono::minutes(1);

// The arguments are the versions, and the position of the base or nothing.
net::isolate::Output diffs_of(const net::isolate::Arguments& arguments) {
  const auto& json = arguments.at(0);
  TRY(const auto versions, core::from_json<std::vector<core::model::Job>>(json, {.bytes = json.size()}));
  const auto base = core::parse_integer<std::size_t>(arguments.at(1));
  std::vector<core::model::JobDiff> out;
  for (std::size_t i = 0; i + (base ? 0 : 1) < versions.size(); ++i)
    out.push_back(core::model::diff(&versions.at(base.value_or(i + 1)), versions[i]));
  return core::to_json(out);
}

}  // namespace

const net::isolate::Function kDiffVersions{"diff-versions", diffs_of};

void diff_versions(const Call& call, const std::string& versions, std::optional<std::size_t> base,
                   net::uv::Done<std::string> done) {
  net::isolate::Arguments arguments{versions, base ? std::to_string(*base) : ""};
  if (versions.size() <= kVersionsOnLoopBytes) return done(diffs_of(arguments));
  auto& streams = call.api().streams;
  streams.checkers.spawn({.what = "comparing the versions of the job",
                          .processor_time = core::limits::kDiffTimeMax,
                          .elapsed_time = kDiffElapsed,
                          .memory_bytes = core::limits::kDiffBytesMax},
                         streams.program, kDiffVersions, std::move(arguments), std::move(done));
}

}  // namespace agent::http
