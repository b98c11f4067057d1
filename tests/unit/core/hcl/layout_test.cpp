// SPDX-License-Identifier: MPL-2.0
#include <catch2/catch.hpp>

#include "core/hcl/layout.h"

using core::hcl::laid_out;

namespace {

std::string layout_of(const std::string& text) { return laid_out({.name = "a.nomad", .text = text}).value(); }

}  // namespace

TEST_CASE("a file is laid out as people expect it", "[jobspec][layout]") {
  const std::string messy = R"(job "web"{
 datacenters=["dc1","dc2"]   # where
      type ="service"


group "site" {
count=-1+2-1
  network { port "http" {} }
    task "server" {
driver = "exec" // how
  config {
 command = "/bin/sh"
 args = [
 "-c", "${ NOMAD_TASK_DIR }/run" ,
 ]
    }
      template {
        data = <<EOF
   as    it is
EOF
        destination="x"
      }
      env = { for k,v in {a=1} : upper( k ) => !v ? a.b [0] : 2 }
    }
  }
}
)";
  const std::string neat = R"(job "web" {
  datacenters = ["dc1", "dc2"] # where
  type        = "service"


  group "site" {
    count = -1 + 2 - 1
    network { port "http" {} }
    task "server" {
      driver = "exec" // how
      config {
        command = "/bin/sh"
        args = [
          "-c", "${ NOMAD_TASK_DIR }/run",
        ]
      }
      template {
        data        = <<EOF
   as    it is
EOF
        destination = "x"
      }
      env = { for k, v in { a = 1 } : upper(k) => !v ? a.b[0] : 2 }
    }
  }
}
)";
  CHECK(layout_of(messy) == neat);
  CHECK(layout_of(neat) == neat);
}

TEST_CASE("comments that follow each other stand below each other", "[jobspec][layout]") {
  CHECK(layout_of("a = 1 # one\nlong = 2      # two\n\nb = 3 # three") ==
        "a    = 1 # one\nlong = 2 # two\n\nb = 3 # three");
  CHECK(layout_of("/* two\n   lines */\na {\n# inside\n}\n") == "/* two\n   lines */\na {\n  # inside\n}\n");
  CHECK(layout_of("") == "");
}

TEST_CASE("what is no HCL is not touched", "[jobspec][layout]") {
  const auto refused = laid_out({.name = "a.nomad", .text = "job \"web\" {\n  a = \n}\n"});
  REQUIRE_FALSE(refused.ok());
  CHECK(refused.error().detail.starts_with("a.nomad:3,1-2: Invalid expression"));
}
