// SPDX-License-Identifier: MPL-2.0
#include "tests/bench/load/clients.h"

#include <deque>
#include <optional>
#include <set>

#include "core/base/limits.h"
#include "core/server/rpc/methods.h"
#include "net/rpc/client_pool.h"
#include "net/uv/timer.h"
#include "tests/bench/load/players.h"

namespace bench {
namespace {

namespace cs = core::server;
using namespace std::chrono_literals;

constexpr core::Duration kRetry = 1s, kBetweenFirstConnections = 200us;

// With the events that a real client has reported by then.
core::model::AllocClientUpdate running(const core::AllocId& id, core::WallTime now) {
  core::model::AllocClientUpdate out;
  out.id = id;
  out.client_status = core::model::ClientStatus::running;
  out.client_description = "Tasks are running";
  auto& task = out.task_states["t"];
  task.state = core::model::TaskStatus::running;
  task.started_at = {now};
  task.events = {{"Received", now, "Task received by client", {}},
                 {"Task Setup", now, "Building Task Directory", {}},
                 {"Started", now, "Task started by client", {}}};
  return out;
}

class Player {
 public:
  Player(net::uv::Loop& loop, int port, std::uint64_t number, Clients::Counts& counts)
      : loop_(loop),
        server_{"127.0.0.1", static_cast<std::uint16_t>(port)},
        number_(number),
        counts_(counts),
        timer_(loop, [this] { beat(); }) {
    const auto self = node(number);
    id_ = self.id;
    secret_ = self.secret_id;
  }

  // Closes the connection, and opens a new one at that time.
  void connect(core::Instant at) {
    pool_.reset();
    watching_ = reporting_ = false;
    timer_.arm(at);
  }

 private:
  template <class Request>
  void ask(const Request& request, net::uv::Done<core::Bytes> done) {
    pool_->request({server_}, cs::kMethodOf<Request>, core::to_compact_json(request), {}, std::move(done));
  }

  // The first heartbeat is the registration. What has failed since the last one is tried again.
  void beat() {
    if (!pool_)
      pool_.emplace(
          loop_,
          net::rpc::PoolOptions{
              .hello = {.role = net::rpc::Role::client, .cluster = "global", .name = "load", .version = "0"}},
          core::Rng(number_));
    const auto answered = [this](const core::Result<core::Bytes>& bytes) {
      if (!bytes.ok()) return timer_.arm(loop_.now() + kRetry);
      const auto answer = core::from_json<cs::Answer>(*bytes).value();
      if (std::exchange(registered_, true) && answer.index != core::Index{}) ++counts_.revived;
      timer_.arm(loop_.now() + std::max(answer.heartbeat_ttl, kRetry));
      watch();
      report();
    };
    registered_ ? ask(cs::UpdateNodeStatus{id_, secret_, core::model::NodeStatus::ready}, answered)
                : ask(cs::RegisterNode{node(number_)}, answered);
  }

  void watch() {
    if (std::exchange(watching_, true)) return;
    assigned_ = false;
    pool_->open(
        {server_}, cs::kMethodOf<cs::WatchAssignment>,
        core::to_compact_json(cs::WatchAssignment{.node = id_, .secret_id = secret_, .additions = true}),
        {.timeout = 0s},
        [this](core::ByteView bytes) {
          if (!std::exchange(assigned_, true)) ++counts_.connected;
          const auto assignment = core::from_json<cs::Assignment>(bytes).value();
          for (const auto& [id, index] : assignment.allocs)
            if (known_.insert(id).second) unreported_.push_back(id);
          report();
        },
        [this](auto) { watching_ = false; });
  }

  void report() {
    if (unreported_.empty() || std::exchange(reporting_, true)) return;
    const auto count =
        static_cast<std::ptrdiff_t>(std::min(unreported_.size(), core::limits::kAllocFetchMax));
    const std::vector<core::AllocId> ids(unreported_.begin(), unreported_.begin() + count);
    ask(cs::FetchAllocs{id_, secret_, ids}, [this, ids, count](const auto& fetched) {
      if (!fetched.ok()) return void(reporting_ = false);
      cs::UpdateAllocs update{id_, secret_, {}};
      for (const auto& id : ids) update.allocs.push_back(running(id, loop_.wall()));
      ask(update, [this, count](const auto& reported) {
        reporting_ = false;
        if (!reported.ok()) return;
        unreported_.erase(unreported_.begin(), unreported_.begin() + count);
        report();
      });
    });
  }

  net::uv::Loop& loop_;
  net::uv::Address server_;
  std::uint64_t number_;
  Clients::Counts& counts_;
  core::NodeId id_;
  std::string secret_;
  bool registered_ = false, watching_ = false, assigned_ = false, reporting_ = false;
  std::set<core::AllocId> known_;
  std::vector<core::AllocId> unreported_;
  std::optional<net::rpc::ClientPool> pool_;
  net::uv::Timer timer_;
};

}  // namespace

Clients::Clients(int rpc_port, std::uint64_t first, std::uint64_t count) {
  allow_open_files();
  thread_ = std::thread([=, this] { run(rpc_port, first, count); });
}

Clients::~Clients() {
  over_ = true;
  thread_.join();
}

void Clients::run(int rpc_port, std::uint64_t first, std::uint64_t count) {
  net::uv::Loop loop;
  std::deque<Player> players;
  for (std::uint64_t i = 0; i < count; ++i) players.emplace_back(loop, rpc_port, first + i, counts_);
  const auto connect_all = [&](core::Duration between) {
    auto at = loop.now();
    for (auto& player : players) player.connect(at += between);
  };
  connect_all(kBetweenFirstConnections);
  net::uv::Timer orders(loop, [&] {
    if (over_) return loop.stop();
    if (reconnects_.exchange(false)) connect_all(core::Duration(1s) / static_cast<std::int64_t>(count));
    orders.arm(loop.now() + 10ms);
  });
  orders.arm(loop.now());
  loop.run();
}

}  // namespace bench
