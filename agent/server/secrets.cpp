// SPDX-License-Identifier: MPL-2.0
#include "agent/server/secrets.h"

#include <algorithm>
#include <utility>

#include "agent/server/feature_table.h"
#include "core/base/fields.h"
#include "core/base/limits.h"
#include "core/base/text/base64.h"
#include "core/filter/filter.h"
#include "net/secure/jwt.h"

namespace agent::server {
namespace {

using core::Errc;
using core::Error;
using core::server::QueryAnswer;

constexpr core::Duration kRootKeyWatch = std::chrono::minutes(10);

std::string variable_context(const std::string& ns, const std::string& path) {
  return "variable\n" + ns + "\n" + path;
}

struct KeyMeta {
  std::string id, algorithm = "xchacha20-poly1305";
  core::WallTime create_time, publish_time;
  std::string state;
  core::Index create_index, modify_index;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("KeyID", &KeyMeta::id);
    visit("Algorithm", &KeyMeta::algorithm);
    visit("CreateTime", &KeyMeta::create_time);
    visit("PublishTime", &KeyMeta::publish_time);
    visit("State", &KeyMeta::state);
    visit("CreateIndex", &KeyMeta::create_index);
    visit("ModifyIndex", &KeyMeta::modify_index);
  }
};

QueryAnswer in_json(std::string json, core::Index index) {
  QueryAnswer out;
  out.json = std::make_shared<const std::string>(std::move(json));
  out.index = std::max(index, core::Index{1});
  return out;
}

net::uv::Done<core::server::Answer> without_answer(net::uv::Done<core::Unit> done) {
  return [done = std::move(done)](const core::Result<core::server::Answer>& answer) mutable {
    done(answer.ok() ? core::ok_status() : core::Status(answer.error()));
  };
}

bool is_in_use(const core::model::StateView& view, const std::string& id) {
  bool used = false;
  view.each_variable(
      [&](const core::model::VariablePtr& variable) { used = used || variable->sealed.key_id == id; });
  return used;
}

}  // namespace

Secrets::Secrets(net::uv::Loop& loop, ServerDriver& driver, Forwarder& forwarder, WrappingKeys& wrapping,
                 core::Logger logger)
    : loop_(loop),
      driver_(driver),
      forwarder_(forwarder),
      wrapping_(wrapping),
      log_(std::move(logger)),
      barrier_(loop, driver),
      duties_(
          loop, [this](Duties::Output& calls) { carry_out(calls); }, [this] { return observe(); }, log_) {
  forwarder_.complete_with([this](core::server::Command command, net::uv::Done<core::server::Command> done) {
    complete(std::move(command), std::move(done));
  });
  watch();
  duties_.tell_soon(Duties::Changed{});
}

Secrets::~Secrets() {
  if (watched_ != 0) driver_.unwatch(watched_);
  forwarder_.complete_with({});
}

void Secrets::watch() {
  watched_ = driver_.watch({core::server::Topic::root_keys, ""}, kRootKeyWatch, [this] {
    watched_ = 0;
    watch();
    duties_.tell_soon(Duties::Changed{});
  });
}

Secrets::Duties::ServerState Secrets::observe() {
  Duties::ServerState state{driver_.view(), {}, driver_.leads()};
  for (const auto& key : state.view->root_keys())
    if (opened(*key).ok()) state.readable.insert(key->id);
  return state;
}

void Secrets::carry_out(Duties::Output& calls) {
  for (const auto& call : calls.started) {
    // Never in the same turn of the loop: there may be many variables that fail at once.
    net::uv::Done<core::Unit> done = lifetime_.guard([this, id = call.id](const core::Status& status) {
      duties_.tell_soon(status.ok() ? Duties::Replied{id, {core::Unit{}}}
                                    : Duties::Replied{id, status.error()});
    });
    std::visit(core::Overloaded{
                   [&](const Duties::FetchWrappingKeys&) { wrapping_.gather(std::move(done)); },
                   [&](const Duties::Rotate&) {
                     forwarder_.submit(core::server::AddRootKey{}, without_answer(std::move(done)));
                   },
                   [&](const Duties::Reencrypt& request) { reencrypt(*request.variable, std::move(done)); },
               },
               call.request);
  }
}

void Secrets::reencrypt(const core::model::Variable& variable, net::uv::Done<core::Unit> done) {
  const auto plain = open(variable);
  if (!plain.ok()) return done(plain.error());
  if (core::model::is_internal(variable.key))
    return store(variable.key, *plain, variable.modify_index, std::move(done));
  const auto items = core::from_json<core::model::Items>(*plain);
  if (!items.ok()) return done(Error{Errc::corrupt, "the variable cannot be decrypted"});
  forwarder_.submit(core::server::SetVariable{.variable = variable.key,
                                              .items = *items,
                                              .sealed = {},
                                              .check_index = variable.modify_index,
                                              .lock_id = variable.holder()},
                    without_answer(std::move(done)));
}

core::Result<OpenedKey> Secrets::opened(const core::model::RootKey& sealed) {
  if (const auto known = opened_.find(sealed.id); known != opened_.end()) return known->second;
  const auto bytes = core::from_base64(sealed.sealed);
  if (bytes && wrapping_.keys())
    for (const auto& wrapping : wrapping_.keys()->keys())
      if (const auto plain = net::secure::open(wrapping, root_context(sealed.id), *bytes); plain.ok()) {
        TRY(auto key, OpenedKey::read(*plain));
        return opened_.emplace(sealed.id, std::move(key)).first->second;
      }
  return Error{Errc::unavailable, "no such key " + core::quoted(sealed.id) +
                                      " in keyring: this server does not have the key that decrypts it"};
}

core::Result<OpenedKey> Secrets::opened(const std::string& id) {
  for (const auto& key : driver_.view()->root_keys())
    if (key->id == id) return opened(*key);
  return Error{Errc::unavailable, "no such key " + core::quoted(id) + " in keyring"};
}

core::Result<Secrets::Active> Secrets::active() {
  const auto meta = core::model::active_key(driver_.view()->root_keys(), loop_.wall());
  if (!meta) return Error{Errc::not_found, "keyring has not been initialized yet"};
  TRY(const auto key, opened(*meta));
  return Active{meta, key};
}

void Secrets::with_active(net::uv::Done<Active> done) {
  auto now = active();
  if (now.ok()) return done(std::move(now));
  if (now.error().code != Errc::not_found)
    return wrapping_.gather(
        lifetime_.guard([this, done = std::move(done)](const core::Status&) mutable { done(active()); }));
  await_first_.push_back(std::move(done));
  if (await_first_.size() == 1) make_first_key();
}

// Another server may be making it at the same moment. The later command fails with a conflict, and the key is
// in the state then.
void Secrets::make_first_key() {
  const auto in_state = lifetime_.guard([this](const core::Status& current) {
    if (!current.ok()) return first_key_made(current.error());
    if (const auto there = active(); there.ok()) return first_key_made(there);
    wrapping_.gather(lifetime_.guard([this](const core::Status&) { first_key_made(active()); }));
  });
  forwarder_.submit(core::server::AddRootKey{.key = {.key = {}, .only_first = true, .rekey = false}},
                    lifetime_.guard([this, in_state](const core::Result<core::server::Answer>& added) {
                      if (!added.ok() && added.error().code != Errc::conflict)
                        return first_key_made(added.error());
                      barrier_.pass(in_state);
                    }));
}

void Secrets::first_key_made(const core::Result<Active>& key) {
  for (auto& done : std::exchange(await_first_, {})) done(key);
}

void Secrets::complete(core::server::Command command, net::uv::Done<core::server::Command> done) {
  if (const auto* table = sealer_of(command))
    return when_ready(
        lifetime_.guard([this, table, command, done = std::move(done)](const core::Status& ready) mutable {
          if (!ready.ok()) return done(ready.error());
          done(table->seal_secrets(
              command, [this](const auto& key, core::ByteView plain) { return seal(key, plain); }));
        }));
  if (auto* set = command.get_if<core::server::SetVariable>())
    return seal_items(std::move(*set), std::move(done));
  make_key(std::move(command).as<core::server::AddRootKey>(), std::move(done));
}

void Secrets::seal_items(core::server::SetVariable command, net::uv::Done<core::server::Command> done) {
  if (const auto fits = core::model::check_variable_path(command.variable.path); !fits.ok())
    return done(fits.error());
  // A variable that was only locked has no items, also when it is encrypted again.
  if (const auto fits = core::model::check_variable_items(command.items);
      !command.items.empty() && !fits.ok())
    return done(fits.error());
  with_active(
      [command = std::move(command), done = std::move(done)](const core::Result<Active>& now) mutable {
        if (!now.ok()) return done(now.error());
        const auto items = command.items.empty() ? "{}" : core::to_json(std::exchange(command.items, {}));
        const auto sealed = net::secure::seal(
            now->key.for_variables(), variable_context(command.variable.ns, command.variable.path), items);
        command.sealed = {.key_id = now->meta->id, .bytes = core::to_base64(sealed)};
        done(core::server::Command(std::move(command)));
      });
}

net::uv::Worker& Secrets::worker() {
  if (!worker_)
    worker_.emplace(
        loop_, net::uv::Worker::Options{.name = "tokens", .queue_max = core::limits::kSigningsWaitingMax});
  return *worker_;
}

// Ignores any key in the command: others may know a key that comes from outside.
void Secrets::make_key(core::server::AddRootKey command, net::uv::Done<core::server::Command> done) {
  wrapping_.secure(lifetime_.guard([this, command = std::move(command),
                                    done = std::move(done)](const core::Status& secure) mutable {
    if (!secure.ok()) return done(secure.error());
    auto made =
        lifetime_.guard([this, command, done = std::move(done)](const core::Result<OpenedKey>& key) mutable {
          key.ok() ? seal_key(command, *key, std::move(done)) : done(key.error());
        });
    worker().submit_or_refuse([] { return OpenedKey::make(); }, std::move(made));
  }));
}

void Secrets::seal_key(core::server::AddRootKey command, const OpenedKey& key,
                       net::uv::Done<core::server::Command> done) {
  const auto bytes = key.to_bytes();
  if (!bytes.ok()) return done(bytes.error());
  const auto now = loop_.wall();
  const auto publish = std::max(command.key.key.publish_time, now);
  const auto id = net::secure::random_uuid();
  const auto sealed = net::secure::seal(wrapping_.keys()->primary(), root_context(id), *bytes);
  command.key.key = {.id = id,
                     .sealed = core::to_base64(sealed),
                     .create_time = now,
                     .publish_time = publish,
                     .rekeying = false,
                     .create_index = {},
                     .modify_index = {}};
  done(core::server::Command(std::move(command)));
}

void Secrets::open_variable(QueryAnswer stored, net::uv::Done<QueryAnswer> done) {
  const auto stored_variable = core::from_json<core::model::StoredVariable>(*stored.json);
  if (!stored_variable.ok()) return done(Error{Errc::io, "the variable's stored record cannot be decoded"});
  auto open = [variable = *stored_variable,
               stored](const OpenedKey& key) mutable -> core::Result<QueryAnswer> {
    const auto sealed = core::from_base64(variable.sealed.bytes).value_or("");
    const auto plain = net::secure::open(key.for_variables(),
                                         variable_context(variable.meta.ns, variable.meta.path), sealed);
    if (!plain.ok()) return core::within("variable " + core::quoted(variable.meta.path), plain.error());
    core::model::OpenVariable out{variable.meta, {}};
    TRY(out.items, core::from_json<core::model::Items>(*plain));
    stored.json = std::make_shared<const std::string>(core::to_json(out));
    return stored;
  };
  const auto& id = stored_variable->sealed.key_id;
  if (const auto key = opened(id); key.ok()) return done(open(*key));
  wrapping_.gather(lifetime_.guard([this, open, id, done = std::move(done)](const core::Status&) mutable {
    const auto key = opened(id);
    key.ok() ? done(open(*key)) : done(key.error());
  }));
}

void Secrets::sign(std::vector<std::string> claims, net::uv::Done<std::vector<std::string>> done) {
  with_active(lifetime_.guard(
      [this, claims = std::move(claims), done = std::move(done)](const core::Result<Active>& now) mutable {
        if (!now.ok()) return done(now.error());
        worker().submit_or_refuse(
            [claims, key = now->key, id = now->meta->id]() -> core::Result<std::vector<std::string>> {
              std::vector<std::string> tokens;
              for (const auto& one : claims) {
                TRY(auto token, key.sign(id, one));
                tokens.push_back(std::move(token));
              }
              return tokens;
            },
            std::move(done));
      }));
}

core::Result<std::string> Secrets::claims(std::string_view token) {
  return net::secure::read_jwt(token, [this](const net::secure::JwtSignature& given) {
    const auto key = opened(given.key_id);
    return key.ok() && key->signed_by(given);
  });
}

void Secrets::keys(const core::server::Query& query, net::uv::Done<QueryAnswer> done) {
  if (!query.is<core::server::ListPublicKeys>() || !driver_.view()->root_keys().empty())
    return done(present_keys(query));
  with_active([this, query, done = std::move(done)](const core::Result<Active>& first) mutable {
    first.ok() ? done(present_keys(query)) : done(first.error());
  });
}

core::Result<QueryAnswer> Secrets::present_keys(const core::server::Query& query) {
  const auto view = driver_.view();
  const auto all = view->root_keys();
  const auto used = core::model::active_key(all, loop_.wall());
  const auto index = view->index();  // not that of the newest key: a removal would not raise it
  std::vector<KeyMeta> metas;
  core::json::Writer open;
  open.begin_object();
  open.key("keys");
  open.begin_array();
  for (const auto& key : all) {
    const auto state = key == used                                  ? "active"
                       : key->publish_time > loop_.wall()           ? "prepublished"
                       : key->rekeying && is_in_use(*view, key->id) ? "rekeying"
                                                                    : "inactive";
    metas.push_back({.id = key->id,
                     .create_time = key->create_time,
                     .publish_time = key->publish_time,
                     .state = state,
                     .create_index = key->create_index,
                     .modify_index = key->modify_index});
    if (const auto there = opened(*key); there.ok()) there->encode_public(open, key->id);
  }
  open.end_array();
  open.end_object();
  if (query.is<core::server::ListPublicKeys>()) return in_json(open.take(), index);
  TRY(const auto chosen, core::filter::selected(query.filter, std::move(metas)));
  return in_json(chosen.empty() ? "[]" : core::to_json(chosen), index);
}

void Secrets::on_leader_changed() { duties_.tell(Duties::Changed{}); }

}  // namespace agent::server
