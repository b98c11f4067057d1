// SPDX-License-Identifier: MPL-2.0
// The duration of parsing and rendering the configuration of a load balancer.
#define CATCH_CONFIG_ENABLE_BENCHMARKING
#include <catch2/catch.hpp>

#include "core/template/answers.h"
#include "core/template/template.h"

namespace tmpl = core::tmpl;

namespace {

constexpr const char* kUpstreams = R"(upstream web {
{{- range $i, $one := service "web" }}
  server {{ .Address }}:{{ .Port }}{{ if eq $i 0 }} weight=2{{ end }}; # {{ .Node | toUpper }} {{ join "," .Tags }}
{{- else }}
  server 127.0.0.1:65535;
{{- end }}
}
listen {{ keyOrDefault "web/port" "80" }};
)";

tmpl::Known with_instances(int count) {
  tmpl::Value::List all;
  for (int i = 0; i < count; ++i)
    all.push_back(
        tmpl::instance({.name = "web",
                        .id = "web-" + std::to_string(i),
                        .node = "node-" + std::to_string(i),
                        .node_address = {},
                        .address = "10.0." + std::to_string(i / 250) + "." + std::to_string(i % 250),
                        .datacenter = "dc1",
                        .port = 20000 + i,
                        .tags = {"http", "v1"}}));
  return {{{.source = tmpl::Need::Source::service, .path = "web"}, {std::move(all), tmpl::type::kServices}},
          {{.source = tmpl::Need::Source::key, .path = "web/port"}, tmpl::Value(std::string("8080"))}};
}

}  // namespace

TEST_CASE("the template of a load balancer", "[bench][template]") {
  BENCHMARK("template parsed") { return tmpl::Template::parse(kUpstreams).ok(); };
  const auto parsed = tmpl::Template::parse(kUpstreams);
  REQUIRE(parsed.ok());
  for (const int count : {10, 1000}) {
    const auto known = with_instances(count);
    REQUIRE(parsed->render(known, {}).ok());
    BENCHMARK("template rendered with " + std::to_string(count) + " instances") {
      return parsed->render(known, {})->text.size();
    };
  }
}
