// SPDX-License-Identifier: MPL-2.0
// A child process for code that may block: a worker, or a command. Code on a loop uses Process.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "net/uv/pipe.h"
#include "net/uv/processes/process.h"

namespace net::uv {

// Its destruction kills the process, and waits for it.
class Child {
 public:
  static constexpr int kNull = -1, kOutput = -2;  // /dev/null; the pipe that read() reads
  enum class Own {
    nothing,
    group,
    session
  };  // with a session, also no other descriptor or directory of ours
  struct Options {
    std::vector<std::string> args;                     // argv, with argv[0]
    std::optional<std::vector<std::string>> env = {};  // "KEY=value"; inherits ours if not set
    std::vector<int> stdio = {};  // our descriptor for the child's 0, 1, 2, ...; it inherits the rest
    Own own = Own::nothing;
    int death_signal = 0;   // that it gets when the calling thread ends
    std::string file = {};  // if it is not argv[0]. Either is looked up in our PATH when it has no slash
  };
  // Errc::not_found if there is no such program that we may run.
  static core::Result<Child> start(Options options);

  explicit Child(int forked = 0) : pid_(forked) {}
  Child(Child&& other) noexcept { *this = std::move(other); }
  Child& operator=(Child&& other) noexcept;
  ~Child() { kill(); }

  int pid() const { return pid_; }  // 0 once it was waited for
  int output() const { return output_.number(); }
  // The next piece of the output; empty at its end. Errc::timeout.
  core::Result<std::string> read(std::optional<core::Duration> patience = {}) const;
  // `patience` is for each piece.
  core::Result<std::string> read_all(std::optional<core::Duration> patience = {}) const;

  bool runs();
  ProcessExit wait();
  void signal(int number) const;
  // Also kills a group of its own. That does not change the exit of a child that is ending already.
  ProcessExit kill();
  void let_run() { pid_ = 0; }

 private:
  void reap(int flags);

  int pid_ = 0;
  bool leads_group_ = false;
  ProcessExit exit_{.status = -1};
  Descriptor output_{-1};
};

// The null-terminated array for execve. It points into `words`.
std::vector<char*> exec_array(const std::vector<std::string>& words);

}  // namespace net::uv
