// SPDX-License-Identifier: MPL-2.0
#include "agent/client/services/probe.h"

#include <utility>

#include "core/base/limits.h"
#include "net/grpc/protobuf.h"

namespace agent::client::services {
namespace {

using core::model::CheckStatus;
using net::http::Method;

Method method_of(const std::string& name) {
  for (const auto method :
       {Method::head, Method::post, Method::put, Method::delete_, Method::options, Method::patch})
    if (net::http::same_name(to_string(method), name)) return method;
  return Method::get;
}

// The body is kept only if the status is not a success.
CheckOutcome seen_of(int status, const core::Result<net::http::Response>& answer) {
  if (status / 100 == 2) return {CheckStatus::success, status, "nomad: http ok"};
  if (!answer.ok()) return {CheckStatus::failure, status, "nomad: " + answer.error().detail};
  return {answer->status < 400 ? CheckStatus::success : CheckStatus::failure, answer->status,
          std::string(answer->body.text().substr(0, core::limits::kCheckOutputBytesMax))};
}

CheckOutcome seen_of(CommandEnd end, core::Duration timeout, bool one_warns) {
  if (end.timed_out)
    return {CheckStatus::failure, 0,
            "nomad: timed out after " + core::format_duration(timeout) + ": " + end.output};
  const auto status = end.exit_code == 0                ? CheckStatus::success
                      : end.exit_code == 1 && one_warns ? CheckStatus::warning
                                                        : CheckStatus::failure;
  return {status, 0, std::move(end.output)};
}

// The messages of grpc.health.v1.Health/Check.
struct HealthRequest {
  std::string service;  // empty: the server as a whole
  template <class Visit>
  static void numbered(Visit&& visit) {
    visit(1, &HealthRequest::service);
  }
};
struct HealthResponse {
  enum class Status { unknown = 0, serving = 1, not_serving = 2 } status = Status::unknown;
  template <class Visit>
  static void numbered(Visit&& visit) {
    visit(1, &HealthResponse::status);
  }
};

CheckOutcome seen_of(const core::Result<core::Bytes>& answer) {
  const auto health = answer.ok() ? net::grpc::from_protobuf<HealthResponse>(*answer) : answer.error();
  if (!health.ok()) return {CheckStatus::failure, 0, "nomad: " + health.error().detail};
  if (health->status == HealthResponse::Status::serving) return {CheckStatus::success, 0, "nomad: grpc ok"};
  const bool refuses = health->status == HealthResponse::Status::not_serving;
  return {CheckStatus::failure, 0,
          std::string("nomad: grpc status ") + (refuses ? "NOT_SERVING" : "UNKNOWN")};
}

}  // namespace

net::tls::ContextPtr CheckTls::of(const core::model::ServiceCheck& check, core::Instant now) {
  if (check.type == core::model::CheckType::grpc
          ? !check.grpc_use_tls
          : check.type != core::model::CheckType::http || check.protocol != "https")
    return nullptr;
  if (now >= expires_) {
    made_.clear();
    expires_ = now + kCheckTlsLifetime;
  }
  auto& shared = made_[{check.tls_skip_verify, check.tls_server_name}];
  if (shared) return shared;
  net::tls::ClientOptions options{.skip_verify = check.tls_skip_verify};
  if (!check.tls_server_name.empty()) options.names = {check.tls_server_name};
  auto made = net::tls::Context::of_client(options);
  ASSERT(made.ok());  // only files that the options name can be wrong
  shared = *made;
  return *made;
}

Probe::Probe(net::uv::Loop& loop, const Check& check, net::tls::ContextPtr tls, const RunInside& run_inside,
             Done done, CheckTls* redirect_tls)
    : loop_(loop), done_(std::move(done)), redirect_tls_(redirect_tls) {
  if (check.as.type == core::model::CheckType::http)
    ask(check, std::move(tls));
  else if (check.as.type == core::model::CheckType::grpc)
    call(check, std::move(tls));
  else if (check.as.type == core::model::CheckType::tcp)
    connect(check);
  else
    run(check, run_inside);
}

void Probe::later(CheckOutcome seen) {
  loop_.defer(lifetime_.guard([this, seen = std::move(seen)] { done_(seen); }));
}

void Probe::ask(const Check& check, net::tls::ContextPtr tls) {
  if (!http_) http_.emplace(loop_);
  const auto& as = check.as;
  net::http::Outgoing request{.method = method_of(as.method),
                              .target = (as.path.starts_with('/') ? "" : "/") + as.path};
  for (const auto& [name, values] : check.headers)
    for (const auto& value : values) request.headers.add(name, value);
  request.body = as.body;
  request.timeout =
      std::max<core::Duration>(as.timeout - (loop_.now() - began_), std::chrono::milliseconds(1));
  request.tls = tls;
  http_->stream(
      {check.host, check.port}, std::move(request),
      [this](const net::http::Response& head) { status_ = head.status; }, [](core::ByteView) {},
      [this, check, tls](const core::Result<net::http::Response>& answer) {
        if (!answer.ok() || !follow(check, *answer, tls)) done_(seen_of(status_, answer));
      });
}

// A page that redirects to a broken one is not healthy.
bool Probe::follow(Check check, const net::http::Response& answer, const net::tls::ContextPtr& tls) {
  const auto status = answer.status;
  auto location = std::string(answer.headers.find("Location").value_or(""));
  if (location.empty() || (status != 301 && status != 302 && status != 303 && status != 307 && status != 308))
    return false;
  if (++redirects_ > core::limits::kCheckRedirectsMax)
    return later({CheckStatus::failure, status, "nomad: stopped after 10 redirects"}), true;
  auto& as = check.as;
  if (location.starts_with("//")) location.insert(0, tls ? "https:" : "http:");
  auto next_tls = tls;
  if (const bool https = location.starts_with("https://"); https || location.starts_with("http://")) {
    const auto path = std::min(location.find_first_of("/?", location.find("//") + 2), location.size());
    const auto url =
        net::http::parse_url(location.substr(0, path), https ? 443 : 80, net::http::Schemes::http_and_https);
    if (!url.ok() || (https && !tls && redirect_tls_ == nullptr)) return false;
    if (url->server.host != check.host) check.headers.clear();  // they may hold credentials
    check.host = url->server.host;
    check.port = url->server.port;
    as.protocol = https ? "https" : "http";
    next_tls = !https ? nullptr : tls ? tls : redirect_tls_->of(as, loop_.now());
    location.erase(0, path);
  } else if (!location.starts_with('/')) {
    location.insert(0, as.path.substr(0, as.path.rfind('/', as.path.find('?')) + 1));
  }
  as.path = location.substr(0, location.find('#'));
  if (status < 307 && method_of(as.method) != Method::head) as.method = as.body = "";
  status_ = 0;
  ask(check, std::move(next_tls));
  return true;
}

void Probe::call(const Check& check, net::tls::ContextPtr tls) {
  call_.emplace(loop_, net::grpc::Remote{.address = {check.host, check.port}, .tls = std::move(tls)},
                net::grpc::Request{.method = "/grpc.health.v1.Health/Check",
                                   .message = net::grpc::to_protobuf(HealthRequest{check.as.grpc_service}),
                                   .timeout = check.as.timeout},
                [this](const core::Result<core::Bytes>& answer) { done_(seen_of(answer)); });
}

void Probe::connect(const Check& check) {
  dial_.emplace(loop_, net::uv::HostPort{check.host, check.port}, check.as.timeout,
                [this](const core::Result<net::uv::Stream>& connected) {
                  if (connected.ok())
                    done_({CheckStatus::success, 0, "nomad: tcp ok"});
                  else
                    done_({CheckStatus::failure, 0, "nomad: " + connected.error().detail});
                });
}

void Probe::run(const Check& check, const RunInside& run_inside) {
  InsideCommand command{
      .words = {check.as.command}, .env = {}, .timeout = check.as.timeout, .from_image = check.as.from_image};
  command.words.insert(command.words.end(), check.as.args.begin(), check.as.args.end());
  auto begun =
      run_inside(std::move(command),
                 [this, timeout = check.as.timeout, own = !check.as.from_image && !check.as.no_warning](
                     CommandEnd end) { done_(seen_of(std::move(end), timeout, own)); });
  if (begun.ok())
    command_ = std::move(*begun);
  else
    later({CheckStatus::failure, 0, "nomad: " + begun.error().detail});
}

}  // namespace agent::client::services
