// SPDX-License-Identifier: MPL-2.0
// What templates write, and where: place, env_file and rendering.
#include <catch2/catch.hpp>

#include <sys/stat.h>
#include <unistd.h>

#include "agent/client/posix.h"
#include "agent/client/templates/env_file.h"
#include "agent/client/templates/place.h"
#include "agent/client/templates/rendering.h"
#include "tests/support/temp_dir.h"

using namespace agent::client;
using core::model::Template;

namespace {

struct Alloc {  // the directories of a task "web"
  Alloc() {
    for (const auto* name : {"/a1/alloc/data", "/a1/web/local", "/a1/web/secrets", "/a1/other"})
      REQUIRE(posix::make_directories(root.path() + name, 0755).ok());
  }
  test::TempDir root;
  TaskDirs dirs{root.path() + "/a1/alloc",
                root.path() + "/a1/web",
                root.path() + "/a1/web/local",
                root.path() + "/a1/web/secrets",
                "",
                ""};

  std::string read(const std::string& path) const {
    const auto text = posix::read_file(root.path() + "/a1/" + path);
    return text.ok() ? *text : text.error().detail;
  }
  std::string place(const std::string& path) const {
    const auto found = place_of(path, dirs);
    return found.ok() ? found->root.substr(root.path().size()) + "/" + found->path : "escapes";
  }
};

Template writing(const std::string& destination, const std::string& data) {
  Template out;
  out.destination = destination;
  out.data = data;
  return out;
}

}  // namespace

TEST_CASE("a template writes to its task's directory and to the shared one, nowhere else",
          "[client][template]") {
  const Alloc alloc;
  CHECK(alloc.place("local/app.conf") == "/a1/web/local/app.conf");
  CHECK(alloc.place("/secrets/./key") == "/a1/web/secrets/key");
  CHECK(alloc.place("../alloc/data/x") == "/a1/alloc/data/x");
  CHECK(alloc.place("/alloc/data/x") == "/a1/alloc/data/x");
  CHECK(alloc.place(alloc.dirs.local + "/x") == "/a1/web/local/x");
  CHECK(alloc.place(alloc.dirs.shared + "/data/x") == "/a1/alloc/data/x");
  for (const auto* path :
       {"", "..", "../other/x", "../../a2/web/x", "local/../../..", "../alloc", "/alloc/../../x"}) {
    CAPTURE(path);
    CHECK(alloc.place(path) == "escapes");
  }
}

TEST_CASE("links that a task makes lead no template elsewhere", "[client][template]") {
  const Alloc alloc;
  REQUIRE(::symlink("/tmp", (alloc.dirs.local + "/out").c_str()) == 0);
  REQUIRE(::symlink("../../other/x", (alloc.dirs.local + "/file").c_str()) == 0);
  CHECK_FALSE(write_to(*place_of("local/out/x", alloc.dirs), "a", {}).ok());
  CHECK_FALSE(read_from(*place_of("local/file", alloc.dirs)).ok());
  // One in the file's own place is replaced.
  CHECK(write_to(*place_of("local/file", alloc.dirs), "a", {}).ok());
  CHECK(alloc.read("web/local/file") == "a");
  CHECK_FALSE(posix::exists(alloc.root.path() + "/a1/other/x"));
}

TEST_CASE("a file that stays the same is not written again, but has its mode", "[client][template]") {
  const Alloc alloc;
  const auto place = *place_of("local/new/x", alloc.dirs);
  CHECK(*write_to(place, "a", {.mode = 0600, .uid = {}, .gid = {}}));
  struct stat before {
  }, after{};
  REQUIRE(::stat((alloc.dirs.local + "/new/x").c_str(), &before) == 0);
  CHECK_FALSE(*write_to(place, "a", {.mode = 0640, .uid = {}, .gid = {}}));
  REQUIRE(::stat((alloc.dirs.local + "/new/x").c_str(), &after) == 0);
  CHECK(before.st_ino == after.st_ino);
  CHECK((after.st_mode & 0777) == 0640);
  CHECK(*write_to(place, "b", {}));
  CHECK(alloc.read("web/local/new/x") == "b");
}

TEST_CASE("environment files are read as people write them", "[client][template]") {
  const auto env = parse_env_file(
      "# a comment\n\nA=1\nexport B = two words  # said\nC='a \\n b'\nD=\"x\\ny "
      "\\\"z\\\"\"\r\nE=\nF=a#b\nG=pre\" mid "
      "\"post\n");
  REQUIRE(env.ok());
  CHECK(*env == std::map<std::string, std::string>{{"A", "1"},
                                                   {"B", "two words"},
                                                   {"C", "a \\n b"},
                                                   {"D", "x\ny \"z\""},
                                                   {"E", ""},
                                                   {"F", "a#b"},
                                                   {"G", "pre mid post"}});
  CHECK(parse_env_file("A=1\nnonsense\n").error().detail == "line 2 is not KEY=value");
  CHECK(parse_env_file("A b=1").error().detail == "line 1 has no valid name before \"=\"");
  CHECK(parse_env_file("A=\"x").error().detail == "line 1: a quote is not closed");
}

TEST_CASE("what toJSON writes arrives unchanged in the environment", "[client][template]") {
  const auto value = [](const std::string& text) {
    const auto env = parse_env_file("A=" + text);
    return env.ok() ? env->at("A") : env.error().detail;
  };
  CHECK(value(R"("a\u0026b\u003C\u00e9\u2028\ud83d\ude00")") == "a&b<\xC3\xA9\xE2\x80\xA8\xF0\x9F\x98\x80");
  CHECK(value(R"("\"\\\/\b\f\n\r\t\$")") == "\"\\/\b\f\n\r\t$");
  CHECK(value(R"(OFFICE\robot\\x\)") == R"(OFFICE\robot\\x\)");
  CHECK(value(R"(" a # b "# said)") == " a # b ");
  CHECK(value(R"("C:\Users")") ==
        "line 1: invalid escape sequence between double quotes; write two backslashes, or use single quotes");
  CHECK(value(R"("\u12")") == "line 1: \\u is not followed by four hexadecimal digits");
  CHECK(value(R"("\ud83d x")") == "line 1: \\u gives half of a surrogate pair");
  CHECK(value(R"("\u0000")") == "line 1: a value holds a zero byte");
  CHECK(value("1\rB=2") == "line 1 holds a carriage return; lines must end with a line feed");
  CHECK(*parse_env_file("\xEF\xBB\xBF"
                        "app/db.url=1\r\nexport =2\r\n") ==
        std::map<std::string, std::string>{{"app/db.url", "1"}, {"export", "2"}});
}

TEST_CASE("all templates of a task are written, and say what they still need", "[client][template]") {
  const Alloc alloc;
  REQUIRE(posix::replace_file(alloc.dirs.local, "in.tpl", "from {{ env \"WHO\" }}", false).ok());
  auto from_file = writing("local/out", "");
  from_file.source = "local/in.tpl";
  auto as_env = writing("secrets/env", "PORT={{ key \"port\" }}");
  as_env.env = true;
  TemplateJob job{.templates = {from_file, as_env},
                  .dirs = alloc.dirs,
                  .outside = {.environment = {{"WHO", "me"}}},
                  .denied = {},
                  .done = {}};
  const auto first = render_files(job, {});
  REQUIRE(first.ok());
  CHECK(first->written == std::vector{true, false});
  CHECK(first->changed == std::vector{true, false});
  CHECK(first->missing.size() == 1);
  CHECK(first->env.empty());
  CHECK(alloc.read("web/local/out") == "from me");

  const core::tmpl::Known known{{*first->missing.begin(), core::tmpl::Value(std::string("80"))}};
  const auto second = render_files(job, known);
  REQUIRE(second.ok());
  CHECK(second->changed == std::vector{false, true});
  CHECK(second->env == std::map<std::string, std::string>{{"PORT", "80"}});

  // Rendered once is not looked at again, but still environment.
  job.done = {false, true};
  const auto third = render_files(job, {});
  REQUIRE(third.ok());
  CHECK(third->missing.empty());
  CHECK(third->env == second->env);
}

TEST_CASE("files that a task has not read since its start may still restart it", "[client][template]") {
  const Alloc alloc;
  auto restart = writing("local/a", "a"), rolling = writing("local/b", "b"), noop = writing("local/c", "c");
  rolling.change_mode = "rolling";
  noop.change_mode = "noop";
  TemplateJob job{
      .templates = {restart, rolling, noop}, .dirs = alloc.dirs, .outside = {}, .denied = {}, .done = {}};
  REQUIRE(render_files(job, {}).ok());
  CHECK(render_files(job, {})->changed == std::vector{false, false, false});
  const auto written = written_at(*place_of("local/b", alloc.dirs));
  REQUIRE(written.ok());
  job.running_since = core::WallTime{written->ns - 1'000'000'000};
  CHECK(render_files(job, {})->changed == std::vector{true, true, false});
  job.running_since = core::WallTime{written->ns + 1'000'000'000};
  CHECK(render_files(job, {})->changed == std::vector{false, false, false});
}

TEST_CASE("a template that fails is named", "[client][template]") {
  const Alloc alloc;
  const auto error_of = [&](const Template& wanted) {
    const auto out = render_files(
        {.templates = {wanted}, .dirs = alloc.dirs, .outside = {}, .denied = {"timestamp"}, .done = {}}, {});
    return out.ok() ? "" : out.error().detail;
  };
  CHECK(error_of(writing("local/x", "{{ if }}")) == "local/x: parse: template: :1: missing value for if");
  CHECK(error_of(writing("local/x", "{{ timestamp }}"))
            .ends_with("error calling timestamp: function is disabled: the client's "
                       "template.function_denylist forbids it"));
  CHECK(error_of(writing("../other/x", "a")) ==
        "../other/x: path escapes the allocation directory: ../other/x");
  CHECK(error_of(writing("local/x", "{{ file \"../other/y\" }}")).find("escapes") != std::string::npos);
  auto env = writing("local/x", "not a variable");
  env.env = true;
  CHECK(error_of(env) == "local/x: cannot be parsed as environment variables: line 1 is not KEY=value");
  CHECK_FALSE(posix::exists(alloc.dirs.local + "/x"));
}

TEST_CASE("a template has its own delimiters, and may insist on the keys of maps", "[client][template]") {
  const Alloc alloc;
  REQUIRE(posix::replace_file(alloc.dirs.local, "in", "read", false).ok());
  auto wanted = writing("local/x", R"({{ kept }} [[ file "local/in" ]] [[ (parseJSON "{}").port ]])");
  wanted.left_delimiter = "[[";
  wanted.right_delimiter = "]]";
  TemplateJob job{.templates = {wanted}, .dirs = alloc.dirs, .outside = {}, .denied = {}, .done = {}};
  REQUIRE(render_files(job, {}).ok());
  CHECK(alloc.read("web/local/x") == "{{ kept }} read <no value>");
  job.templates[0].error_on_missing_key = true;
  const auto strict = render_files(job, {});
  REQUIRE_FALSE(strict.ok());
  CHECK_THAT(strict.error().detail, Catch::EndsWith("map has no entry for key \"port\""));
}

TEST_CASE("a rendered file gets the owner that its template names", "[client][template]") {
  const Alloc alloc;
  auto wanted = writing("local/x", "a");
  wanted.uid = 4711;
  wanted.gid = 4712;
  const auto out =
      render_files({.templates = {wanted}, .dirs = alloc.dirs, .outside = {}, .denied = {}, .done = {}}, {});
  if (::geteuid() != 0) {
    REQUIRE_FALSE(out.ok());
    CHECK_THAT(out.error().detail, Catch::Contains("local/x: chown"));
    return;
  }
  struct stat info {};
  REQUIRE(::stat((alloc.dirs.local + "/x").c_str(), &info) == 0);
  CHECK(info.st_uid == 4711);
  CHECK(info.st_gid == 4712);
}
