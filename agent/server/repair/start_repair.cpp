// SPDX-License-Identifier: MPL-2.0
#include "agent/server/repair/start_repair.h"

#include <algorithm>
#include <utility>

#include "agent/config/keys.h"
#include "agent/config/ports.h"
#include "agent/server/keys/keyring_file.h"
#include "agent/server/rpc_options.h"
#include "core/base/fields.h"
#include "core/server/rpc/methods.h"
#include "core/server/rpc/rpc_rights.h"
#include "net/secure/keys.h"

namespace agent::server {
namespace {

using namespace std::chrono_literals;
using core::Errc;
using core::Error;
using core::server::FetchEntries;
using core::server::FetchSnapshot;

constexpr core::Duration kFirstWait = 500ms, kLongestWait = 10s;
constexpr core::Duration kServerTimeout = 10s;
// How often to log that the data cannot be repaired yet.
constexpr core::Duration kRepeatNotice = 1min;

core::Bytes body_of(const LossQuestion& question) {
  return std::visit([](const auto& ask) { return core::to_compact_json(ask); }, question);
}

net::rpc::Method method_of(const LossQuestion& question) {
  return std::visit([](const auto& ask) { return std::decay_t<decltype(ask)>::kMethod; }, question);
}

}  // namespace

StartRepair::StartRepair(net::uv::Loop& loop, const config::Config& config, const Protection& protection,
                         Error refusal, Done done, core::Logger logger)
    : loop_(loop),
      refusal_(std::move(refusal)),
      done_(std::move(done)),
      log_(logger.named("server")),
      directory_(config.server.data_dir),
      repair_(std::make_shared<Repair>(env_, directory_)),
      pause_(kFirstWait, kLongestWait),
      pool_(loop, peer_options(config, protection), core::Rng(net::secure::random_seed())),
      listener_(loop, dispatcher_, listener_options(config, protection)),
      timer_(loop, [this] { look(); }),
      worker_(loop, {.name = "repair"}) {}

core::Result<std::unique_ptr<StartRepair>> StartRepair::begin(net::uv::Loop& loop,
                                                              const config::Config& config,
                                                              net::rpc::TlsSettings tls, const Error& refusal,
                                                              Done done, core::Logger logger) {
  store::PosixEnv env;
  TRY(const auto keys, open_keyring(env, config.server.data_dir, config.server.encrypt.text, logger));
  TRY(const auto rpc_keys, config::rpc_keys(config, keys));
  const Protection protection{server_credentials(rpc_keys),
                              std::make_shared<net::rpc::Tls>(net::rpc::Tls{std::move(tls)})};
  std::unique_ptr<StartRepair> out(
      new StartRepair(loop, config, protection, refusal, std::move(done), std::move(logger)));
  TRY(out->lock_, out->env_.lock(out->directory_ + "/lock"));
  TRY(out->peers_, out->peers(config));
  if (out->peers_.empty()) return refusal;
  out->serve();
  TRY(out->listener_.listen(rpc_address(config)));
  out->timer_.arm(loop.now());
  return out;
}

core::Result<std::vector<std::string>> StartRepair::peers(const config::Config& config) {
  auto known = repair_->peers();
  if (!known.ok()) return known.error().code == Errc::corrupt ? refusal_ : known.error();
  auto out = std::move(*known);
  for (const auto& peer : config.server.static_peers)
    if (std::find(out.begin(), out.end(), peer) == out.end()) out.push_back(peer);
  std::erase(out, advertised_rpc(config));
  return out;
}

// ---- requests of other servers ---------------------------------------------------------------------

void StartRepair::serve() {
  serve<FetchEntries>(FetchEntries::kMethod);
  serve<FetchSnapshot>(FetchSnapshot::kMethod);
  const auto not_yet = [](const net::rpc::Inbound& inbound) {
    inbound.reply.fail(Error{Errc::no_leader, "No cluster leader: this server repairs its data first"});
  };
  for (const auto& request : core::server::rpc_requests())
    dispatcher_.on_request(request.method, net::rpc::kAnyone, not_yet);
  dispatcher_.on_request(core::server::kHttpRequest, net::rpc::kClients | net::rpc::kNeighbours, not_yet);
}

template <class Ask>
void StartRepair::serve(net::rpc::Method method) {
  dispatcher_.on_request(method, net::rpc::kServers, [this](net::rpc::Inbound inbound) {
    auto ask = core::from_json<Ask>(inbound.body);
    if (!ask.ok()) return inbound.reply.fail(ask.error());
    const auto reply = inbound.reply;
    const auto submitted = worker_.submit(
        [repair = repair_, ask = std::move(*ask)]() -> core::Result<core::Bytes> {
          TRY(const auto answer, repair->answer(ask));
          return core::raft::encode(answer);
        },
        [reply](core::Result<core::Bytes> answer) {
          if (answer.ok())
            reply.ok(*answer);
          else
            reply.fail(answer.error());
        });
    if (!submitted.ok()) reply.fail(submitted.error());
  });
}

// ---- repairing this server -------------------------------------------------------------------------

void StartRepair::look() {
  struct Found {
    std::optional<LossQuestion> question;
    std::string damage;
  };
  lookups_.clear();
  for (const auto& peer : peers_) resolve(peer);
  const auto submitted = worker_.submit(
      [repair = repair_]() -> core::Result<Found> {
        TRY(auto question, repair->look());
        return Found{std::move(question), repair->damage()};
      },
      lifetime_.guard([this](core::Result<Found> found) {
        if (!found.ok()) return end(found.error().code == Errc::corrupt ? refusal_ : found.error());
        question_ = std::move(found->question);
        if (!question_) return end(damage_.empty() ? core::Status(refusal_) : core::ok_status());
        if (found->damage != damage_)
          LOG(log_, error, "data is damaged: requesting it from other servers", {"damage", found->damage},
              {"servers", peers_.size()});
        damage_ = found->damage;
        ask(0);
      }));
  ASSERT(submitted.ok());  // one of ours at a time, and others' questions are bounded by their connections
}

void StartRepair::resolve(const std::string& peer) {
  if (auto numeric = net::uv::parse_address(peer); numeric.ok()) {
    addresses_.insert_or_assign(peer, std::vector{std::move(*numeric)});
    return;
  }
  const auto name = net::uv::parse_host_port(peer, config::kRpcPort);
  if (!name.ok()) return;  // configuration was checked
  lookups_.try_emplace(peer, loop_, *name, [this, peer](core::Result<std::vector<net::uv::Address>> found) {
    if (found.ok())
      addresses_.insert_or_assign(peer, std::move(*found));
    else
      LOG(log_, warn, "a server's name does not resolve", {"name", peer}, {"error", found.error()});
  });
}

// Each round begins with another server, since the first one's data may belong to another history.
void StartRepair::ask(std::size_t nth) {
  if (nth == peers_.size()) return on_all_asked();
  const auto known = addresses_.find(peers_[(round_ / 2 + nth) % peers_.size()]);
  if (known == addresses_.end()) return ask(nth + 1);
  pool_.request(known->second, method_of(*question_), body_of(*question_),
                {.timeout = kServerTimeout, .repeatable = true},
                lifetime_.guard([this, nth, by = known->second.front()](core::Result<core::Bytes> body) {
                  answered(nth, by, body);
                }));
}

void StartRepair::answered(std::size_t nth, const net::uv::Address& by,
                           const core::Result<core::Bytes>& body) {
  auto answer =
      body.ok() ? core::raft::decode_message(*body) : core::Result<core::raft::Message>(body.error());
  if (!answer.ok())
    LOG(log_, debug, "a server does not have what is lost", {"server", net::uv::to_string(by)},
        {"error", answer.error()});
  const auto submitted = worker_.submit(
      [repair = repair_, answer = std::move(answer)]() -> core::Result<Step> {
        Step step{Repair::Took::nothing, {}};
        if (answer.ok()) {
          TRY(step.took, repair->take(*answer));
        }
        if (step.took == Repair::Took::nothing) repair->turn_to_next();
        if (step.took != Repair::Took::whole) step.next = repair->question();
        return step;
      },
      lifetime_.guard([this, nth, by](core::Result<Step> step) { took(nth, by, std::move(step)); }));
  ASSERT(submitted.ok());  // as in look()
}

void StartRepair::took(std::size_t nth, const net::uv::Address& by, core::Result<Step> step) {
  if (!step.ok()) return end(step.error());
  question_ = std::move(step->next);
  if (step->took == Repair::Took::nothing) return ask(nth + 1);
  if (step->took == Repair::Took::some) return ask(nth);
  LOG(log_, info, "repaired with data from another server", {"damage", damage_},
      {"server", net::uv::to_string(by)});
  pause_.reset();
  told_at_ = {};
  look();
}

void StartRepair::on_all_asked() {
  const auto now = loop_.now();
  if (!addresses_.empty() && (told_at_ == core::Instant{} || now - told_at_ >= kRepeatNotice)) {
    told_at_ = now;
    LOG(log_, warn, "no reachable server has the lost data; retrying", {"damage", damage_},
        {"servers", peers_.size()});
  }
  ++round_;
  const auto submitted = worker_.submit(
      [repair = repair_]() -> core::Status { return repair->no_peer_had_it(), core::ok_status(); },
      lifetime_.guard([this](const core::Status&) { timer_.arm(loop_.now() + pause_.next()); }));
  ASSERT(submitted.ok());  // as in look()
}

// Deferred, since the owner destroys this object in `done`.
void StartRepair::end(core::Status status) {
  loop_.defer([done = std::exchange(done_, nullptr), status = std::move(status)] { done(status); });
}

}  // namespace agent::server
