// SPDX-License-Identifier: MPL-2.0
// Templates, their sources, and their change_mode.
#include "core/features/ingress/config_tree.h"
#include "tests/unit/core/client/hooks/rig.h"

using namespace test::hooks;
using Kind = TaskTransition::Kind;
using Source = tmpl::Need::Source;

namespace {

const tmpl::Need kPort{.source = Source::key, .path = "shop/port"};

Response data(const std::string& text, std::uint64_t index) { return SourceData{tmpl::Value(text), index}; }

model::AllocPtr with_file(const model::Template& file, const std::string& id = "a1") {
  return alloc_with([&](model::Task& task) { task.templates = {file}; }, id);
}

void start(Rig& rig) {
  rig.prestart(Stage::templates);
  rig.render({kPort}, {kPort});
  CHECK(rig.answer<QuerySource>(data("80", 5)).index == 0);
  CHECK(rig.render({kPort}, {}, true).known.size() == 1);
  REQUIRE(rig.done);
  rig.transition(Kind::started);
}

void change(Rig& rig, const std::string& value, std::uint64_t index) {
  rig.answer<QuerySource>(data(value, index));
  rig.pass(5s);
  rig.render({kPort}, {}, true);
  rig.pass(0s);
}

model::Template with_script(bool fail_on_error) {
  auto file = file_with("script");
  file.change_script.emplace().command = "/bin/reload";
  file.change_script->fail_on_error = fail_on_error;
  return file;
}

}  // namespace

TEST_CASE("one watch serves many tasks, as long as one of them needs it", "[client][template]") {
  Rig rig(with_file(file_with("noop")));
  start(rig);
  const auto first = rig.task;
  rig.alloc = with_file(file_with("noop"), "a2");
  rig.task.alloc = rig.alloc->id;
  rig.prestart(Stage::templates);
  rig.render({kPort}, {kPort});
  CHECK(rig.render({kPort}, {}).known.size() == 1);
  CHECK(rig.open<QuerySource>().size() == 1);
  rig.transition(Kind::stopped);
  CHECK(rig.open<QuerySource>().at(0).index == 5);
  rig.task = first;
  rig.transition(Kind::stopped);
  CHECK(rig.calls.empty());
  CHECK(rig.machine.empty());
}

TEST_CASE("only other content is a change, whatever the index", "[client][template]") {
  Rig rig(with_file(file_with("restart")));
  start(rig);
  rig.answer<QuerySource>(data("80", 6));
  rig.pass(1min);
  CHECK(rig.open<RenderTemplates>().empty());
  CHECK(rig.open<QuerySource>().at(0).index == 6);
  change(rig, "81", 6);
  CHECK(rig.told<client::RestartAsked>().size() == 1);
}

TEST_CASE("a task restarts with the last data while its source is away", "[client][template]") {
  Rig rig(with_file(file_with("restart")));
  start(rig);
  rig.answer<QuerySource>(Error{Errc::unavailable, "connection refused"});
  CHECK(rig.calls.empty());
  rig.transition(Kind::exited);
  rig.prestart(Stage::templates);
  CHECK(std::holds_alternative<Env>(rig.done.value()));
  rig.pass(250ms);
  CHECK(rig.open<QuerySource>().at(0).index == 0);
}

TEST_CASE("without Consul, services are watched in the cluster's own catalogue", "[client][template]") {
  Rig rig(with_file(file_with("noop")));
  const tmpl::Need db{.source = Source::service, .path = "db"};
  rig.prestart(Stage::templates);
  rig.render({db}, {db});
  rig.feed(ConsulDetected{false});
  REQUIRE(rig.open<QuerySource>().size() == 1);
  CHECK(rig.open<QuerySource>()[0].need.source == Source::nomad_service);
  CHECK(rig.open<QuerySource>()[0].need.space == "default");
}

TEST_CASE("a start fails for a refused variable, and waits for one that is not answered",
          "[client][template]") {
  Rig rig(with_file(file_with("noop")));
  const tmpl::Need theirs{.source = Source::variable, .path = "theirs"};
  rig.prestart(Stage::templates);
  rig.render({theirs}, {theirs});
  rig.answer<QuerySource>(Error{Errc::not_found, "no such task is known to run on the node"});
  rig.pass(3s);
  CHECK_FALSE(rig.done);
  CHECK(rig.told<client::TaskRemark>().at(0).text.starts_with("Missing: "));
  rig.answer<QuerySource>(Error{Errc::denied, "Permission denied"});
  rig.render({theirs}, {theirs});
  CHECK_THAT(std::get<PrestartFailure>(rig.done.value()).error.detail, Catch::Contains("is not permitted"));
}

TEST_CASE("a task's secrets are not read without a token of its own", "[client][template]") {
  Rig rig(with_file(file_with("noop")));
  const tmpl::Need secret{.source = Source::secret, .path = "shop"};
  rig.prestart(Stage::templates);
  rig.render({secret}, {secret});
  CHECK(rig.calls.empty());
  CHECK_FALSE(rig.done);
}

TEST_CASE("the end of a change script is reported, or fails its task", "[client][template]") {
  const auto [exit, text] =
      GENERATE(table<ScriptExit, std::string>({{{0, false}, "was run"},
                                               {{3, false}, "failed: exit code 3"},
                                               {{137, true}, "failed: the script timed out after 5s"}}));
  Rig rig(with_file(with_script(false)));
  start(rig);
  change(rig, "81", 6);
  CHECK(rig.answer<RunScript>(Response(exit)).script.command == "/bin/reload");
  CHECK(rig.told<client::TaskRemark>().at(0).text == "Script \"/bin/reload\" of a changed template " + text);

  Rig strict(with_file(with_script(true)));
  start(strict);
  change(strict, "81", 6);
  strict.answer<RunScript>(Error{Errc::not_found, "no such file"});
  CHECK(strict.told<client::TaskUnhealthy>().at(0).for_good);
}

TEST_CASE("a rolling restart waits for its turn, and keeps it until it is healthy",
          "[client][template][turns]") {
  Rig rig(with_file(file_with("rolling")));
  start(rig);
  change(rig, "81", 6);
  for (int refusals = 0; refusals < 2; ++refusals) {
    CHECK_FALSE(rig.answer<TakeTurn>(Error{Errc::conflict, "others first"}).held);
    rig.pass(2s);
  }
  CHECK(rig.told<client::TaskRemark>().size() == 1);
  CHECK(rig.told<client::RestartAsked>().empty());
  rig.answer<TakeTurn>();
  CHECK(rig.told<client::RestartAsked>().size() == 1);

  rig.condition = AllocCondition::unhealthy;
  rig.pass(2s);
  const auto kept = rig.answer<TakeTurn>();
  CHECK((kept.held && !kept.done));
  rig.condition = GENERATE(AllocCondition::healthy, AllocCondition::ended);
  rig.pass(2s);
  // The turn of an allocation that has ended is left to lapse.
  if (rig.condition == AllocCondition::healthy) CHECK(rig.answer<TakeTurn>().done);
  rig.pass(1min);
  CHECK(rig.open<TakeTurn>().empty());
}

TEST_CASE("only a proxy of the ingress starts from the files of an earlier agent", "[client][template]") {
  const bool of_ingress = GENERATE(false, true), files_exist = GENERATE(false, true);
  auto file = file_with("noop");
  file.env = GENERATE(false, true);
  auto job = test::JobBuilder().type("system").build();
  job.groups[0].tasks[0].templates = {file};
  if (of_ingress) job.ns = model::kIngressNamespace;
  Rig rig(test::AllocBuilder(std::make_shared<const model::Job>(job), test::NodeBuilder().share()).share());
  rig.prestart(Stage::templates);
  rig.answer<RenderTemplates>(Response(RenderedFiles{{false}, {false}, {kPort}, {kPort}, {}, files_exist}));
  CHECK(rig.done.has_value() == (of_ingress && files_exist && !file.env));
  CHECK(rig.open<QuerySource>().size() == 1);
}

TEST_CASE("a proxy's routes avoid silent nodes without a new answer of the servers", "[client][template]") {
  const auto routes = [](bool whole) {
    std::vector<std::string> urls{"http://10.224.2.2:80", "http://[fd00::1]:80", "h2c://10.224.20.2:80"};
    std::vector<std::string> addresses{"10.224.1.2:5432", "10.224.2.3:5432"};
    if (!whole) urls.erase(urls.begin()), addresses.pop_back();
    core::ingress::ConfigTree tree;
    tree.set("http.middlewares.header", R"({{"servers":[{"url":"http://10.224.2.2:80"},{}])");
    tree.set_each("http.services.alone.loadbalancer.servers", "url", {"http://10.224.2.4:80"});
    tree.set_each("http.services.web.loadbalancer.servers", "url", urls);
    tree.set_each("tcp.services.db.loadbalancer.servers", "address", addresses);
    return tree.text();
  };
  const tmpl::Need need{.source = Source::ingress, .path = "routes"};
  Rig rig(with_file(file_with("noop")));
  rig.prestart(Stage::templates);
  rig.render({need}, {need});
  rig.answer<QuerySource>(data(routes(true), 5));
  rig.render({need}, {}, true);
  rig.transition(Kind::started);
  for (const bool answers : {false, true}) {
    rig.feed(answers ? PeersSilent{} : PeersSilent{{model::Ipv4Range::parse("10.224.2.0/24").value()}});
    rig.pass(5s);
    CHECK(*rig.render({need}, {}, true).known.at(need).text() == routes(answers));
  }
}
