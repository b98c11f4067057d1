// SPDX-License-Identifier: MPL-2.0
// /v1/jobs/parse: converts a job file to the API's JSON, in a child process.
#include "agent/http/computations.h"
#include "agent/http/request_body.h"
#include "agent/http/routes.h"
#include "agent/http/streams.h"
#include "core/base/limits.h"
#include "core/jobspec/decode.h"

namespace agent::http {
namespace {

constexpr core::Duration kParseElapsed = std::chrono::minutes(1);

struct ParseBody {
  std::string text, variables;  // the latter as in a file of -var-file
  bool hcl1 = false, canonicalize = false;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("JobHCL", &ParseBody::text);
    visit("Variables", &ParseBody::variables);
    visit("hclv1", &ParseBody::hcl1);
    visit("Canonicalize", &ParseBody::canonicalize);
  }
};

// The arguments are a ParseBody and the agent's region.
net::isolate::Output parse_to_json(const net::isolate::Arguments& arguments) {
  TRY(auto body, core::from_json<ParseBody>(arguments.at(0), {.bytes = arguments.at(0).size()}));
  core::jobspec::Options options;
  options.hcl1 = body.hcl1;
  if (!body.variables.empty())
    options.inputs.files.push_back({.name = "variables.hcl", .text = std::move(body.variables)});
  auto job = core::jobspec::parse_job(body.text, "input.hcl", options);
  if (!job.ok()) return core::invalid(job.error().detail);
  if (body.canonicalize) core::model::canonicalize(*job, arguments.at(1));
  return core::model::job_to_api(*job);
}

}  // namespace

const net::isolate::Function kParseJob{"parse-job", parse_to_json};

core::Status parse_job(const Call& call) {
  if (!call.writes()) {
    call.invalid_method();
    return core::ok_status();
  }
  TRY(const auto body, body_as<ParseBody>(call));
  if (body.text.empty()) return core::invalid("Job spec is empty");
  auto& streams = call.api().streams;
  streams.parsers.spawn(
      {.what = "parsing the job file",
       .processor_time = core::limits::kParseTimeMax,
       .elapsed_time = kParseElapsed,
       .memory_bytes = core::limits::kParseBytesMax},
      streams.program, kParseJob, {core::to_compact_json(body), call.api().self.region},
      [call](net::isolate::Output json) { json.ok() ? call.ok(std::move(*json)) : call.fail(json.error()); });
  return core::ok_status();
}

}  // namespace agent::http
