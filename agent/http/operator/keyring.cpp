// SPDX-License-Identifier: MPL-2.0
// /v1/agent/keyring/*: the gossip keys of all living servers. Anyone who knows a key can join the cluster. So
// if other machines can reach the port, only the beginnings of keys are shown.
#include "agent/http/request_body.h"
#include "agent/http/routes.h"
#include "core/base/fields.h"

namespace agent::http {
namespace {

using core::server::KeyringOp;

struct Wish {
  std::string key;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Key", &Wish::key);
  }
};

core::Result<Wish> wish_in(const Call& call) { return body_as<Wish>(call); }

// Enough to tell keys apart, but useless for decryption.
std::string shortened(const std::string& key) { return key.substr(0, 4) + "..."; }

// Messages would be about servers that failed. If one did, the call fails instead, so there are none.
std::string to_json(const core::server::KeyringReport& report, bool whole_keys) {
  core::json::Writer w;
  w.begin_object();
  w.key("Messages");
  w.begin_object();
  w.end_object();
  w.key("Keys");
  w.begin_object();
  for (const auto& [key, servers] : report.keys) {
    w.key(whole_keys ? key : shortened(key));
    w.uint64(servers);
  }
  w.end_object();
  w.key("NumNodes");
  w.uint64(report.servers);
  w.end_object();
  return w.take();
}

void ask(const Call& call, KeyringOp op, const std::string& key) {
  if (!call.api().self.keyring)
    return call.fail(501, "Invalid method: this agent is not a server; send the request to a server");
  call.api().self.keyring(op, key, [call](const core::Result<core::server::KeyringReport>& report) {
    if (!report.ok()) return call.fail(report.error());
    call.ok(to_json(*report, !call.api().open));
  });
}

}  // namespace

void list_keys(const Call& call) { ask(call, KeyringOp::list, ""); }

void change_keys(const Call& call) {
  const std::string_view path = call.request().path;
  const auto op = core::from_word<KeyringOp>(path.substr(path.rfind('/') + 1));
  ASSERT(op.has_value());  // the routes allow no others
  const auto wish = wish_in(call);
  if (!wish.ok()) return call.fail(400, wish.error().detail);
  ask(call, *op, wish->key);
}

}  // namespace agent::http
