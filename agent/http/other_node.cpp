// SPDX-License-Identifier: MPL-2.0
#include "agent/http/other_node.h"

#include <memory>
#include <optional>
#include <utility>

#include "agent/http/own_node.h"
#include "agent/http/routes.h"
#include "agent/http/streams.h"
#include "core/base/fields.h"
#include "net/uv/timer.h"

namespace agent::http {
namespace {

using core::Errc;
using core::Error;
using core::server::ObjectKind;

// On every request that is passed on, despite its name.
constexpr std::string_view kPassedFor = "X-Nomad-Exec-For";

struct PlacedOn {
  std::string node;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &PlacedOn::node);
  }
};
struct Reached {
  std::string address, status;
  bool https = false;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("HTTPAddr", &Reached::address);
    visit("TLSEnabled", &Reached::https);
    visit("Status", &Reached::status);
  }
};

template <class T>
void look_up(const Call& call, ObjectKind object, const std::string& id,
             net::uv::Done<std::optional<T>> then) {
  call.gateway().query(
      {.request = get_request(object, id), .ns = "*", .stale = call.request().query.has("stale")},
      [then = std::move(then)](const core::Result<core::server::QueryAnswer>& answer) mutable {
        if (!answer.ok()) return then(answer.error());
        if (!answer->json) return then(std::optional<T>());
        auto found = core::from_json<T>(*answer->json, {.bytes = answer->json->size()});
        if (!found.ok()) return then(found.error());
        then(std::optional<T>(std::move(*found)));
      });
}

net::http::Detour tunnel_to(const std::string& node, const Streams& streams) {
  if (!streams.tunnel) return {};
  return [open = streams.tunnel, id = core::NodeId{node}](net::uv::Done<net::uv::Stream> done) {
    open(id, std::move(done));
  };
}

void find_agent_on(const Call& call, const std::string& node, const std::string& unknown,
                   net::uv::Done<OtherAgent> done) {
  look_up<Reached>(
      call, ObjectKind::node, node,
      [node, unknown, tls = call.api().streams.other_agents, tunnel = tunnel_to(node, call.api().streams),
       done = std::move(done)](const core::Result<std::optional<Reached>>& found) mutable {
        if (!found.ok()) return done(found.error());
        if (!*found) return done(Error{Errc::not_found, unknown});
        auto address = net::uv::parse_host_port((*found)->address, 4646);
        if ((*found)->status == "down" || !address.ok())
          return done(Error{Errc::not_found, "No path to node"});
        if ((*found)->https && !tls)
          return done(
              Error{Errc::not_found,
                    "No path to node: the node uses HTTPS, and this agent has no usable tls.ca_file"});
        done(OtherAgent{core::NodeId{node}, std::move(*address), (*found)->https ? tls : nullptr, tunnel});
      });
}

core::acl::Credential credential_for_node(const Call& call) {
  return core::acl::credential_for({.token = call.asker().token,
                                    .checked = call.asker().identity != nullptr,
                                    .on_server = call.api().self.server});
}

// Headers that belong to one connection; the next one has its own.
void remove_framing(net::http::Headers& headers) {
  for (const auto name :
       {"Connection", "Keep-Alive", "Content-Length", "Transfer-Encoding", "Expect", "Date", "Vary"})
    headers.remove(name);
}

// A redirect would lead the caller to the node with its token, and a page of the node's making could read
// the token that the web pages have stored.
void distrust_answer(net::http::Headers& headers) {
  remove_framing(headers);
  for (const auto name : {"Location", "Refresh", "Set-Cookie"}) headers.remove(name);
  headers.set("Content-Security-Policy", "default-src 'none'; style-src 'unsafe-inline'; sandbox");
}

// One request on its way. Streams keeps it until the answer is complete or the client is gone.
class Passing : public std::enable_shared_from_this<Passing> {
 public:
  explicit Passing(const Call& call)
      : call_(call), client_(call.api().streams.loop), late_(call.api().streams.loop, [this] { drop(); }) {}

  void begin(const OtherAgent& agent) {
    // The client may have closed only its sending side, and wait for the answer: not forever.
    const auto limit = [weak = weak_from_this()] {
      if (const auto self = weak.lock()) self->limit();
    };
    call_.responder().gone() ? limit() : call_.responder().on_gone(limit);
    auto [request, proof] = for_other_agent(call_, agent, call_.request().target);
    proof_ = std::move(proof);
    remove_framing(request.headers);
    request.timeout = core::Duration(0);  // logs are followed for as long as the client wants
    id_ = client_.stream(
        agent.address, std::move(request), [this](const Response& head) { start(head); },
        [this](core::ByteView piece) {
          if (!call_.responder().write(core::Bytes(piece))) client_.pause(id_);
        },
        [this](core::Result<Response> end) { finish(std::move(end)); });
  }

 private:
  void limit() {
    const auto& streams = call_.api().streams;
    late_.arm(streams.loop.now() + streams.patience);
  }

  void start(const Response& head) {
    started_ = true;
    auto own = Response::empty(head.status);
    own.headers = head.headers;
    distrust_answer(own.headers);
    call_.start(std::move(own));
    call_.responder().on_drained([weak = weak_from_this()] {
      if (const auto self = weak.lock()) self->client_.resume(self->id_);
    });
    call_.responder().on_gone([weak = weak_from_this()] {
      if (const auto self = weak.lock()) self->drop();
    });
  }

  // An answer that breaks off is cut off here too: the last copy of the responder goes without finish().
  void finish(core::Result<Response> end) {
    if (started_) {
      if (end.ok()) call_.responder().finish();
    } else if (end.ok()) {
      distrust_answer(end->headers);
      call_.send(std::move(*end));
    } else {
      call_.fail(500, "No path to node: " + end.error().detail);
    }
    drop();
  }

  void drop() {
    proof_.reset();
    call_.api().streams.drop(this);
  }

  Call call_;
  std::shared_ptr<const void> proof_;
  net::http::Client client_;
  net::http::Client::CallId id_ = 0;
  net::uv::Timer late_;
  bool started_ = false;
};

// A connection between the client and another agent. Streams keeps it until it is over.
struct Spliced {
  std::unique_ptr<net::uv::Splice> splice;
  std::unique_ptr<TokenWatch> token;
  std::optional<net::uv::Timer> cut;
  std::shared_ptr<const void> proof;
};

}  // namespace

void find_agent(const Call& call, ObjectKind object, const std::string& id, net::uv::Done<OtherAgent> done) {
  const auto unknown = object == ObjectKind::node ? "Unknown node ID" : "Unknown allocation \"" + id + "\"";
  if (passed_for(call.request())) return done(Error{Errc::not_found, unknown});
  if (object == ObjectKind::node) return find_agent_on(call, id, unknown, std::move(done));
  look_up<PlacedOn>(
      call, ObjectKind::alloc, id,
      [call, unknown, done = std::move(done)](const core::Result<std::optional<PlacedOn>>& placed) mutable {
        if (!placed.ok()) return done(placed.error());
        if (!*placed) return done(Error{Errc::not_found, unknown});
        find_agent_on(call, (*placed)->node, "No path to node", std::move(done));
      });
}

ToNode for_other_agent(const Call& call, const OtherAgent& agent, std::string target) {
  const auto& request = call.request();
  net::http::Outgoing out{.method = request.method,
                          .target = std::move(target),
                          .headers = request.headers,
                          .body = request.body};
  out.headers.remove("Host");
  // This agent has already checked which page sent the request.
  for (const auto name : {"Origin", "Sec-Fetch-Site", "User-Agent"}) out.headers.remove(name);
  // The last three may hold the user's login at a proxy, or a one-time token.
  for (const auto name : {"X-Nomad-Token", "Authorization", "Proxy-Authorization", "Cookie", "Referer"})
    out.headers.remove(name);
  out.headers.set(kPassedFor, request.peer.ip);
  out.tls = agent.tls;
  out.detour = agent.tunnel;
  const auto credential = credential_for_node(call);
  if (credential == core::acl::Credential::unchanged) out.headers.set("X-Nomad-Token", call.asker().token);
  if (credential != core::acl::Credential::proof) return {std::move(out), nullptr};
  const auto proof = call.api().gateway.prove(
      call.asker().token,
      core::acl::scope_of(agent.node, net::http::to_string(out.method), out.target, out.body));
  if (proof) out.headers.set("X-Nomad-Token", *proof);
  return {std::move(out), proof};
}

bool left_to_server(const Call& call) {
  if (passed_for(call.request()) || credential_for_node(call) != core::acl::Credential::by_server)
    return false;
  call.pass_on(call.api().self.region);
  return true;
}

core::Status admit_proof(const Call& call, const core::acl::IdentityPtr& who) {
  const auto& known = call.asker().identity;
  if (!who->proof || (known != nullptr && known->proof)) return core::ok_status();
  auto* own = call.api().own_node;
  if (own == nullptr) return core::acl::proof_refused();
  std::erase_if(own->proofs, [](const auto& one) { return one.second.expired(); });
  const auto& request = call.request();
  TRY(core::acl::check_proof(*who->proof,
                             core::acl::scope_of(own->node.node().id, net::http::to_string(request.method),
                                                 request.target, request.body),
                             own->proofs.contains(call.asker().token)));
  own->proofs.emplace(call.asker().token, who);
  return core::ok_status();
}

std::optional<std::string_view> passed_for(const Request& request) {
  return request.headers.find(kPassedFor);
}

void switch_to(const Call& call, Response head, net::uv::Splice::End agent, Entitled entitled,
               std::shared_ptr<const void> proof) {
  auto far = std::make_shared<net::uv::Splice::End>(std::move(agent));
  call.responder().upgrade(std::move(head), [&api = call.api(), asker = call.asker(), far, entitled, proof](
                                                net::uv::Stream stream, core::Bytes leftover) {
    auto& streams = api.streams;
    const auto spliced = std::make_shared<Spliced>();
    const auto drop = [&streams, key = spliced.get()] { streams.drop(key); };
    spliced->splice = std::make_unique<net::uv::Splice>(
        net::uv::Splice::End{std::move(stream), std::move(leftover)}, std::move(*far), drop);
    spliced->proof = proof;
    streams.keep(spliced);
    if (!entitled) return;
    // The other agent gets the time to end the connection itself, since it can tell the client why.
    auto& cut = spliced->cut.emplace(streams.loop, drop);
    spliced->token = TokenWatch::start(
        api, asker, entitled, [&streams, &cut] { cut.arm(streams.loop.now() + streams.token_interval); });
  });
}

net::http::Router routes_of_node(const net::http::Router& all) {
  net::http::Router router;
  for (const auto& route : all_routes())
    if (route.answers == For::node ||
        (route.answers == For::agent && route.parameters.find("node_id") != std::string_view::npos))
      router.add(route.path, route.methods, [&all](Request request, Responder responder) {
        all.dispatch(std::move(request), std::move(responder));
      });
  return router;
}

void pass_to_node(const Call& call, ObjectKind object, const std::string& id) {
  if (left_to_server(call)) return;
  if (call.api().streams.crowded())
    return call.fail(500, "this agent has reached its limit of open streaming connections; try again later");
  find_agent(call, object, id, [call](const core::Result<OtherAgent>& agent) {
    if (!agent.ok()) return call.fail(agent.error());
    const auto passing = std::make_shared<Passing>(call);
    call.api().streams.keep(passing);
    passing->begin(*agent);
  });
}

}  // namespace agent::http
