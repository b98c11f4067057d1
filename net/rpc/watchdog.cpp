// SPDX-License-Identifier: MPL-2.0
#include "net/rpc/watchdog.h"

#include <pthread.h>

#include <algorithm>
#include <mutex>
#include <thread>
#include <utility>

#include "net/uv/timer.h"

namespace net::rpc {

struct Watchdog::State {
  struct Orders {
    core::Instant given;
    std::vector<uv::Address> servers;
    Notice notice;
    Tls tls = {};
    std::optional<secure::Credentials> credentials = {};
  };
  static constexpr std::chrono::milliseconds kLooksApart{100};

  std::shared_ptr<const Orders> read() {
    const std::lock_guard lock(mutex);
    return newest;
  }
  void write(std::shared_ptr<const Orders> orders) {
    const std::lock_guard lock(mutex);
    newest = std::move(orders);
  }
  void run(std::shared_ptr<const Orders> orders);

  const uv::Loop& clock;
  const PoolOptions options;  // the thread must not follow its pointers
  const Method method;
  const core::Rng rng;
  std::mutex mutex = {};
  std::shared_ptr<const Orders> newest = {};  // null: the thread is to end
  std::thread thread = {};
};

void Watchdog::State::run(std::shared_ptr<const Orders> orders) {
  const auto tls = std::make_shared<Tls>();
  const auto keys =
      orders->credentials ? std::make_shared<secure::Credentials>(*orders->credentials) : nullptr;
  auto own = options;
  own.tls = tls;
  own.credentials = keys;
  uv::Loop loop;
  ClientPool pool(loop, std::move(own), rng);
  uv::Timer timer(loop, [&] {
    const auto before = std::exchange(orders, read());
    if (!orders) return loop.stop();
    *tls = orders->tls;
    if (keys) *keys = *orders->credentials;
    for (const auto& server : before->servers)
      if (std::ranges::find(orders->servers, server) == orders->servers.end())
        pool.drop(server, {core::Errc::unavailable, "no longer a peer"});
    const auto body = orders->notice(loop.now() - orders->given);
    for (const auto& server : orders->servers) {
      pool.connect(server);
      if (body) (void)pool.notify(server, method, *body);
    }
    timer.arm(loop.now() + kLooksApart);
  });
  timer.arm(loop.now());
  loop.run();
  loop.drop_deferred();
}

Watchdog::Watchdog(const uv::Loop& loop, PoolOptions options, Method method, core::Rng rng)
    : state_(new State{loop, std::move(options), method, rng}) {
  ASSERT(!state_->options.vet && state_->options.dispatcher == nullptr);
}

Watchdog::~Watchdog() {
  state_->write(nullptr);
  if (state_->thread.joinable()) state_->thread.join();
}

void Watchdog::feed(std::vector<uv::Address> servers, Notice notice) {
  auto& s = *state_;
  const auto orders =
      std::make_shared<State::Orders>(State::Orders{s.clock.now(), std::move(servers), std::move(notice)});
  if (s.options.credentials) orders->credentials = *s.options.credentials;
  if (const auto& tls = s.options.tls) orders->tls.settings = tls->settings;
  s.write(orders);
  if (s.thread.joinable() || orders->servers.empty()) return;
  s.thread = std::thread([&s, orders] { s.run(orders); });
  pthread_setname_np(s.thread.native_handle(), "watchdog");
}

}  // namespace net::rpc
