// SPDX-License-Identifier: MPL-2.0
// `nomad operator sql`, and the page of the manual about it. Run from the root of the tree, as make does.
#include <catch2/catch.hpp>

#include <fstream>
#include <iterator>
#include <sstream>

#include "tests/integration/harness/jobs.h"

using namespace integration;
using Catch::Contains;

namespace {

constexpr const char* kManager = "2b778dd9-f5f1-6f29-b4b4-9a5fa948757a";

// A dev agent with ACLs, a token and a variable.
struct Database {
  Database() {
    agent.start();
    const auto body = std::string(R"({"BootstrapSecret":")") + kManager + "\"}";
    REQUIRE(await([&] { return agent.put("/v1/acl/bootstrap", body).status == 200; }));
    agent.ask_with(kManager);
    REQUIRE(await([&] { return ready(agent); }));
    REQUIRE(await([&] { return agent.cli({"var", "put", "nomad/jobs/web", "password=xyzzy"}).code == 0; }));
  }
  Ran ask(const std::string& sql, const std::string& flag = "-csv") const {
    return agent.cli({"operator", "sql", flag, sql});
  }
  Directory data;
  Agent agent{{.arguments = {"-dev"},
               .config = "acl {\n  enabled = true\n}\n",
               .data_dir = data.path(),
               .ports = {}}};
};

std::vector<std::string> words_in(const std::string& line) {
  std::istringstream in(line);
  return {std::istream_iterator<std::string>(in), {}};
}

struct Example {
  std::string sql, heading;
};
std::vector<Example> examples_in(const std::string& path) {
  constexpr std::string_view kCommand = "    $ nomad operator sql \"";
  std::ifstream page(path);
  std::vector<Example> out;
  for (std::string line; std::getline(page, line);) {
    if (!line.starts_with(kCommand)) continue;
    Example example{.sql = line.substr(kCommand.size()), .heading = {}};
    while (!example.sql.ends_with('"') && std::getline(page, line)) example.sql += "\n" + line;
    example.sql.pop_back();
    std::getline(page, example.heading);
    out.push_back(std::move(example));
  }
  return out;
}

}  // namespace

TEST_CASE("each query in the manual gives rows with the columns that it shows", "[integration][sql]") {
  Database db;
  for (const std::string job : {"web", "report", "cache", "backup"})
    REQUIRE(
        db.agent.cli({"job", "run", "-detach", "tests/integration/state_queries/" + job + ".nomad"}).code ==
        0);
  REQUIRE(await([&] { return client_status(db.agent, "report") == "failed"; }));
  REQUIRE(db.agent.put("/v1/acl/token", R"({"Name":"CI","Type":"client","Policies":["deploy"]})").status ==
          200);
  const auto examples = examples_in("docs/reference/state-queries.md");
  CHECK(examples.size() == 20);
  for (const auto& example : examples) {
    Ran ran;
    const bool has_rows = await([&] {
      ran = db.agent.cli({"operator", "sql", example.sql});
      return ran.code != 0 || std::count(ran.out.begin(), ran.out.end(), '\n') > 1;
    });
    CAPTURE(example.sql, ran.err);
    CHECK(has_rows);
    CHECK(words_in(ran.out.substr(0, ran.out.find('\n'))) == words_in(example.heading));
  }
}

TEST_CASE("SQL statements cannot write or read secrets", "[integration][sql]") {
  Database db;
  const auto elsewhere = db.data.path() + "/copy.db";
  for (const auto& sql : std::vector<std::string>{
           "DELETE FROM node", "UPDATE node SET name = 'x' RETURNING id", "CREATE TEMP TABLE t (a)",
           "DROP VIEW jobs", "ATTACH '" + elsewhere + "' AS other", "VACUUM INTO '" + elsewhere + "'",
           "PRAGMA user_version = 1", "PRAGMA wal_checkpoint", "SELECT * FROM pragma_integrity_check",
           "COMMIT"}) {
    CAPTURE(sql);
    CHECK_THAT(db.ask(sql).err, Contains("400 (only statements that read are allowed)"));
  }
  CHECK_FALSE(std::ifstream(elsewhere).good());
  CHECK_THAT(db.ask("SELECT 1; SELECT 2").err, Contains("only one statement"));
  CHECK_THAT(db.ask(" /* nothing */ ").err, Contains("the SQL statement is empty"));
  CHECK_THAT(db.ask("SELECT * FROM dbstat").err, Contains("no such table"));

  std::string everything;
  for (const auto& name :
       words_in(db.ask("SELECT name FROM sqlite_schema WHERE type IN ('table', 'view')").out)) {
    if (name == "name") continue;
    const auto all = db.ask("SELECT * FROM " + name);
    CAPTURE(name, all.err);
    CHECK(all.code == 0);
    everything += all.out;
  }
  CHECK_THAT(everything, Contains("nomad/jobs/web") && Contains("acl_token"));
  const auto secrets = words_in(db.agent.sql(
      "SELECT secret_id FROM node UNION ALL SELECT items FROM variable UNION ALL SELECT sealed FROM root_key "
      "UNION ALL SELECT name FROM record WHERE kind = 'acl_secret'"));
  CHECK(secrets.size() == 4);
  for (const auto& secret : secrets) CHECK_THAT(everything, !Contains(secret));
  CHECK(db.ask("SELECT count(*) AS n FROM node WHERE secret_id <> ''").out == "n\n0\n");
  CHECK(db.ask("SELECT max(secret_id) AS s FROM (SELECT NULL AS secret_id) FULL JOIN node USING (secret_id)")
            .out == "s\n\n");
  for (const auto* sql :
       {"SELECT secret_id FROM main.node", "SELECT name FROM main.record",
        "SELECT secret_id FROM (SELECT NULL AS secret_id) FULL JOIN main.node USING (secret_id)"})
    CHECK_THAT(db.ask(sql).err, Contains("has secrets"));
  db.agent.ask_with("");
  CHECK_THAT(db.ask("SELECT 1").err, Contains("403"));
}

TEST_CASE("SQL statements are limited, and print a table or CSV or JSON from a server or a file",
          "[integration][sql]") {
  Database db;
  const std::string endless = "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) ";
  CHECK_THAT(db.ask(endless + "SELECT count(*) FROM n", "-timeout=100ms").err,
             Contains("did not end within 100ms"));
  CHECK_THAT(db.ask("SELECT 1", "-timeout=1h").err, Contains("at most 30s"));
  const auto many = db.ask(endless + "SELECT i FROM n", "-timeout=30s");
  CHECK(many.code == 2);
  CHECK_THAT(many.err, Contains("after 10000 rows"));
  CHECK_THAT(db.ask("SELECT zeroblob(9000000)", "-timeout=30s").err, Contains("after 0 rows"));
  CHECK_THAT(db.ask("SELECT zeroblob(90000000)").err, Contains("too big"));

  const std::string values = R"(SELECT 1 AS a, 2.5 AS b, NULL AS c, 'x,"y"' AS d, x'00ff' AS e)";
  CHECK(db.ask(values, "-stale").out == "a  b    c     d      e\n1  2.5  NULL  x,\"y\"  00ff\n");
  CHECK(db.ask(values).out == "a,b,c,d,e\n1,2.5,,\"x,\"\"y\"\"\",00ff\n");
  CHECK_THAT(db.ask(values, "-json").out, Contains("\"Columns\": [") && Contains("\"Truncated\": false"));

  const auto snapshot = db.data.path() + "/saved.snap";
  REQUIRE(db.agent.cli({"operator", "snapshot", "save", snapshot}).code == 0);
  for (const auto& path : {snapshot, db.data.path(), db.data.path() + "/server/state.db"}) {
    CAPTURE(path);
    CHECK(db.ask("SELECT path FROM variables WHERE bytes > 0", "-file=" + path).out ==
          "path\nnomad/jobs/web\n");
  }
  CHECK_THAT(db.ask("SELECT 1", "-file=" + db.data.file("text", std::string(200, 'x'))).err,
             Contains("not a database"));
  CHECK_THAT(db.ask("SELECT 1", "-file=" + snapshot + ".none").err, Contains("unable to open"));
}

TEST_CASE("no text in CSV begins like a formula", "[integration][sql]") {
  const Database db;
  CHECK(db.ask("SELECT '=1+1' AS a, ' @x' AS b, -5 AS c, 'x;=1' AS d, 'a-b' AS \"+e\"").out ==
        "a,b,c,d,'+e\n'=1+1,' @x,-5,\"x;=1\",a-b\n");
}
