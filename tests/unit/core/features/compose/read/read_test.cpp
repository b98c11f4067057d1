// SPDX-License-Identifier: MPL-2.0
// The expected values are those of Docker Compose.
#include "core/features/compose/read/read.h"

#include <algorithm>
#include <catch2/catch.hpp>

#include "core/base/json.h"
#include "core/base/rng.h"
#include "tests/unit/core/features/compose/read/memory_files.h"

using namespace core::compose;
using Catch::Contains;
using Catch::StartsWith;
using test::MemoryFiles;

namespace {

ReadOptions in_shop() { return {"/shop", {{"HOME", "/home/u"}, {"SET", "set"}, {"EMPTY", ""}}}; }

Project project_of(const MemoryFiles& files, const ReadOptions& options = in_shop()) {
  auto project = read_project(options, files);
  INFO((project.ok() ? "" : project.error().detail));
  REQUIRE(project.ok());
  return std::move(*project);
}

std::string error_of(const MemoryFiles& files, const ReadOptions& options = in_shop()) {
  const auto project = read_project(options, files);
  return project.ok() ? "no error" : project.error().detail;
}

// `line` is line 4 of the file.
MemoryFiles with_line(const std::string& line) {
  return {{"/shop/compose.yaml", "services:\n  web:\n    image: app\n    " + line + "\n"}};
}

std::string long_form(const std::string& line) {
  return node_json(project_of(with_line(line)).root["services"]["web"][line.substr(0, line.find(':'))]);
}

std::string service_names(const Project& project) {
  std::string out;
  for (const auto& service : project.root["services"].children) out += service.key + " ";
  return out;
}

// Like Docker Compose, the printer doubles a dollar sign in a key, which reading does not undo.
bool has_dollar_in_key(const Node& node) {
  return node.key.find('$') != std::string::npos ||
         std::any_of(node.children.begin(), node.children.end(), has_dollar_in_key);
}

constexpr const char* kRichProject = R"(x-common: &common
  restart: always
  environment: {A: "${SET:-none}", B: 1.5}
services:
  web:
    <<: *common
    build: ./web
    command: serve --name "a b"
    ports: ["8000-8001:80-81/udp", 443]
    volumes: [./site:/site:ro, data:/data]
    depends_on: [db]
    healthcheck: {test: exit 0, interval: 90s}
    secrets: [key]
  db:
    extends: {service: cache}
    mem_limit: 1g
    ulimits: {nofile: {soft: 1, hard: 2}}
    labels: [a=$$b]
  cache:
    image: cache
    extra_hosts: ["a:192.0.2.1"]
volumes:
  data:
secrets:
  key: {file: key.txt}
)";

}  // namespace

TEST_CASE("short forms of a Compose file are written out", "[compose]") {
  const auto [line, wanted] = GENERATE(table<std::string, std::string>({
      {"ports: [80, '[::1]:1-2:3/UDP']",
       R"([{"mode":"ingress","target":80,"protocol":"tcp"},{"mode":"ingress","host_ip":"::1","target":3,"published":"1-2","protocol":"udp"}])"},
      {"ports: ['19-20:9-10']",
       R"([{"mode":"ingress","target":10,"published":"20","protocol":"tcp"},{"mode":"ingress","target":9,"published":"19","protocol":"tcp"}])"},
      {"volumes: [/old:/a, '../x/:/a/:ro,z']",
       R"([{"type":"bind","source":"/x","target":"/a","read_only":true,"bind":{"selinux":"z","create_host_path":true}}])"},
      {"volumes: [~/x:/a, /tmp]",
       R"([{"type":"bind","source":"/home/u/x","target":"/a","bind":{"create_host_path":true}},{"type":"volume","target":"/tmp","volume":{}}])"},
      {R"(command: a "b c" 'd\e' f\ g "")", R"(["a","b c","d\\e","f g",""])"},
      {"entrypoint: ''", "[]"},
      {"environment: [SET, UNSET, A=, B=c=d]", R"({"A":"","B":"c=d","SET":"set","UNSET":null})"},
      {"environment: {A: 1.10, B: 0x10, C: yes, D: 017, E: 2001-02-03}",
       R"({"A":"1.1","B":"16","C":"yes","D":"15","E":"2001-02-03 00:00:00 +0000 UTC"})"},
      {"extra_hosts: ['b:192.0.2.1', 'a=[::1]']", R"(["a=::1","b=192.0.2.1"])"},
      {"devices: [/dev/a]", R"([{"source":"/dev/a","target":"/dev/a","permissions":"rwm"}])"},
      {"healthcheck: {test: a, timeout: 1d, retries: '0'}",
       R"({"test":["CMD-SHELL","a"],"timeout":"24h0m0s","retries":0})"},
      {"deploy: {resources: {limits: {cpus: '0.10', memory: 1.5G}}}",
       R"({"resources":{"limits":{"cpus":0.1,"memory":"1610612736"}},"placement":{}})"},
      {"build: web", R"({"context":"/shop/web","dockerfile":"Dockerfile"})"},
      {"privileged: 'no'", "null"},
      {"init: false", "false"},
  }));
  CAPTURE(line);
  CHECK(long_form(line) == wanted);
}

TEST_CASE("variables of a Compose file are interpolated", "[compose]") {
  const auto [text, wanted] = GENERATE(table<std::string, std::string>({
      {"$SET/${SET}x", "set/setx"},
      {"$$SET $ $1", "$SET $ $1"},
      {"${EMPTY-a}|${EMPTY:-b}|${UNSET-c}", "|b|c"},
      {"${EMPTY+a}|${EMPTY:+b}|${UNSET+c}", "a||"},
      {"${UNSET:-${SET}a}b${SET:?}", "setabset"},
      {"${UNSET:-{}}", "{}"},
      {"${COMPOSE_PROJECT_NAME}", "shop"},
  }));
  CHECK(long_form("user: '" + text + "'") == "\"" + wanted + "\"");
}

TEST_CASE("errors of a Compose file name file, line and key", "[compose]") {
  const auto [line, wanted] = GENERATE(table<std::string, std::string>({
      {"portz: []", "services.web.portz: the Compose specification has no such key"},
      {"ports: [70000]", "services.web.ports[0]: invalid port"},
      {"ports: ['1-3:1-2']", "services.web.ports[0]: invalid port \"1-3:1-2\": the two ranges differ"},
      {"ports: 80", "services.web.ports: must be a list"},
      {"environment:", "services.web.environment: has no value"},
      {"user: 1000", "services.web.user: must be a string in quotes"},
      {"user: ${UNSET:?say who}", "services.web.user: required variable UNSET is missing a value: say who"},
      {"user: ${a b}", "services.web.user: invalid interpolation"},
      {"image: other", "services.web.image: this key is already defined in line 3"},
      {"user: *nobody", "services.web.user: the alias *nobody has no anchor"},
      {"x-a: &a [*a]", "services.web.x-a[0]: the alias *a has no anchor"},
      {"command: [a", "services.web.command: invalid YAML"},
      {"command: a 'b", "services.web.command: a quote"},
      {"mem_limit: much", "services.web.mem_limit: must be a size"},
      {"deploy: {replicas: -1}", "services.web.deploy.replicas: must be 0 or more"},
      {"depends_on: [db]", "services.web.depends_on.db: there is no service"},
      {"depends_on: [web]", "services.web.depends_on: this makes a cycle: web -> web"},
      {"volumes: [data:/data]", "services.web.volumes: \"data\" is not defined"},
      {"volumes: [{target: /a}]", "services.web.volumes[0]: the key \"type\" is missing"},
      {"env_file: absent.env", "services.web.env_file: cannot read absent.env: no such file"},
      {"extends: web", "services.web.extends: this makes a cycle"},
  }));
  CHECK_THAT(error_of(with_line(line)), StartsWith("compose.yaml:4: " + wanted));
}

TEST_CASE("what a Compose file loses is warned of", "[compose]") {
  const auto project = project_of(with_line("command: a $UNSET && b\n    volumes: ['./a:/a:cached']"));
  CHECK(node_json(project.root["services"]["web"]["command"]) == R"(["a"])");
  REQUIRE(project.warnings.size() == 3);
  CHECK_THAT(project.warnings[0], StartsWith("compose.yaml:4: services.web.command: the variable \"UNSET\""));
  CHECK_THAT(project.warnings[1], Contains("ends before the \"&\""));
  CHECK_THAT(project.warnings[2],
             StartsWith("compose.yaml:5: services.web.volumes[0]: the mount option \"cached\""));
}

TEST_CASE("each value of the environment knows its source", "[compose]") {
  const auto project =
      project_of({{"/shop/compose.yaml", R"(services:
  web:
    image: app
    env_file: [app.env, {path: absent.env, required: false}, {path: raw.env, format: raw}]
    environment: [PLAIN=a, OWN=$SET, URL=db:$PASSWORD, PASSWORD]
)"},
                  {"/shop/.env", "\xEF\xBB\xBFSET=loses\r\nexport PASSWORD='p$w' # remark\r\n"},
                  {"/shop/app.env", "PLAIN=loses\nA=\"1\\n$PASSWORD \\$\"\nB: $PLAIN #c\nC=\"x\ny\"\n"},
                  {"/shop/raw.env", "RAW=\"$A\"\n"}});
  const auto& variables = project.root["services"]["web"]["environment"];
  CHECK(
      node_json(variables) ==
      R"({"A":"1\np$w $","B":"a","C":"x\ny","OWN":"set","PASSWORD":"p$w","PLAIN":"a","RAW":"\"$A\"","URL":"db:p$w"})");
  CHECK(variables["PLAIN"].source == Source::file);
  CHECK(variables["OWN"].source == Source::shell);
  CHECK(variables["URL"].source == Source::dot_env);
  CHECK(variables["PASSWORD"].source == Source::dot_env);
  CHECK(variables["A"].source == Source::env_file);
  CHECK_THAT(config_json(project), Contains(R"("URL": "db:p$$w")"));
  CHECK(error_of({{"/shop/.env", "A=1\nB=\"open\n"}}) == ".env:2: B: the quoted value does not end");
  CHECK_THAT(error_of({{"/shop/.env", "# remark\rA=1\r"}}),
             StartsWith(".env:1: the lines end with a carriage return"));
}

TEST_CASE("files in other encodings, or with other line ends, name that cause", "[compose]") {
  const auto warnings_of = [](const std::string& env) {
    return project_of({{"/shop/compose.yaml", "services: {web: {image: app}}"}, {"/shop/.env", env}})
        .warnings;
  };
  CHECK(warnings_of("# caf\xE9\r\nA=caf\xC3\xA9\r\n").empty());
  for (const char* env : {"A=1\nB=caf\xE9\n", "A=1\nB='caf\xE9'\n"})
    CHECK(warnings_of(env) == std::vector<std::string>{".env:2: B: the value is not UTF-8, so its accented "
                                                       "letters may be lost; save the file as UTF-8"});
  CHECK_THAT(warnings_of("A=1\rB=2\n").at(0), StartsWith(".env:1: a carriage return alone"));
  CHECK_THAT(error_of(with_line("user: caf\xE9")), Contains("save the file as UTF-8"));
  CHECK_THAT(error_of({{"/shop/compose.yaml", "services:\r  web:\r\timage: app\r"}}),
             StartsWith("compose.yaml:3: ") && Contains("not with tabs"));
  CHECK_THAT(error_of({{"/shop/compose.yaml", "```yaml\nservices: {}\n```\n"}}), Contains("Markdown"));
  CHECK_THAT(error_of({{"/shop/compose.yaml", "name:\xC2\xA0shop\nservices: {}\n"}}),
             Contains("no-break space"));
}

TEST_CASE("an override file is merged by the rules of each key", "[compose]") {
  const auto project = project_of({{"/shop/compose.yaml", R"(services:
  web:
    image: app
    command: [a, b]
    environment: [A=1, B=2]
    expose: [1, 2]
    volumes: [/a:/data]
    dns: [192.0.2.1]
    user: root
    logging: {driver: a, options: {x: y}}
)"},
                                   {"/shop/compose.override.yaml", R"(services:
  web:
    image:
    command: c
    environment: {B: 3}
    expose: [2, 3]
    volumes: [/b:/data]
    dns: !override [192.0.2.2]
    user: !reset null
    logging: {driver: b}
)"}});
  const auto& web = project.root["services"]["web"];
  CHECK(
      node_json(web) ==
      R"({"command":["c"],"dns":["192.0.2.2"],"entrypoint":null,"environment":{"A":"1","B":"3"},"expose":["1","2","3"],)"
      R"("image":"app","logging":{"driver":"b"},"networks":{"default":null},)"
      R"("volumes":[{"type":"bind","source":"/b","target":"/data","bind":{"create_host_path":true}}]})");
  CHECK(web["environment"]["A"].place.text() == "compose.yaml:5");
  CHECK(web["environment"]["B"].place.text() == "compose.override.yaml:5");
}

TEST_CASE("extends and include resolve paths and variables where the other file is", "[compose]") {
  MemoryFiles files{
      {"/shop/compose.yaml",
       "include: [db/compose.yaml]\nservices:\n  web:\n    extends: {file: lib/base.yaml, service: app}\n    "
       "user: u\n"},
      {"/shop/lib/base.yaml", "services:\n  app: {extends: root, user: loses}\n  root: {build: .}\n"},
      {"/shop/db/compose.yaml", "services:\n  db: {image: 'db:$TAG', volumes: [./data:/data]}\n"},
      {"/shop/db/.env", "TAG=7\n"}};
  const auto project = project_of(files);
  const auto& services = project.root["services"];
  CHECK(service_names(project) == "db web ");
  CHECK(services["web"]["build"]["context"].text == "/shop/lib");
  CHECK(services["web"]["user"].text == "u");
  CHECK(services["db"]["image"].text == "db:7");
  CHECK(services["db"]["volumes"].children.at(0)["source"].text == "/shop/db/data");
  files.texts["/shop/db/compose.yaml"] = "include: [../compose.yaml]\n";
  CHECK(error_of(files) ==
        "db/compose.yaml:1: include[0]: this makes a cycle: compose.yaml -> db/compose.yaml -> compose.yaml");
}

TEST_CASE("profiles and named services select services and their resources", "[compose]") {
  const MemoryFiles files{{"/shop/compose.yaml", R"(services:
  db: {image: a}
  web: {image: a}
  debug: {image: a, profiles: [tools], depends_on: [db], volumes: [notes:/notes]}
volumes: {notes: {}}
)"}};
  auto options = in_shop();
  CHECK(service_names(project_of(files)) == "db web ");
  CHECK(project_of(files).root["volumes"].is_null());
  options.environment["COMPOSE_PROFILES"] = "other,tools";
  CHECK(project_of(files, options).root["volumes"]["notes"]["name"].text == "shop_notes");
  options.profiles = {"other"};
  CHECK(service_names(project_of(files, options)) == "db web ");
  options.services = {"debug"};
  options.keep = ReadOptions::Keep::named_and_needed;
  CHECK(service_names(project_of(files, options)) == "db debug ");
  options.keep = ReadOptions::Keep::named;
  CHECK(service_names(project_of(files, options)) == "debug ");
  options.services = {"nobody"};
  CHECK(error_of(files, options) == "no such service: nobody");
}

TEST_CASE("the files and the name of a project are found as Docker Compose finds them", "[compose]") {
  MemoryFiles files{{"/My Shop/docker-compose.yml", "services: {a: {image: a}}"},
                    {"/b/b.yaml", "name: B.$X\nservices: {b: {image: b}}"},
                    {"/b/.env", "X=x"}};
  ReadOptions options{"/My Shop/src"};
  CHECK(project_of(files, options).name == "myshop");
  files.texts["/My Shop/src/.env"] = "COMPOSE_FILE=/b/b.yaml:../docker-compose.yml";
  CHECK(service_names(project_of(files, options)) == "a b ");
  CHECK(project_of(files, options).name == "bx");
  options.environment["COMPOSE_PROJECT_NAME"] = "env";
  CHECK(project_of(files, options).name == "env");
  options.name = "flag";
  CHECK(project_of(files, options).name == "flag");
  options.name = "Flag";
  CHECK_THAT(error_of(files, options), StartsWith("invalid project name"));
  CHECK(read_project({"/elsewhere"}, files).error().code == core::Errc::not_found);
}

TEST_CASE("a project that expands without bound is refused", "[compose]") {
  std::string aliases = "x-0: &a0 [a, a]\n", variables = "A0=aaaa\n",
              extended = "services:\n  s0: {image: a, ports: [1-60000]}\n";
  for (int i = 1; i < 60; ++i) {
    const auto now = std::to_string(i), before = std::to_string(i - 1);
    aliases += "x-" + now + ": &a" + now + " [*a" + before + ", *a" + before + "]\n";
    variables += "A" + now + "=$A" + before + "$A" + before + "\n";
    extended += "  s" + now + ": {extends: s0}\n";
  }
  CHECK_THAT(error_of({{"/shop/compose.yaml", aliases}}),
             StartsWith("compose.yaml:") && Contains("over the limit of 250000 values"));
  CHECK_THAT(error_of({{"/shop/.env", variables}}), Contains("over the limit"));
  CHECK_THAT(error_of({{"/shop/compose.yaml", extended}}), Contains("over the limit"));
  CHECK_THAT(error_of({{"/shop/compose.yaml", std::string(1'000'000, '[')}}), Contains("nested deeper"));
}

TEST_CASE("a Compose file is told from a job file", "[compose]") {
  CHECK(looks_like_compose(kRichProject));
  CHECK(looks_like_compose(R"({"services": {}})"));
  CHECK(looks_like_compose("services:\n  a: [\n"));
  CHECK_FALSE(looks_like_compose(R"({"Job": {"ID": "services"}})"));
  CHECK_FALSE(looks_like_compose("job \"a\" {\n  data = <<E\nservices:\n  a: b\nE\n}\n"));
}

TEST_CASE("a damaged Compose file gives an error with its place, or a project that can be read again",
          "[compose]") {
  const std::vector<std::string> pieces{"\n",
                                        "  ",
                                        ":",
                                        ": ",
                                        "- ",
                                        "[",
                                        "]",
                                        "{",
                                        "}",
                                        "$",
                                        "${",
                                        "*common",
                                        "&a ",
                                        "!reset ",
                                        "!override ",
                                        "null",
                                        "'",
                                        "\"",
                                        "0",
                                        "-",
                                        "/",
                                        "=",
                                        "\n---\n",
                                        "\n    env_file: app.env\n",
                                        "\ninclude: [other.yaml]\n"};
  core::Rng rng(61);
  int valid = 0;
  for (int round = 0; round < 2500; ++round) {
    std::string text = kRichProject;
    for (auto changes = 1 + rng.below(3); changes > 0; --changes)
      text.replace(rng.below(text.size()), rng.below(4), pieces[rng.below(pieces.size())]);
    CAPTURE(text);
    const auto project = test::read_any_text(text);
    if (!project.ok()) {
      REQUIRE_THAT(project.error().detail,
                   StartsWith("compose.yaml:") || StartsWith("other.yaml:") || StartsWith("app.env:"));
      continue;
    }
    ++valid;
    const auto printed = config_json(*project);
    REQUIRE(core::json::parse(printed).ok());
    if (has_dollar_in_key(project->root)) continue;
    const auto again = project_of({{"/shop/compose.yaml", config_yaml(*project)}});
    REQUIRE(config_json(again) == printed);
  }
  CHECK(valid > 100);
}
