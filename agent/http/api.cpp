// SPDX-License-Identifier: MPL-2.0
#include "agent/http/api.h"

#include <algorithm>
#include <array>
#include <memory>

#include "agent/http/blocking.h"
#include "agent/http/other_node.h"
#include "agent/http/streams.h"
#include "core/base/text/integer.h"
#include "core/base/text/utf8.h"
#include "core/base/time.h"
#include "core/filter/filter.h"
#include "core/filter/members.h"
#include "net/http/zip.h"

namespace agent::http {
namespace {

using namespace std::chrono_literals;
using core::Errc;
using core::Error;

// Query parameters that a v0.1.2 client may send.
constexpr std::array<std::string_view, 7> kOldParameters{"region",  "stale", "index", "wait",
                                                         "address", "node",  "enable"};

// Shorter answers fit into one packet anyway.
constexpr std::size_t kCompressedLeast = 1400;

// Set by the agent that passes a request on. Only other agents are believed.
constexpr std::string_view kAskerAddress = "X-Nomad-Asker-Address";

// Set by a server that passes a write on to its authoritative region, whatever region the request names.
constexpr std::string_view kForAuthority = "X-Nomad-For-Authority";

bool is_for_authority(const Request& request) {
  return request.passed != net::http::Passed::no && request.headers.find(kForAuthority);
}

std::string asker_address(const Request& request) {
  const auto told = request.headers.find(kAskerAddress).value_or("");
  const bool believed = request.passed != net::http::Passed::no && net::uv::is_ip(told);
  return believed ? std::string(told) : request.peer.ip;
}

}  // namespace

void add_meta(net::http::Headers& headers, const core::server::QueryAnswer& answer) {
  headers.add("X-Nomad-Index", std::to_string(std::max<std::uint64_t>(answer.index.value, 1)));
  headers.add("X-Nomad-KnownLeader", answer.known_leader ? "true" : "false");
  headers.add("X-Nomad-LastContact", std::to_string(answer.last_contact / 1ms));
}

bool pretty(const Request& request) {
  const auto value = request.query.get("pretty");
  return value && *value != "0";
}

int status_of(Errc code) {
  switch (code) {
    case Errc::invalid:
      return 400;
    case Errc::denied:
      return 403;
    case Errc::not_found:
      return 404;
    case Errc::conflict:
      return 409;
    case Errc::too_large:
      return 413;
    case Errc::busy:
      return 429;
    case Errc::unsupported:
      return 501;
    case Errc::rejected:
    case Errc::no_leader:
    case Errc::unknown_fate:
    case Errc::timeout:
    case Errc::unavailable:
    case Errc::corrupt:
    case Errc::io:
    case Errc::no_space:
    case Errc::permission:
    case Errc::in_use:
      return 500;
  }
  UNREACHABLE();
}

core::Result<bool> bool_parameter(const Request& request, std::string_view name, bool absent) {
  const auto text = request.query.get(name);
  if (!text || text->empty()) return absent;
  for (const auto yes : {"1", "t", "T", "true", "TRUE", "True"})
    if (*text == yes) return true;
  for (const auto no : {"0", "f", "F", "false", "FALSE", "False"})
    if (*text == no) return false;
  const std::string value(*text);
  return Error{Errc::rejected, "Failed to parse value of \"" + std::string(name) + "\" (" + value +
                                   ") as a bool: strconv.ParseBool: parsing \"" + value +
                                   "\": invalid syntax"};
}

core::Result<std::optional<core::Index>> cas_parameter(const Request& request) {
  const auto text = request.query.get("cas");
  if (!text) return std::optional<core::Index>();
  const auto index = core::parse_integer<std::uint64_t>(*text);
  if (!index) return core::invalid("can not parse cas: " + core::quoted(*text) + " is not an index");
  return std::optional(core::Index{*index});
}

std::string token_in(const Request& request) {
  constexpr std::string_view kBearer = "Bearer ";
  if (const auto token = request.headers.find("X-Nomad-Token")) return std::string(*token);
  const auto bearer = request.headers.find("Authorization").value_or("");
  return std::string(bearer.starts_with(kBearer) ? bearer.substr(kBearer.size()) : "");
}

Call::Call(const Api& api, Request request, Responder responder)
    : api_(&api),
      request_(std::make_shared<const Request>(std::move(request))),
      responder_(std::move(responder)) {
  if (request_->rest_at > 0) id_ = request_->rest();
  asker_.token = token_in(*request_);
  if (request_->method != net::http::Method::get) has_written_ = std::make_shared<bool>();
}

Call Call::known_as(core::acl::IdentityPtr identity, Right right) const {
  auto call = *this;
  call.asker_.identity = std::move(identity);
  call.right_ = right;
  return call;
}

void Call::authorize(Right right, const std::string& where, std::function<void(const Call&)> then) const {
  if (!api_->enforces_acl()) return then(*this);
  gateway().identify(asker_.token, [call = *this, right, where,
                                    then = std::move(then)](const core::Result<core::acl::IdentityPtr>& who) {
    if (!who.ok()) return call.fail(who.error());
    if (const auto fits = admit_proof(call, *who); !fits.ok()) return call.fail(fits.error());
    const auto known = call.known_as(*who, right);
    if (known.permits(where)) then(known);
  });
}

bool Call::permits(std::string_view where) const {
  if (may(asker_, right_, where)) return true;
  fail(permission_denied(asker_, describe(right_, where)));
  return false;
}

std::string Call::ns() const {
  const auto asked = request_->query.get("namespace");
  return asked && !asked->empty() ? std::string(*asked) : "default";
}

Call Call::with_id(std::string id) const {
  auto call = *this;
  call.id_ = std::move(id);
  return call;
}

Call Call::with_request(Request request) const {
  auto call = *this;
  call.request_ = std::make_shared<const Request>(std::move(request));
  call.asker_ = {.token = token_in(call.request())};
  return call;
}

Call Call::through(Responder responder) const {
  auto call = *this;
  call.responder_ = std::move(responder);
  return call;
}

Call Call::in_past(std::shared_ptr<Gateway> past) const {
  auto call = *this;
  call.past_ = std::move(past);
  return call;
}

std::string Call::region() const {
  if (is_for_authority(*request_)) return api_->self.region;
  const auto asked = request_->query.get("region");
  return asked && !asked->empty() ? std::string(*asked) : api_->self.region;
}

bool Call::elsewhere() const {
  if (region() == api_->self.region || is(net::http::Method::options)) return false;
  pass_on(region());
  return true;
}

// A request from another region is not forwarded to a third one.
void Call::pass_on(const std::string& to) const {
  if (request_->passed == net::http::Passed::last || !api_->pass_on) return fail(500, "No path to region");
  relay(to, *request_);
}

bool Call::passed_to_authority() const {
  const auto& self = api_->self;
  if (self.authority.empty()) return false;
  if (is_for_authority(*request_)) {
    fail(500, "region " + core::quoted(self.region) +
                  " is not authoritative: its servers have authoritative_region = " +
                  core::quoted(self.authority));
    return true;
  }
  auto passed = *request_;
  passed.headers.set(kForAuthority, "true");
  relay(self.authority, std::move(passed));
  return true;
}

void Call::relay(const std::string& region, Request passed) const {
  passed.headers.set(kAskerAddress, asker_address(*request_));
  auto hooks = relay_hooks();
  hooks.when_gone = without_waiting(passed);
  api_->pass_on(region, passed, responder_, std::move(hooks));
}

// A client leaves the choice to a server.
void Call::pass_to(const std::string& server) const {
  if (!api_->self.server) return pass_on(api_->self.region);
  if (request_->passed == net::http::Passed::last || !api_->pass_to)
    return fail(
        500, "No path to server: this server cannot forward the request to server " + core::quoted(server));
  api_->pass_to(server, *request_, responder_, relay_hooks());
}

net::relay::Hooks Call::relay_hooks() const {
  return {.on_head = [call = *this](Response& head) { head = call.with_extra_headers(std::move(head)); },
          .on_failed = [call = *this](const core::Error& error) { call.fail(error); },
          .on_switched =
              [call = *this](Response head, net::uv::Stream agent) {
                switch_to(call, std::move(head), {std::move(agent), {}});
              }};
}

// A v0.1.2 client does not identify itself. It is recognised by the Go release that it was built with, and by
// headers and parameters that it never sends. Built with a later Go, it asks for the list of servers word for
// word as the command line of Nomad 1.11 does, which wants another answer: then `compat` must say who asks.
bool Call::old_client() const {
  if (api_->compat != Compat::automatic) return api_->compat == Compat::v0_1_2;
  const auto agent = request_->headers.find("User-Agent");
  if (!agent || !agent->starts_with("Go 1.1 ")) return false;
  if (!request_->keep_alive || request_->headers.find("Accept") || request_->headers.find("X-Nomad-Token"))
    return false;
  const auto& given = request_->query.parameters();
  return std::all_of(given.begin(), given.end(), [](const auto& parameter) {
    return std::find(kOldParameters.begin(), kOldParameters.end(), parameter.first) != kOldParameters.end();
  });
}

core::Result<core::json::Document> Call::body() const {
  if (request_->body.empty()) return Error{Errc::invalid, "Request body is empty"};
  const auto text = core::utf8::without_mark(request_->body);
  if (core::utf8::find_invalid(text) == text.npos) return core::json::parse(text, {.allow_trailing = true});
  return core::json::parse(core::utf8::repaired(text), {.allow_trailing = true});
}

Call Call::for_any_origin() const {
  auto call = *this;
  call.any_origin_ = true;
  return call;
}

Response Call::with_extra_headers(Response response) const {
  if (any_origin_) {
    // Browsers refuse "*" for requests with credentials, as Nomad's own pages make them. A proxy may turn
    // those into a token, so only a page that knows the whole id of the allocation gets the answer.
    const bool knows_id = request_->rest_at > 0 && core::is_uuid(request_->rest());
    const auto origin = knows_id ? request_->headers.find("Origin") : std::nullopt;
    response.headers.set("Access-Control-Allow-Origin", origin.value_or("*"));
    if (origin) response.headers.add("Vary", "Origin");
    response.headers.set("Access-Control-Allow-Credentials", "true");
  }
  // For a forwarded request, the agent that forwarded it adds its own headers.
  if (request_->passed == net::http::Passed::no && !api_->extra_headers.empty())
    api_->extra_headers.for_each([&](auto name, auto value) { response.headers.set(name, value); });
  return response;
}

// Compresses what is long, on a thread of its own. Streams go through start(), and stay as they are: their
// pieces must arrive at once.
void Call::send(Response response) const {
  response = with_extra_headers(std::move(response));
  if (response.body.size() < kCompressedLeast ||
      !net::http::accepts_gzip(request_->headers.find("Accept-Encoding").value_or("")))
    return responder_.send(std::move(response));
  const auto type = response.headers.find("Content-Type").value_or("");
  const bool text = type.starts_with("application/json") || type.starts_with("text/");
  if (!text || response.headers.find("Content-Encoding")) return responder_.send(std::move(response));
  const auto plain = std::make_shared<Response>(std::move(response));
  const auto answer = [responder = responder_, plain](core::Result<core::Bytes> compressed) {
    if (compressed.ok()) {
      plain->body = std::move(*compressed);
      plain->headers.set("Content-Encoding", "gzip");
    }
    responder.send(std::move(*plain));
  };
  const auto submitted =
      api_->streams.compressor.submit([plain] { return net::http::gzip(plain->body.text()); }, answer);
  if (!submitted.ok()) responder_.send(std::move(*plain));
}

void Call::start(Response head) const { responder_.start(with_extra_headers(std::move(head))); }

void Call::ok(std::string json) const {
  if (pretty(*request_))
    if (auto indented = core::json::pretty(json); indented.ok()) json = std::move(*indented);
  send(Response::json(std::move(json)));
}

void Call::ok(std::string json, core::Index index) const {
  if (pretty(*request_))
    if (auto indented = core::json::pretty(json); indented.ok()) json = std::move(*indented);
  auto response = Response::json(std::move(json));
  response.headers.set("X-Nomad-Index", std::to_string(index.value));
  send(std::move(response));
}

void Call::ok(std::string json, const core::server::QueryAnswer& read) const {
  auto whole = read;
  whole.json = std::make_shared<const std::string>(std::move(json));
  answer(whole, "");
}

void Call::ok_empty(core::Index index) const {
  auto response = Response::empty(200);
  if (index.value > 0) response.headers.set("X-Nomad-Index", std::to_string(index.value));
  send(std::move(response));
}

void Call::fail(const core::Error& error) const { fail(status_of(error.code), error.detail); }
void Call::fail(int status, std::string_view words) const {
  if (status != status_of(Errc::busy)) return send(Response::text(status, words));
  // That status invites the caller to repeat the request.
  if (has_written_ && *has_written_)
    return fail(500, "the change is stored, but the rest of the request has failed: " + std::string(words));
  auto response = Response::text(status, words);
  response.headers.set("Retry-After", "1");
  send(std::move(response));
}

core::model::Origin Call::origin() const {
  return {.accessor = asker_.identity ? asker_.identity->accessor : std::string(),
          .address = asker_address(*request_),
          .user = user_};
}

Call Call::signing_in(std::string user) const {
  auto call = *this;
  call.user_ = std::move(user);
  return call;
}

void Call::submit(core::server::Command command, net::uv::Done<core::server::Answer> done) const {
  gateway().command_from(
      origin(), std::move(command),
      [written = has_written_, done = std::move(done)](core::Result<core::server::Answer> answer) mutable {
        if (written && answer.ok()) *written = true;
        done(std::move(answer));
      });
}

void Call::write(core::server::Command command,
                 std::function<std::string(const core::server::Answer&)> render) const {
  submit(std::move(command), [call = *this, render = std::move(render)](auto answer) {
    if (!answer.ok()) return call.fail(answer.error());
    call.ok(render(*answer), answer->index);
  });
}

void Call::change(core::model::RecordsChanged change) const {
  submit(core::server::ChangeRecords{std::move(change)},
         [call = *this](const core::Result<core::server::Answer>& answer) {
           answer.ok() ? call.ok_empty(answer->index) : call.fail(answer.error());
         });
}

std::string also_where(const std::string& filter, const std::string& expression) {
  if (filter.empty() || expression.empty()) return filter + expression;
  return "(" + filter + ") and (" + expression + ")";
}

std::string filter_value(std::string_view text) {
  constexpr std::string_view kHex = "0123456789abcdef";
  std::string out = "\"";
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    if (c == '"' || c == '\\' || byte < 0x20)
      out.append("\\x").append({kHex[byte >> 4], kHex[byte & 15]});
    else
      out += c;
  }
  return out += '"';
}

}  // namespace agent::http
