// SPDX-License-Identifier: MPL-2.0
// Runs isolated computations (isolate.h) for the event loop: a few at a time, the others wait in a bounded
// queue. Each running one has a thread that waits for its child; an unused pool has none. Waiting in the
// queue counts towards Limits::elapsed_time. Destroying the pool ends the children, and calls no more
// callbacks.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "net/isolate/isolate.h"
#include "net/uv/done.h"
#include "net/uv/worker.h"

namespace net::isolate {

class Pool {
 public:
  struct Options {
    std::string name;   // of the threads
    std::string holds;  // for the error of a full queue: "SQL statements"
    unsigned running_max = 4;
    std::size_t waiting_max = 60;
  };
  using Done = uv::Done<std::string>;

  Pool(uv::Loop& loop, Options options) : loop_(loop), options_(std::move(options)) {}

  // Both call `done` at once with Errc::busy if the queue is full.
  void fork(Limits limits, Closure work, Done done, Service service = {});
  // `program` empty: the function runs in a fork, for programs that have no `compute` command.
  void spawn(Limits limits, std::string program, Function function, Arguments arguments, Done done);

 private:
  void submit(Limits limits, std::function<Output(const Limits&)> run, Done done);

  uv::Loop& loop_;
  Options options_;
  std::optional<uv::Worker> worker_;
  // This member is last, so that the threads see it expire before the worker waits for them.
  std::shared_ptr<const char> alive_ = std::make_shared<char>();
};

}  // namespace net::isolate
