// SPDX-License-Identifier: MPL-2.0
// How an asynchronous call reports its one outcome: the last parameter, called exactly once and never before
// the call has returned. Destroying the object that made the call drops pending completions, so no callback
// runs for an owner that no longer exists.
#pragma once

#include <functional>
#include <memory>
#include <utility>

#include "core/base/result.h"

namespace net::uv {

template <class T>
using Done = std::move_only_function<void(core::Result<T>)>;

// One completion for callbacks that race for it, or that must be copyable. Only the first call counts.
template <class T>
class SharedDone {
 public:
  explicit SharedDone(Done<T> done) : done_(std::make_shared<Done<T>>(std::move(done))) {}

  void operator()(core::Result<T> result) const {
    if (auto done = std::exchange(*done_, nullptr)) done(std::move(result));
  }

 private:
  std::shared_ptr<Done<T>> done_;
};

}  // namespace net::uv
