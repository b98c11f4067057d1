// SPDX-License-Identifier: MPL-2.0
#include "agent/client/templates/isolated_template.h"

#include <catch2/catch.hpp>

using agent::client::render_isolated;
using core::tmpl::Need;

TEST_CASE("a template renders the same in a child process", "[client][template]") {
  const std::string text =
      R"({{ key "a@east" }} {{ file "local/f" }} {{ key "b" }} {{ with secret "pki/issue" "cn=x" }}{{ end }})";
  const core::tmpl::Known known{{{.source = Need::Source::key, .path = "a", .datacenter = "east"},
                                 core::tmpl::Value(std::string("A"))}};
  std::vector<std::string> read;
  const core::tmpl::Outside outside{.read_file = [&](const std::string& path) -> core::Result<std::string> {
    read.push_back(path);
    return std::string("F\0\xff", 3);
  }};
  const auto isolated = render_isolated(text, {}, known, outside, {}).value();
  CHECK(read == std::vector<std::string>{"local/f"});
  const auto direct = core::tmpl::Template::parse(text)->render(known, outside).value();
  CHECK(isolated.text == direct.text);
  CHECK(isolated.needs.size() == 3);
  CHECK(isolated.needs == direct.needs);
  CHECK(isolated.missing.size() == 2);
  CHECK(isolated.missing == direct.missing);
}

TEST_CASE("a template is ended in the middle of a function", "[client][template]") {
  const core::tmpl::Outside outside{
      .environment = {{"TEXT", std::string(4'000'000, 'a')}, {"SET", std::string(4'000'000, 'b') + "a"}}};
  const auto ended = render_isolated(R"({{ env "TEXT" | sprig_trimAll (env "SET") }})", {}, {}, outside,
                                     [polls = 0]() mutable { return ++polls > 5; });
  REQUIRE(!ended.ok());
  CHECK(ended.error().detail == "rendering the template was abandoned");
}
