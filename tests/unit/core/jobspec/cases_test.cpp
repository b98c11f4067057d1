// SPDX-License-Identifier: MPL-2.0
// cases.json: expressions with the value or the error that Nomad 1.1.0 gave for them, one a line.
#include <cmath>
#include <fstream>
#include <iterator>

#include "tests/unit/core/jobspec/jobs.h"

namespace {

namespace spec = core::jobspec;

// Numbers may differ in the digits that a double does not have.
bool alike(const spec::Value& a, const spec::Value& b) {
  if (a.number() != nullptr && b.number() != nullptr)
    return std::abs(*a.number() - *b.number()) <= std::abs(*b.number()) * 1e-12;
  if (a.list() != nullptr && b.list() != nullptr)
    return std::equal(a.list()->begin(), a.list()->end(), b.list()->begin(), b.list()->end(), alike);
  if (a.map() != nullptr && b.map() != nullptr)
    return std::equal(
        a.map()->begin(), a.map()->end(), b.map()->begin(), b.map()->end(),
        [](const auto& x, const auto& y) { return x.first == y.first && alike(x.second, y.second); });
  return a == b;
}

void lend_files(core::json::Value files, spec::Outside& outside) {
  const auto within = [](const std::string& path) { return path.starts_with("./") ? path.substr(2) : path; };
  outside.folder = "/jobs";
  outside.read_file = [=](const std::string& path) -> core::Result<std::string> {
    const auto found = files.find(within(path));
    if (!found.present) return core::Error{core::Errc::not_found, "no file exists at " + path};
    return std::string(found.value.string());
  };
  outside.list_files = [=](const std::string& folder) -> core::Result<std::vector<std::string>> {
    const auto prefix = within(folder + "/");
    std::vector<std::string> out;
    for (std::size_t i = 0; i < files.size(); ++i)
      if (files.name(i).starts_with(prefix)) out.emplace_back(files.name(i).substr(prefix.size()));
    return out;
  };
}

spec::Options options_of(core::json::Value one) {
  spec::Options out;
  if (const auto args = one.find("args"); args.present)
    for (std::size_t i = 0; i < args.value.size(); ++i) {
      const std::string text(args.value.element(i).string());
      out.inputs.flags.push_back({text.substr(0, text.find('=')), text.substr(text.find('=') + 1)});
    }
  constexpr std::string_view kPrefix = "NOMAD_VAR_";
  if (const auto env = one.find("env"); env.present)
    for (std::size_t i = 0; i < env.value.size(); ++i)
      out.inputs.environment.push_back(
          {std::string(env.value.name(i).substr(kPrefix.size())), std::string(env.value.member(i).string())});
  if (const auto files = one.find("files"); files.present && !one.find("over_api").present)
    lend_files(files.value, out.outside);
  return out;
}

// The expression's value as JSON.
core::Result<std::string> result_of(core::json::Value one) {
  const auto given = one.find("given");
  const auto text = std::string(given.present ? given.value.string() : "") +
                    "locals {\n  result = " + std::string(one.find("in").value.string()) +
                    "\n}\njob \"j\" { name = jsonencode(local.result) }\n";
  TRY(auto job, test::jobspec::parse(text, options_of(one)));
  return std::move(job.name);
}

}  // namespace

TEST_CASE("expressions have the values that Nomad gives them", "[jobspec][cases]") {
  std::ifstream file("tests/unit/core/jobspec/cases.json");
  const auto document = core::json::parse(std::string(std::istreambuf_iterator<char>(file), {}));
  REQUIRE(document.ok());
  const auto cases = document->root();
  CHECK(cases.size() > 400);
  for (std::size_t i = 0; i < cases.size(); ++i) {
    const auto one = cases.element(i);
    const auto result = result_of(one);
    const auto ours = result.ok() ? *result : result.error().detail;
    CAPTURE(one.text(), ours);
    // "here": what this program gives where it differs on purpose, and "why" has the reason.
    const auto wanted = one.find("here").present ? one.find("here") : one.find("out");
    CHECK(result.ok() == wanted.present);
    if (!result.ok() || !wanted.present) continue;
    const auto value = core::json::parse(ours);
    REQUIRE(value.ok());
    CHECK(alike(spec::from_json(value->root()), spec::from_json(wanted.value)));
  }
}
