// SPDX-License-Identifier: MPL-2.0
// The duration of parsing and rendering templates, also against Go's engine (template_bench.go).
#define CATCH_CONFIG_ENABLE_BENCHMARKING
#include <catch2/catch.hpp>

#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <optional>

#include "core/template/answers.h"
#include "core/template/template.h"
#include "tests/bench/table.h"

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

constexpr const char* kSettings = R"({{ range tree "web" -}}
{{ .Key | replaceAll "/" "_" | toUpper }}={{ printf "%q" .Value }}
{{ end }})";

// So many instances of the service "web", and keys below "web".
tmpl::Known known_of(int count) {
  using Source = tmpl::Need::Source;
  tmpl::Value::List instances;
  std::map<std::string, std::string> keys;
  for (int i = 0; i < count; ++i) {
    const auto address = "10.0." + std::to_string(i / 250) + "." + std::to_string(i % 250);
    instances.push_back(tmpl::instance({.name = "web",
                                        .id = "web-" + std::to_string(i),
                                        .node = "node-" + std::to_string(i),
                                        .node_address = {},
                                        .address = address,
                                        .datacenter = "dc1",
                                        .port = 20000 + i,
                                        .tags = {"http", "v1"}}));
    keys["web/db/" + std::to_string(10000 + i)] = address;
  }
  return {{{.source = Source::service, .path = "web"}, {std::move(instances), tmpl::type::kServices}},
          {{.source = Source::keys, .path = "web"}, tmpl::key_pairs(keys, "web")},
          {{.source = Source::key, .path = "web/port"}, tmpl::Value(std::string("8080"))}};
}

struct Timed {
  double microseconds = 0;
  std::string text;
};

// The median of nine batches of 20 ms, as the program in Go measures it.
Timed rendered_here(const char* text, int count) {
  using Clock = std::chrono::steady_clock;
  const auto parsed = tmpl::Template::parse(text);
  const auto known = known_of(count);
  REQUIRE((parsed.ok() && parsed->render(known, {}).ok()));
  Timed out;
  std::vector<double> batches;
  while (batches.size() < 9) {
    const auto start = Clock::now();
    int done = 0;
    for (; Clock::now() - start < std::chrono::milliseconds(20); ++done)
      out.text = std::move(parsed->render(known, {})->text);
    batches.push_back(std::chrono::duration<double, std::micro>(Clock::now() - start).count() / done);
  }
  std::sort(batches.begin(), batches.end());
  out.microseconds = batches[batches.size() / 2];
  return out;
}

// What the shell command prints; nothing if it fails.
std::optional<std::string> output_of(const std::string& command) {
  auto* pipe = ::popen(command.c_str(), "r");
  if (pipe == nullptr) return std::nullopt;
  std::string out;
  for (int c = 0; (c = std::fgetc(pipe)) != EOF;) out += static_cast<char>(c);
  return ::pclose(pipe) == 0 ? std::optional(out) : std::nullopt;
}

Timed rendered_by_go(const char* text, int count) {
  ::setenv("BENCH_TEMPLATE", text, 1);
  const auto printed = output_of("go run tests/bench/template_bench.go " + std::to_string(count));
  REQUIRE(printed);
  return {std::stod(*printed), printed->substr(printed->find('\n') + 1)};
}

}  // namespace

TEST_CASE("the template of a load balancer", "[bench][template]") {
  BENCHMARK("template parsed") { return tmpl::Template::parse(kUpstreams).ok(); };
  const auto parsed = tmpl::Template::parse(kUpstreams);
  REQUIRE(parsed.ok());
  for (const int count : {10, 1000}) {
    const auto known = known_of(count);
    REQUIRE(parsed->render(known, {}).ok());
    BENCHMARK("template rendered with " + std::to_string(count) + " instances") {
      return parsed->render(known, {})->text.size();
    };
  }
}

TEST_CASE("rendering against Go's engine", "[bench][template]") {
  if (!output_of("command -v go")) {
    std::printf("skipped: the comparison with Go's templates needs `go` (Debian: golang-go)\n");
    return;
  }
  for (const auto& [name, text] : {std::pair("instances", kUpstreams), std::pair("keys", kSettings)})
    for (const int count : {10, 1000})
      for (int round = 0; round < bench::rounds(); ++round) {
        const auto theirs = rendered_by_go(text, count), ours = rendered_here(text, count);
        REQUIRE((ours.text == theirs.text));
        const auto what = "template of " + std::to_string(count) + " " + name;
        bench::row(what + ", rendered by Go", theirs.microseconds, "us");
        bench::row(what + ", rendered here", ours.microseconds, "us");
        bench::row(what + ", time here / time of Go", ours.microseconds / theirs.microseconds, "x");
      }
  bench::print_rows();
}
