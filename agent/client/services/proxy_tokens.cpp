// SPDX-License-Identifier: MPL-2.0
#include "agent/client/services/proxy_tokens.h"

#include <utility>

#include "agent/client/paths/remove_tree.h"
#include "agent/client/posix.h"
#include "core/base/digests/digest.h"
#include "core/base/fields.h"
#include "net/http/target.h"

namespace agent::client::services {
namespace {

constexpr core::Duration kRevokeAgain = std::chrono::minutes(1);

std::string token_request(const core::client::TaskId& proxy, const std::string& service) {
  core::json::Writer w;
  w.begin_object();
  w.key("Description");
  w.string("Nomad: task " + proxy.task + " of allocation " + proxy.alloc.text);
  w.key("ServiceIdentities");
  w.begin_array();
  w.begin_object();
  w.key("ServiceName");
  w.string(service);
  w.end_object();
  w.end_array();
  w.end_object();
  return w.take();
}

bool says(const core::Error& error, std::string_view words) {
  return error.detail.find(words) != std::string::npos;
}

}  // namespace

ProxyTokens::ProxyTokens(net::uv::Loop& loop, discovery::HttpService::Options consul, std::string directory,
                         core::Logger logger)
    : loop_(loop),
      consul_(loop, std::move(consul), core::Logger()),
      directory_(std::move(directory)),
      log_(std::move(logger)),
      again_(loop, [this] {
        revoking_.clear();
        sweep(goes_on_);
      }) {
  for (const auto& name : posix::list(directory_))
    if (const auto text = posix::read_file(directory_ + "/" + name); text.ok())
      if (auto record = core::from_json<Record>(*text); record.ok()) records_[name] = std::move(*record);
}

void ProxyTokens::get(const core::client::TaskId& proxy, const std::string& service,
                      net::uv::Done<std::string> done) {
  for (const auto& [name, record] : records_)
    if (record.alloc == proxy.alloc.text && record.task == proxy.task)
      return loop_.defer([done, secret = record.secret] { done(secret); });
  consul_.put("/v1/acl/token", token_request(proxy, service),
              [this, proxy, done](const core::Result<core::Bytes>& answer) {
                if (answer.ok()) return done(keep(proxy, *answer));
                if (says(answer.error(), "with 401")) return done(std::string());  // "ACL support disabled"
                done(answer.error());
              });
}

core::Result<std::string> ProxyTokens::keep(const core::client::TaskId& proxy, const core::Bytes& answer) {
  TRY(auto record, core::from_json<Record>(answer));
  record.alloc = proxy.alloc.text;
  record.task = proxy.task;
  const auto name = core::to_hex(core::digest({record.alloc, record.task, record.accessor}));
  records_[name] = record;
  TRY(posix::make_directories(directory_, 0700));
  TRY(posix::replace_file(directory_, name, core::to_compact_json(record), false));
  return record.secret;
}

void ProxyTokens::sweep(std::function<bool(const core::AllocId&)> goes_on) {
  goes_on_ = std::move(goes_on);
  for (const auto& [name, record] : records_)
    if (!goes_on_(core::AllocId{record.alloc}) && revoking_.insert(name).second) revoke(name);
}

void ProxyTokens::revoke(const std::string& name) {
  const auto accessor = records_.at(name).accessor;
  const auto answered = [this, name, accessor](const core::Result<core::Bytes>& answer) {
    if (!answer.ok() && answer.error().code != core::Errc::not_found &&
        !says(answer.error(), "Cannot find token")) {
      LOG(log_, warn, "cannot delete the Consul token of a proxy; retrying", {"accessor_id", accessor},
          {"error", answer.error()});
      return again_.arm(loop_.now() + kRevokeAgain);
    }
    records_.erase(name);
    revoking_.erase(name);
    (void)paths::remove_tree(directory_ + "/" + name);
  };
  consul_.send(net::http::Method::delete_, "/v1/acl/token/" + net::http::percent_encode(accessor), {},
               lifetime_.guard(answered));
}

}  // namespace agent::client::services
