// SPDX-License-Identifier: MPL-2.0
#include <catch2/catch.hpp>

#include "core/model/job/job.h"
#include "tests/support/builders.h"

using namespace core;
using namespace core::model;

namespace {

Template valid() {
  return {.source = "",
          .data = "x",
          .destination = "local/x",
          .change_signal = "",
          .change_script = {},
          .uid = {},
          .gid = {},
          .wait = {}};
}

// What is wrong with a job that has this template; empty: nothing.
std::string faults(const std::function<void(Template&)>& change, int copies = 1) {
  auto wanted = valid();
  change(wanted);
  auto job = test::JobBuilder().build();
  for (int i = 0; i < copies; ++i) job.groups[0].tasks[0].templates.push_back(wanted);
  canonicalize(job, "global");
  std::string out;
  for (const auto& fault : validate(job)) out += fault + "\n";
  return out;
}
bool complains_of(const std::function<void(Template&)>& change, const std::string& words) {
  const auto found = faults(change);
  CAPTURE(found, words);
  CHECK(found.find(words) != found.npos);
  return found.find(words) != found.npos;
}

}  // namespace

TEST_CASE("a template says what to write, and where", "[model][template]") {
  CHECK(faults([](Template&) {}) == "");
  CHECK(complains_of([](Template& t) { t.data = ""; },
                     "Must specify a source path or have an embedded template"));
  CHECK(complains_of([](Template& t) { t.source = "local/a"; },
                     "Cannot specify both a source path and an embedded template"));
  CHECK(complains_of([](Template& t) { t.destination = ""; }, "Must specify a destination for the template"));
  CHECK(complains_of([](Template& t) { t.destination = "../../x"; },
                     "destination escapes allocation directory"));
  CHECK(faults([](Template& t) { t.destination = "../alloc/x"; }) == "");
  CHECK(complains_of([](Template& t) { t.perms = "9"; }, "Failed to parse \"9\" as octal"));
  CHECK(faults([](Template&) {}, 2).find("Template 2 has same destination as 1") != std::string::npos);
}

TEST_CASE("a template says what becomes of the task when it changes", "[model][template]") {
  CHECK(faults([](Template& t) { t.change_mode = "Signal", t.change_signal = "sighup"; }) == "");
  CHECK(faults([](Template& t) { t.change_mode = "signal"; }) == "");  // SIGHUP
  CHECK(complains_of([](Template& t) { t.change_mode = "signal", t.change_signal = "SIGHUP", t.env = true; },
                     "cannot use signals with env var templates"));
  CHECK(complains_of([](Template& t) { t.change_mode = "reload"; }, "Invalid change mode"));
  CHECK(faults([](Template& t) { t.change_mode = "rolling"; }) == "");
  CHECK(complains_of([](Template& t) { t.change_mode = "script"; },
                     "must specify change script configuration value when change mode is script"));
  CHECK(complains_of([](Template& t) { t.change_mode = "script", t.change_script.emplace(); },
                     "must specify script path value when change mode is script"));
  CHECK(faults([](Template& t) {
          t.change_mode = "script", t.change_script = ChangeScript{.command = "/bin/reload", .args = {}};
        }) == "");
  CHECK(complains_of(
      [](Template& t) {
        t.wait = TemplateWait{10s, 5s};
      },
      "wait min 10s is greater than max 5s"));
}

TEST_CASE("functions that no source could answer are refused by name", "[model][template]") {
  CHECK(complains_of([](Template& t) { t.data = "{{ with secret \"a/b\" }}{{ .Data.x }}{{ end }}"; },
                     "the function secret uses Vault, but the task has no vault block"));
  CHECK(complains_of(
      [](Template& t) {
        t.left_delimiter = "[[", t.right_delimiter = "]]", t.data = "[[ (secrets \"a\") ]]";
      },
      "the function secrets uses Vault"));
  CHECK(
      faults([](Template& t) {
        t.data =
            "secret {{ .secret }} {{ \"secret\" }} {{ $secret := 1 }}{{/* secret */}} {{ env \"nomadVar\" }}";
      }) == "");
}
