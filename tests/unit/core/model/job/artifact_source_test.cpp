// SPDX-License-Identifier: MPL-2.0
#include "core/model/job/artifact_source.h"

#include <catch2/catch.hpp>

#include "core/model/job/job.h"
#include "tests/support/builders.h"

using namespace core;
using namespace core::model;

namespace {

ArtifactSource parsed(std::string_view text, const std::map<std::string, std::string>& options = {}) {
  const auto source = parse_artifact_source(text, options);
  if (!source.ok()) FAIL(source.error().detail);
  return *source;
}

Artifact artifact(std::string source, std::string mode = "", std::string destination = "",
                  std::string checksum = "") {
  Artifact made;
  made.source = std::move(source);
  made.mode = std::move(mode);
  made.destination = std::move(destination);
  if (!checksum.empty()) made.options["checksum"] = std::move(checksum);
  return made;
}

std::string refusal(const Artifact& artifact) {
  auto job = test::JobBuilder().build();
  job.groups[0].tasks[0].artifacts = {artifact};
  canonicalize(job, "global");
  const auto faults = validate(job);
  return faults.empty() ? "" : multi_error(faults);
}

}  // namespace

TEST_CASE("sources are read in all their forms", "[model][artifact]") {
  struct Case {
    const char *text, *url, *subdir;
    Getter getter;
  };
  const auto one = GENERATE(
      Case{"https://a.example/x/tool.tar.gz", "https://a.example/x/tool.tar.gz", "", Getter::http},
      Case{"http://a.example/x.zip//bin/tool?v=1", "http://a.example/x.zip?v=1", "bin/tool", Getter::http},
      Case{"git::https://a.example/conf.git//sub/dir?ref=v1", "https://a.example/conf.git", "sub/dir",
           Getter::git},
      Case{"git::ssh://git@a.example/conf.git", "ssh://git@a.example/conf.git", "", Getter::git},
      Case{"git@a.example:team/conf.git?ref=v1", "ssh://git@a.example/team/conf.git", "", Getter::git},
      Case{"github.com/user/repo", "https://github.com/user/repo.git", "", Getter::git},
      Case{"github.com/user/repo/sub/dir", "https://github.com/user/repo.git", "sub/dir", Getter::git},
      Case{"github.com/user/repo//sub", "https://github.com/user/repo.git", "sub", Getter::git},
      Case{"s3::https://s3-eu-west-1.amazonaws.com/bucket/key",
           "https://s3-eu-west-1.amazonaws.com/bucket/key", "", Getter::s3},
      Case{"bucket.s3-eu-west-1.amazonaws.com/some/key", "https://s3-eu-west-1.amazonaws.com/bucket/some/key",
           "", Getter::s3},
      Case{"s3::http://127.0.0.1:9000/bucket/key?aws_access_key_id=a", "http://127.0.0.1:9000/bucket/key", "",
           Getter::s3},
      Case{"file:///srv/a%20b", "/srv/a b", "", Getter::file},
      Case{"/srv/data", "/srv/data", "", Getter::file});
  CAPTURE(one.text);
  const auto source = parsed(one.text);
  CHECK(source.url == one.url);
  CHECK(source.subdir == one.subdir);
  CHECK(source.getter == one.getter);
}

TEST_CASE("what is told to the getter is kept from the server", "[model][artifact]") {
  const auto source = parsed("https://a.example/tool?archive=false&token=x%26y&checksum=md5:00",
                             {{"checksum", "sha256:11"}, {"page", "a b"}});
  CHECK(source.url == "https://a.example/tool?token=x%26y&page=a%20b");
  CHECK(source.option("archive") == "false");
  CHECK(source.option("checksum") == "sha256:11");
  CHECK(source.file_name() == "tool");
  CHECK(parsed("https://a.example").file_name() == "");
  CHECK(parsed("https://a.example/x?filename=y").file_name() == "y");
}

TEST_CASE("an artifact that cannot be fetched is refused with the reason", "[model][artifact]") {
  struct Case {
    Artifact artifact;
    const char* words;
  };
  const auto one =
      GENERATE(Case{artifact(""), "source must be specified"},
               Case{artifact("hg::https://a.example/x"), "artifacts cannot be fetched by \"hg\""},
               Case{artifact("tool.tar.gz"), "has no known protocol"},
               Case{artifact("ftp://a.example/x"), "has no known protocol"},
               Case{artifact("https://a.example/x//../../y"), "names a subdirectory outside the artifact"},
               Case{artifact("https://a.example/x", "all"),
                    "invalid artifact mode \"all\"; must be one of: any, file, dir"},
               Case{artifact("https://a.example/x", "", "local/../../other"),
                    "destination escapes allocation directory"},
               Case{artifact("https://a.example/x", "", "", "abc"),
                    "checksum must be given as \"type:value\"; got \"abc\""},
               Case{artifact("https://a.example/x", "", "", "crc:1"), "unsupported checksum type: crc"});
  CAPTURE(one.words);
  CHECK(refusal(one.artifact).find(one.words) != std::string::npos);
}

TEST_CASE("what only the node can fill in is judged there", "[model][artifact]") {
  CHECK(refusal(artifact("${meta.mirror}/x", "", "${NOMAD_TASK_DIR}/x")).empty());
  CHECK(refusal(artifact("https://a.example/x", "", "../alloc/data")).empty());
}

TEST_CASE("the error of an artifact's source does not quote it", "[model][artifact]") {
  const auto parsed = core::model::parse_artifact_source("htps://ann:sesame@a.example/x?token=sesame", {});
  REQUIRE_FALSE(parsed.ok());
  CHECK_THAT(parsed.error().detail, !Catch::Contains("sesame"));
}
