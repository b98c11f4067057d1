// SPDX-License-Identifier: MPL-2.0
#include "agent/client/services/socket_relay.h"

#include <utility>

#include "net/uv/addresses/dial.h"

namespace agent::client::services {
namespace {

constexpr std::size_t kRelayQueuedMax = 1 << 20;
constexpr core::Duration kRelayTimeout = std::chrono::seconds(10);

}  // namespace

// One connection. If one side does not accept data fast enough, reading from the other pauses.
class SocketRelay::Link {
 public:
  Link(SocketRelay& relay, std::uint64_t id, net::uv::Stream near)
      : relay_(relay), id_(id), near_{std::move(near)} {
    dial_.emplace(relay.loop_, relay.to_, kRelayTimeout, [this](core::Result<net::uv::Stream> far) {
      if (!far.ok()) return relay_.drop(id_);
      far_.stream.emplace(std::move(*far));
      pump(near_, far_);
      pump(far_, near_);
    });
  }

 private:
  struct End {
    std::optional<net::uv::Stream> stream;
    bool paused = false;
  };

  void pump(End& from, End& to) {
    from.stream->read(
        [&from, &to](core::ByteView bytes) {
          to.stream->write(core::Bytes(bytes));
          if (to.stream->queued_bytes() < kRelayQueuedMax || from.paused) return;
          from.paused = true;
          from.stream->pause();
        },
        [this, &to](const core::Status& end) {
          if (!end.ok()) return relay_.drop(id_);
          to.stream->shutdown([this](const core::Result<core::Unit>&) {  // called after all data was sent
            if (++over_ == 2) relay_.drop(id_);
          });
        });
    to.stream->on_drained([&from] {
      if (!from.paused) return;
      from.paused = false;
      from.stream->resume();
    });
  }

  SocketRelay& relay_;
  std::uint64_t id_;
  End near_, far_;
  int over_ = 0;  // number of directions that have ended
  std::optional<net::uv::Dial> dial_;
};

SocketRelay::SocketRelay(net::uv::Loop& loop, net::uv::HostPort to) : loop_(loop), to_(std::move(to)) {}
SocketRelay::~SocketRelay() = default;

core::Result<std::unique_ptr<SocketRelay>> SocketRelay::open(net::uv::Loop& loop,
                                                             const paths::Place& directory,
                                                             const std::string& name, net::uv::HostPort to) {
  std::unique_ptr<SocketRelay> relay(new SocketRelay(loop, std::move(to)));
  TRY(auto socket,
      SocketFile::open(loop, directory, name, {.mode = 0666, .uid = {}, .gid = {}},
                       [self = relay.get()](net::uv::Stream stream) { self->join(std::move(stream)); }));
  relay->socket_.emplace(std::move(socket));
  return relay;
}

void SocketRelay::join(net::uv::Stream stream) {
  const auto id = next_++;
  links_.emplace(id, std::make_unique<Link>(*this, id, std::move(stream)));
}

// Deferred to the next turn of the loop, because the streams are executing the callback.
void SocketRelay::drop(std::uint64_t link) {
  loop_.defer(lifetime_.guard([this, link] { links_.erase(link); }));
}

}  // namespace agent::client::services
