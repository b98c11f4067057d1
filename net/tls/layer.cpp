// SPDX-License-Identifier: MPL-2.0
#include "net/tls/layer.h"

#include <algorithm>
#include <deque>
#include <optional>
#include <utility>
#include <vector>

#include "core/base/limits.h"
#include "net/uv/layer.h"

namespace net::tls {
namespace {

using uv::Stream;

// So much is encrypted at a time, when the kernel has taken nearly all of what came before: a large answer
// neither holds up the loop nor exists twice in memory.
constexpr std::size_t kAtOnce = 128 * core::limits::kKiB;

// Lives as long as the stream, and as long as one of its callbacks runs.
struct Tunnel : std::enable_shared_from_this<Tunnel> {
  struct Reader {
    Stream::OnRead on_read;
    Stream::OnEnd on_end;
  };
  struct Waiting {
    uv::Buffer piece;
    std::size_t sent = 0;
    uv::Done<core::Unit> done = {};
  };

  std::unique_ptr<Session> session;
  std::shared_ptr<const Reader> reader;  // shared with the call that runs
  bool reading = false;
  core::Bytes come;                 // decrypted, not delivered yet
  std::optional<core::Status> end;  // not told yet
  bool finished = false;            // the peer has said so
  bool told_finished = false, told_broken = false;
  std::deque<Waiting> waiting;  // not encrypted yet
  std::size_t waiting_bytes = 0;
  bool closing = false;  // when nothing waits any more
  uv::Done<core::Unit> closed;
  std::function<void()> drained;
  uv::Deferred deliver_soon;
  std::optional<Stream> wire;  // none once the stream is destroyed

  Tunnel(uv::Loop& loop, Stream below, std::unique_ptr<Session> with)
      : session(std::move(with)), deliver_soon(loop, [this] { deliver(); }), wire(std::move(below)) {
    wire->on_drained([this] { on_wire_drained(); });
    wire->read(
        [this](core::ByteView bytes) {
          take(bytes);
          deliver();
        },
        [this](const core::Status& how) { on_wire_end(how); });
    wire->pause();
  }

  // ---- in ----

  void take(core::ByteView arrived) {
    auto received = session->receive(arrived);
    if (auto answer = session->take_output(); !answer.empty()) wire->write(std::move(answer));
    if (!received.ok()) {
      end = received.error();
      return;
    }
    if (come.empty())
      come = std::move(received->bytes);
    else
      come += received->bytes;
    if (received->finished && !std::exchange(finished, true)) end = core::ok_status();
  }
  void on_wire_end(const core::Status& how) {
    if (how.ok() && finished) return;
    end = how.ok() ? core::Status(core::Error{core::Errc::unavailable, "unexpected EOF"}) : how;
    deliver();
  }
  // The callbacks may destroy the stream, replace the callbacks, or pause.
  void deliver() {
    const auto self = shared_from_this();
    if (wire && reading && !come.empty()) {
      const auto to = reader;
      const auto bytes = std::exchange(come, {});
      to->on_read(bytes);
    }
    if (!wire || reader == nullptr || !end || told_broken) return;
    if (end->ok() && !(reading && come.empty())) return;
    (end->ok() ? told_finished : told_broken) = true;
    reading = false;
    wire->pause();
    const auto to = reader;
    const auto how = *std::exchange(end, std::nullopt);
    to->on_end(how);
  }

  void read(Stream::OnRead on_read, Stream::OnEnd on_end) {
    reader = std::make_shared<const Reader>(Reader{std::move(on_read), std::move(on_end)});
    resume();
  }
  void resume() {
    if (told_finished || told_broken || reader == nullptr) return;
    reading = true;
    wire->resume();
    if (!come.empty() || end) deliver_soon.schedule();
  }
  void pause() {
    reading = false;
    wire->pause();
  }

  // ---- out ----

  void write(std::vector<uv::Buffer> pieces, uv::Done<core::Unit> done) {
    if (pieces.empty()) pieces.emplace_back(core::Bytes());
    for (auto& piece : pieces) {
      waiting_bytes += piece.size();
      waiting.push_back({std::move(piece)});
    }
    waiting.back().done = std::move(done);
    pump();
  }
  void pump() {
    while (!waiting.empty() && wire->queued_bytes() < kAtOnce) encrypt_some();
    if (!waiting.empty() || !std::exchange(closing, false)) return;
    session->finish();
    wire->write(session->take_output());
    wire->shutdown(std::exchange(closed, nullptr));
  }
  void encrypt_some() {
    uv::Done<core::Unit> done;
    core::Bytes gathered;
    for (auto room = kAtOnce; room > 0 && !waiting.empty() && !done;) {
      auto& next = waiting.front();
      const auto part = next.piece.view().substr(next.sent, room);
      gather(gathered, part, waiting.size() == 1);
      next.sent += part.size();
      room -= part.size();
      waiting_bytes -= part.size();
      if (next.sent < next.piece.size()) break;
      done = std::move(next.done);
      waiting.pop_front();
    }
    session->send(gathered);
    wire->write(session->take_output(), std::move(done));
  }
  // A record costs both sides more than copying its bytes does, so small pieces share one.
  void gather(core::Bytes& gathered, core::ByteView part, bool last) const {
    if (!gathered.empty()) {
      const auto fits = part.substr(0, kRecordBytes - gathered.size());
      gathered += fits;
      part.remove_prefix(fits.size());
      if (gathered.size() < kRecordBytes) return;
      session->send(gathered);
      gathered.clear();
    }
    const auto at_once = last ? part.size() : part.size() - part.size() % kRecordBytes;
    session->send(part.substr(0, at_once));
    gathered = part.substr(at_once);
  }
  void on_wire_drained() {
    const auto self = shared_from_this();
    pump();
    if (queued_bytes() > 0 || !drained) return;
    const auto tell = drained;
    tell();
  }
  std::size_t queued_bytes() const { return waiting_bytes + wire->queued_bytes(); }
};

class Encrypted final : public uv::Layer {
 public:
  explicit Encrypted(std::shared_ptr<Tunnel> tunnel) : tunnel_(std::move(tunnel)) {}
  ~Encrypted() override { tunnel_->wire.reset(); }

  void read(Stream::OnRead on_read, Stream::OnEnd on_end) override {
    tunnel_->read(std::move(on_read), std::move(on_end));
  }
  void pause() override { tunnel_->pause(); }
  void resume() override { tunnel_->resume(); }
  void write(std::vector<uv::Buffer> pieces, uv::Done<core::Unit> done) override {
    tunnel_->write(std::move(pieces), std::move(done));
  }
  std::size_t queued_bytes() const override { return tunnel_->queued_bytes(); }
  void on_drained(std::function<void()> fn) override { tunnel_->drained = std::move(fn); }
  void shutdown(uv::Done<core::Unit> done) override {
    tunnel_->closing = true;
    tunnel_->closed = std::move(done);
    tunnel_->pump();
  }
  Stream* below() override { return &*tunnel_->wire; }

 private:
  std::shared_ptr<Tunnel> tunnel_;  // shared with a callback that runs
};

}  // namespace

uv::Stream encrypted(uv::Loop& loop, uv::Stream wire, std::unique_ptr<Session> session) {
  auto tunnel = std::make_shared<Tunnel>(loop, std::move(wire), std::move(session));
  tunnel->take({});  // what came with the end of the handshake
  return uv::stream_over(std::make_unique<Encrypted>(std::move(tunnel)));
}

}  // namespace net::tls
