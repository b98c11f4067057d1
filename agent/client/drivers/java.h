// SPDX-License-Identifier: MPL-2.0
// java: runs a class or a jar, isolated like exec. Available if the host has the program `java`.
#pragma once

#include <optional>

#include "agent/client/drivers/exec.h"

namespace agent::client {

// The versions in the output of `java -version`.
struct JavaVersion {
  std::string version, runtime, vm;
};
core::Result<JavaVersion> parse_java_version(std::string_view said);

class Java final : public Exec {
 public:
  using Exec::Exec;

  std::string_view name() const override { return "java"; }
  core::model::DriverInfo fingerprint() override;
  bool probe(net::uv::Worker& worker, const std::function<void()>& done) override;

 private:
  core::Result<Program> program(const TaskSpec& spec) const override;

  std::optional<core::Result<JavaVersion>> host_;  // unset until probe() is done
};

}  // namespace agent::client
