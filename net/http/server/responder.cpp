// SPDX-License-Identifier: MPL-2.0
#include "net/http/server/responder.h"

#include <utility>

#include "core/base/assert.h"
#include "net/http/server/exchange.h"

namespace net::http {
namespace {

const core::Error kBodyCutOff{core::Errc::unavailable, "the connection ended before the request's body did"};

}  // namespace

Exchange::~Exchange() {
  answered(nullptr);
  if (carrier != nullptr) carrier->abandon(*this);
}

void Exchange::answered(const Response* response) {
  if (on_answer) std::exchange(on_answer, nullptr)(response);
}

// The callbacks may hold the last responder, and thereby this exchange, so they are destroyed last.
void Exchange::end() {
  carrier = nullptr;
  const auto dropped_gone = std::exchange(on_gone, nullptr);
  const auto dropped_drained = std::exchange(on_drained, nullptr);
}

void Exchange::lose() {
  carrier = nullptr;
  gone = true;
  const auto dropped_drained = std::exchange(on_drained, nullptr);
  const auto tell = std::exchange(on_gone, nullptr);
  auto reader = std::exchange(on_body, nullptr);
  if (tell) tell();
  if (reader) reader(kBodyCutOff);
}

void Responder::read_body(uv::Done<core::Bytes> done) const {
  if (exchange_->carrier == nullptr) return done(kBodyCutOff);
  exchange_->on_body = std::move(done);
  exchange_->carrier->read_body(*exchange_);
}

void Responder::send(Response response) const {
  exchange_->answered(&response);
  if (exchange_->carrier == nullptr) return;
  ASSERT(!exchange_->streaming);
  const auto hold = exchange_;  // the callbacks destroyed by end() may hold this very responder
  hold->carrier->send(*hold, std::move(response));
}

void Responder::start(Response head) const {
  exchange_->answered(&head);
  if (exchange_->carrier == nullptr) return;
  ASSERT(!exchange_->streaming);
  exchange_->carrier->start(*exchange_, std::move(head));
}

bool Responder::write(core::Bytes piece) const {
  if (exchange_->carrier == nullptr) return false;
  ASSERT(exchange_->streaming);
  return exchange_->carrier->write(*exchange_, std::move(piece));
}

void Responder::finish() const {
  if (exchange_->carrier == nullptr) return;
  ASSERT(exchange_->streaming);
  const auto hold = exchange_;
  hold->carrier->finish(*hold);
}

void Responder::on_drained(std::function<void()> fn) const {
  if (exchange_->carrier != nullptr) exchange_->on_drained = std::move(fn);
}

void Responder::upgrade(Response head, TakeOver take_over) const {
  exchange_->answered(&head);
  if (exchange_->carrier == nullptr) return;
  ASSERT(!exchange_->streaming);
  const auto hold = exchange_;
  hold->carrier->upgrade(*hold, std::move(head), std::move(take_over));
}

void Responder::on_gone(std::function<void()> fn) const {
  if (exchange_->carrier != nullptr && !exchange_->gone) exchange_->on_gone = std::move(fn);
}

void Responder::on_answer(std::function<void(const Response*)> fn) const {
  if (exchange_->on_answer)
    fn = [first = std::move(exchange_->on_answer), second = std::move(fn)](const Response* response) {
      first(response);
      second(response);
    };
  exchange_->on_answer = std::move(fn);
}

bool Responder::gone() const { return exchange_->gone; }

}  // namespace net::http
