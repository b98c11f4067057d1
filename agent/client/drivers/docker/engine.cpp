// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/docker/engine.h"

#include "core/base/fields.h"
#include "core/base/limits.h"

namespace agent::client::docker {
namespace {

using core::Errc;
using core::Error;
using core::Result;

constexpr std::uint16_t kPlainPort = 2375;

struct Refusal {
  std::string message;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("message", &Refusal::message);
  }
};

Errc code_of(int status) {
  switch (status) {
    case 400:
      return Errc::invalid;
    case 401:
    case 403:
      return Errc::denied;
    case 404:
      return Errc::not_found;
    case 409:
      return Errc::conflict;
    default:
      return Errc::rejected;
  }
}

// Status 304 means that nothing had to change, and is a success.
Result<core::Bytes> outcome(const Endpoint& endpoint, const Result<net::http::Response>& response) {
  if (!response.ok())
    return Error{response.error().code == Errc::not_found ? Errc::unavailable : response.error().code,
                 "the container engine at " + endpoint.text + " does not answer: " + response.error().detail};
  auto body = response->body.text();
  if (response->status / 100 == 2 || response->status == 304) return body;
  const auto refusal = core::from_json<Refusal>(body);
  auto text = refusal.ok() && !refusal->message.empty() ? refusal->message : std::string(body);
  if (text.empty()) text = "HTTP status " + std::to_string(response->status);
  const bool name_taken =
      text.find("that name is already in use") != text.npos;  // Podman says so with status 500
  return Error{name_taken ? Errc::conflict : code_of(response->status), std::move(text)};
}

}  // namespace

Result<Endpoint> parse_endpoint(std::string_view text) {
  Endpoint out{.server = {}, .text = std::string(text)};
  if (text.starts_with("unix://")) text.remove_prefix(7);
  if (text.starts_with('/')) {
    out.server.host = text;
    return out;
  }
  if (!text.starts_with("tcp://") && !text.starts_with("http://"))
    return Error{Errc::unsupported, "endpoint " + core::quoted(out.text) + " is neither unix:// nor tcp://"};
  text.remove_prefix(text.find("//") + 2);
  while (text.ends_with('/')) text.remove_suffix(1);
  TRY(out.server, net::uv::parse_host_port(text, kPlainPort));
  return out;
}

net::http::Outgoing Engine::outgoing(Asked asked) const {
  if (!asked.body.empty() && !asked.headers.find("Content-Type"))
    asked.headers.set("Content-Type", "application/json");
  return {.method = asked.method,
          .target = (version_.empty() ? "" : "/v" + version_) + asked.target,
          .headers = std::move(asked.headers),
          .body = std::move(asked.body),
          .more = std::move(asked.more),
          .more_bytes = asked.more_bytes,
          .connect_anew = asked.connect_anew,
          .timeout = asked.timeout,
          .body_bytes_max = core::limits::kEngineResponseBytesMax};
}

Engine::Call Engine::ask(Asked asked, Answered done) { return stream(std::move(asked), {}, std::move(done)); }

Engine::Call Engine::stream(Asked asked, OnPiece on_piece, Answered done) {
  return http_.stream(
      endpoint_.server, outgoing(std::move(asked)), {}, std::move(on_piece),
      [endpoint = endpoint_, done = std::move(done)](const Result<net::http::Response>& response) mutable {
        done(outcome(endpoint, response));
      });
}

std::unique_ptr<net::http::Switching> Engine::talk(Asked asked, net::uv::Done<net::http::Switched> done) {
  asked.headers.set("Connection", "Upgrade");
  asked.headers.set("Upgrade", "tcp");
  return std::make_unique<net::http::Switching>(loop_, endpoint_.server, outgoing(std::move(asked)),
                                                net::http::Switching::Options{.switches_by_200 = true},
                                                std::move(done));
}

std::function<Result<core::Bytes>()> Engine::asking_there(Asked asked) const {
  return [endpoint = endpoint_, request = outgoing(std::move(asked))] {
    return outcome(endpoint, net::http::fetch({.server = endpoint.server, .base_path = ""}, request));
  };
}

void Engine::interrupt(int pid) {
  interruptions_.begin(pid, false, loop_.now());
  step_interruptions();
}

void Engine::step_interruptions() {
  interrupt_further(interruptions_, loop_.now());
  if (const auto due = interruptions_.next_deadline()) interrupt_timer_.arm(*due);
}

}  // namespace agent::client::docker
