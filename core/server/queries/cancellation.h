// SPDX-License-Identifier: MPL-2.0
// Lets the caller of a blocking query end it early, so that it holds no memory at a server and no slot of an
// RPC connection. The caller puts it into Query::cancellation; whoever carries the query out registers a
// handler. It belongs to one query at a time, and is used on the event loop only.
#pragma once

#include <functional>
#include <utility>

namespace core::server {

class Cancellation {
 public:
  enum class Mode {
    answer_now,  // the query is answered as if its wait time were over
    drop         // the query's callback is destroyed without being called
  };

  // Does nothing once the query is answered. With answer_now, the answer may come before this returns.
  void cancel(Mode mode) {
    if (const auto handler = std::exchange(handler_, nullptr)) handler(mode);
  }
  // Replaces the handler; an empty one says that the query is over.
  void on_cancel(std::function<void(Mode)> handler) { handler_ = std::move(handler); }

 private:
  std::function<void(Mode)> handler_;
};

}  // namespace core::server
