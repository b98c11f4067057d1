// SPDX-License-Identifier: MPL-2.0
#include "agent/server/keys/wrapping_keys.h"

#include <algorithm>
#include <utility>

#include "agent/server/keys/keyring_file.h"
#include "core/base/fields.h"
#include "core/base/limits.h"
#include "core/base/text/base64.h"
#include "core/server/cluster/restore_plan.h"
#include "core/server/rpc/methods.h"
#include "net/secure/at_rest.h"

namespace agent::server {
namespace {

using core::Errc;
using core::Error;
using core::server::ShareWrapping;

constexpr core::Duration kShareWithin = std::chrono::seconds(5);

std::vector<std::string> spelled(const std::optional<net::secure::Keyring>& keys) {
  std::vector<std::string> out;
  if (keys)
    for (const auto& key : keys->keys()) out.push_back(format_key(key));
  return out;
}

}  // namespace

std::uint64_t unreadable_variables(const core::model::StateView& view,
                                   const std::optional<net::secure::Keyring>& keys) {
  return core::server::unreadable_variables(view, [&](const core::model::RootKey& root) {
    const auto sealed = core::from_base64(root.sealed).value_or("");
    return keys && std::ranges::any_of(keys->keys(), [&](const net::secure::Key& key) {
             return net::secure::open(key, root_context(root.id), sealed).ok();
           });
  });
}

struct WrappingKeys::Round {
  std::size_t asked = 0, answered = 0, kept = 0;
  std::vector<std::string> heard;
  net::uv::Done<std::size_t> done;
};

core::Result<std::unique_ptr<WrappingKeys>> WrappingKeys::open(Lent lent, const std::string& directory,
                                                               core::Logger logger) {
  std::unique_ptr<WrappingKeys> out(
      new WrappingKeys(lent, directory + "/secrets.keyring", std::move(logger)));
  TRY(const bool there, lent.env.exists(out->path_));
  if (there) {
    TRY(auto keys, read_keyring(lent.env, out->path_));
    out->keys_ = out->wanted_ = std::move(keys);
  }
  return out;
}

void WrappingKeys::secure(net::uv::Done<core::Unit> done) {
  if (secure_) return done(core::Unit{});
  waiting_.push_back(std::move(done));
  if (waiting_.size() > 1) return;
  // A server that has just joined may not know yet who the other voters are.
  barrier_.pass(lifetime_.guard(
      [this](const core::Status& current) { current.ok() ? find_or_make() : secured(current); }));
}

void WrappingKeys::find_or_make() {
  if (keys_) return spread();
  // Another server may have made a key that is not in use yet.
  gather(lifetime_.guard([this](const core::Status& gathered) {
    if (!gathered.ok()) return secured(gathered);
    keys_ ? spread() : make_first();
  }));
}

void WrappingKeys::make_first() {
  adopt({format_key(net::secure::random_key())},
        lifetime_.guard([this](const core::Status& written) { written.ok() ? spread() : secured(written); }));
}

void WrappingKeys::spread() {
  share(lifetime_.guard([this](const core::Result<std::size_t>& kept) {
    if (!kept.ok()) return secured(kept.error());
    const auto& configuration = lent_.driver.configuration();
    const auto have = *kept + (configuration.is_voter(lent_.driver.self()) ? 1 : 0);
    secure_ = have * 2 > configuration.voters();
    secured(secure_ ? core::ok_status()
                    : Error{Errc::unavailable,
                            "too few servers answer: a majority must store the encryption key for secrets "
                            "before it is used"});
  }));
}

void WrappingKeys::secured(const core::Status& status) {
  for (auto& done : std::exchange(waiting_, {})) done(status);
}

void WrappingKeys::gather(net::uv::Done<core::Unit> done) {
  share([done = std::move(done)](const core::Result<std::size_t>& kept) mutable {
    kept.ok() ? done(core::Unit{}) : done(kept.error());
  });
}

void WrappingKeys::use(const net::secure::Key& key, net::uv::Done<core::Unit> done) {
  if (!wanted_) wanted_.emplace(key);
  wanted_->add(key);
  (void)wanted_->use(key);
  secure_ = false;
  adopt({}, std::move(done));
}

void WrappingKeys::reread(net::uv::Done<core::Unit> done) {
  const auto there = lent_.env.exists(path_);
  if (!there.ok() || !*there) return gather(std::move(done));
  const auto stored = read_keyring(lent_.env, path_);
  if (!stored.ok()) return done(stored.error());
  adopt(spelled(*stored),
        lifetime_.guard([this, done = std::move(done)](const core::Status& adopted) mutable {
          adopted.ok() ? gather(std::move(done)) : done(adopted);
        }));
}

void WrappingKeys::share(net::uv::Done<std::size_t> done) {
  auto round = std::make_shared<Round>();  // kept by the callbacks of the requests
  round->done = std::move(done);
  const auto body = core::to_compact_json(ShareWrapping{spelled(keys_)});
  const auto& configuration = lent_.driver.configuration();
  struct Asked {
    net::uv::Address address;
    bool votes;
  };
  std::vector<Asked> others;
  for (const auto& peer : configuration.peers) {
    if (peer.id == lent_.driver.self()) continue;
    if (const auto address = lent_.wire.find(peer.id)) others.push_back({*address, peer.voter});
  }
  round->asked = others.size();
  if (others.empty()) return lent_.loop.defer(lifetime_.guard([this, round] { ended(round); }));
  for (const auto& [address, votes] : others)
    lent_.pool.request({address}, ShareWrapping::kMethod, body, {.timeout = kShareWithin},
                       lifetime_.guard([this, round, votes = votes](const core::Result<core::Bytes>& answer) {
                         const auto theirs = answer.ok() ? core::from_json<ShareWrapping>(*answer)
                                                         : core::Result<ShareWrapping>(answer.error());
                         if (theirs.ok()) {
                           round->heard.insert(round->heard.end(), theirs->keys.begin(), theirs->keys.end());
                           if (votes) ++round->kept;
                         }
                         if (++round->answered == round->asked) ended(round);
                       }));
}

void WrappingKeys::ended(const std::shared_ptr<Round>& round) {
  adopt(round->heard, [round](const core::Status& adopted) {
    adopted.ok() ? round->done(round->kept) : round->done(adopted.error());
  });
}

// Keyrings only grow and are written in order, so each write includes the keys of the one before.
void WrappingKeys::adopt(const std::vector<std::string>& keys, net::uv::Done<core::Unit> done) {
  auto more = wanted_;
  for (const auto& text : keys) {
    const auto key = net::secure::parse_key(text);
    if (!key.ok()) return done(key.error());
    if (more)
      more->add(*key);
    else
      more.emplace(*key);
  }
  if (!more || more == keys_) return done(core::Unit{});
  if (const auto fits = check_size(*more); !fits.ok()) return done(fits);
  wanted_ = more;
  if (!worker_)
    worker_.emplace(lent_.loop, net::uv::Worker::Options{.name = "secrets",
                                                         .queue_max = core::limits::kRootKeyJobsWaitingMax});
  if (const auto room = worker_->room(); !room.ok()) return done(room);
  auto written = lifetime_.guard([this, more, done = std::move(done)](const core::Status& status) mutable {
    if (!status.ok())
      return done(core::within("cannot write the encryption key for secrets", status.error()));
    keys_ = more;
    LOG(log_, info, "stored a wrapping key", {"path", path_}, {"keys", keys_->keys().size()});
    done(core::Unit{});
  });
  worker_->submit_or_refuse(
      [&env = lent_.env, path = path_, more] { return write_keyring(env, path, *more); }, std::move(written));
}

void WrappingKeys::serve(net::rpc::Dispatcher& dispatcher) {
  dispatcher.on_request(
      ShareWrapping::kMethod, net::rpc::kServers, lifetime_.guard([this](net::rpc::Inbound inbound) {
        const auto theirs = core::from_json<ShareWrapping>(inbound.body);
        if (!theirs.ok()) return inbound.reply.fail({Errc::invalid, "invalid list of encryption keys"});
        adopt(theirs->keys, lifetime_.guard([this, reply = inbound.reply](const core::Status& adopted) {
          if (adopted.ok())
            reply.ok(core::to_compact_json(ShareWrapping{spelled(keys_)}));
          else
            reply.fail(adopted.error());
        }));
      }));
}

}  // namespace agent::server
