// SPDX-License-Identifier: MPL-2.0
#include "agent/http/audit.h"

#include <memory>
#include <utility>

#include "agent/http/routes.h"
#include "agent/http/streams.h"
#include "core/base/json_members.h"
#include "core/base/text/integer.h"
#include "core/base/text/utf8.h"

namespace agent::http {
namespace {

constexpr std::string_view kLeftOut = "<redacted>";

// Shared by the wait for the answer and that for the token's identity. The line is written when both are
// over.
class AuditLine {
 public:
  AuditLine(const Request& request, core::WallTime time, std::function<void(const std::string&)> write)
      : time_(time),
        method_(request.method),
        path_(request.path),
        remote_(request.peer.port == 0 ? request.peer.ip : net::uv::to_string(request.peer)),
        forwarded_(request.passed != net::http::Passed::no),
        write_(std::move(write)) {
    // An unknown parameter may be a secret that was sent in the wrong place.
    for (const auto& [name, value] : request.query.parameters())
      query_.append(query_.empty() ? "" : "&")
          .append(name)
          .append("=")
          .append(is_parameter(name) && name != "idempotency_token" ? std::string_view(value) : kLeftOut);
  }
  AuditLine(const AuditLine&) = delete;
  ~AuditLine() { write_(json() + "\n"); }

  void answered(const Response& response) {
    status_ = response.status;
    if (method_ != net::http::Method::get && method_ != net::http::Method::head)
      index_ =
          core::parse_integer<std::uint64_t>(response.headers.find("X-Nomad-Index").value_or("")).value_or(0);
  }
  // People mistake a token's secret for its accessor, and put it into the path.
  void identified(core::acl::IdentityPtr identity, const std::string& secret) {
    identity_ = std::move(identity);
    for (auto* text : {&path_, &query_})
      for (auto at = text->find(secret); at != text->npos; at = text->find(secret, at + kLeftOut.size()))
        text->replace(at, secret.size(), kLeftOut);
  }
  void not_identified() { unknown_token_ = true; }

 private:
  std::string json() const {
    core::json::Writer w;
    {
      core::JsonMembers out(w);
      out.add("Time", core::format_rfc3339(time_)).add("Remote", remote_);
      if (forwarded_) out.add("Forwarded", true);
      if (identity_) out.add("AccessorID", identity_->accessor).add("TokenName", identity_->name);
      if (unknown_token_) out.add("UnknownToken", true);
      out.add("Method", std::string(net::http::to_string(method_))).add("Path", core::utf8::repaired(path_));
      if (!query_.empty()) out.add("Query", core::utf8::repaired(query_));
      out.add("Status", status_);
      if (index_ > 0) out.add("Index", index_);
    }
    return w.take();
  }

  core::WallTime time_;
  net::http::Method method_;
  std::string path_, query_, remote_;
  bool forwarded_, unknown_token_ = false;
  core::acl::IdentityPtr identity_;
  std::int64_t status_ = 0;
  std::uint64_t index_ = 0;
  std::function<void(const std::string&)> write_;
};

}  // namespace

// The token is looked up here, since the handler does not for public routes and for requests that it passes
// on.
void audit(const Api& api, const Request& request, const Responder& responder,
           std::function<void(const std::string&)> write) {
  const auto line = std::make_shared<AuditLine>(request, api.streams.loop.wall(), std::move(write));
  responder.on_answer([line](const Response* response) {
    if (response != nullptr) line->answered(*response);
  });
  const auto token = token_in(request);
  if (!api.enforces_acl() || token.empty()) return;
  api.gateway.identify(token, [line, token](const core::Result<core::acl::IdentityPtr>& who) {
    who.ok() ? line->identified(*who, token) : line->not_identified();
  });
}

std::string_view path_to_log(std::string_view path) {
  constexpr std::string_view kOfToken = "/v1/acl/token/";
  return path.starts_with(kOfToken) ? kOfToken : path;
}

}  // namespace agent::http
