// SPDX-License-Identifier: MPL-2.0
// Older releases wrote some control characters into JSON as they are. Logs and databases still hold them.
#include "store/state/tables/row_digest.h"
#include "tests/unit/store/state/reading.h"

namespace {

constexpr const char* kColours = "\x1b[1mWelcome to production\x1b[0m\x1f and have a good time";

core::model::Job coloured() {
  auto job = test::JobBuilder("hello").group("api", 1).build();
  job.name = kColours;
  job.meta = std::map<std::string, std::string>{{"motd", kColours}};
  return job;
}

std::string unescaped(std::string json) {
  for (const auto& [escape, c] : {std::pair{"\\u001B", '\x1b'}, std::pair{"\\u001F", '\x1f'}})
    for (auto at = json.find(escape); at != std::string::npos; at = json.find(escape))
      json.replace(at, 6, 1, c);
  return json;
}

}  // namespace

TEST_CASE("an entry of the log whose texts hold control characters unescaped is applied", "[state]") {
  test::Scene scene;
  auto entry = scene.feed.entry(scene.registration(coloured(), 2));
  entry.payload = std::make_shared<const core::Bytes>(unescaped(*entry.payload));
  REQUIRE(entry.payload->find('\x1b') != std::string::npos);
  CHECK(scene.apply_entry(entry).outcome.ok());
  CHECK(scene.view().job({"default", {"hello"}})->name == kColours);
}

TEST_CASE("a database whose texts hold control characters unescaped opens, and is read", "[state]") {
  test::Reading f;
  f.scene.done(f.scene.registration(coloured(), 2));
  {
    auto db = store::Connection::open(f.path, {});
    REQUIRE(db.ok());
    for (const auto* set :
         {"job SET stub = replace(replace(stub, '\\u001B', char(27)), '\\u001F', char(31))",
          "job_version SET doc = replace(replace(doc, '\\u001B', char(27)), '\\u001F', char(31))"})
      REQUIRE(db->execute(std::string("UPDATE ") + set).ok());
    REQUIRE(store::state::prove_rows(*db).ok());
  }
  auto reopened = store::state::StateMachine::open(f.path);
  INFO((reopened.ok() ? std::string() : reopened.error().detail));
  REQUIRE(reopened.ok());
  const auto job = store::state::get_job(f.reader, {"default", {"hello"}}, core::model::Shape::current);
  REQUIRE(job.ok());
  CHECK(job->json.find('\x1b') == std::string::npos);
  const auto parsed = core::json::parse(job->json);
  REQUIRE(parsed.ok());
  CHECK(parsed->root().find("Name").value.string() == kColours);
}
