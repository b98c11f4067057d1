// SPDX-License-Identifier: MPL-2.0
#include "agent/http/token_guard.h"

#include <memory>
#include <optional>
#include <utility>

#include "agent/http/routes.h"
#include "agent/http/streams.h"
#include "net/http/server/exchange.h"

namespace agent::http {
namespace {

// Whether the stream has no end of its own, so that nobody can take a part of it for the whole.
bool is_endless(const Request& request) {
  const auto follow = bool_parameter(request, "follow", request.path.starts_with("/v1/client/fs/stream/"));
  return request.path == "/v1/agent/monitor" || (follow.ok() && *follow);
}

// The exchange that the handler answers. Its responders own it, so the client's exchange is abandoned when
// they are all gone.
class Guard final : public net::http::Exchange,
                    private net::http::Carrier,
                    public std::enable_shared_from_this<Guard> {
 public:
  Guard(const Call& call, Entitled entitled, std::function<void(const Call&)> again)
      : api_(call.api()), client_(call), entitled_(std::move(entitled)), again_(std::move(again)) {
    carrier = this;
    gone = call.responder().gone();
  }
  ~Guard() { carrier = nullptr; }
  Guard(const Guard&) = delete;
  Guard& operator=(const Guard&) = delete;

  // Forwards the client's disconnect and drain events to the handler.
  void follow_client() {
    const auto weak = weak_from_this();
    const auto& responder = client_->responder();
    responder.on_gone([weak] {
      const auto self = weak.lock();
      if (!self) return;
      self->gone = true;
      if (const auto callback = std::exchange(self->on_gone, nullptr)) callback();
    });
    // The client's exchange destroys this callback when it is over. Then the handler's callbacks have to go
    // too, since they may own the handler.
    const std::shared_ptr<void> until_over(nullptr, [weak](void*) {
      if (const auto self = weak.lock(); self && self->carrier != nullptr) self->lose();
    });
    responder.on_drained([weak, until_over] {
      const auto self = weak.lock();
      if (const auto callback = self ? self->on_drained : nullptr) callback();
    });
  }

  void watch_token() {
    if (carrier != nullptr)
      watch_ = TokenWatch::start(api_, client_->asker(), entitled_, [this] { revoke(); });
  }

 private:
  // The token's identity by this server's state; null if there is none. A server answers at once for every
  // token that it knows.
  core::acl::IdentityPtr present_identity() const {
    const auto found = std::make_shared<core::acl::IdentityPtr>();
    api_.gateway.identify(client_->asker().token, [found](const core::Result<core::acl::IdentityPtr>& who) {
      if (who.ok()) *found = *who;
    });
    return *found;
  }

  bool may_answer() const {
    const auto& before = client_->asker().identity;
    if (before == nullptr) return !api_.enforces_acl();
    if (!api_.self.server || before->proof || !client_->request().query.has("index")) return true;
    const auto now = present_identity();
    return now != nullptr && now->stamp == before->stamp;
  }

  bool may_continue() const {
    const auto& asker = client_->asker();
    if (asker.identity == nullptr) return !api_.enforces_acl();
    if (!api_.self.server || asker.identity->proof || asker.identity->rights.is_of_task()) return true;
    const auto now = present_identity();
    return now != nullptr && (now == asker.identity || entitled_({.token = asker.token, .identity = now}));
  }

  // Takes the client from the handler, which learns on the next turn that its client is gone: it may be the
  // caller.
  void revoke() {
    if (std::exchange(carrier, nullptr) == nullptr) return;
    api_.streams.loop.defer([self = shared_from_this()] {
      self->watch_.reset();
      const auto client = *std::exchange(self->client_, std::nullopt);
      self->lose();
      if (!self->streaming)
        return self->again_(client.with_request(with_parameter(client.request(), "wait", "1ms")));
      if (is_endless(client.request())) client.responder().finish();
      // Otherwise the last responder goes here, which cuts the stream off.
    });
  }

  // The handler's part is over.
  Responder release() {
    auto responder = client_->responder();
    watch_.reset();
    end();
    client_.reset();
    return responder;
  }

  void send(Exchange&, Response response) override {
    may_answer() ? release().send(std::move(response)) : revoke();
  }
  void start(Exchange&, Response head) override {
    if (!may_answer()) return revoke();
    streaming = true;
    client_->responder().start(std::move(head));
  }
  bool write(Exchange&, core::Bytes piece) override {
    if (may_continue()) return client_->responder().write(std::move(piece));
    revoke();
    return false;
  }
  void finish(Exchange&) override { release().finish(); }
  void upgrade(Exchange&, Response head, Responder::TakeOver take_over) override {
    may_answer() ? release().upgrade(std::move(head), std::move(take_over)) : revoke();
  }
  void abandon(Exchange&) override { UNREACHABLE(); }  // the destructor has cleared the carrier

  const Api& api_;
  std::optional<Call> client_;  // unset: the handler's part is over
  Entitled entitled_;
  std::function<void(const Call&)> again_;
  std::unique_ptr<TokenWatch> watch_;
};

}  // namespace

void guard_answer(const Call& call, Entitled entitled, Handler handler,
                  std::function<void(const Call&)> again) {
  const auto guard = std::make_shared<Guard>(call, std::move(entitled), std::move(again));
  guard->follow_client();
  handler(call.through(Responder(guard)));
  guard->watch_token();
}

}  // namespace agent::http
