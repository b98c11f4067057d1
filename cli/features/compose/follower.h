// SPDX-License-Identifier: MPL-2.0
// Shows the progress of services that start.
#pragma once

#include "cli/features/compose/up.h"

namespace cli::compose {

// Follows these services in the job's current version, as far as `how` says, and returns the exit code.
// `evaluation` is empty if the version is not new.
core::Result<int> follow_services(const Call& call, const std::string& project, const Names& services,
                                  const Rollout& how, const std::string& evaluation);

// Sends progress to stderr, so that stdout has only the command's output.
class ProgressUi final : public Ui {
 public:
  ProgressUi(Ui& ui, bool quiet) : ui_(ui), quiet_(quiet) {}
  void out(std::string_view line) override {
    if (!quiet_) ui_.err(line);
  }
  void err(std::string_view line) override { ui_.err(line); }
  std::optional<std::string> ask(std::string_view question) override { return ui_.ask(question); }
  bool raw(std::string_view bytes) override { return quiet_ || ui_.raw_err(bytes); }
  bool raw_err(std::string_view bytes) override { return ui_.raw_err(bytes); }

 private:
  Ui& ui_;
  bool quiet_;
};

}  // namespace cli::compose
