// SPDX-License-Identifier: MPL-2.0
// Job files as people and their editors write them.
#include "tests/unit/core/jobspec/jobs.h"

using namespace test::jobspec;

namespace {

core::jobspec::JobFile read(std::string_view text) {
  auto file = core::jobspec::parse_job_file(text, "test.nomad");
  if (!file.ok()) FAIL(file.error().detail);
  return *file;
}

}  // namespace

TEST_CASE("line ends of Windows and a byte-order mark are not part of a job", "[jobspec][written]") {
  const auto text = with_task("config {\r\n command = <<EOT\r\necho a\r\necho b\r\nEOT\r\n}");
  std::string windows = "\xEF\xBB\xBF";
  for (const char c : text) windows += c == '\n' && windows.back() != '\r' ? "\r\n" : std::string(1, c);
  CHECK(parsed(windows).groups.at(0).tasks.at(0).config.at("command").text == R"("echo a\necho b\n")");
}

TEST_CASE("a job of the API is read with a byte-order mark, and with bytes that are not UTF-8",
          "[jobspec][written]") {
  const auto job = parsed("\xEF\xBB\xBF{\"Job\": {\"ID\": \"web\", \"Meta\": {\"a\": \"\xE9t\xE9\"}}}");
  CHECK(job.id.text == "web");
  CHECK(job.meta.at("a") == "\xEF\xBF\xBDt\xEF\xBF\xBD");
}

TEST_CASE("a file in UTF-16 is refused by name", "[jobspec][written]") {
  CHECK(refusal(std::string_view("\xFF\xFEj\0o\0b\0", 8)).find("UTF-16") != std::string::npos);
}

TEST_CASE("a comment does not swallow a file whose lines end with a carriage return", "[jobspec][written]") {
  for (const char* text : {"# mine\rjob \"j\" {}\r", "job \"j\" {\r  // mine\r}\r\n"})
    CHECK(refusal(text).find("carriage return") != std::string::npos);
  CHECK(read("job \"j\" {\r  type = \"batch\"\r}\r").job.type == core::model::JobType::batch);
}

TEST_CASE("HCL1 takes commas behind values", "[jobspec][written]") {
  core::jobspec::Options hcl1;
  hcl1.hcl1 = true;
  const auto job = parsed(
      "job \"a\" {\n priority = 70,\n datacenters = [\"x\"],\n meta { a = \"1\", b = \"2\", }\n}", hcl1);
  CHECK(job.priority == 70);
  CHECK(job.datacenters == std::vector<std::string>{"x"});
  CHECK(job.meta.size() == 2);
}

TEST_CASE("a number that becomes text is written in plain digits", "[jobspec][written]") {
  struct Example {
    const char* number;
    const char* text;
  };
  const auto example =
      GENERATE(Example{"0.0001", "0.0001"}, Example{"0.00001", "0.00001"}, Example{"1e-7", "0.0000001"},
               Example{"1.25e-9", "0.00000000125"}, Example{"1e21", "1000000000000000000000"},
               Example{"-2.5e-6", "-0.0000025"}, Example{"1.5e3", "1500"},
               Example{"18446744073709551616", "18446744073709551616"});
  CAPTURE(example.number);
  CHECK(task_with("env {\n A = " + std::string(example.number) + "\n}").env.at("A") == example.text);
  CHECK(task_with("config {\n args = [" + std::string(example.number) + "]\n}").config.at("args").text ==
        "[" + std::string(example.text) + "]");
}

TEST_CASE("a port label may hold a hyphen, but is one variable with its twin", "[jobspec][written]") {
  const auto job = parsed("job \"j\" {\n group \"g\" {\n network {\n port \"http-public\" {}\n}\n}\n}");
  CHECK(job.groups.at(0).networks.at(0).dynamic_ports.at(0).label == "http-public");
  CHECK(refusal("job \"j\" {\n group \"g\" {\n network {\n port \"a-b\" {}\n port \"a_b\" {}\n}\n}\n}")
            .find("collision") != std::string::npos);
}

TEST_CASE("what asks for nothing special is taken", "[jobspec][written]") {
  const auto pool = GENERATE("default", "all", "gpu");
  CHECK(read("job \"j\" {\n node_pool = \"" + std::string(pool) + "\"\n}").warnings.empty());
}

TEST_CASE("a key that this release has not is told from a spelling mistake", "[jobspec][written]") {
  CHECK(refusal("job \"j\" {\n group \"g\" {\n task \"t\" {\n schedule {\n cron {\n start = \"0 0 1 * * "
                "*\"\n}\n}\n}\n}\n}")
            .find("not supported by this release") != std::string::npos);
  CHECK(refusal("job \"j\" {\n max_run_duration = \"1h\"\n}").find("belongs in a group") !=
        std::string::npos);
  CHECK(refusal("job \"j\" {\n prioritty = 70\n}").find("Did you mean \"priority\"?") != std::string::npos);
  CHECK(refusal("job \"j\" {\n node_pol = \"gpu\"\n}").find("Did you mean \"node_pool\"?") !=
        std::string::npos);
}

TEST_CASE("a key without effect is warned of with its line", "[jobspec][written]") {
  CHECK(read(with_task("logs {\n enabled = false\n}")).warnings.size() == 1);
}

TEST_CASE("keys of the first releases that never had an effect are named with their line", "[jobspec]") {
  CHECK(read("job \"j\" {\n constraint {\n attribute = \"a\"\n value = \"b\"\n weight = 50\n}\n}").warnings ==
        std::vector<std::string>{"test.nomad:5: weight has no effect: only an affinity has a weight"});
  CHECK(read(with_task("service {\n name = \"web\"\n id = \"web-1\"\n}")).warnings.size() == 1);
  CHECK(read(with_task("logs {\n enabled = false\n}")).warnings.size() == 1);
  CHECK(read(with_task("logs {\n enabled = true\n}")).warnings.empty());
}

TEST_CASE("the error about a key in the wrong block names the blocks that allow it", "[jobspec]") {
  using Catch::Contains;
  CHECK_THAT(refusal(with_task("memory = 64")), Contains("\"memory\" is allowed in: resources.\n"));
  CHECK_THAT(refusal(with_task("image = \"redis\"")), Contains("\"image\" is allowed in: config.\n"));
  CHECK_THAT(refusal(with_task("network {}")), Contains("\"network\" is allowed in: group, resources.\n"));
  CHECK_THAT(refusal(R"({"job": {"j": {"locals": {}}}})"),
             Contains("is allowed in: the top level of the file."));
  CHECK_THAT(refusal(with_task("colour = 1")), Contains("is not expected here.\n"));
}
