// SPDX-License-Identifier: MPL-2.0
// What people write: job files, settings, filters, schedules, templates, policies, tokens of providers.
#include "agent/config/read.h"
#include "agent/sign_in/tokens.h"
#include "core/acl/policy.h"
#include "core/base/assert.h"
#include "core/cron/expression.h"
#include "core/features/compose/read/env_file.h"
#include "core/filter/filter.h"
#include "core/jobspec/decode.h"
#include "core/model/validation/warnings.h"
#include "core/template/data_file.h"
#include "tests/fuzz/target.h"
#include "tests/unit/core/features/compose/read/memory_files.h"
#include "tests/unit/core/filter/things.h"

namespace fuzz {
namespace {

using core::ByteView;

// What servers do with a job before they store it; and it is stored as this text.
void accept(core::model::Job job) {
  core::model::canonicalize(job, "global");
  const auto text = core::to_compact_json(job);
  const auto stored = core::from_json<core::model::Job>(text, {.bytes = text.size()});
  ASSERT(stored.ok());
  ASSERT(core::to_compact_json(*stored) == text);
  core::model::validate(job);
  core::model::warnings(job);
}

void job_file(ByteView in) {
  const auto newer = core::jobspec::parse_job(in, "job.nomad");
  if (newer.ok()) accept(*newer);
  const auto older = core::jobspec::parse_job(in, "job.nomad", {.hcl1 = true, .inputs = {}, .outside = {}});
  if (older.ok()) accept(*older);
}
std::vector<core::Bytes> job_files() {
  auto out = literals_of("core/jobspec");
  for (auto& text : literals_of("core/hcl")) out.push_back(std::move(text));
  for (const auto* name :
       {"tests/demo/web.nomad", "tests/demo/primes.nomad", "tests/guest/jobs/isolated.nomad"})
    out.push_back(read_file(name));
  return out;
}

void job_json(ByteView in) {
  const auto job = core::from_json<core::model::Job>(in);
  if (job.ok()) accept(*job);
}
std::vector<core::Bytes> jobs_as_json() {
  std::vector<core::Bytes> out;
  for (const auto& file : job_files())
    if (const auto job = core::jobspec::parse_job(file, ""); job.ok())
      out.push_back(core::to_compact_json(*job));
  return out;
}

void settings(ByteView in) {
  auto config = agent::config::defaults();
  const auto layer = agent::config::parse(in, "nomad.hcl");
  if (!layer.ok()) return;
  merge(config, *layer);
  complete(config);
  if (validate(config).ok()) agent::config::to_json(config);
}
std::vector<core::Bytes> settings_files() {
  auto out = literals_of("agent");
  std::erase_if(out, [](const auto& text) { return text.find_first_of("={") == core::Bytes::npos; });
  out.push_back(read_file("agent/package/config/nomad.hcl"));
  return out;
}

void filter(ByteView in) {
  const auto filter = core::filter::Filter::parse(in);
  if (!filter.ok()) return;
  for (const auto& thing : test::things()) (void)filter->matches(thing);
}

void schedule(ByteView in) {
  const auto expression = core::cron::Expression::parse(in);
  if (!expression.ok()) return;
  const auto zone = core::cron::Zone::find("Europe/Berlin");
  ASSERT(zone.ok());
  const core::WallTime start{1'700'000'000'000'000'000};
  const auto next = expression->next(start, *zone);
  if (!next) return;
  ASSERT(*next > start);
  ASSERT(expression->next(core::WallTime{next->ns - 1}, *zone) == next);
}

void text_template(ByteView in) {
  const auto parsed = core::tmpl::Template::parse(in);
  if (!parsed.ok()) return;
  parsed->functions();
  (void)parsed->render({}, {});
}

void compose_file(ByteView in) { (void)test::read_any_text(std::string(in)); }

// Any value comes back from the line that is written for it.
void env_file(ByteView in) {
  namespace compose = core::compose;
  const auto read = [](std::string_view text, bool raw) {
    compose::Variables out;
    compose::Reading reading;
    (void)compose::parse_env_file({.text = text, .name = ".env", .raw = raw}, compose::lookup_in(out), out,
                                  reading);
    return out;
  };
  for (const bool raw : {false, true}) read(in, raw);
  const auto back = read(compose::env_line("A", in) + "\n", false);
  ASSERT(back.size() == 1 && back.begin()->second.value == in);
}

void policy(ByteView in) { (void)core::acl::parse_policy(in); }

// What providers and those who sign in send.
void login(ByteView in) {
  (void)agent::sign_in::keys_in(in);
  (void)agent::sign_in::verified_claims(in, {}, {.algorithms = {}}, {});
}

}  // namespace

std::vector<Target> text_targets() {
  return {{"job-file", job_file, job_files},
          {"job-json", job_json, jobs_as_json},
          {"compose-file", compose_file, [] { return literals_of("core/features/compose"); }},
          {"env-file", env_file, [] { return literals_of("core/features/compose/read"); }},
          {"settings", settings, settings_files},
          {"filter", filter, [] { return literals_of("core/filter"); }},
          {"schedule", schedule, [] { return literals_of("core/cron"); }},
          {"template", text_template, [] { return literals_of("core/template"); }},
          {"policy", policy, [] { return literals_of("core/acl"); }},
          {"login", login, [] { return literals_of("agent/sign_in"); }}};
}

}  // namespace fuzz
