// SPDX-License-Identifier: MPL-2.0
#include "net/isolate/pool.h"

#include <utility>

namespace net::isolate {

void Pool::fork(Limits limits, Closure work, Done done, Service service) {
  submit(
      std::move(limits),
      [work = std::move(work), service = std::move(service)](const Limits& within) {
        return run_forked(within, work, service);
      },
      std::move(done));
}

void Pool::spawn(Limits limits, std::string program, Function function, Arguments arguments, Done done) {
  submit(
      std::move(limits),
      [program = std::move(program), function, arguments = std::move(arguments)](const Limits& within) {
        if (!program.empty()) return run_spawned(within, program, function.name, arguments);
        return run_forked(within, [&](const Service&) { return function.run(arguments); });
      },
      std::move(done));
}

void Pool::submit(Limits limits, std::function<Output(const Limits&)> run, Done done) {
  const auto held_max = options_.running_max + options_.waiting_max;
  if (!worker_)
    worker_.emplace(
        loop_,
        uv::Worker::Options{.name = options_.name, .queue_max = held_max, .threads = options_.running_max});
  limits.abandoned = [alive = std::weak_ptr(alive_)] { return alive.expired(); };
  if (!worker_->room().ok())
    return done(core::Error{core::Errc::busy, "too many " + options_.holds + " are waiting: the limit is " +
                                                  std::to_string(held_max) + "; try again later"});
  worker_->submit_or_refuse([limits = std::move(limits), run = std::move(run)] { return run(limits); },
                            std::move(done));
}

}  // namespace net::isolate
