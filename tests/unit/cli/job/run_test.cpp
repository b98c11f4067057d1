// SPDX-License-Identifier: MPL-2.0

#include <catch2/catch.hpp>
#include <format>
#include <fstream>
#include <future>
#include <thread>

#include "cli/api.h"
#include "net/http/server/server.h"
#include "tests/support/temp_dir.h"
#include "tests/unit/cli/recorder.h"

TEST_CASE("job run -detach fails for an earlier deployment, but not for its own that fails at once",
          "[cli]") {
  // The version has index 10, and its deployment 11. A later request repeats an unchanged job.
  const auto [request_index, code] = GENERATE(table<int, int>({{10, 0}, {20, 1}}));
  const auto registered =
      std::format(R"({{"EvalID":"e","JobModifyIndex":10,"EvalCreateIndex":{}}})", request_index);
  constexpr const char* kFailed =
      R"([{"ID":"d","Status":"failed","JobSpecModifyIndex":10,"CreateIndex":11}])";
  std::promise<int> port;
  std::jthread agent([&] {
    net::uv::Loop loop;
    net::http::Server server(loop, [&](const net::http::Request& request, net::http::Responder responder) {
      if (request.path == "/last") loop.defer([&] { loop.stop(); });
      responder.send(net::http::Response::json(
          core::Bytes(request.path == "/v1/job/web/deployments" ? std::string(kFailed) : registered)));
    });
    port.set_value(server.listen({"127.0.0.1", 0}).value().port);
    loop.run();
  });
  const auto address = "http://127.0.0.1:" + std::to_string(port.get_future().get());
  const test::TempDir folder;
  std::ofstream(folder / "web.hcl")
      << "job \"web\" {\ntask \"t\" {\ndriver = \"raw_exec\"\nconfig { command = \"/bin/false\" }\n}\n}\n";
  test::cli_shell::Shell shell;
  CHECK(shell.run({"job", "run", "-address", address, "-detach", folder / "web.hcl"}) == code);
  CHECK(shell.ui.errors.contains("has failed") == (code == 1));
  CHECK(cli::Api::direct(address, "", {}).value().get("/last").ok());
}
