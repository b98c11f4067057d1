// SPDX-License-Identifier: MPL-2.0
// The base of all handlers: reads the common parameters, refuses wrong methods, adds the meta headers to
// answers, and turns errors into Nomad's status codes and texts.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "agent/config/schedulers.h"
#include "agent/gateway.h"
#include "agent/gateway_acl.h"
#include "agent/http/rights.h"
#include "core/base/feature_level.h"
#include "core/base/json.h"
#include "core/base/log.h"
#include "core/server/cluster/diagnosis.h"
#include "core/server/cluster/keyring.h"
#include "core/server/cluster/peer_api.h"
#include "net/http/message.h"
#include "net/http/server/responder.h"
#include "net/relay/asker.h"
#include "net/uv/loop.h"

namespace agent {
class FeatureRoles;
class History;
}  // namespace agent
namespace agent::sign_in {
class SignIn;
}

namespace agent::http {

namespace cs = core::server;
using net::http::Request;
using net::http::Responder;
using net::http::Response;

enum class Compat { automatic, off, v0_1_2, v0_4_1 };  // which clients get the shapes of early releases

struct Health {
  bool ok = false;
  std::string message;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ok", &Health::ok);
    visit("message", &Health::message);
  }
};

// What this agent tells about itself; filled in by agent/agent.cpp.
struct Self {
  std::function<std::string()> config_json;  // secrets redacted
  std::function<std::string()> member_json;
  std::function<std::string()> stats_json;            // {section: {key: text}}
  std::function<std::string()> members_json;          // array of members, this agent's region and all others
  std::function<std::vector<std::string>()> servers;  // unset: no client here
  std::function<void(const std::vector<std::string>&, net::uv::Done<core::Unit>)> set_servers;
  std::function<Health()> client_health, server_health;  // unset: no such half here
  // Joins these addresses. Answers with the number joined, or the first error if it is zero; unset: no
  // server here.
  std::function<void(const std::vector<std::string>&, net::uv::Done<std::size_t>)> join;
  std::function<void(const std::string& name, bool prune)> force_leave;  // unset: no server here
  // Operations on the gossip keys of all servers; unset: no server here.
  std::function<void(core::server::KeyringOp, const std::string& key,
                     net::uv::Done<core::server::KeyringReport>)>
      keyring;
  std::function<std::vector<std::string>()> regions;  // unset: no server here
  std::function<std::string()> raft_json;             // the voters and who leads; unset: no server here
  // The rendezvous for servers; unset: this agent offers none.
  std::function<core::Result<std::string>(std::string_view token, core::ByteView body)> rendezvous_visit = {};
  std::function<core::Status(std::string_view token, const std::string& infrastructure,
                             const std::string& address)>
      rendezvous_leave = {};
  std::function<std::string()> metrics_json = {};  // of the last interval
  std::function<std::string()> metrics_text = {};  // for Prometheus; unset: disabled
  // Passes on all that is logged from now on, while the returned object lives; unset: not available.
  std::function<std::shared_ptr<void>(core::Level, bool json, std::function<void(std::string_view)>)>
      monitor = {};
  std::string log_file = {};                  // its path; empty: the log goes to no file
  std::function<core::Status()> reload = {};  // reads the configuration again, as SIGHUP does
  // The index with which an operator allows another ACL bootstrap; unset: no server here.
  std::function<core::Index()> acl_reset = {};
  // How the leader judges the servers; with `stale`, what this server knows. Unset: no server here.
  std::function<void(bool stale, net::uv::Done<core::server::AutopilotReport>)> autopilot = {};
  std::function<std::string()> schedulers_json = {};  // these three are unset if there is no server here
  std::function<config::Schedulers()> schedulers = {};
  std::function<void(config::Schedulers)> set_schedulers = {};
  std::function<std::string()> leader_id = {};  // empty: there is none; unset: no server here
  std::function<bool()> unformed = {};  // this server belongs to no cluster yet; unset: no server here
  // Runs an operator's SQL statement within the time allowed; unset: no server here.
  std::function<void(std::string sql, bool stale, core::Duration allowed, net::uv::Done<std::string>)> sql =
      {};
  // The digest of the only secret that may bootstrap ACLs; empty: any. Unset: no server here.
  std::function<std::string()> acl_bootstrap_digest = {};
  std::function<void(net::uv::Done<cs::AgentFacts>)> diagnose = {};
  std::function<void(const std::string& address)> server_hint = {};  // unset: hints are not taken
  std::string name, region, datacenter;
  std::string authority = {};   // the region from which this one copies records; empty: none
  std::string issuer = {};      // issuer of tokens; empty: none
  std::string server_id = {};   // empty: no server here
  bool vault_identity = false;  // tasks that use Vault get an identity for it although their jobs name none
  bool server = false;
  bool debug = false;  // enable_debug
};

struct SearchLimits {  // of fuzzy search
  bool enabled = true;
  std::uint64_t results = 100, term_length = 2;
};

struct OwnNode;
struct Streams;
class EventHub;

struct Api {
  Gateway& gateway;
  Self self;
  Streams& streams;
  OwnNode* own_node = nullptr;  // null: no client here
  // Sends a request to a server of the region; an agent that is no server sends it to one that it knows.
  // Unset: other agents cannot be reached.
  std::function<void(const std::string& region, const Request&, const Responder&, net::relay::Hooks)>
      pass_on = {};
  // The same for one server of this region, by its id or name. Unset: no server here.
  std::function<void(const std::string& server, const Request&, const Responder&, net::relay::Hooks)>
      pass_to = {};
  Compat compat = Compat::automatic;
  bool open = false;  // other machines can reach the port
  bool acl = false;   // this agent's configuration enables ACLs; see enforces_acl()
  bool web_pages = true;
  SearchLimits search = {};
  EventHub* events = nullptr;          // null: there are no events on this agent
  sign_in::SignIn* sign_in = nullptr;  // null: no server here
  net::http::Headers extra_headers;    // http_api_response_headers
  History* history = nullptr;          // null: no server here
  const FeatureRoles* agent_roles = nullptr;
  const FeatureRoles* server_roles = nullptr;  // null: no server here
  ClusterAcl* cluster_acl = nullptr;           // null: only `acl` counts

  bool enforces_acl() const { return acl || (cluster_acl != nullptr && cluster_acl->enforced()); }
  // Whether the cluster may enforce ACLs without this agent knowing yet.
  bool may_miss_acl() const { return !acl && cluster_acl != nullptr && !cluster_acl->current(); }
};

// Adds the query parameters to `kind`: the common ones, and those that it has members for.
// Errc::invalid "Invalid index", "Invalid wait time".
core::Result<core::server::Query> query_from(const Request& request, cs::QueryRequest kind);

// One request being answered.
class Call {
 public:
  Call(const Api& api, Request request, Responder responder);

  const Api& api() const { return *api_; }
  Gateway& gateway() const { return past_ ? *past_ : api_->gateway; }
  const Request& request() const { return *request_; }
  // For answers in several pieces. All others use the functions below.
  const Responder& responder() const { return responder_; }
  const Asker& asker() const { return asker_; }
  // The id in the request's path.
  const std::string& id() const { return id_; }
  Call with_id(std::string id) const;
  // The same call, answered from an earlier state.
  Call in_past(std::shared_ptr<Gateway> past) const;
  // The same call with another request, whose token is not checked yet; or answered through another
  // responder.
  Call with_request(Request request) const;
  Call through(Responder responder) const;
  bool is(net::http::Method method) const { return request_->method == method; }
  bool writes() const { return is(net::http::Method::put) || is(net::http::Method::post); }
  // The region that the request names; by default this agent's.
  std::string region() const;
  // Forwards the request if it is for another region. True: it was forwarded.
  bool elsewhere() const;
  void pass_on(const std::string& region) const;
  // Forwards it to the authoritative region, unless this is that one. True: it was forwarded.
  bool passed_to_authority() const;
  // Forwards it to a server of this region, given by its id or name.
  void pass_to(const std::string& server) const;
  // Whether this client only understands the answers of v0.1.2.
  bool old_client() const;
  // Whether it is from before v0.5, which changed the list of servers and began to heed a job's own region.
  bool before_v0_5() const { return old_client() || api_->compat == Compat::v0_4_1; }
  // The same call, but web pages of any origin may read its answer.
  Call for_any_origin() const;
  // The same call; the log names this user as the author of its writes.
  Call signing_in(std::string user) const;
  core::model::Origin origin() const;

  // The body as JSON; Errc::invalid "Request body is empty", or where it is malformed.
  core::Result<core::json::Document> body() const;

  void ok(std::string json) const;                     // no index
  void ok(std::string json, core::Index index) const;  // a write's answer
  void ok_empty(core::Index index) const;
  void ok(std::string json, const core::server::QueryAnswer& read) const;  // with the headers of a read
  void fail(const core::Error& error) const;
  void fail(int status, std::string_view words) const;
  // For answers without JSON and index: text, files and CORS preflights.
  void send(Response response) const;
  // The head of a stream; pieces follow through responder().
  void start(Response head) const;
  void invalid_method() const { fail(405, "Invalid method"); }
  // Runs the query and answers with its result, or with 404 and the text `missing`. `wrap` builds the JSON if
  // the answer contains more than the state.
  using Wrap = std::string (*)(const core::server::QueryAnswer& answer);
  void read(cs::QueryRequest kind, std::string_view missing, Wrap wrap = nullptr) const;
  void read(core::server::Query query, std::string_view missing, Wrap wrap = nullptr) const;
  // The last step of read(). `zero_if_unwritten`: see starts_at_zero().
  void answer(const core::server::QueryAnswer& answer, std::string_view missing, Wrap wrap = nullptr,
              bool zero_if_unwritten = false) const;
  // A query with the common parameters of the request.
  core::Result<core::server::Query> query(cs::QueryRequest kind) const;
  // Limits a list to the namespaces, or the variables, that the asker may read. The state applies that before
  // the asker's own filter and before paging.
  void narrow(core::server::Query& query) const;
  // The same for a list of namespaces or node pools: to those in which the asker has the right.
  void narrow_to_names(core::server::Query& query, Right right) const;
  // The namespaces or node pools in which the asker has the right.
  std::vector<std::string> names_with(core::model::RecordKind kind, Right right) const;
  // The same call with the asker's identity and the right that was checked.
  Call known_as(core::acl::IdentityPtr identity, Right right) const;
  // Calls `then` if the asker has the right there (rights.h). Else answers 403.
  void authorize(Right right, const std::string& where, std::function<void(const Call&)> then) const;
  // The right that the route's table entry names.
  Right right() const { return right_; }
  // Whether the asker has that right there. If not, answers 403.
  bool permits(std::string_view where) const;
  // The namespace that the request names.
  std::string ns() const;
  // Runs the command in the asker's name.
  void submit(core::server::Command command, net::uv::Done<core::server::Answer> done) const;
  // Runs the command. `render` makes the answer's JSON.
  void write(core::server::Command command,
             std::function<std::string(const core::server::Answer&)> render) const;
  // Changes records (policies, namespaces, ...). The answer has only the index.
  void change(core::model::RecordsChanged change) const;

 private:
  Response with_extra_headers(Response response) const;
  void relay(const std::string& region, Request passed) const;
  net::relay::Hooks relay_hooks() const;

  const Api* api_;
  std::shared_ptr<const Request> request_;  // shared by the copies of the call
  Asker asker_;
  Right right_ = Right::none;  // the one that was checked
  std::string id_;
  Responder responder_;
  bool any_origin_ = false;
  std::string user_;
  std::shared_ptr<bool> has_written_;  // shared with the copies; null for a GET
  std::shared_ptr<Gateway> past_;      // shared by the copies of the call; null: it is about the present
};

// The function of a route. It answers its Call, at once or later; or it returns an error instead, which is
// then the answer. One that has no error to return may return nothing.
class Handler {
 public:
  constexpr Handler(core::Status (*fallible)(const Call&)) : fallible_(fallible) {}
  constexpr Handler(void (*plain)(const Call&)) : plain_(plain) {}

  void operator()(const Call& call) const {
    if (plain_ != nullptr) return plain_(call);
    if (const auto status = fallible_(call); !status.ok()) call.fail(status.error());
  }
  friend bool operator==(const Handler&, const Handler&) = default;

 private:
  core::Status (*fallible_)(const Call&) = nullptr;
  void (*plain_)(const Call&) = nullptr;
};

// Whether Nomad's clients expect the index 0 for this list until one of its objects is written.
bool starts_at_zero(const core::server::Query& query);
// Adds the headers that tell how fresh the answer to a read is.
void add_meta(net::http::Headers& headers, const core::server::QueryAnswer& answer);
// Whether the request asks for indented JSON.
bool pretty(const Request& request);
// The secret that the request shows; empty: none.
std::string token_in(const Request& request);
// Parses a boolean as Go does. Errc::rejected has Go's text.
core::Result<bool> bool_parameter(const Request& request, std::string_view name, bool absent);
// `cas`: a write takes place only if the object still has this modify index; unset if it is missing.
core::Result<std::optional<core::Index>> cas_parameter(const Request& request);
// A filter that requires `expression` in addition, and looks at it second; either may be empty. Rights come
// first, so that the errors of the asker's own filter tell nothing about objects that it may not see.
std::string also_where(const std::string& filter, const std::string& expression);
// `text` as a quoted value for a filter.
std::string filter_value(std::string_view text);
// The HTTP status Nomad answers with.
int status_of(core::Errc code);
}  // namespace agent::http
