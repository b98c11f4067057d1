// SPDX-License-Identifier: MPL-2.0
// cases.json: templates with what the public Go library made of them (consul-template 0.25.1 over Go 1.19),
// one a line.
#include <catch2/catch.hpp>

#include <fstream>
#include <sstream>

#include "core/template/data_file.h"
#include "core/template/functions/function.h"

namespace {

using namespace core;

std::string member(json::Value of, std::string_view name) {
  const auto found = of.find(name);
  return found.present ? std::string(found.value.string()) : "";
}

// The case without what is expected of it: what DataFile reads.
std::string data_of(json::Value one) {
  json::Writer out;
  out.begin_object();
  for (std::size_t i = 0; i < one.size(); ++i) {
    const auto name = one.name(i);
    if (name == "in" || name == "out" || name == "error" || name == "appended" || name == "waits_for")
      continue;
    out.key(name);
    out.raw(one.member(i).text());
  }
  out.end_object();
  return out.take();
}

// What a parser of another language makes of bad JSON, YAML has words of its own.
std::string comparable(const std::string& error) {
  for (const std::string_view own : {"error calling parseJSON: ", "error calling parseYAML: "})
    if (const auto at = error.find(own); at != error.npos) return error.substr(0, at + own.size());
  return error;
}

// Functions that later versions have: the error is outdated.
bool is_known_by_now(const std::string& error) {
  const auto begin = error.find("function \"");
  if (begin == error.npos || !error.ends_with("\" not defined")) return false;
  const auto name = error.substr(begin + 10, error.rfind('"') - begin - 10);
  return name != "nosuch" && tmpl::find_function(name) != nullptr;
}

}  // namespace

TEST_CASE("templates come out as Go's library renders them", "[template]") {
  std::ifstream file("tests/unit/core/template/cases.json");
  REQUIRE(file.good());
  std::stringstream text;
  text << file.rdbuf();
  const auto document = json::parse(text.str());
  REQUIRE(document.ok());
  const auto cases = document->root();
  CHECK(cases.size() > 400);
  int outdated = 0;
  for (std::size_t i = 0; i < cases.size(); ++i) {
    const auto one = cases.element(i);
    const auto in = member(one, "in"), error = member(one, "error");
    CAPTURE(i, in);
    if (is_known_by_now(error)) {
      ++outdated;
      continue;
    }
    const auto data = tmpl::DataFile::parse(data_of(one));
    REQUIRE(data.ok());
    const auto tried = tmpl::try_template(in, *data, {});
    if (!error.empty()) {
      // "appended" is not part of the recording: it is the cause that we add to the library's text.
      CHECK((tried.ok() ? "rendered: " + tried->text : comparable(tried.error().detail)) ==
            comparable(error) + member(one, "appended"));
      continue;
    }
    if (!tried.ok()) {
      CHECK(tried.error().detail == "");
      continue;
    }
    if (const auto waits = one.find("waits_for"); waits.present) {
      std::vector<std::string> wanted, found;
      for (std::size_t k = 0; k < waits.value.size(); ++k)
        wanted.emplace_back(waits.value.element(k).string());
      for (const auto& need : tried->missing) found.push_back(to_text(need));
      CHECK(found == wanted);
      continue;
    }
    CHECK(tried->missing.empty());
    CHECK(tried->text == member(one, "out"));
  }
  CHECK(outdated == 9);
}
