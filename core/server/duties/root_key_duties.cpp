// SPDX-License-Identifier: MPL-2.0
#include "core/server/duties/root_key_duties.h"

#include <algorithm>

namespace core::server {
namespace {

constexpr Duration kRootKeyRotation = 720h;  // Nomad's root_key_rotation_threshold
constexpr Duration kRootKeyReview = 10min;
constexpr unsigned kKeyFetchesBeforeWarning = 4;

}  // namespace

RootKeyDuties::Output RootKeyDuties::step(const Input& input, Now now) {
  if (const auto* reply = std::get_if<Replied>(&input)) on_reply(*reply, now);
  if (!waits_.take_due(now.at).empty() || std::holds_alternative<Changed>(input)) review(now);
  return outbox_.take();
}

void RootKeyDuties::review(Now now) {
  waits_.until(Duty::review, review_at_ = now.at + kRootKeyReview);
  const auto server = observe_();
  const auto keys = server.view->root_keys();
  if (server.readable.size() == keys.size())
    fetch_retry_.reset();
  else if (!waits_.in_call(Duty::fetch))
    waits_.call(Duty::fetch, FetchWrappingKeys{});
  const auto active = model::active_key(keys, now.wall);
  if (!server.leads || !active || !server.readable.contains(active->id)) return;
  if (now.wall - active->publish_time > kRootKeyRotation && !waits_.in_call(Duty::rotate))
    waits_.call(Duty::rotate, Rotate{});
  if (!to_reencrypt_.empty()) return;
  std::set<std::string> retired;
  for (const auto& key : keys)
    if (key->rekeying && key != active && server.readable.contains(key->id)) retired.insert(key->id);
  if (retired.empty()) return;
  server.view->each_variable([&](const model::VariablePtr& variable) {
    if (retired.contains(variable->sealed.key_id) && !undecryptable_.contains(variable->modify_index))
      to_reencrypt_.push_back(variable);
  });
  if (!to_reencrypt_.empty()) waits_.call(Duty::reencrypt, Reencrypt{to_reencrypt_.front()});
}

void RootKeyDuties::review_within(Duration delay, Now now) {
  waits_.until(Duty::review, review_at_ = std::min(review_at_, now.at + delay));
}

void RootKeyDuties::on_reply(const Replied& reply, Now now) {
  const auto duty = waits_.take_caller(reply.call);
  ASSERT(duty);
  if (duty == Duty::reencrypt) return on_reencrypted(reply.result, now);
  if (duty == Duty::rotate) {
    if (reply.result.ok())
      LOG(log_, info, "rotated the root key");
    else
      LOG(log_, warn, "cannot rotate the root key", {"error", reply.result.error()});
    return;
  }
  review_within(fetch_retry_.next(), now);
  if (fetch_retry_.failures() == kKeyFetchesBeforeWarning)
    LOG(log_, warn,
        "there are root keys that no server can open: variables sealed with them cannot be read without the "
        "secrets.keyring of the cluster they are from");
}

// Variables are re-encrypted one at a time, as there is no hurry. Variables that are written meanwhile get
// the active key anyway.
void RootKeyDuties::on_reencrypted(const Result<std::variant<Unit>>& result, Now now) {
  const auto variable = to_reencrypt_.front();
  to_reencrypt_.pop_front();
  if (result.ok()) {
    write_retry_.reset();
  } else if (result.error().code == Errc::corrupt) {
    undecryptable_.insert(variable->modify_index);
    LOG(log_, error, "cannot decrypt a variable to encrypt it with the new key",
        {"namespace", variable->key.ns}, {"path", variable->key.path}, {"key", variable->sealed.key_id});
  }
  if (!observe_().leads) to_reencrypt_.clear();
  if (!to_reencrypt_.empty()) return waits_.call(Duty::reencrypt, Reencrypt{to_reencrypt_.front()});
  // Reviews again for variables that failed, and for keys that were retired during this round.
  review_within(write_retry_.next(), now);
}

}  // namespace core::server
