// SPDX-License-Identifier: MPL-2.0
// /v1/images/lookup, which a server passes on to /v1/client/images/lookup of a node.
#include "agent/features/images/client/images_role.h"
#include "agent/features/images/http/images.h"
#include "agent/http/own_node.h"
#include "agent/http/request_body.h"
#include "core/features/images/model/names.h"
#include "core/features/images/server/placing.h"

namespace agent::http {
namespace {

using core::model::ImageLookup;

void answer_lookup(const Call& call, OwnNode& own) {
  const auto asked = body_as<ImageLookup>(call);
  if (!asked.ok()) return call.fail(asked.error());
  auto* const role = client::find_role<client::images::ImagesRole>(own.node);
  call.ok(core::to_json(role != nullptr ? role->look_up(call.ns(), *asked)
                                        : core::model::ImageLookupState{.done = true}));
}

void pass_lookup_on(const Call& call, const core::NodeId& node, const ImageLookup& asked) {
  auto request = call.request();
  const auto query = "node_id=" + net::http::percent_encode(node.text) +
                     "&namespace=" + net::http::percent_encode(call.ns());
  request.path = "/v1/client/images/lookup";
  request.target = request.path + "?" + query;
  request.query = net::http::Query(query);
  request.body = core::to_json(asked);
  request.headers.remove("Content-Length");
  with_node(call.with_request(std::move(request)).known_as(call.asker().identity, call.right()),
            answer_lookup);
}

// Passes the namespace's registry login to the node, as for a job that the caller submits.
void pass_lookup_with_login(const Call& call, const core::NodeId& node, ImageLookup asked) {
  const auto path = core::model::registry_login_path(core::model::registry_of_image(asked.image));
  call.gateway().query(
      {.request = cs::GetVariable{path}, .ns = call.ns()},
      [call, node, asked = std::move(asked)](const core::Result<cs::QueryAnswer>& answer) mutable {
        if (!answer.ok()) return call.fail(answer.error());
        auto login = core::from_json<core::model::OpenVariable>(answer->json ? *answer->json : "{}");
        if (!login.ok()) return call.fail(login.error());
        asked.login = {login->items["username"], login->items["password"]};
        pass_lookup_on(call, node, asked);
      });
}

}  // namespace

core::Status look_up_image(const Call& call) {
  TRY(one_namespace(call));
  TRY(auto asked, body_as<ImageLookup>(call));
  call.api().gateway.current_state([call, asked = std::move(asked)](const auto& view) mutable {
    if (!view.ok()) return call.fail(view.error());
    const auto node = cs::plan_lookup(**view, call.ns(), asked);
    if (!node.ok()) return call.fail(409, node.error().detail);
    asked.pushed.empty() ? pass_lookup_with_login(call, (*node)->id, asked)
                         : pass_lookup_on(call, (*node)->id, asked);
  });
  return core::ok_status();
}

// Only the servers know whether the namespace may use this node, so direct requests with an ordinary token
// are refused. Requests that a server forwards carry a proof, unless they are anonymous.
void look_up_node_image(const Call& call) {
  const auto& asker = call.asker();
  if (!asker.free() && !asker.identity->proof && !asker.token.empty())
    return call.fail(403, "Permission denied: use /v1/images/lookup");
  with_node(call, answer_lookup);
}

}  // namespace agent::http
