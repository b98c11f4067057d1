// SPDX-License-Identifier: MPL-2.0
// What runs the tasks of the docker driver in a test: the shared engine, or the agent without one.
#pragma once

#include <memory>
#include <string>

#include "tests/integration/harness/container_engine.h"
#include "tests/integration/harness/other_process.h"

namespace integration {

// Without an engine the agent makes bridges and pulls images itself. So the test is in the engine's network
// namespace while this exists, beside its registries, and "busy:1" comes from a mirror there.
class BackEnd {
 public:
  explicit BackEnd(bool builtin);
  ~BackEnd();
  BackEnd(const BackEnd&) = delete;
  BackEnd& operator=(const BackEnd&) = delete;

  bool builtin() const { return builtin_; }
  // Empty if it works, else the reason why it does not.
  const std::string& missing() const { return missing_; }
  // HCL for an agent; `more` is added to the plugin's block.
  std::string config(const std::string& more = "") const;
  // Gives "busy:1" another name of Docker Hub.
  void name_image(const std::string& name) const;
  // For an agent in a network of its own: starts the mirror in the caller's, if it is needed.
  std::unique_ptr<OtherProcess> mirror_here() const;

  // How many containers the node has, running or not.
  std::size_t containers(const Agent& agent, const Directory& data) const;
  bool has_image(const Agent& agent, const std::string& name) const;

 private:
  bool builtin_;
  std::string missing_;
  int outside_ = -1;  // the network namespace to return to
};

}  // namespace integration

// Runs the rest of the test case once with each back end.
#define ON_BOTH_BACK_ENDS(name)                                \
  const integration::BackEnd name(GENERATE(false, true));      \
  INFO((name.builtin() ? "without" : "with") << " an engine"); \
  if (integration::skipped(name.missing())) return
