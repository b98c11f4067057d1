// SPDX-License-Identifier: MPL-2.0
#include "net/tls/handshake.h"

#include <algorithm>
#include <utility>

#include "net/tls/layer.h"

namespace net::tls {
namespace {

// How long a peer may take to read why it was refused. If the connection were closed at once, the kernel
// could drop these bytes.
constexpr core::Duration kFarewell = std::chrono::seconds(2);
// With fewer steps ahead, a long wait is that of a busy machine, and to refuse some would not shorten it.
constexpr std::size_t kBacklogMin = 32;

}  // namespace

Handshake::Handshake(uv::Loop& loop, uv::Stream wire, std::unique_ptr<Session> session, Options options,
                     uv::Done<uv::Stream> done)
    : loop_(loop),
      options_(std::move(options)),
      done_(std::move(done)),
      session_(std::move(session)),
      arrived_(std::exchange(options_.arrived, {})),
      any_(!arrived_.empty()),
      until_(loop.now() + options_.timeout),
      limit_(loop,
             [this] {
               end(failure_ ? std::move(*failure_)
                            : core::Error{core::Errc::timeout, "net/http: TLS handshake timeout"});
             }),
      wire_(std::move(wire)) {
  limit_.arm(until_);
  wire_->read([this](core::ByteView bytes) { on_bytes(bytes); },
              [this](const core::Status& how) {
                if (failure_) return end(std::move(*failure_));
                end(how.ok() ? core::Error{core::Errc::unavailable, "EOF"} : how.error());
              });
  advance();  // a client speaks first; of a server nothing comes of it
}

void Handshake::on_bytes(core::ByteView bytes) {
  if (failure_) return;
  if (!std::exchange(any_, true) && !begins_handshake(bytes.front()) && !options_.answer_to_plain.empty())
    return fail({core::Errc::unsupported, "client sent an HTTP request to an HTTPS server"},
                std::move(options_.answer_to_plain));
  arrived_.append(bytes);
  advance();
}

Handshake::Step Handshake::take_step(std::unique_ptr<Session> session, const core::Bytes& arrived) {
  auto complete = session->shake_hands(arrived);
  auto output = session->take_output();
  return {std::move(session), std::move(complete), std::move(output)};
}

void Handshake::advance() {
  auto arrived = std::exchange(arrived_, {});
  // To hand a small step to the worker would cost the loop as much as the step.
  if (options_.worker == nullptr || arrived.empty() || session_->only_confirms())
    return on_step(take_step(std::move(session_), arrived));
  wire_->pause();
  // Only the first step: later ones complete work that is half done.
  const auto wait = std::exchange(options_.backlog_max, std::nullopt);
  using Clock = std::chrono::steady_clock;
  const auto begin_by =
      wait && options_.worker->pending() >= kBacklogMin ? Clock::now() + *wait : Clock::time_point::max();
  const auto submitted = options_.worker->submit(
      [session = std::move(session_), arrived = std::move(arrived),
       begin_by]() mutable -> core::Result<Step> {
        if (Clock::now() > begin_by)
          return Step{
              std::move(session), core::Error{core::Errc::busy, "too many TLS handshakes are waiting"}, {}};
        return take_step(std::move(session), arrived);
      },
      lifetime_.guard([this](core::Result<Step> step) { on_step(std::move(*step)); }));
  if (!submitted.ok()) fail(submitted.error(), {});
}

void Handshake::on_step(Step step) {
  session_ = std::move(step.session);
  if (!step.complete.ok()) return fail(step.complete.error(), std::move(step.output));
  if (!step.output.empty()) wire_->write(std::move(step.output));
  if (!*step.complete) return wire_->resume();
  if (options_.on_complete) options_.on_complete(*session_);
  auto wire = std::move(*wire_);
  wire_.reset();
  end(encrypted(loop_, std::move(wire), std::move(session_)));
}

void Handshake::fail(core::Error why, core::Bytes last_words) {
  failure_ = std::move(why);
  if (!last_words.empty()) wire_->write(std::move(last_words));
  wire_->shutdown();
  wire_->resume();
  limit_.arm(std::min(until_, loop_.now() + kFarewell));
}

void Handshake::end(core::Result<uv::Stream> result) {
  limit_.disarm();
  wire_.reset();
  auto tell = std::exchange(done_, nullptr);
  if (tell) tell(std::move(result));
}

}  // namespace net::tls
