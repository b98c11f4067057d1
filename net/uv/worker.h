// SPDX-License-Identifier: MPL-2.0
// One or more named threads with a bounded queue: jobs run there, results are delivered on the loop. Jobs
// share no data with the loop except their arguments and results.
//
// With one thread, jobs run and answer in the order they were submitted; with more, they start in that order.
// Destruction waits until every job has run, and drops the answers not yet delivered.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <type_traits>
#include <utility>

#include "core/base/result.h"
#include "net/uv/done.h"
#include "net/uv/loop.h"

namespace net::uv {

class Worker {
 public:
  struct State;
  struct Options {
    std::string name = {};         // the thread name, shown by ps -T; cut to 15 bytes
    std::size_t queue_max = 1024;  // jobs submitted and not yet answered
    unsigned threads = 1;          // at most: all but the first start when that many jobs are pending
  };
  // One piece of work: run() on a thread, then answer() on the loop.
  class Job {
   public:
    virtual ~Job() = default;
    virtual void run() = 0;
    virtual void answer() = 0;
  };

  Worker(Loop& loop, Options options);
  Worker(Worker&&) noexcept;
  Worker& operator=(Worker&&) = delete;
  ~Worker();

  // `work` returns a Result<T>; it runs on a worker thread and must own what it uses. Errc::busy when the
  // queue is full: then neither `work` nor `done` is called.
  template <class Work, class T = typename std::invoke_result_t<Work&>::Value>
  core::Status submit(Work work, std::type_identity_t<Done<T>> done) {
    // make_unique would instantiate a unique_ptr for each caller.
    return submit_job(std::unique_ptr<Job>(new TypedJob<Work, T>(std::move(work), std::move(done))));
  }
  // As submit(), but a full queue is the error of `done`, which is then called before this returns.
  template <class Work, class T = typename std::invoke_result_t<Work&>::Value>
  void submit_or_refuse(Work work, std::type_identity_t<Done<T>> done) {
    if (const auto free = room(); !free.ok()) return done(free.error());
    (void)submit(std::move(work), std::move(done));
  }
  // The same, but `done` gets that error after this has returned, unless the worker is destroyed first.
  template <class Work, class T = typename std::invoke_result_t<Work&>::Value>
  void submit_or_defer(Work work, std::type_identity_t<Done<T>> done) {
    if (const auto free = room(); !free.ok())
      return defer([done = std::move(done), free]() mutable { done(free.error()); });
    (void)submit(std::move(work), std::move(done));
  }
  // Errc::busy when the queue is full.
  core::Status room() const;
  // Jobs submitted and not yet answered.
  std::size_t pending() const;

 private:
  template <class Work, class T>
  class TypedJob final : public Job {
   public:
    TypedJob(Work work, Done<T> done) : work_(std::move(work)), done_(std::move(done)) {}
    void run() override {
      result_.emplace((*work_)());
      work_.reset();  // destroys what it owned on the worker thread
    }
    void answer() override {
      if (done_) done_(std::move(*result_));
    }

   private:
    std::optional<Work> work_;
    Done<T> done_;
    std::optional<core::Result<T>> result_;
  };

  core::Status submit_job(std::unique_ptr<Job> job);
  void defer(std::move_only_function<void()> fn);

  std::unique_ptr<State> state_;
};

}  // namespace net::uv
