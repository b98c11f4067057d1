// SPDX-License-Identifier: MPL-2.0
// Tunnels: a uv::Stream made of two streamed answers on one connection. One side asks, and the answer carries
// the other side's bytes. That side first asks back (kWayBack), and that answer carries the bytes of the
// first. So each direction has the flow control of a stream, and a slow tunnel holds up no other call.
#include <deque>
#include <utility>

#include "core/base/limits.h"
#include "net/rpc/connection_state.h"
#include "net/uv/layer.h"

namespace net::rpc {
namespace {

constexpr std::size_t kTunnelPieceBytes = 64 * core::limits::kKiB;
// More than a peer that respects its credit can send while we do not read.
constexpr std::size_t kUnreadBytesMax = 2 * core::limits::kStreamWindowBytes + kTunnelPieceBytes;

// One end. Lives as long as its stream or its call, and as long as one of its callbacks runs.
struct TunnelEnd : std::enable_shared_from_this<TunnelEnd> {
  struct Reader {
    uv::Stream::OnRead on_read;
    uv::Stream::OnEnd on_end;
  };
  struct Waiting {
    uv::Buffer piece;
    uv::Done<core::Unit> done = {};
    bool last = false;  // stands for shutdown()
    std::size_t sent = 0;
  };

  std::weak_ptr<Connection::State> connection;
  uv::Done<uv::Stream> opened;  // on the asking side, until the way back is there
  bool closed = false;          // its stream is destroyed
  std::optional<core::Error> broken;
  bool told_broken = false;

  CallId incoming = 0;
  std::shared_ptr<const Reader> reader;  // shared with the call that runs
  bool reading = false;
  core::Bytes unread;
  bool finished = false, told_finished = false;  // the peer sends no more

  std::optional<Reply> outgoing;  // none once it has ended, or the peer no longer listens
  bool room = true;
  std::deque<Waiting> waiting;
  std::size_t waiting_bytes = 0;
  std::vector<uv::Done<core::Unit>> written;  // not called yet
  bool had_to_wait = false;
  std::function<void()> drained;

  uv::Deferred settle_soon;

  explicit TunnelEnd(Connection::State& on)
      : connection(on.weak_from_this()), settle_soon(on.loop, [this] { settle(); }) {}

  // ---- the peer's bytes

  Connection::State::Call call() {
    Connection::State::Call out;
    out.on_item = [self = shared_from_this()](core::ByteView bytes) { self->take(bytes); };
    out.ended = [self = shared_from_this()](const core::Status& how) { self->on_ended(how); };
    return out;
  }

  void take(core::ByteView bytes) {
    if (opened) return on_ended(core::ok_status());  // the answer is a plain stream
    if (broken || bytes.empty()) return;
    if (reading && unread.empty()) return deliver(bytes);
    if (unread.size() + bytes.size() > kUnreadBytesMax)
      return break_off({core::Errc::corrupt, "the peer exceeded the tunnel's flow-control window"});
    unread.append(bytes);
    set_paused(true);
  }

  void deliver(core::ByteView bytes) const { std::shared_ptr(reader)->on_read(bytes); }

  void set_paused(bool paused) const {
    if (const auto on = connection.lock()) on->set_paused(incoming, paused);
  }

  void on_ended(const core::Status& how) {
    if (auto tell = std::exchange(opened, nullptr)) {
      close();
      return tell(how.ok() ? core::Error{core::Errc::unsupported,
                                         "the peer ended the RPC request without opening a tunnel"}
                           : how.error());
    }
    if (!how.ok()) return break_off({core::Errc::unavailable, how.error().detail});
    finished = true;
    settle_soon.schedule();
  }

  // ---- our bytes

  void send_to(const Reply& reply) {
    outgoing = reply;
    reply.on_drained([weak = weak_from_this()] {
      const auto self = weak.lock();
      if (!self) return;
      self->room = true;
      self->send_waiting();
    });
    reply.on_cancelled([weak = weak_from_this()] {
      if (const auto self = weak.lock()) self->on_unheard();
    });
  }

  // As with TCP, a peer that has closed its end breaks ours only when something is written.
  void on_unheard() {
    outgoing.reset();
    const auto on = connection.lock();
    if (!finished && (!on || on->closed))
      return break_off({core::Errc::unavailable, "the connection is lost"});
    send_waiting();
  }

  void add(Waiting next) {
    waiting_bytes += next.piece.size();
    waiting.push_back(std::move(next));
  }

  void send_waiting() {
    while (!waiting.empty() && send_from(waiting.front())) {
      if (waiting.front().done) written.push_back(std::move(waiting.front().done));
      waiting.pop_front();
    }
    had_to_wait = had_to_wait || !waiting.empty();
    if (!written.empty() || broken || (had_to_wait && waiting.empty())) settle_soon.schedule();
  }

  // True: all of it is sent.
  bool send_from(Waiting& next) {
    if (next.last && outgoing) std::exchange(outgoing, std::nullopt)->end();
    if (next.sent < next.piece.size() && !outgoing)
      break_off({core::Errc::unavailable, "the tunnel is closed"});
    while (next.sent < next.piece.size() && room && !broken) {
      const auto piece = next.piece.view().substr(next.sent, kTunnelPieceBytes);
      next.sent += piece.size();
      waiting_bytes -= piece.size();
      room = outgoing->item(piece);
    }
    return next.sent == next.piece.size();
  }

  // ---- the user

  void break_off(core::Error why) {
    if (!broken) broken = std::move(why);
    settle_soon.schedule();
  }

  // Calls the user's callbacks, each of which may destroy the stream.
  void settle() {
    const auto hold = shared_from_this();
    if (!closed && reading && !unread.empty()) deliver(std::exchange(unread, {}));
    if (!closed && reading) set_paused(false);
    for (auto& done : std::exchange(written, {}))
      if (!closed) done(core::ok_status());
    if (!closed) broken ? tell_broken() : tell_progress();
  }

  void tell_progress() {
    if (waiting.empty() && std::exchange(had_to_wait, false) && drained) std::function{drained}();
    if (closed || !reading || !finished || !unread.empty() || std::exchange(told_finished, true)) return;
    std::shared_ptr(reader)->on_end(core::ok_status());
  }

  void tell_broken() {
    waiting_bytes = 0;
    for (auto& lost : std::exchange(waiting, {}))
      if (!closed && lost.done) lost.done(*broken);
    if (!closed && reader && !std::exchange(told_broken, true)) std::shared_ptr(reader)->on_end(*broken);
  }

  void close() {
    closed = true;
    if (outgoing && waiting.empty() && !broken) outgoing->end();
    if (outgoing && (!waiting.empty() || broken))
      outgoing->fail({core::Errc::unavailable, "the tunnel was interrupted"});
    outgoing.reset();
    if (const auto on = connection.lock()) on->cancel(incoming);
  }
};

class TunnelLayer final : public uv::Layer {
 public:
  explicit TunnelLayer(std::shared_ptr<TunnelEnd> end) : end_(std::move(end)) {}
  ~TunnelLayer() override { end_->close(); }

  void read(uv::Stream::OnRead on_read, uv::Stream::OnEnd on_end) override {
    end_->reader =
        std::make_shared<TunnelEnd::Reader>(TunnelEnd::Reader{std::move(on_read), std::move(on_end)});
    resume();
  }
  void pause() override { end_->reading = false; }
  void resume() override {
    end_->reading = end_->reader != nullptr;
    end_->settle_soon.schedule();
  }
  void write(std::vector<uv::Buffer> pieces, uv::Done<core::Unit> done) override {
    for (auto& piece : pieces) end_->add({.piece = std::move(piece)});
    if (done) end_->add({.piece = uv::Buffer(core::Bytes()), .done = std::move(done)});
    end_->send_waiting();
  }
  std::size_t queued_bytes() const override { return end_->waiting_bytes; }
  void on_drained(std::function<void()> fn) override { end_->drained = std::move(fn); }
  void shutdown(uv::Done<core::Unit> done) override {
    end_->add({.piece = uv::Buffer(core::Bytes()), .done = std::move(done), .last = true});
    end_->send_waiting();
  }
  uv::Stream* below() override { return nullptr; }

 private:
  std::shared_ptr<TunnelEnd> end_;
};

uv::Stream stream_of(std::shared_ptr<TunnelEnd> end, const Reply& outgoing) {
  end->send_to(outgoing);
  return uv::stream_over(std::make_unique<TunnelLayer>(std::move(end)));
}

}  // namespace

CallId Connection::tunnel(Method method, core::ByteView body, core::Duration timeout,
                          uv::Done<uv::Stream> done) {
  const auto end = std::make_shared<TunnelEnd>(*state_);
  end->opened = std::move(done);
  auto call = end->call();
  call.on_way_back = [end](const Reply& reply) {
    std::exchange(end->opened, nullptr)(stream_of(end, reply));
  };
  return end->incoming = state_->add_call(method, body, timeout, std::move(call));
}

void Connection::State::on_way_back(core::ByteView body, const Reply& reply) {
  const auto id = core::Reader(body).u64();
  const auto found = id.ok() ? calls.find(*id) : calls.end();
  if (found == calls.end() || !found->second.on_way_back)
    return reply.fail({core::Errc::unavailable,
                       "cannot open the RPC tunnel: its request is unknown, timed out or was cancelled"});
  found->second.deadline = core::Instant::max();
  std::exchange(found->second.on_way_back, nullptr)(reply);
}

core::Result<uv::Stream> Reply::tunnel() const {
  auto* const connection = exchange_->connection;
  if (connection == nullptr) return core::Error{core::Errc::unavailable, "the request was cancelled"};
  auto end = std::make_shared<TunnelEnd>(*connection);
  core::Writer id;
  id.u64(exchange_->id);
  end->incoming = connection->add_call(kWayBack, id.bytes(), core::Duration(0), end->call());
  return stream_of(std::move(end), *this);
}

}  // namespace net::rpc
