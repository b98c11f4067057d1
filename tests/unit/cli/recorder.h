// SPDX-License-Identifier: MPL-2.0
// Runs commands in the test's process, and records what they print.
#pragma once

#include <map>

#include "cli/command.h"

namespace test::cli_shell {

class Recorder final : public cli::Ui {
 public:
  void out(std::string_view line) override { shown += std::string(line) + "\n"; }
  void err(std::string_view line) override { errors += std::string(line) + "\n"; }
  bool raw(std::string_view bytes) override { return shown += bytes, true; }
  bool raw_err(std::string_view bytes) override { return raw(bytes); }
  std::optional<std::string> ask(std::string_view question) override {
    shown += question;
    return answer;
  }
  std::string shown, errors;
  std::optional<std::string> answer;  // to the next question
};

struct Shell {
  Recorder ui;
  std::map<std::string, std::string> environment;
  cli::Context context{.ui = ui,
                       .env = [this](const char* name) { return environment[name]; },
                       .now = [] { return core::WallTime{}; }};
  int run(const std::vector<std::string>& arguments) { return cli::dispatch(context, arguments); }
};

}  // namespace test::cli_shell
