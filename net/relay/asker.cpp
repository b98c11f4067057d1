// SPDX-License-Identifier: MPL-2.0
#include "net/relay/asker.h"

#include <memory>
#include <optional>
#include <utility>

#include "core/base/limits.h"
#include "net/http/websocket/websocket.h"
#include "net/relay/message.h"

namespace net::relay {
namespace {

using core::Errc;
using core::Error;

// Responses up to this size are collected before any byte goes to the client. If the connection to the agent
// breaks half-way, the client then gets an error message; a larger response is cut off.
constexpr std::uint64_t kWholeBytesMax = 1 * core::limits::kMiB;

// Kept alive by the RPC call, and while it streams also by the client's connection.
class Asked : public std::enable_shared_from_this<Asked> {
 public:
  Asked(rpc::ClientPool& pool, http::Responder responder, Hooks hooks)
      : pool_(pool), responder_(std::move(responder)), hooks_(std::move(hooks)) {}

  void begin(rpc::Method method, std::vector<uv::Address> agents, const http::Request& request) {
    const bool reads = request.method == http::Method::get || request.method == http::Method::head;
    const auto self = shared_from_this();
    if (const auto instead = std::exchange(hooks_.when_gone, std::nullopt)) {
      if (responder_.gone()) return begin(method, std::move(agents), *instead);
      responder_.on_gone([weak = weak_from_this(), method, agents, instead] {
        const auto asked = weak.lock();
        if (!asked || asked->head_) return;
        asked->pool_.cancel(asked->call_);
        asked->begin(method, agents, *instead);
      });
    }
    call_ = pool_.open(
        std::move(agents), method, encode(request), {.timeout = core::Duration(0), .repeatable = reads},
        [self](core::ByteView item) { self->on_item(item); },
        [self](const core::Status& status) { self->on_end(status); });
  }

 private:
  void on_item(core::ByteView item) {
    if (!head_) return on_head(item);
    if (!streaming_) {
      whole_.append(item);
    } else if (!responder_.write(core::Bytes(item))) {
      pool_.pause(call_);
    }
  }

  void on_head(core::ByteView item) {
    auto head = decode_head(item);
    if (!head.ok()) {
      pool_.cancel(call_);
      return hooks_.on_failed(head.error());
    }
    head_ = std::move(*head);
    streaming_ = !head_->body_bytes || *head_->body_bytes > kWholeBytesMax;
    if (!streaming_) return;
    if (responder_.gone()) return pool_.cancel(call_);
    // Set only for streams: on_gone is also called when the client closes just its sending side, and such a
    // client still waits for a single response.
    responder_.on_gone([self = shared_from_this()] { self->pool_.cancel(self->call_); });
    responder_.on_drained([self = shared_from_this()] { self->pool_.resume(self->call_); });
    responder_.start(response());
  }

  void on_end(const core::Status& status) {
    const auto hold = shared_from_this();
    if (streaming_) {
      if (status.ok()) return responder_.finish();
      responder_.on_gone({});  // the last reference to responder_ cuts it off
      return responder_.on_drained({});
    }
    if (!status.ok()) return hooks_.on_failed(status.error());
    if (!head_ || whole_.size() != *head_->body_bytes)
      return hooks_.on_failed({Errc::corrupt, "the forwarded response is incomplete"});
    auto answer = response();
    answer.body = std::move(whole_);
    responder_.send(std::move(answer));
  }

  http::Response response() {
    http::Response out;
    out.status = head_->status;
    out.headers = std::move(head_->headers);
    if (hooks_.on_head) hooks_.on_head(out);
    return out;
  }

  rpc::ClientPool& pool_;
  http::Responder responder_;
  Hooks hooks_;
  rpc::CallId call_ = 0;
  std::optional<Head> head_;
  core::Bytes whole_;
  bool streaming_ = false;
};

}  // namespace

void ask(rpc::ClientPool& pool, rpc::Method method, std::vector<uv::Address> agents,
         const http::Request& request, http::Responder responder, Hooks hooks) {
  if (const auto accepted = http::accept_websocket(request); accepted.ok() && hooks.on_switched) {
    pool.tunnel(std::move(agents), method, encode(request, true), {},
                [hooks = std::move(hooks), head = *accepted](core::Result<uv::Stream> made) {
                  made.ok() ? hooks.on_switched(head, std::move(*made)) : hooks.on_failed(made.error());
                });
    return;
  }
  std::make_shared<Asked>(pool, std::move(responder), std::move(hooks))
      ->begin(method, std::move(agents), request);
}

}  // namespace net::relay
