// SPDX-License-Identifier: MPL-2.0
// The part of a Consul agent's HTTP API that agents use, in a separate process, so that it can be killed. It
// stores nothing: a restart loses all registrations.
#pragma once

#include <sys/types.h>

#include <string>

namespace integration {

class FakeConsul {
 public:
  enum class Mood { sound, babbling };  // babbling: answers every request with nonsense

  // Uses a free port. Accepts requests with this token only.
  explicit FakeConsul(std::string token);
  ~FakeConsul();
  FakeConsul(const FakeConsul&) = delete;
  FakeConsul& operator=(const FakeConsul&) = delete;

  void start(Mood mood = Mood::sound);
  void stop();
  int port() const { return port_; }
  std::string address() const;
  // HCL for an agent that uses it; `more` is added to the consul block.
  std::string config(const std::string& more = "") const;
  // Its response to /v1/agent/services.
  std::string services() const;
  // Its response to /v1/agent/checks.
  std::string checks() const;
  // The number of registered services with this name.
  std::size_t registered(const std::string& name) const;
  // The number of requests since its start whose target begins with this text.
  std::size_t asked(const std::string& target) const;

 private:
  std::string get(const std::string& target) const;

  std::string token_;
  int port_;
  pid_t pid_ = -1;
};

}  // namespace integration
