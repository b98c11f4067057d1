// SPDX-License-Identifier: MPL-2.0
#include "core/features/compose/decisions/checkouts.h"

#include <catch2/catch.hpp>

#include "core/features/compose/decisions/doubtful_orphans.h"
#include "core/features/compose/job/stopping.h"
#include "core/features/compose/job/translate.h"
#include "core/model/alloc/kept_container.h"
#include "tests/unit/core/features/compose/read/memory_files.h"

using namespace core;
using Catch::Contains;

namespace {

constexpr const char* kBlog =
    "web: {image: 'ann/blog:1', x-ingress: blog.example.com}, db: {image: postgres}";

compose::Project project_with(const std::string& services, const std::string& head = "") {
  const test::MemoryFiles files{{"/deploy/compose.yaml", head + "services: {" + services + "}"}};
  return compose::read_project({"/deploy"}, files).value();
}

model::Job job_of(const compose::Project& project) {
  compose::Facts facts;
  for (const auto& service : project.root["services"].children)
    facts.images.known[service.key] = {service["image"].text};
  return compose::translate(project, facts).value().job;
}

// The blog is deployed from its folder, and a command runs in another one.
struct TwoFolders {
  compose::Checkouts known{{"laptop:/blog/deploy"}};
  std::string deployed = kBlog;
  compose::Checkout here{"laptop:/other/deploy"};
  compose::JobChange change = {};

  compose::CheckoutVerdict up(const std::string& services, const std::string& head = "") const {
    const auto files = project_with(services, head);
    const auto registered = job_of(project_with(deployed)), next = job_of(files);
    return judge_checkout(files, here, known, &registered, {&next, change.removes, change.replaces});
  }
  bool takes_over(const std::string& services, const std::string& head = "") const {
    const auto verdict = up(services, head);
    return verdict.difference.empty() && verdict.doubtful_orphans.empty();
  }
};

}  // namespace

TEST_CASE("another folder may update a project, but not end its services", "[compose]") {
  const TwoFolders two;
  CHECK(two.takes_over(kBlog));
  CHECK(two.takes_over(
      "web: {image: 'registry.example/blog:2'}, db: {image: postgres}, cache: {image: redis}"));
  CHECK(two.takes_over("web: {image: blog}, db: {image: postgres, profiles: [own]}"));
  CHECK_THAT(two.up("wiki: {image: blog}, db: {image: postgres}").difference,
             Contains("has the service web"));
  CHECK_THAT(two.up("web: {image: wiki}, db: {image: postgres}").difference, Contains("has the image blog"));
  CHECK_THAT(two.up("web: {image: blog, x-ingress: wiki.example.com}, db: {image: postgres}").difference,
             Contains("serves blog.example.com"));
  CHECK_THAT(two.up("site: {image: other, x-ingress: blog.example.com}").difference,
             Contains("have site instead"));
  const auto same_domain = two.up("web: {image: other, x-ingress: blog.example.com}");
  CHECK(same_domain.difference.empty());
  CHECK(same_domain.doubtful_orphans == std::set<std::string>{"db"});
  const auto fewer = two.up("db: {image: postgres}");
  CHECK(fewer.difference.empty());
  CHECK(fewer.doubtful_orphans == std::set<std::string>{"web"});
}

TEST_CASE("a project's folder and its repository each allow any change", "[compose]") {
  TwoFolders two;
  two.known = {{"ci:/build/deploy", "", "ann/blog /deploy/"}, {"laptop:/blog/deploy", "c0ffee /deploy/"}};
  const auto* wiki = "wiki: {image: wiki}";
  CHECK_FALSE(two.takes_over(wiki));
  two.here =
      GENERATE(compose::Checkout{"laptop:/blog/deploy"}, compose::Checkout{"new:/deploy", "c0ffee /deploy/"},
               compose::Checkout{"new:/deploy", "", "ann/blog /deploy/"});
  CHECK(two.takes_over(wiki));
}

TEST_CASE("another repository is another project, whatever its files say", "[compose]") {
  TwoFolders two;
  two.known[0].history = "c0ffee /blog/deploy/";
  two.here.history = GENERATE("decade /blog/deploy/", "c0ffee /wiki/deploy/");
  CHECK_THAT(two.up(kBlog).difference, Contains("git repository"));
  CHECK_THAT(judge_checkout(project_with(kBlog), two.here, two.known, nullptr).difference,
             Contains("git repository"));
}

TEST_CASE("clones of one template with remotes of their own are judged by their files", "[compose]") {
  TwoFolders two;
  two.known[0] = {"laptop:/blog/deploy", "c0ffee /", "ann/blog /"};
  two.here = {"laptop:/other/deploy", "c0ffee /", "bob/fork /"};
  CHECK(two.takes_over(kBlog));
  CHECK_FALSE(two.up("wiki: {image: wiki}, db: {image: postgres}").difference.empty());
}

TEST_CASE("without known checkouts only an exchange of the main services is refused", "[compose]") {
  TwoFolders two;
  two.known.clear();
  CHECK(two.takes_over("db: {image: mariadb}"));
  CHECK(two.takes_over("renamed: {image: blog}, db: {image: postgres}"));
  CHECK_FALSE(two.up("wiki: {image: wiki}, db: {image: postgres}").difference.empty());
  two.deployed += ", cache: {image: memcached}";
  CHECK(two.takes_over("web: {image: blog}, db: {image: postgres}, store: {image: redis}"));
  CHECK_FALSE(two.takes_over(
      "wiki: {image: wiki, x-ingress: wiki.example.com}, db: {image: postgres}, cache: {image: memcached}"));
}

TEST_CASE("an unconfirmed folder ends only the one-off jobs of its own services", "[compose]") {
  TwoFolders two;
  const auto files = project_with("db: {image: postgres}, tool: {image: tool, profiles: [tools]}");
  const auto verdict = judge_checkout(files, two.here, two.known, nullptr);
  CHECK(verdict.may_end(files, "tool"));
  CHECK_FALSE(verdict.may_end(files, "migrate"));
  CHECK(judge_checkout(files, two.known[0], two.known, nullptr).may_end(files, "migrate"));
  CHECK(judge_checkout(files, two.here, {}, nullptr).may_end(files, "migrate"));
}

TEST_CASE("a deployment keeps doubtful orphans, and does not start those of a stopped job", "[compose]") {
  auto registered = job_of(project_with(kBlog));
  registered.stop = GENERATE(false, true);
  compose::Translation next;
  next.job = job_of(project_with("db: {image: postgres}"));
  REQUIRE(keep_doubtful_orphans(registered, {"web"}, next).ok());
  REQUIRE(next.job.group("web") != nullptr);
  CHECK(compose::stopped_count(*next.job.group("web")) == (registered.stop ? 1 : 0));
  CHECK(compose::stopped_count(*next.job.group("db")) == 0);
}

TEST_CASE("a service that shares its network with a doubtful orphan is neither replaced nor ended",
          "[compose]") {
  const auto registered =
      job_of(project_with("db: {image: postgres}, vpn: {image: vpn, network_mode: 'service:db'}"));
  const auto [own, orphan] = GENERATE(table<std::string, std::string>({{"db", "vpn"}, {"vpn", "db"}}));
  compose::Translation next;
  next.job = job_of(project_with(own + ": {image: any}"));
  for (const auto& status : {keep_doubtful_orphans(registered, {orphan}, next),
                             compose::check_orphans_spared(registered, {orphan}, {own})}) {
    REQUIRE_FALSE(status.ok());
    CHECK_THAT(status.error().detail, Contains("service " + orphan) && Contains("network with " + own));
  }
}

TEST_CASE("down beside doubtful orphans leaves them, and renews its own containers once", "[compose]") {
  compose::Progress now{job_of(project_with(
      "db: {image: postgres}, api: {image: api, depends_on: [db]}, web: {image: blog, depends_on: [db]}"))};
  const auto ending = compose::with_dependents(now.job, {"db"}, {"web"});
  CHECK(ending == compose::ServiceNames{"api", "db"});
  CHECK(compose::check_orphans_spared(now.job, {"web"}, ending).ok());
  CHECK_FALSE(compose::check_orphans_spared(now.job, {"web"}, {"web"}).ok());

  auto next = now.job;
  REQUIRE(retire_services(now, ending, next).ok());
  CHECK(to_json(*next.group("web")) == to_json(*now.job.group("web")));
  CHECK(next.group("db")->count == 0);
  CHECK(next.group("db")->meta.contains(model::kRecreatedMeta));
  now.job = next;
  now.job.job_modify_index = next.job_modify_index = Index{7};
  REQUIRE(retire_services(now, ending, next).ok());
  CHECK(to_json(next) == to_json(now.job));
}

TEST_CASE("a token that may not write the variable is warned only if a confirmation is lost", "[compose]") {
  CHECK(compose::warns_of_lost_record(Errc::denied, true, false));
  CHECK_FALSE(compose::warns_of_lost_record(Errc::denied, true, true));
  CHECK_FALSE(compose::warns_of_lost_record(Errc::denied, false, false));
  CHECK(compose::warns_of_lost_record(Errc::unavailable, false, true));
}

TEST_CASE("a project with a name of its own is refused only for another origin", "[compose]") {
  const auto* named = "name: deploy\n";
  TwoFolders two;
  CHECK(two.takes_over("web: {image: wiki}", named));
  CHECK_THAT(two.up("wiki: {image: wiki}, db: {image: postgres}", named).difference,
             Contains("wiki instead"));

  two.known[0].remote = "ann/blog /";
  two.here.remote = "bob/wiki /";
  CHECK_THAT(two.up(kBlog, named).difference, Contains("git repository"));
  two.change.removes = false;
  CHECK(two.up("wiki: {image: wiki}", named).doubtful_orphans == std::set<std::string>{"db", "web"});
  two.known.clear();
  CHECK(two.takes_over("wiki: {image: wiki}", named));
}

TEST_CASE("only a command that repeats the folder's name confirms the folder", "[compose]") {
  const test::MemoryFiles files{{"/deploy/compose.yaml", "services: {db: {image: postgres}}"}};
  const auto named = [&](const std::string& name) {
    compose::ReadOptions options{"/deploy"};
    options.name = name;
    return compose::read_project(options, files).value();
  };
  CHECK(repeats_folder_name(named("deploy")));
  CHECK_FALSE(repeats_folder_name(named("staging")));
  CHECK_FALSE(repeats_folder_name(named("")));
  CHECK_FALSE(repeats_folder_name(project_with(kBlog, "name: deploy\n")));
}

TEST_CASE("another file of a repository is another origin, but may add its own part", "[compose]") {
  TwoFolders two;
  two.known[0].history = "c0ffee /deploy/";
  two.here = two.known[0];
  two.here.file = compose::distinct_file_name("docker-compose.yml");
  CHECK(two.takes_over("wiki: {image: wiki}"));
  two.here.file = compose::distinct_file_name("wiki.yaml");
  CHECK_THAT(two.up(kBlog).difference, Contains("another Compose file"));
  CHECK_THAT(two.up("wiki: {image: wiki}").difference, Contains("another Compose file"));
  two.change.removes = false;
  CHECK(two.up("web: {image: wiki}").doubtful_orphans == std::set<std::string>{"db"});

  const auto registered = job_of(project_with(kBlog));
  CHECK(judge_checkout(project_with("wiki: {image: wiki}"), two.here, two.known, &registered)
            .difference.empty());
}

TEST_CASE("a folder stays the origin until it holds another repository", "[compose]") {
  const compose::Checkouts known{{"ci:/build", "c0ffee /", "ann/blog /"}};
  CHECK(is_among({"ci:/build"}, known));
  CHECK(is_among({"ci:/build", "c0ffee /", "moved/blog /"}, known));
  CHECK(is_among({"ci:/build", "decade /", "ann/blog /"}, known));
  CHECK_FALSE(is_among({"ci:/build", "decade /", "bob/wiki /"}, known));
  CHECK(to_json(with_checkout({{"ci:/build"}}, known[0])) == to_json(known));
}

TEST_CASE("the variable adds checkouts to the job's origins, unless the job was taken over", "[compose]") {
  const compose::Checkout ann{"ann:/deploy"}, bob{"bob:/deploy"}, wiki{"wiki:/deploy"};
  auto job = job_of(project_with(kBlog));
  CHECK(is_among(bob, compose::known_checkouts(&job, {bob, ann})));
  compose::set_origins(job, {ann});
  CHECK(is_among(ann, compose::known_checkouts(&job, {})));
  CHECK(is_among(bob, compose::known_checkouts(&job, {bob, ann})));
  compose::set_origins(job, {wiki});
  CHECK_FALSE(is_among(bob, compose::known_checkouts(&job, {bob, ann})));
}

TEST_CASE("a repository has one name, however its URL is spelled", "[compose]") {
  for (const auto* url : {"git@example.com:ann/shop.git", "https://ci:s3/cret@example.com/Ann/shop",
                          "ssh://git@example.com:22/ann/shop.git/", "https://example.com/ann/shop?token=a/b"})
    CHECK(compose::repository_of(url) == "ann/shop");
  CHECK(compose::repository_of("").empty());
}
