// SPDX-License-Identifier: MPL-2.0
// Does the I/O for core/gossip: sends and receives packets, opens streams, runs its timer and keeps its
// member file. Also joins the addresses that an operator or the configuration names.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "agent/server/cluster/member_file.h"
#include "core/gossip/gossip.h"
#include "net/gossip_socket.h"
#include "net/uv/lifetime.h"
#include "net/uv/timer.h"

namespace agent::server {

class GossipHost {
 public:
  struct Options {
    core::gossip::Config gossip;
    net::uv::Address bind;
    std::optional<net::secure::Keyring> keys;  // nullopt: gossip is not encrypted
    std::string cluster;
    std::string directory;  // holds the member file
  };
  using OnEvents = std::function<void(const std::vector<core::gossip::MemberEvent>&)>;

  // Errors: the port is in use, or the address is not one of this host. `env` outlives it.
  static core::Result<std::unique_ptr<GossipHost>> start(net::uv::Loop& loop, store::Env& env,
                                                         Options options, OnEvents on_events, core::Rng rng,
                                                         core::Logger logger);

  // The other servers that were known before this server restarted.
  const std::vector<core::gossip::Remembered::Other>& known_before() const { return known_before_; }
  // `done` gets the number of addresses joined, our own included, or the first error if there was none.
  void join(std::vector<core::gossip::Endpoint> at, net::uv::Done<std::size_t> done);
  // Calls `done` once the other servers had time to hear of it. Call this only once.
  void leave(std::function<void()> done);
  // Tells the others of this member's new endpoint or tags.
  void announce(core::gossip::Endpoint endpoint, core::gossip::Tags tags) {
    feed(core::gossip::Moved{std::move(endpoint), std::move(tags)});
  }
  void force_leave(const std::string& name, bool prune);

  // Questions between servers that are not part of the gossip protocol, but use its port and encryption. The
  // handler must call answer() exactly once per question; nullopt closes it without an answer.
  using OnQuestion = std::function<void(net::FrameAnswerer::Ticket, core::ByteView question)>;
  void on_question(OnQuestion handler) { on_question_ = std::move(handler); }
  void ask(const core::gossip::Endpoint& to, core::ByteView question, core::Duration timeout,
           net::uv::Done<core::Bytes> done) {
    socket_->ask_host(to, question, timeout, std::move(done));
  }
  void answer(net::FrameAnswerer::Ticket ticket, const std::optional<core::Bytes>& answer);

  // Null: the cluster has no gossip key, so there is none to change.
  net::secure::Keyring* keys() { return encrypted_ ? &socket_->keys() : nullptr; }
  // Grows with every start of this server.
  std::uint64_t session() const { return session_; }
  const core::gossip::MemberTable& members() const { return gossip_.members(); }
  const core::gossip::Member& self() const { return gossip_.self(); }
  // The "serf" section of the agent's stats.
  std::map<std::string, std::string> stats() const;

 private:
  GossipHost(net::uv::Loop& loop, std::unique_ptr<MemberFile> file, core::gossip::Config config,
             OnEvents on_events, core::Rng rng, core::Logger logger);
  void feed(core::gossip::Input input);
  void carry_out(core::gossip::Output out);
  void tell(const std::vector<core::gossip::MemberEvent>& events);
  void remember();
  void finish(const core::gossip::Joined& joined);

  net::uv::Loop& loop_;
  std::unique_ptr<MemberFile> file_;
  OnEvents on_events_;
  core::Logger log_;
  core::gossip::Gossip gossip_;
  std::uint64_t session_ = 0;
  bool encrypted_ = false;
  std::vector<core::gossip::Remembered::Other> known_before_;
  bool remembers_others_ = false;  // the member file names other servers
  std::deque<core::gossip::Input> inputs_;
  bool stepping_ = false;
  core::gossip::Ticket next_ticket_ = 1;
  struct Join {
    std::size_t ours = 0;  // how many of the addresses are our own
    net::uv::Done<std::size_t> done;
  };
  std::map<core::gossip::Ticket, Join> joins_;
  std::function<void()> on_left_;
  OnQuestion on_question_;
  net::uv::Address bound_;
  std::unique_ptr<net::GossipSocket> socket_;
  net::uv::Timer timer_, remember_later_;
};

}  // namespace agent::server
