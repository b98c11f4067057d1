// SPDX-License-Identifier: MPL-2.0
// A program of others that runs beside the agents of a test, and is killed when the test ends.
#pragma once

#include <sys/types.h>

#include <string>
#include <vector>

#include "tests/integration/harness/cluster.h"

namespace integration {

class OtherProcess {
 public:
  // `environment`: "NAME=value", in addition to the test's own.
  explicit OtherProcess(std::vector<std::string> command, std::vector<std::string> environment = {});
  ~OtherProcess() { stop(); }
  OtherProcess(const OtherProcess&) = delete;
  OtherProcess& operator=(const OtherProcess&) = delete;

  void start();
  void stop();
  std::string log() const;

 private:
  std::vector<std::string> command_, environment_;
  Directory directory_;
  pid_t pid_ = -1;
};

}  // namespace integration
