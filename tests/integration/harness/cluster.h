// SPDX-License-Identifier: MPL-2.0
// Real agents for integration tests: each is a process of the binary named by NOMAD_BIN, with its own
// directory and ports, on loopback by default. Everything that a test starts is removed when it ends.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/json.h"

namespace integration {

// A temporary directory, deleted with its content.
class Directory {
 public:
  Directory();
  ~Directory();
  Directory(const Directory&) = delete;
  Directory& operator=(const Directory&) = delete;
  const std::string& path() const { return path_; }
  // Writes a file in the directory and returns its path.
  std::string file(const std::string& name, const std::string& text) const;

 private:
  std::string path_;
};

struct Ran {
  int code = -1;
  std::string out, err;
};
// Runs a program until it ends; after a minute it is killed, and the code is -1.
Ran run(const std::vector<std::string>& command, const std::vector<std::string>& environment = {},
        const std::string& input = "");
// A command line that runs the binary under test.
std::vector<std::string> nomad(std::vector<std::string> arguments);

struct HttpAnswer {
  int status = 0;  // 0: no connection
  std::string body;
  std::uint64_t index = 0;
  std::string headers = {};  // unparsed
};

struct Ports {
  int http = 0, rpc = 0, serf = 0;
};
// Three consecutive free ports, not used before by this process.
Ports free_ports();

class Agent {
 public:
  struct Options {
    std::vector<std::string> arguments;  // in addition to "agent" and the ports
    std::string config;                  // HCL, in addition to the ports
    std::string data_dir;
    Ports ports;                        // 0: free ones are chosen
    std::string host = "127.0.0.1";     // address of its HTTP API
    std::chrono::seconds patience{30};  // how long get(), put() and remove() wait for an answer
  };
  explicit Agent(Options options);
  ~Agent();
  Agent(const Agent&) = delete;
  Agent& operator=(const Agent&) = delete;

  // From the next start on it runs this program; empty: the one under test.
  void use_program(std::string path) { program_ = std::move(path); }
  void start();
  void signal(int number);
  // Waits for the process to end and returns its exit code, or minus the signal that killed it.
  int wait();
  bool running();
  pid_t pid() const { return pid_; }
  const Ports& ports() const { return options_.ports; }
  std::string address() const;
  // Everything that it has printed so far.
  std::string log() const;
  // Waits until it has printed this text.
  bool says(std::string_view text) const;
  // How often it has printed this text.
  std::size_t said(std::string_view text) const;
  // Its HTTP API is at this address from now on.
  void move(std::string host) { options_.host = std::move(host); }
  // Uses this token for all further requests; none if it is empty.
  void ask_with(std::string token) { token_ = std::move(token); }
  // Rewrites its configuration file, except for the ports; a running agent reloads it on SIGHUP.
  void configure(std::string config);

  HttpAnswer get(const std::string& target) const;
  HttpAnswer put(const std::string& target, const std::string& body) const;
  HttpAnswer remove(const std::string& target) const;
  // Runs `nomad <arguments>` with this agent's address.
  Ran cli(std::vector<std::string> arguments, const std::string& input = "") const;
  // Runs a query on the state database; the result has rows like "a|b".
  std::string sql(const std::string& query) const;

 private:
  HttpAnswer send(int method, const std::string& target, const std::string& body) const;
  std::string write_config() const;

  Options options_;
  std::string program_, token_;
  Directory directory_;
  pid_t pid_ = -1;
};

// Returns true if something that the test needs is missing, and prints it.
bool skipped(const std::string& missing);

// Polls until the condition holds; returns false after the deadline.
bool await(const std::function<bool()>& condition,
           std::chrono::milliseconds deadline = std::chrono::seconds(20));

}  // namespace integration
