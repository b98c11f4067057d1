// SPDX-License-Identifier: MPL-2.0
// Artifacts by the process that fetches them, from a server on loopback, from repositories and from files.
#include <catch2/catch.hpp>

#include <fcntl.h>
#include <sys/stat.h>

#include <cstdlib>
#include <cstring>
#include <map>

#include "agent/client/artifacts/fetch_step.h"
#include "core/base/digests/digest.h"
#include "core/base/text/base64.h"
#include "net/http/server/server.h"
#include "tests/support/skip.h"
#include "tests/unit/agent/client/rig.h"

using namespace test;

namespace {

// An archive as `tar` would never make it.
class Tar {
 public:
  Tar& add(const std::string& name, char type, const std::string& content, const std::string& link = "") {
    std::string head(512, '\0');
    const auto put = [&](std::size_t at, const std::string& text) { head.replace(at, text.size(), text); };
    char size[12];
    std::snprintf(size, sizeof size, "%011zo", content.size());
    put(0, name);
    put(100, "0000755");
    put(108, "0000000");
    put(116, "0000000");
    put(124, size);
    put(136, "00000000000");
    put(148, "        ");
    head[156] = type;
    put(157, link);
    put(257, std::string("ustar\0"
                         "00",
                         8));
    unsigned sum = 0;
    for (const char c : head) sum += static_cast<unsigned char>(c);
    char digits[8];
    std::snprintf(digits, sizeof digits, "%06o", sum);
    put(148, std::string(digits, 7));
    bytes_ += head + content + std::string((512 - content.size() % 512) % 512, '\0');
    return *this;
  }
  std::string bytes() const { return bytes_ + std::string(1024, '\0'); }

 private:
  std::string bytes_;
};

struct FetchRig : Rig {
  std::map<std::string, std::string> pages;
  std::vector<net::http::Request> asked;
  int status = 200;
  std::function<void(const net::http::Request&, net::http::Response&)> on_request;
  net::http::Server server;
  std::string url;
  FetchOptions options;
  bool failed = false;
  SetupFailure failure;
  std::vector<std::string> events;

  FetchRig()
      : server(t.loop,
               [this](const net::http::Request& request, const net::http::Responder& responder) {
                 answer(request, responder);
               },
               {}) {
    const auto bound = server.listen(support::kLoopback);
    REQUIRE(bound.ok());
    url = "http://127.0.0.1:" + std::to_string(bound->port);
    ::mkdir((dir / "alloc/tmp").c_str(), 0777);
    ::chmod((dir / "alloc/tmp").c_str(), 0777);
    options.isolate = is_root() && launcher.host().isolate.empty();
    options.hidden = {dir / "secret"};
  }
  void answer(const net::http::Request& request, const net::http::Responder& responder) {
    asked.push_back(request);
    const auto page = pages.find(request.path);
    net::http::Response response;
    response.status = page == pages.end() ? 404 : status;
    if (page != pages.end()) response.body = page->second;
    if (on_request) on_request(request, response);
    responder.send(std::move(response));
  }
  core::model::Artifact& want(const std::string& source, const std::string& destination = "local/") {
    auto& artifact = task.artifacts.emplace_back();
    artifact.source = source;
    artifact.mode = "any";
    artifact.destination = destination;
    return artifact;
  }
  // What went wrong; empty: all is in place.
  std::string fetch() {
    events.clear();
    failed = false;
    auto what = spec();
    const auto make = fetch_artifacts(t.loop, options);
    const auto step =
        make(what, {.tell = [this](const std::string& type, const std::string&) { events.push_back(type); },
                    .done =
                        [this](std::optional<SetupFailure> why) {
                          failed = why.has_value();
                          if (why) failure = std::move(*why);
                          t.stop();
                        }});
    REQUIRE(step);
    t.run();
    return failed ? failure.error.detail : "";
  }
};

void command(const std::string& line) {
  REQUIRE(std::system(("(" + line + ") >/dev/null 2>&1").c_str()) == 0);
}

}  // namespace

TEST_CASE("a file is fetched into the task's directory", "[artifacts]") {
  FetchRig rig;
  rig.pages["/tool"] = "content";
  rig.want(rig.url + "/tool?x=1").headers["X-Token"] = "abc ${NOMAD_TASK_NAME}";
  CHECK(rig.fetch() == "");
  CHECK(rig.file("main/local/tool") == "content");
  CHECK(rig.events == std::vector<std::string>{"Downloading Artifacts"});
  REQUIRE(rig.asked.size() == 1);
  CHECK(rig.asked[0].headers.find("X-Token") == "abc main");
  CHECK_FALSE(posix::exists(rig.dir / "main/tmp/.artifact"));
}

TEST_CASE("what is in place is not fetched again", "[artifacts]") {
  FetchRig rig;
  rig.pages["/a"] = "a";
  rig.want(rig.url + "/a");
  rig.want(rig.url + "/b");
  CHECK(rig.fetch().find("status 404") != std::string::npos);
  rig.pages["/b"] = "b";
  CHECK(rig.fetch() == "");
  CHECK(rig.asked.size() == 3);
  CHECK(rig.fetch() == "");
  CHECK(rig.asked.size() == 3);
  CHECK(rig.events.empty());
}

TEST_CASE("only what may go better another time is tried again", "[artifacts]") {
  FetchRig rig;
  rig.want(rig.url + "/tool?password=secret");
  SECTION("a server in trouble") {
    rig.pages["/tool"] = "";
    rig.status = 503;
    CHECK(rig.fetch() == "failed to download artifact 1: " + rig.url + " was answered with status 503");
    CHECK(rig.failure.recoverable);
  }
  SECTION("a file that is not there") {
    CHECK(rig.fetch() == "failed to download artifact 1: " + rig.url + " was answered with status 404");
    CHECK(rig.failure.recoverable);  // it may not be published yet
  }
  SECTION("a server that is not there") {
    rig.task.artifacts[0].source = "http://127.0.0.1:1/tool";
    CHECK(rig.fetch().find("127.0.0.1") != std::string::npos);
    CHECK(rig.failure.recoverable);
  }
  REQUIRE(rig.failure.event);
  CHECK(rig.failure.event->type == "Failed Artifact Download");
}

TEST_CASE("a file must have the checksum that is asked for", "[artifacts]") {
  FetchRig rig;
  rig.pages["/tool"] = "abc";
  rig.pages["/SUMS"] = "00  other\n900150983cd24fb0d6963f7d28e17f72 *tool\n";
  const auto right =
      GENERATE("md5:900150983cd24fb0d6963f7d28e17f72", "sha1:a9993e364706816aba3e25717850c26c9cd0d89d",
               "sha256:BA7816BF8F01CFEA414140DE5DAE2223B00361A396177A9CB410FF61F20015AD", "file:URL/SUMS");
  std::string checksum = right;
  if (checksum.starts_with("file:")) checksum = "file:" + rig.url + "/SUMS";
  rig.want(rig.url + "/tool").options["checksum"] = checksum;
  CHECK(rig.fetch() == "");
  rig.pages["/tool"] = "abd";
  rig.pages["/other"] = "abd";
  rig.task.artifacts[0].source = rig.url + "/tool?again";
  CHECK(rig.fetch().find("checksum is") != std::string::npos);
  CHECK_FALSE(rig.failure.recoverable);
  CHECK(rig.file("main/local/tool") == "abc");
}

TEST_CASE("an archive is unpacked, whole or in part", "[artifacts]") {
  FetchRig rig;
  rig.pages["/x.tar"] = Tar()
                            .add("bin/", '5', "")
                            .add("bin/tool", '0', "run")
                            .add("bin/link", '2', "", "tool")
                            .add("doc", '0', "text")
                            .bytes();
  SECTION("whole") {
    rig.want(rig.url + "/x.tar", "local/deep/er");
    CHECK(rig.fetch() == "");
    CHECK(rig.file("main/local/deep/er/bin/tool") == "run");
    CHECK(rig.file("main/local/deep/er/bin/link") == "run");
    CHECK(rig.file("main/local/deep/er/doc") == "text");
  }
  SECTION("a directory of it") {
    rig.want(rig.url + "/x.tar//bin");
    CHECK(rig.fetch() == "");
    CHECK(rig.file("main/local/tool") == "run");
    CHECK_FALSE(posix::exists(rig.dir / "main/local/doc"));
  }
  SECTION("a file of it") {
    rig.want(rig.url + "/x.tar//bin/tool", "local/name").mode = "file";
    CHECK(rig.fetch() == "");
    CHECK(rig.file("main/local/name") == "run");
  }
  SECTION("not at all") {
    rig.want(rig.url + "/x.tar").options["archive"] = "false";
    CHECK(rig.fetch() == "");
    CHECK(rig.file("main/local/x.tar").size() == rig.pages["/x.tar"].size());
  }
  SECTION("into what the group shares") {
    rig.want(rig.url + "/x.tar", "${NOMAD_ALLOC_DIR}/data");
    CHECK(rig.fetch() == "");
    CHECK(rig.file("alloc/data/doc") == "text");
  }
}

TEST_CASE("compressed archives are told by their names", "[artifacts]") {
  FetchRig rig;
  command(
      "cd " + rig.dir.path() +
      " && mkdir in && echo hello > in/file && tar czf x.tar.gz -C in file && gzip -c in/file > file.txt.gz");
  rig.pages["/x.tar.gz"] = rig.pages["/x"] = rig.file("x.tar.gz");
  rig.pages["/file.txt.gz"] = rig.file("file.txt.gz");
  SECTION("a name") { rig.want(rig.url + "/x.tar.gz"); }
  SECTION("the option") { rig.want(rig.url + "/x").options["archive"] = "tar.gz"; }
  SECTION("a single file") { rig.want(rig.url + "/file.txt.gz"); }
  CHECK(rig.fetch() == "");
  CHECK((rig.file("main/local/file") == "hello\n" || rig.file("main/local/file.txt") == "hello\n"));
}

TEST_CASE("nothing of an archive lands outside of the task's directory", "[artifacts]") {
  FetchRig rig;
  const auto outside = rig.dir / "outside";
  ::mkdir(outside.c_str(), 0777);
  ::chmod(outside.c_str(), 0777);
  Tar tar;
  SECTION("by dots") { tar.add("../../../outside/file", '0', "x"); }
  SECTION("by an absolute name") { tar.add(outside + "/file", '0', "x"); }
  SECTION("through a link") { tar.add("way", '2', "", outside).add("way/file", '0', "x"); }
  SECTION("by a hard link") { tar.add("file", '1', "", "../../../outside/file"); }
  SECTION("as a device") { tar.add("file", '3', ""); }
  rig.pages["/x.tar"] = tar.bytes();
  rig.want(rig.url + "/x.tar");
  CHECK(rig.fetch().find("unpacking x.tar: ") != std::string::npos);
  CHECK_FALSE(rig.failure.recoverable);
  CHECK(posix::list(outside).empty());
  CHECK(posix::list(rig.dir / "main/local").empty());
}

TEST_CASE("a link in the way of an artifact is not followed", "[artifacts]") {
  FetchRig rig;
  const auto outside = rig.dir / "outside";
  ::mkdir(outside.c_str(), 0777);
  ::chmod(outside.c_str(), 0777);
  REQUIRE(::symlink(outside.c_str(), (rig.dir / "main/local/way").c_str()) == 0);
  rig.pages["/tool"] = "x";
  rig.want(rig.url + "/tool", "local/way");
  CHECK_FALSE(rig.fetch().empty());
  CHECK(posix::list(outside).empty());
}

TEST_CASE("an artifact that is too large is given up", "[artifacts]") {
  FetchRig rig;
  rig.options.limits.http_max_size = {"1000"};
  rig.options.limits.decompression_file_count_limit = 3;
  rig.pages["/big"] = std::string(1001, 'x');
  rig.pages["/many.tar"] = "";
  SECTION("in bytes") { rig.want(rig.url + "/big"); }
  SECTION("in files") {
    rig.options.limits.http_max_size = {"100KB"};
    Tar tar;
    for (const char* name : {"a", "b", "c", "d"}) tar.add(name, '0', "x");
    rig.pages["/many.tar"] = tar.bytes();
    rig.want(rig.url + "/many.tar");
  }
  CHECK_FALSE(rig.fetch().empty());
  CHECK_FALSE(rig.failure.recoverable);
}

TEST_CASE("a repository is fetched at the ref that is asked for", "[artifacts][git]") {
  FetchRig rig;
  const auto repository = rig.dir / "repo";
  const std::string git = "git -C " + repository + " -c user.name=a -c user.email=a@b.example ";
  command("git init -q -b main " + repository + " && mkdir " + repository + "/sub && echo one > " +
          repository + "/sub/file");
  command(git + "add . && " + git + "commit -qm one && " + git + "tag v1 && echo two > " + repository +
          "/sub/file && " + git + "commit -qam two");
  command("chmod -R a+rX " + repository);
  SECTION("the newest") {
    rig.want("git::" + repository, "local/conf");
    CHECK(rig.fetch() == "");
    CHECK(rig.file("main/local/conf/sub/file") == "two\n");
  }
  SECTION("a tag, and a part") {
    rig.want("git::file://" + repository + "//sub?ref=v1", "local/conf");
    CHECK(rig.fetch() == "");
    CHECK(rig.file("main/local/conf/file") == "one\n");
  }
  SECTION("one that is not there") {
    rig.want("git::file://" + repository + "?ref=v9");
    CHECK(rig.fetch().find("v9") != std::string::npos);
    CHECK_FALSE(rig.failure.recoverable);
  }
}

TEST_CASE("files of the node are copied, but for the agent's own", "[artifacts]") {
  FetchRig rig;
  command("cd " + rig.dir.path() +
          " && mkdir -p open/sub secret && echo a > open/sub/a && echo k > secret/key && chmod -R a+rX open "
          "secret");
  SECTION("a directory") {
    rig.want(rig.dir / "open", "local/copy");
    CHECK(rig.fetch() == "");
    CHECK(rig.file("main/local/copy/sub/a") == "a\n");
  }
  SECTION("a file") {
    rig.want("file://" + rig.dir.path() + "/open/sub/a");
    CHECK(rig.fetch() == "");
    CHECK(rig.file("main/local/a") == "a\n");
  }
  SECTION("what is the agent's") {
    rig.want(rig.dir / "secret/key");
    CHECK(rig.fetch().find("belongs to the agent") != std::string::npos);
    CHECK_FALSE(rig.failure.recoverable);
  }
}

TEST_CASE("a file of the node must be world-readable, whatever user the job names", "[artifacts]") {
  if (!is_root()) return test::skip("changing the user needs root");
  FetchRig rig;
  command("cd " + rig.dir.path() +
          " && mkdir -m 755 files && mkdir -m 700 closed && echo a > closed/open && " +
          "echo a > files/root && echo a > files/task && chown nobody files/task && chmod 600 files/* && " +
          "chmod 644 closed/open && ln -s " + rig.dir.path() + "/closed/open link");
  rig.task.user = GENERATE("root", "nobody");
  const std::string path = GENERATE("files/root", "files/task", "files", "closed/open", "link");
  rig.want(rig.dir / path).chown = true;
  CHECK_THAT(rig.fetch(), Catch::EndsWith("Permission denied"));
  CHECK(posix::list(rig.dir / "main/local").empty());
}

TEST_CASE("with chown the task's user owns what was fetched, and the directories made for it",
          "[artifacts]") {
  if (!is_root()) return test::skip("changing the user needs root");
  FetchRig rig;
  rig.task.user = "47110";
  rig.pages["/x.tar"] =
      Tar().add("bin/", '5', "").add("bin/tool", '0', "run").add("link", '2', "", "/etc/passwd").bytes();
  rig.pages["/more"] = "";
  rig.want(rig.url + "/x.tar", "local/app").chown = true;
  rig.want(rig.url + "/more", "local/app/bin").chown = true;
  REQUIRE(rig.fetch() == "");
  for (const char* name : {"app", "app/bin", "app/bin/tool", "app/bin/more", "app/link"}) {
    struct stat info {};
    REQUIRE(::lstat((rig.dir / "main/local/" + name).c_str(), &info) == 0);
    CHECK(info.st_uid == 47110);
  }
}

TEST_CASE("the login of a repository reaches its server, but no event or command line", "[artifacts][git]") {
  FetchRig rig;
  bool shown = false;
  rig.on_request = [&](const net::http::Request& request, net::http::Response& response) {
    for (const auto& pid : posix::list("/proc"))
      if (const auto line = posix::read_file("/proc/" + pid + "/cmdline"); line.ok())
        shown |=
            line->find("stork") != std::string::npos && line->find(rig.url.substr(7)) != std::string::npos;
    if (request.headers.find("Authorization")) return;
    response.status = 401;
    response.headers.set("WWW-Authenticate", "Basic realm=\"git\"");
  };
  const auto [login, sent] = GENERATE(
      table<std::string, std::string>({{"crane:stork%2F@1", "crane:stork/@1"}, {"stork", "stork:"}}));
  rig.want("git::http://" + login + "@" + rig.url.substr(7) + "/repo.git");
  CHECK_THAT(rig.fetch(), Catch::Contains("not found") && !Catch::Contains("stork"));
  CHECK_FALSE(shown);
  REQUIRE_FALSE(rig.asked.empty());
  CHECK(rig.asked.back().headers.find("Authorization").value_or("") == "Basic " + core::to_base64(sent));
}

TEST_CASE("a fetch that is given up leaves no process behind", "[artifacts]") {
  FetchRig rig;
  rig.want(rig.url + "/tool");
  auto what = rig.spec();
  bool told = false;
  auto step = fetch_artifacts(rig.t.loop, rig.options)(
      what, {.tell = [](const std::string&, const std::string&) {},
             .done = [&](std::optional<SetupFailure>) { told = true; }});
  step.reset();
  rig.t.loop.defer([&] { rig.t.stop(); });
  rig.t.run();
  CHECK_FALSE(told);
}
