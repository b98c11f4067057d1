// SPDX-License-Identifier: MPL-2.0
#include "agent/server/local_gateway.h"

#include <utility>

#include "core/base/digests/hmac.h"
#include "core/model/settings/epochs.h"
#include "core/server/server_levels.h"

namespace agent::server {

void LocalGateway::command(core::server::Command command, net::uv::Done<core::server::Answer> done) {
  forwarder_.submit(std::move(command), std::move(done));
}

void LocalGateway::query(core::server::Query query, net::uv::Done<core::server::QueryAnswer> done) {
  queries_.ask(std::move(query), std::move(done));
}

core::Status LocalGateway::check_level(const core::model::Job& job) const {
  return driver_.levels().check_job(job);
}

void LocalGateway::settle_attachments(core::model::Job job, const core::model::AttachmentContents& contents,
                                      bool may_compare, net::uv::Done<core::model::JobWithAttachments> done) {
  secrets_.when_ready([&driver = driver_, &secrets = secrets_, job = std::move(job), contents, may_compare,
                       done = std::move(done)](const core::Status& ready) mutable {
    if (!ready.ok()) return done(ready.error());
    done(core::model::settle_attachments(job, contents, *driver.view(), secrets.attachment_keys(),
                                         may_compare));
  });
}

// If several servers make the seed at once, the first is stored.
void LocalGateway::attachment_secret(const std::string& ns, net::uv::Done<core::Bytes> done) {
  const core::model::VariableKey key{"default", "@large-attachments/seed"};
  auto answer = [&driver = driver_, &secrets = secrets_, key, ns,
                 done = std::move(done)](const core::Status& ready) mutable {
    const auto variable = driver.view()->variable(key);
    if (!variable)
      return done(ready.ok() ? core::Error{core::Errc::unavailable, "the key is not stored yet"}
                             : ready.error());
    const auto seed = secrets.open(*variable);
    seed.ok() ? done(core::hmac_sha256(*seed, ns)) : done(seed.error());
  };
  secrets_.when_ready([&driver = driver_, &secrets = secrets_, key,
                       answer = std::move(answer)](const core::Status& ready) mutable {
    if (!ready.ok()) return answer(ready);
    // A seed whose root key is lost is replaced. That costs one more upload of each attachment.
    const auto variable = driver.view()->variable(key);
    if (variable && secrets.open(*variable).ok()) return answer(ready);
    secrets.store(key, net::secure::random_bytes(net::secure::kKeyBytes),
                  variable ? variable->modify_index : core::Index{},
                  [&secrets, answer = std::move(answer)](const core::Status&) mutable {
                    secrets.when_ready(std::move(answer));
                  });
  });
}

void LocalGateway::store_secret(const core::model::VariableKey& key, const core::Bytes& plain,
                                net::uv::Done<core::Unit> done) {
  secrets_.when_ready(
      [&secrets = secrets_, key, plain, done = std::move(done)](const core::Status& ready) mutable {
        ready.ok() ? secrets.store(key, plain, std::nullopt, std::move(done)) : done(ready);
      });
}

void LocalGateway::current_state(net::uv::Done<std::shared_ptr<const core::model::StateView>> done) {
  queries_.confirm(lifetime_.guard([this, done = std::move(done)](const auto& confirmed) mutable {
    confirmed.ok() ? done(driver_.view()) : done(confirmed.error());
  }));
}

void LocalGateway::leader(bool stale, net::uv::Done<std::string> done) {
  if (stale) return done(driver_.cluster().leader);
  queries_.confirm([this, done = std::move(done)](auto current) mutable {
    if (!current.ok()) return done(current.error());
    done(driver_.cluster().leader);
  });
}

void LocalGateway::save_state(bool stale, net::uv::Done<SavedState> done) {
  archives_.save(stale, std::move(done));
}

void LocalGateway::restore_state(ByteSource snapshot, RestoreOptions options,
                                 net::uv::Done<Restoration> done) {
  archives_.restore(std::move(snapshot), options, std::move(done));
}

void LocalGateway::read_log(core::Index from, net::uv::Done<LogPage> done) {
  constexpr std::size_t kPageBytes = 256 * core::limits::kKiB;
  const auto status = driver_.status();
  // The index of an entry is known only when the entries before it are applied.
  const auto epochs = core::model::Epochs::of(*driver_.view());
  const auto last = epochs.index_of(status.applied);
  const auto first = from.value == 0 ? status.first : epochs.entry_at(from.prev()).next();
  if (first > status.applied) return done(LogPage{.entries = {}, .committed = last});
  if (first < status.first)
    return done(core::Error{core::Errc::not_found,
                            "Raft log entry " + to_string(from) +
                                " was removed by log compaction; the oldest retained entry is " +
                                to_string(epochs.index_of(status.first))});
  driver_.read_log(
      first, status.applied, kPageBytes,
      [epochs, last, done = std::move(done)](core::Result<std::vector<core::raft::Entry>> entries) mutable {
        if (!entries.ok()) return done(entries.error());
        for (auto& entry : *entries) entry.id.index = epochs.index_of(entry.id.index);
        done(LogPage{.entries = std::move(*entries), .committed = last});
      });
}

void LocalGateway::remove_server(core::server::ServerName which, net::uv::Done<core::Unit> done) {
  membership_.remove({.which = std::move(which), .passed_on = false}, std::move(done));
}

void LocalGateway::hand_over(core::server::ServerName to, net::uv::Done<core::server::HandedOver> done) {
  membership_.hand_over({.to = std::move(to), .passed_on = false}, std::move(done));
}

// An object that this server does not know yet is looked up with a query.
void LocalGateway::namespace_of(core::server::ObjectKind object, const std::string& id,
                                net::uv::Done<std::string> done) {
  const auto& view = *driver_.view();
  if (object == core::server::ObjectKind::alloc)
    if (const auto alloc = view.alloc(core::AllocId{id})) return done(alloc->ns);
  if (object == core::server::ObjectKind::eval)
    if (const auto eval = view.eval(core::EvalId{id})) return done(eval->ns);
  Gateway::namespace_of(object, id, std::move(done));
}

std::vector<std::string> LocalGateway::names(core::model::RecordKind kind) const {
  std::vector<std::string> out;
  driver_.view()->each_record(kind,
                              [&](const core::model::RecordPtr& record) { out.push_back(record->name); });
  return out;
}

void LocalGateway::peers(net::uv::Done<std::vector<std::string>> done) { done(driver_.cluster().peers); }

}  // namespace agent::server
