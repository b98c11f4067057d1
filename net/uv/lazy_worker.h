// SPDX-License-Identifier: MPL-2.0
// A Worker whose threads start with its first job, and that reports a full queue as the job's error.
#pragma once

#include <optional>
#include <utility>

#include "net/uv/loop.h"
#include "net/uv/worker.h"

namespace net::uv {

class LazyWorker {
 public:
  LazyWorker(Loop& loop, Worker::Options options) : loop_(loop), options_(std::move(options)) {}

  // `done` is called once, after this call has returned, unless the worker is destroyed first.
  template <class Work, class T = typename std::invoke_result_t<Work&>::Value>
  void submit(Work work, std::type_identity_t<Done<T>> done) {
    started().submit_or_defer(std::move(work), std::move(done));
  }
  Worker& started() { return worker_ ? *worker_ : worker_.emplace(loop_, options_); }

 private:
  Loop& loop_;
  Worker::Options options_;
  std::optional<Worker> worker_;
};

}  // namespace net::uv
