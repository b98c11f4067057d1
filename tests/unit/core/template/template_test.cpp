// SPDX-License-Identifier: MPL-2.0
#include "core/template/template.h"

#include <catch2/catch.hpp>

#include "core/base/limits.h"
#include "core/template/answers.h"
#include "core/template/data_file.h"

namespace {

using namespace core;

std::string rendered(const std::string& text, const tmpl::Known& known = {},
                     const tmpl::Outside& outside = {}) {
  const auto parsed = tmpl::Template::parse(text);
  if (!parsed.ok()) return parsed.error().detail;
  const auto out = parsed->render(known, outside);
  return out.ok() ? out->text : out.error().detail;
}

// As -t of the command line has an answer of the API.
std::string shown(const std::string& text) {
  constexpr const char* kNodes =
      R"([{"ID":"a1","Drain":false,"Weight":1.5,"Meta":{"rack":"r1"},"Ports":[80,443],"Last":null},
                                     {"ID":"b2","Drain":true,"Weight":2,"Meta":{},"Ports":[],"Last":null}])";
  const auto document = json::parse(kNodes);
  const auto parsed = tmpl::Template::parse(text, {.error_on_missing_key = true});
  if (!parsed.ok()) return parsed.error().detail;
  const auto out = parsed->render({}, {}, tmpl::from_json(document->root(), {.api = true}));
  return out.ok() ? out->text : out.error().detail;
}

using Source = tmpl::Need::Source;

// Instances of "web" with the addresses 10.0.0.1 and so on. Odd ones have the tag "blue" and are in dc1.
tmpl::Value webs(int count) {
  tmpl::Value::List out;
  for (int i = 1; i <= count; ++i)
    out.push_back(tmpl::instance({.name = "web",
                                  .id = "web-" + std::to_string(i),
                                  .node = "n1",
                                  .node_address = {},
                                  .address = "10.0.0." + std::to_string(i),
                                  .datacenter = i % 2 == 1 ? "dc1" : "dc2",
                                  .port = 80,
                                  .tags = {i % 2 == 1 ? "blue" : "v1.2"},
                                  .job = "shop",
                                  .alloc = "a" + std::to_string(i)}));
  return {std::move(out), tmpl::type::kServices};
}

// The variable "v", the secret "s" and the key "k", each with "horse-staple" in it.
tmpl::Known horses() {
  const auto data = json::parse(R"({"data":{"p":"horse-staple"}})");
  return {{{.source = Source::variable, .path = "v"}, tmpl::variable({.path = "v"}, {{"p", "horse-staple"}})},
          {{.source = Source::secret, .path = "s"}, tmpl::secret(data->root())},
          {{.source = Source::key, .path = "k"}, tmpl::Value(std::string("horse-staple"))}};
}

}  // namespace

TEST_CASE("answers of the API are walked and their fields printed", "[template]") {
  CHECK(shown("{{range .}}{{.ID}} {{end}}") == "a1 b2 ");
  CHECK(shown("{{range $i, $n := .}}{{$i}}={{$n.ID}},{{end}}") == "0=a1,1=b2,");
  CHECK(shown("{{range .}}{{range .Ports}}[{{.}}]{{else}}none{{end}}{{end}}") == "[80][443]none");
  CHECK(shown("{{range .}}{{.Ports}} {{.Meta}} {{.Last}} {{.Weight}}\n{{end}}") ==
        "[80 443] map[rack:r1] <nil> 1.5\n[] map[] <nil> 2\n");
  CHECK(shown("{{(index . 1).ID}} {{index . 0 \"Meta\" \"rack\"}} {{len .}}") == "b2 r1 2");
  CHECK(shown("{{range .}}{{printf \"%-4s|%5.1f|%03d\" .ID .Weight (len .Ports)}}\n{{end}}") ==
        "a1  |  1.5|002\nb2  |  2.0|000\n");
  CHECK(shown("{{range .}}{{if gt .Weight 1.5}}{{.ID}}{{end}}{{end}}") == "b2");
  CHECK(shown("{{range .}}{{.Idd}}{{end}}") ==
        "execute: template: :1:13: executing \"\" at <.Idd>: map has no entry for key \"Idd\"");
}

TEST_CASE("a template names what it needs, and is done when that is known", "[template]") {
  const auto parsed = tmpl::Template::parse(
      "{{ key \"a\" }}{{ keyOrDefault \"b\" \"none\" }}{{ range nomadService \"web\" }}{{ .Address }}{{ end "
      "}}");
  REQUIRE(parsed.ok());
  const tmpl::Need a{.source = tmpl::Need::Source::key, .path = "a"},
      b{.source = tmpl::Need::Source::key, .path = "b"},
      web{.source = tmpl::Need::Source::nomad_service, .path = "web"};
  const auto first = parsed->render({}, {});
  REQUIRE(first.ok());
  CHECK(first->missing == std::set{a, b, web});
  // A key that does not exist is waited for by key alone.
  const auto second = parsed->render({{a, tmpl::Value()},
                                      {b, tmpl::Value()},
                                      {web, tmpl::Value(tmpl::Value::List(), tmpl::type::kServices)}},
                                     {});
  REQUIRE(second.ok());
  CHECK(second->missing == std::set{a});
  CHECK(second->needs == std::set{a, b, web});
}

TEST_CASE("variables of the cluster are texts with a name", "[template]") {
  const tmpl::Need need{.source = tmpl::Need::Source::variable, .path = "nomad/jobs/shop"};
  const tmpl::Known known{
      {need, tmpl::variable({.path = "nomad/jobs/shop"}, {{"pass", "p"}, {"user", "ann"}})}};
  CHECK(rendered("{{ with nomadVar \"nomad/jobs/shop\" }}{{ .user }} {{ .pass | toUpper }} {{ .user.Value "
                 "}}{{ range "
                 "$k, $v := . }} {{ $k }}={{ $v }}{{ end }}{{ end }}",
                 known) == "ann P ann pass=p user=ann");
  CHECK(rendered("{{ range (nomadVar \"nomad/jobs/shop\").Tuples }}{{ .K }}:{{ .V }} {{ end }}", known) ==
        "pass:p user:ann ");
  CHECK(rendered("{{ (nomadVar \"nomad/jobs/shop\").Items | toJSON }}", known) ==
        R"({"pass":"p","user":"ann"})");
  const std::string about =
      R"({{ $v := nomadVar "nomad/jobs/shop" }}{{ $v.Metadata }} {{ $v.Metadata.Namespace }} )"
      R"({{ $v.Parent.Path }} {{ $v.Parent.Items | toJSON }} {{ len $v.ItemsMap }})";
  CHECK(rendered(about, known) == R"(nomad/jobs/shop default nomad/jobs/shop {"pass":"p","user":"ann"} 2)");
  CHECK(rendered(about) == " default  {} 0");  // no error while it is not known
}

TEST_CASE("an item that a variable lacks is empty", "[template]") {
  const tmpl::Need need{.source = tmpl::Need::Source::variable, .path = "app"};
  const tmpl::Known known{{need, tmpl::variable({.path = "app"}, {{"user", "ann"}})}};
  const auto with = [&](const std::string& text) {
    return rendered(R"({{ with nomadVar "app" }})" + text + "{{ end }}", known);
  };
  CHECK(with(R"([{{ .level }}] [{{ .level.Value }}] [{{ index . "level" }}] [{{ .level | toUpper }}])") ==
        "[] [] [] []");
  CHECK(with(R"({{ or .level.Value "info" }} {{ or .level "info" }})") == "info info");
  CHECK(with("{{ if .level }}level{{ end }}{{ if .user }}user{{ end }}") == "user");
}

TEST_CASE("slashes around the path of a variable do not count", "[template]") {
  const tmpl::Known known{
      {{.source = tmpl::Need::Source::variable, .path = "app/db"},
       tmpl::variable({.path = "app/db"}, {{"user", "ann"}})},
      {{.source = tmpl::Need::Source::variables, .path = "app/"},
       tmpl::Value(tmpl::Value::List{tmpl::variable_meta({.path = "app/db"})}, tmpl::type::kAnys)}};
  CHECK(rendered(R"({{ (nomadVar "/app/db/").user }} {{ nomadVarExists "/app/db" }})", known) == "ann true");
  CHECK(rendered(R"({{ range nomadVarList "/app/" }}{{ .Path }}{{ end }})", known) == "app/db");
}

TEST_CASE("a data file has the nodes and datacenters of its services", "[template]") {
  const auto data = tmpl::DataFile::parse(
      R"({"services": [{"Name": "db", "ID": "2", "Node": "n2", "NodeAddress": "10.0.0.2", "Datacenter": "b"},
                       {"Name": "web", "ID": "1", "Node": "n2", "NodeAddress": "10.0.0.2", "Datacenter": "b"},
                       {"Name": "web", "ID": "3", "Node": "n1", "NodeAddress": "10.0.0.1", "Datacenter": "a"}]})");
  REQUIRE(data.ok());
  const auto tried = [&](const std::string& text) {
    const auto out = tmpl::try_template(text, *data, {});
    return out.ok() ? out->text : out.error().detail;
  };
  CHECK(tried("{{ datacenters }}{{ range nodes }} {{ .Node }}={{ .Address }}{{ end }}") ==
        "[a b] n1=10.0.0.1 n2=10.0.0.2");
  CHECK(tried("{{ with node }}{{ .Node.Node }}{{ range .Services }} {{ .Service }}{{ end }}{{ end }}") ==
        "n2 web db");
  CHECK(tried(R"({{ with node "n3" }}there{{ else }}unknown{{ end }})") == "unknown");
  CHECK_THAT(tried(R"({{ nodes "n1" }})"), Catch::Contains("catalog.nodes: invalid format"));
}

TEST_CASE("later functions and those of Sprig are there", "[template]") {
  CHECK(rendered("{{ \"a-b\" | trimPrefix \"a\" }} {{ md5sum \"a\" }}") ==
        "-b 0cc175b9c0f1b6a831c399e269772661");
  CHECK(rendered("{{ envOrDefault \"X\" \"d\" }} {{ (splitToMap \",\" \":\" \"a:1,b:2\").b }}") == "d 2");
  CHECK(rendered("{{ hmacSHA256Hex \"what do ya want for nothing?\" \"Jefe\" }}") ==
        "5bdcc146bf60754e6a042426089575c75a003f089d2739839dec58b964ec3843");
  CHECK(rendered("{{ sprig_default \"x\" \"\" }}{{ sprig_list 1 2 | sprig_join \"+\" }}{{ sprig_nindent 2 "
                 "\"a\\nb\" }}") == "x1+2\n  a\n  b");
  CHECK(rendered("{{ sprig_list 3 1 3 | sprig_uniq | sprig_reverse }}{{ sprig_concat (sprig_list 1 2) "
                 "(sprig_list 0 4) "
                 "| sprig_rest | sprig_compact }}") == "[1 3][2 4]");
  CHECK(rendered("{{ sprig_cat \"a b\" 2 | sprig_nospace }}{{ sprig_initial (sprig_list 1 2) }}") ==
        "ab2[1]");
  CHECK(rendered(
            "{{ sprig_ternary \"y\" \"n\" true }}{{ \"abcd\" | sprig_trunc -2 }}{{ sprig_quote \"q\" }}") ==
        "ycd\"q\"");
}

TEST_CASE("the time is printed by the example of a layout", "[template]") {
  const tmpl::Outside outside{.now = *parse_rfc3339("2026-03-04T17:06:07.089Z")};
  CHECK(rendered("{{ timestamp }}", {}, outside) == "2026-03-04T17:06:07Z");
  CHECK(rendered("{{ timestamp \"unix\" }}", {}, outside) == "1772643967");
  CHECK(rendered("{{ timestamp \"Mon Jan _2 2006, 3:04pm .000 MST\" }}", {}, outside) ==
        "Wed Mar  4 2026, 5:06pm .089 UTC");
  CHECK(rendered("{{ timestamp }}").find("the current time is not available in this context") !=
        std::string::npos);
}

TEST_CASE("what programs and files of the agent would be used for is refused", "[template]") {
  CHECK(rendered("{{ plugin \"/bin/sh\" }}")
            .ends_with("function is disabled: templates must not run programs or write files with the "
                       "agent's rights"));
  CHECK(rendered("{{ writeToFile \"/x\" \"u\" \"g\" \"0644\" \"text\" }}")
            .ends_with("function is disabled: templates must not run programs or write files with the "
                       "agent's rights"));
  CHECK(rendered("{{ file \"/etc/hostname\" }}").ends_with("reading files is not available in this context"));
}

TEST_CASE("no template takes more work, memory or stack than it may", "[template]") {
  const auto contains = [](const std::string& text, const std::string& words) {
    return text.substr(0, 400).find(words) != text.npos || text.find(words) != text.npos;
  };
  CHECK(contains(rendered("{{ range loop 1000000000 }}{{ end }}"), "exceeds its work limit"));
  CHECK(contains(rendered("{{ range loop 100000000 "
                          "}}xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx{{ end }}"),
                 "larger than"));
  CHECK(contains(rendered("{{ $a := \"0123456789\" }}{{ range loop 60 }}{{ $a = print $a $a }}{{ end }}"),
                 "too large"));
  CHECK(contains(
      rendered("{{ $a := sprig_list 1 }}{{ range loop 60 }}{{ $a = sprig_list $a $a }}{{ end }}{{ $a }}"),
      "too large"));
  CHECK(contains(rendered("{{ $a := sprig_list 1 }}{{ range loop 9000 }}{{ $a = sprig_list $a }}{{ end }}"),
                 "too deeply"));
  CHECK(contains(rendered("{{ define \"t\" }}{{ template \"t\" }}{{ end }}{{ template \"t\" }}"),
                 "blocks are nested too deeply"));
  CHECK(contains(rendered("{{ define \"t\" }}{{ executeTemplate \"t\" }}{{ end }}{{ template \"t\" }}"),
                 "blocks are nested too deeply"));
  CHECK(contains(rendered("{{ indent 1000000000 \"a\" }}"), "too large"));
  CHECK(contains(rendered(std::string(5000, '(').insert(0, "{{ ") + "}}"), "nested too deeply"));
  std::string many;
  for (int i = 0; i < 5000; ++i) many += "{{ if true }}";
  CHECK(contains(rendered(many), "nested too deeply"));
  CHECK(contains(rendered("{{ parseJSON \"" + std::string(5000, '[') + "\" }}"), "error calling parseJSON"));
}

TEST_CASE("nomadService lists the instances of a service, or those with a tag", "[template]") {
  const tmpl::Known known{{{.source = Source::nomad_service, .path = "web"}, webs(3)},
                          {{.source = Source::nomad_service, .path = "web", .datacenter = "eu"}, webs(1)},
                          {{.source = Source::nomad_services}, tmpl::catalog({{"web", {"blue", "v1.2"}}})}};
  const auto addresses = [&](const std::string& name) {
    return rendered("{{ range nomadService \"" + name + "\" }}{{ .Address }} {{ end }}", known);
  };
  CHECK(addresses("web") == "10.0.0.1 10.0.0.2 10.0.0.3 ");
  CHECK(addresses("blue.web") == "10.0.0.1 10.0.0.3 ");
  CHECK(addresses("v1.2.web") == "10.0.0.2 ");
  CHECK(addresses("red.web").empty());
  CHECK(addresses("blue.web@eu") == "10.0.0.1 ");
  CHECK(rendered(R"({{ range nomadService "v1.2.web" }}{{ .Port }} {{ .Datacenter }} {{ .JobID }}{{ end }})",
                 known) == "80 dc2 shop");
  CHECK(rendered("{{ range nomadServices }}{{ .Name }} {{ .Tags }}{{ end }}", known) == "web [blue v1.2]");
}

TEST_CASE("nomadService with a count and a key picks the same instances for the same key", "[template]") {
  const tmpl::Known known{{{.source = Source::nomad_service, .path = "web"}, webs(9)}};
  const auto picked = [&](const std::string& arguments) {
    return rendered("{{ range nomadService " + arguments + " }}{{ slice .ID 4 }}{{ end }}", known);
  };
  const auto two = picked(R"(2 "a" "web")");
  CHECK(two.size() == 2);
  CHECK(picked(R"(3 "a" "web")").starts_with(two));
  CHECK(picked(R"(20 "a" "web")").size() == 9);
  CHECK(picked(R"(9 "a" "web")") != picked(R"(9 "b" "web")"));
  const auto blue = picked(R"(4 "a" "blue.web")");
  CHECK(blue.size() == 4);
  CHECK(blue.find_first_not_of("13579") == blue.npos);
  CHECK_THAT(picked(R"(2 "web")"), Catch::Contains("expected 1 or 3, but got 2"));
}

TEST_CASE("service picks the instances of a datacenter from the cluster's own", "[template]") {
  const tmpl::Known known{{{.source = Source::service, .path = "web", .datacenter = "dc2"}, webs(3)}};
  CHECK(rendered(R"({{ range service "web@dc2" }}{{ .Address }}{{ end }})", known) == "10.0.0.2");
}

TEST_CASE("errors quote no value once a secret was read", "[template]") {
  const tmpl::Outside outside{.read_file = [](const std::string&) { return std::string("horse-staple"); }};
  const std::string secret =
      GENERATE(R"((nomadVar "v").p.Value)", R"((secret "s").Data.data.p)", R"(file "secrets/p")");
  const std::string use = GENERATE(
      "{{ parseInt $p }}", "{{ $p | toUpper | parseBool }}", "{{ parseFloat $p }}", "{{ loop $p }}",
      "{{ parseJSON $p }}", "{{ range $p }}{{ end }}", R"({{ regexMatch (print "(" $p) "" }})",
      "{{ executeTemplate $p }}", R"({{ sprig_fail (print "execute: " $p) }})", R"({{ secret "s" $p }})",
      R"({{ define "t" }}{{ parseInt . }}{{ end }}{{ executeTemplate "t" $p }})");
  const auto error = rendered("{{ $p := " + secret + " }}" + use, horses(), outside);
  CAPTURE(secret, use);
  CHECK_THAT(error, Catch::StartsWith("execute: template: :1:"));
  CHECK_THAT(error, !Catch::Contains("horse", Catch::CaseSensitive::No));
}

TEST_CASE("errors keep Go's wording where they cannot quote a secret", "[template]") {
  CHECK_THAT(rendered(R"({{ key "k" | parseInt }})", horses()),
             Catch::EndsWith(R"(parsing "horse-staple": invalid syntax)"));
  CHECK_THAT(rendered(R"({{ nomadVar "v" }}{{ parseInt "x" }})", horses()),
             Catch::EndsWith(R"(parsing "x": invalid syntax)"));
  const auto data = tmpl::DataFile::parse(R"({"variables":{"v":{"p":"own"}}})");
  REQUIRE(data.ok());
  const auto tried = tmpl::try_template(R"({{ with nomadVar "v" }}{{ parseInt .p }}{{ end }})", *data, {});
  REQUIRE_FALSE(tried.ok());
  CHECK_THAT(tried.error().detail, Catch::EndsWith(R"(parsing "own": invalid syntax)"));
}

TEST_CASE("missing data is not named if its name contains a secret", "[template]") {
  const auto parsed = tmpl::Template::parse(
      R"({{ with nomadVar "v" }}{{ key (print "a/" .p) }}{{ key "b" }}{{ safeLs .p }}{{ end }})");
  REQUIRE(parsed.ok());
  const auto out = parsed->render(horses(), {});
  REQUIRE(out.ok());
  std::string names;
  for (const auto& need : out->missing) names += to_text(need) + " ";
  CHECK(names == "kv.block(<secret>) kv.block(b) kv.list(<secret>) ");
  CHECK(out->needs.contains({.source = Source::key, .path = "a/horse-staple"}));
}

TEST_CASE("maps are merged, and the one from the pipeline wins unless it is overridden", "[template]") {
  const auto merged = [](const std::string& function) {
    return rendered(R"({{ `{"a":1,"n":{"x":1}}` | parseJSON | )" + function +
                    R"( (parseJSON `{"a":2,"b":2,"n":{"y":2}}`) | toJSON }})");
  };
  CHECK(merged("mergeMap") == R"({"a":1,"b":2,"n":{"x":1,"y":2}})");
  CHECK(merged("merge") == merged("mergeMap"));
  CHECK(merged("mergeMapWithOverride") == R"({"a":2,"b":2,"n":{"x":1,"y":2}})");
}

TEST_CASE("sockaddr hands its arguments to the templates of addresses", "[template]") {
  const tmpl::Outside outside{.addresses = [](const std::string& text) { return "<" + text + ">"; }};
  CHECK(rendered(R"({{ sockaddr "GetInterfaceIP" `"lo"` }})", {}, outside) ==
        R"(<{{ GetInterfaceIP "lo" }}>)");
  CHECK_THAT(rendered(R"({{ sockaddr "GetPrivateIP" }})"),
             Catch::EndsWith("addresses are not available in this context"));
}

TEST_CASE("answers are the same only if all of their content is", "[template]") {
  CHECK(tmpl::same_answer(webs(2), webs(2)));
  CHECK_FALSE(tmpl::same_answer(webs(2), webs(3)));
  CHECK(tmpl::same_answer({}, {}));
  CHECK_FALSE(tmpl::same_answer({}, tmpl::Value(std::string())));
  CHECK_FALSE(tmpl::same_answer(tmpl::variable({.path = "v"}, {{"a", "1"}}),
                                tmpl::variable({.path = "v"}, {{"a", "2"}})));
  CHECK_FALSE(tmpl::same_answer(tmpl::variable({.path = "v"}, {{"a", "1"}}),
                                tmpl::variable({.path = "v"}, {{"b", "1"}})));
  CHECK_FALSE(tmpl::same_answer(tmpl::Value(std::int64_t{80}), tmpl::Value(std::int64_t{81})));
}

TEST_CASE("a range may count, and an else may begin a with", "[template]") {
  CHECK(rendered("{{ range 3 }}{{ . }}{{ end }}") == "012");
  CHECK(rendered(R"({{ with "" }}a{{ else with "b" }}{{ . }}{{ else }}c{{ end }})") == "b");
}

TEST_CASE("sprig's functions work on texts, lists and numbers", "[template]") {
  CHECK(rendered(R"({{ sprig_regexReplaceAll "a(x*)b" "-ab-axxb-" "${1}W" }})") == "-W-xxW-");
  CHECK(rendered(R"({{ sprig_regexSplit "z+" "zpizza" -1 }})") == "[ pi a]");
  CHECK(rendered(R"({{ sprig_snakecase "FirstName" }} {{ sprig_base "a/b.txt" }})") == "first_name b.txt");
  CHECK(rendered("{{ sprig_untilStep 3 8 2 }} {{ sprig_round 1.256 2 }}") == "[3 5 7] 1.26");
}

TEST_CASE("a tag that no instance has gives an empty list", "[template]") {
  const tmpl::Known known{{{.source = Source::service, .path = "web"}, webs(3)}};
  CHECK(rendered(R"({{ $by := service "web" | byTag }}{{ len $by.blue }} {{ len $by.none }})", known) ==
        "2 0");
}
