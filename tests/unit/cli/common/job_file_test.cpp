// SPDX-License-Identifier: MPL-2.0
#include "cli/common/job_file.h"

#include <catch2/catch.hpp>

#include "cli/common/job_folder.h"
#include "core/base/json.h"

TEST_CASE("the servers' warnings are shown line by line, unless the file says more", "[cli]") {
  const auto answer = core::json::parse(R"({"Warnings":"1 warning(s):\n\n* x has no effect"})");
  REQUIRE(answer.ok());
  cli::ReadJob file;
  CHECK(cli::warning_text(file, answer->root()) == "1 warning(s):\n\n* x has no effect");
  file.warnings = {"y has no effect"};
  CHECK(cli::warning_text(file, answer->root()).find("* y has no effect") != std::string::npos);
}

TEST_CASE("rsadecrypt works on the command line, and says so elsewhere", "[cli]") {
  // A key made for this test, and "hello world" as `openssl pkeyutl -encrypt | base64` gives it.
  const std::string locals = R"(locals {
key = <<END
-----BEGIN RSA PRIVATE KEY-----
MIICXQIBAAKBgQDE0MZRe4VJ2ZITvwVZcyvJlV7YsonPJTMyRfLaM94WpwpIzes6
xJfADQPkxV+GNR4DGLm/KPo8T1n8bD2WBKy8DAe+aAhPBb4evodQdD6CkwOYQa61
wBCsdIWTEEaKmAF0+L+J6aFU37U+fwN9PnmrpCNm0fKYlKQ2a01STDmXiwIDAQAB
AoGAW2ZlIwQM8y3SE897CX5d0GDIyjOnogYxj2BClqjNs5FhSkwuuH0ByBODQmOS
p/3U8TUzVZ4PD6D+NiaCNz/2gxBAtIyCvztomjjzo66+Lyb289JNuYE4ifMjcSnx
AzcURUrQtWbt7TNXZlZQXaJZSbkLgP+vnCtVEyWHTjXPDkECQQD4DAjkhRnDROfd
4x+u/M9Mx3ujm1sCimdfoCVwLG1yRYdKzCSvu6A2UAZrtZP95T+S6os1HgcLa0ah
/oAcOvnrAkEAyyA7nUYpFkxihyD1nDOt7o/u0L/fjEI8vYHX7vcr9YQbgydZwY+9
jN4NEguN5hdG9kDbUQ488YEnE97xkb/Q4QJBAMaizJRDymfHTG8yLPMy3Mc9kFNq
W61jLHk1hAWabmLuLvPFGzPnattTpnCmzkaqSQjb7nKxAy8vzzZ22hzBVdUCQQCW
7o99cJmtGPsJP4NhGsF+B3NDp577QGiTw/xocz81woES9lVqT11gY8rAgtdghiFT
b6PHWdYM+ZPI3xsO2sHhAkAgPYx66ctf2BeuaRnH2k05lqdIAqsqjVrIX4VCpkTX
qSvXiic0qaMd2GJvd2JUC2HIcs3n5Q17b6FK5hKZyREb
-----END RSA PRIVATE KEY-----
END
text = <<END
QoJ+bIoVpKsQPtGcy+6wGYs40yoAsh+yMt56azNu0nXfQHJj8qyfKjk6kfORHGHu
jjnCS2LKwg5yGJJcWuOwGnNnzKqzmVJwiGrlFdq3ox8sEwqd2y0wRyeLmXybTN0a
iPjNmnOFkSxXGdoLHTVnZl9Q6KGTyYnBzQuBREA92kQ=
END
})";
  core::Rng rng(1);
  core::jobspec::Options options;
  const auto result = [&](const std::string& arguments) {
    const auto job = core::jobspec::parse_job(locals + "\njob \"j\" { name = rsadecrypt(" + arguments + ") }",
                                              "test.nomad", options);
    return job.ok() ? job->name : job.error().detail;
  };
  using Catch::Contains;
  CHECK_THAT(result("local.text, local.key"), Contains("the function is available only on the command line"));
  options.outside = cli::lend("test.nomad", rng);
  CHECK(result("local.text, local.key") == "hello world");
  CHECK_THAT(result("\"?\", local.key"), Contains("argument 1 must be base64"));
  CHECK_THAT(result("local.text, \"\""), Contains("must be a private RSA key"));
  CHECK_THAT(result("base64encode(local.key), local.key"), Contains("was not encrypted for this key"));
}
