// SPDX-License-Identifier: MPL-2.0
// Variables, and the root keys that encrypt them.
#include "agent/http/request_body.h"
#include "agent/http/routes.h"
#include "core/base/fields.h"
#include "core/base/text/integer.h"
#include "core/model/access/auth_method.h"
#include "net/secure/keys.h"

namespace agent::http {
namespace {

namespace model = core::model;
using core::server::QueryAnswer;

// Nomad's TTL and delay, for locks that name none.
constexpr core::Duration kLockTime = std::chrono::seconds(15);

struct VariableBody {
  std::string ns, path;
  std::optional<model::Items> items;
  std::optional<model::ShownLock> lock;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Namespace", &VariableBody::ns);
    visit("Path", &VariableBody::path);
    visit("Items", &VariableBody::items);
    visit("Lock", &VariableBody::lock);
  }
};

// Whether the asker lacks the route's right for this variable. If so, answers 403.
bool refused(const Call& call, const model::VariableKey& key) {
  if (may_variable(call.asker(), key, call.right())) return false;
  call.fail(permission_denied(call.asker(),
                              describe(call.right(), key.ns) + " for the path " + core::quoted(key.path)));
  return true;
}

// The namespace is the query's, else the body's.
core::Result<model::VariableKey> variable_of(const Call& call, const std::string& in_body) {
  const auto asked = call.request().query.get("namespace").value_or("");
  const std::string ns = !asked.empty() ? std::string(asked) : !in_body.empty() ? in_body : "default";
  if (ns == "*") return core::invalid("a variable needs a specific namespace, not \"*\"");
  return model::VariableKey{ns, call.id()};
}

core::Result<VariableBody> variable_body(const Call& call) {
  TRY(auto body, body_as<VariableBody>(call));
  if (!body.path.empty() && body.path != call.id())
    return core::invalid("variable path " + core::quoted(body.path) + " does not match the request's path");
  return body;
}

// The lock operation that a request asks for.
enum class LockAct { none, acquire, renew, release };

core::Result<LockAct> lock_act(const Call& call) {
  const auto& query = call.request().query;
  auto out = LockAct::none;
  for (const auto& [name, act] :
       {std::pair("lock-acquire", LockAct::acquire), std::pair("lock-renew", LockAct::renew),
        std::pair("lock-release", LockAct::release)}) {
    if (!query.has(name)) continue;
    if (out != LockAct::none)
      return core::invalid(
          "multiple lock operations: give only one of lock-acquire, lock-renew and lock-release");
    out = act;
  }
  if (out != LockAct::none && query.has("cas"))
    return core::invalid("CAS can't be used with lock operations");
  return out;
}

core::Result<core::Duration> lock_time(const char* name, const std::string& text) {
  if (text.empty()) return kLockTime;
  auto time = core::parse_duration(text);
  return time.ok() ? time : core::within(name, core::invalid(time.error().detail));
}

// The lock that the request wants. Without an id it is a new one.
core::Result<model::VariableLock> wanted_lock(const model::ShownLock& asked) {
  model::VariableLock out;
  out.id = asked.id.empty() ? net::secure::random_uuid() : asked.id;
  TRY(out.ttl, lock_time("TTL", asked.ttl));
  TRY(out.delay, lock_time("LockDelay", asked.delay));
  TRY(model::check_lock(out));
  return out;
}

core::Result<core::server::SetVariable> command_of(const Call& call, LockAct act) {
  TRY(auto body, variable_body(call));
  const auto lock = body.lock.value_or(model::ShownLock{});
  core::server::SetVariable out;
  if (act == LockAct::acquire) {
    TRY(out.acquire, wanted_lock(lock));
    // Nomad's libraries send an empty object for no items.
    out.keep_items = !body.items || body.items->empty();
  } else {
    if (!body.items) return core::invalid("variable missing required Items object");
    if (body.lock && lock.id.empty()) return core::invalid("variable should not contain lock definition");
    out.lock_id = lock.id;
  }
  TRY(out.variable, variable_of(call, body.ns));
  TRY(out.check_index, cas_parameter(call.request()));
  TRY(model::check_variable_path(out.variable.path));
  if (!out.keep_items) {
    TRY(model::check_variable_items(*body.items));
    out.items = std::move(*body.items);
  }
  return out;
}

// Reads the variable after a write: the writer needs its new indexes and times, and if the write failed with
// a conflict, the variable that caused it.
void read_again(const Call& call, const model::VariableKey& key,
                std::function<void(const std::string&)> done) {
  core::server::Query query{.request = cs::GetVariable{key.path}, .ns = key.ns};
  call.gateway().query(std::move(query),
                       [call, key, done = std::move(done)](const core::Result<QueryAnswer>& answer) {
                         if (!answer.ok()) return call.fail(answer.error());
                         model::VariableMeta nothing{.ns = key.ns, .path = key.path};
                         if (answer->json && may_variable(call.asker(), key, Right::variables_read))
                           return done(*answer->json);
                         // An asker who may write but not read gets only the metadata, which it needs to
                         // write again.
                         if (answer->json)
                           if (const auto document = core::json::parse(*answer->json); document.ok())
                             (void)core::decode(document->root(), nothing);
                         done(core::to_json(nothing));
                       });
}

void send_conflict(const Call& call, std::string json) {
  auto response = Response::json(net::http::Body(std::move(json)));
  response.status = 409;
  call.send(std::move(response));
}
// Answers 409 with the variable that caused the conflict; if the reason is that the writer does not hold its
// lock, only with its name.
void answer_conflict(const Call& call, const model::VariableKey& key, const std::string& lock_id) {
  read_again(call, key, [call, key, lock_id](const std::string& stored) {
    const auto meta = core::from_json<model::VariableMeta>(stored);
    const bool holds = meta.ok() && (meta->lock ? meta->lock->id : "") == lock_id;
    send_conflict(call, holds ? stored : core::to_json(model::VariableMeta{.ns = key.ns, .path = key.path}));
  });
}

// A lock's id lets its bearer write in its holder's name. `known`: the id that the asker knows already; after
// his write somebody else may have locked the variable.
std::string without_other_lock_id(const std::string& json, const std::string& known) {
  auto variable = core::from_json<model::OpenVariable>(json);
  if (!variable.ok() || !variable->lock || variable->lock->id == known) return json;
  variable->lock->id.clear();
  return core::to_json(*variable);
}
std::string without_lock_id(const QueryAnswer& answer) { return without_other_lock_id(*answer.json, ""); }

// Answers with the variable afterwards; after a renewal without its items.
void keep_or_end_lock(const Call& call, LockAct act) {
  const bool renews = act == LockAct::renew;
  const auto body = variable_body(call);
  const auto key = body.ok() ? variable_of(call, body->ns) : body.error();
  if (refused(call, key.ok() ? *key : model::VariableKey{call.ns(), call.id()})) return;
  if (!key.ok()) return call.fail(key.error());
  if (!body->lock) return call.fail(400, "missing lock information: the request must set Lock.ID");
  // Nomad's libraries send the items that the lock was acquired with when they renew it.
  if (!renews && body->items) return call.fail(400, "lock release operation doesn't take variable items");
  const auto& id = body->lock->id;
  auto command = renews ? core::server::Command(core::server::RenewLock{*key, id})
                        : core::server::Command(core::server::ReleaseLock{*key, id});
  call.submit(std::move(command),
              [call, key = *key, renews, id](const core::Result<core::server::Answer>& answer) {
                if (!answer.ok()) return call.fail(answer.error());
                read_again(call, key, [call, renews, id, index = answer->index](const std::string& stored) {
                  const auto shown = without_other_lock_id(stored, id);
                  const auto meta = core::from_json<model::VariableMeta>(shown);
                  call.ok(renews && meta.ok() ? core::to_json(*meta) : shown, index);
                });
              });
}

}  // namespace

void variable(const Call& call) {
  if (!refused(call, {call.ns(), call.id()}))
    call.read(cs::GetVariable{call.id()}, "variable not found",
              call.asker().free() ? nullptr : without_lock_id);
}

void variables(const Call& call) { call.read(cs::ListVariables{}, ""); }

core::Status set_variable(const Call& call) {
  TRY(const auto act, lock_act(call));
  if (act == LockAct::renew || act == LockAct::release) {
    keep_or_end_lock(call, act);
    return core::ok_status();
  }
  auto request = command_of(call, act);
  // Without the right to write, that is the only error the asker gets.
  if (!request.ok() && refused(call, {call.ns(), call.id()})) return core::ok_status();
  if (!request.ok()) return request.error();
  const auto key = request->variable;
  if (refused(call, key)) return core::ok_status();
  const auto lock_id = request->acquire ? request->acquire->id : request->lock_id;
  const auto done = [call, key, act = act, lock_id](const core::Result<core::server::Answer>& answer) {
    if (!answer.ok() && answer.error().code == core::Errc::conflict)
      return act == LockAct::acquire
                 ? send_conflict(call, core::to_json(model::VariableMeta{.ns = key.ns, .path = key.path}))
                 : answer_conflict(call, key, lock_id);
    if (!answer.ok()) return call.fail(answer.error());
    read_again(call, key, [call, lock_id, index = answer->index](const std::string& stored) {
      call.ok(without_other_lock_id(stored, lock_id), index);
    });
  };
  call.submit(std::move(*request), done);
  return core::ok_status();
}

// The holder of the variable's lock names it in the body.
core::Status delete_variable(const Call& call) {
  const auto body = call.request().body.empty() ? VariableBody{} : variable_body(call);
  const auto key = body.ok() ? variable_of(call, body->ns) : body.error();
  if (refused(call, key.ok() ? *key : model::VariableKey{call.ns(), call.id()})) return core::ok_status();
  if (!key.ok()) return key.error();
  TRY(const auto index, cas_parameter(call.request()));
  const auto lock_id = body->lock ? body->lock->id : std::string();
  call.submit(core::server::DeleteVariable{{.variable = *key, .check_index = index, .lock_id = lock_id}},
              [call, key = *key, lock_id](const core::Result<core::server::Answer>& answer) {
                if (!answer.ok() && answer.error().code == core::Errc::conflict)
                  return answer_conflict(call, key, lock_id);
                if (!answer.ok()) return call.fail(answer.error());
                auto response = Response::empty(204);
                response.headers.set("X-Nomad-Index", core::to_string(answer->index));
                call.send(std::move(response));
              });
  return core::ok_status();
}

// ---- root keys -----------------------------------------------------------------------------------

namespace {

struct AddedKey {
  core::json::Raw key;
  core::Index index;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Key", &AddedKey::key);
    visit("Index", &AddedKey::index);
  }
};

// The key that was added last.
std::string newest_of(const std::string& keys) {
  const auto document = core::json::parse(keys);
  std::string out;
  std::uint64_t at = 0;
  for (std::size_t i = 0; document.ok() && i < document->root().size(); ++i) {
    const auto key = document->root().element(i);
    const auto index = key.find("CreateIndex").value.uint64();
    if (!index.ok() || *index < at) continue;
    at = *index;
    out = key.text();
  }
  return out;
}

}  // namespace

void rotate_root_key(const Call& call) {
  const auto full = call.request().query.get("full");
  const bool rekey = full && *full != "false";
  const auto text = call.request().query.get("publish_time").value_or("0");
  const auto publish = core::parse_integer<std::int64_t>(text.empty() ? "0" : text);
  if (!publish || *publish < 0) return call.fail(400, "publish_time must be a time in nanoseconds");
  if (rekey && *publish > 0)
    return call.fail(400, "keyring cannot be prepublished and full rotated at the same time");
  core::server::AddRootKey request;
  request.key.rekey = rekey;
  request.key.key.publish_time = {*publish};
  call.submit(std::move(request), [call](const core::Result<core::server::Answer>& answer) {
    if (!answer.ok()) return call.fail(answer.error());
    core::server::Query query{cs::ListRootKeys{}};
    call.gateway().query(
        std::move(query), [call, index = answer->index](const core::Result<QueryAnswer>& keys) {
          if (!keys.ok()) return call.fail(keys.error());
          call.ok(core::to_json(AddedKey{.key = {newest_of(*keys->json)}, .index = index}), index);
        });
  });
}

// The public keys that verify the tokens of tasks. Verifiers may cache them, since a key is published some
// time before it is used to sign.
void public_keys(const Call& call) {
  core::server::Query query{cs::ListPublicKeys{}};
  call.gateway().query(std::move(query), [call](const core::Result<QueryAnswer>& keys) {
    if (!keys.ok()) return call.fail(keys.error());
    auto response = Response::json(net::http::Body(keys->json));
    response.headers.set("Cache-Control", "max-age=300");
    call.send(std::move(response));
  });
}

// Tells verifiers that know only the issuer where the keys are (OpenID Connect Discovery 1.0).
void openid_configuration(const Call& call) {
  const auto& self = call.api().self;
  if (!self.server || call.region() != self.region) return call.pass_on(call.region());
  if (self.issuer.empty())
    return call.fail(404, "OIDC Discovery endpoint disabled: server.oidc_issuer is not set");
  core::json::Writer w;
  const auto texts = [&](const char* name, std::initializer_list<std::string_view> values) {
    w.key(name);
    w.begin_array();
    for (const auto value : values) w.string(value);
    w.end_array();
  };
  w.begin_object();
  w.key("issuer");
  w.string(self.issuer);
  w.key("jwks_uri");
  w.string(self.issuer + (self.issuer.ends_with('/') ? "" : "/") + ".well-known/jwks.json");
  texts("id_token_signing_alg_values_supported", {"RS256", "EdDSA"});
  texts("response_types_supported", {"code"});
  texts("subject_types_supported", {"public"});
  w.end_object();
  call.ok(w.take());
}

void remove_root_key(const Call& call) {
  const auto force = bool_parameter(call.request(), "force", false);
  if (!force.ok()) return call.fail(422, force.error().detail);
  call.write(
      core::server::RemoveRootKey{{.id = call.id(), .force = *force}},
      [](const core::server::Answer& answer) { return "{\"Index\":" + core::to_string(answer.index) + "}"; });
}

}  // namespace agent::http
