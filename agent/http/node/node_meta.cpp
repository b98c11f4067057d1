// SPDX-License-Identifier: MPL-2.0
// /v1/client/metadata: a node's metadata, which operators can change while the agent runs.
#include <map>
#include <string>
#include <utility>

#include "agent/client/fingerprint/node_meta.h"
#include "agent/config/client.h"
#include "agent/http/other_node.h"
#include "agent/http/own_node.h"
#include "agent/http/request_body.h"
#include "agent/http/routes.h"
#include "core/base/json_members.h"

namespace agent::http {
namespace {

struct MetaBody {
  std::string node;
  client::MetaChanges meta;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &MetaBody::node);
    visit("Meta", &MetaBody::meta);
  }
};

template <class Map>
void write_map(core::JsonMembers& out, const char* name, const Map& map) {
  core::JsonMembers inside(out.under(name));
  for (const auto& [key, value] : map) inside.add(key.c_str(), value);
}

std::string meta_json(const client::NodeMeta& meta) {
  core::json::Writer w;
  {
    core::JsonMembers out(w);
    write_map(out, "Meta", meta.merged());
    write_map(out, "Dynamic", meta.changed);
    write_map(out, "Static", meta.configured);
  }
  return w.take();
}

void change_here(const Call& call, OwnNode& own, client::MetaChanges changes) {
  for (const auto& [key, value] : changes)
    if (!config::usable_meta_key(key)) return call.fail(400, "Invalid metadata key: " + core::quoted(key));
  own.node.change_meta(std::move(changes), [call](const core::Result<client::NodeMeta>& changed) {
    changed.ok() ? call.ok(meta_json(*changed)) : call.fail(changed.error());
  });
}

}  // namespace

void read_node_meta(const Call& asked) {
  with_node(asked, [](const Call& call, OwnNode& own) { call.ok(meta_json(own.node.meta())); });
}

void change_node_meta(const Call& asked) {
  auto body = body_as<MetaBody>(asked);
  if (!body.ok()) return asked.fail(body.error());
  if (body->meta.empty()) return asked.fail(400, "missing required Meta object");
  with_node(asked, body->node, [changes = std::move(body->meta)](const Call& call, OwnNode& own) {
    change_here(call, own, changes);
  });
}

}  // namespace agent::http
