// SPDX-License-Identifier: MPL-2.0
// Renews the agent's certificate when half of its life is over (`tls.auto_renew`). The key stays, so one file
// changes, and no crash can leave a certificate beside the wrong key.
#pragma once

#include <functional>
#include <string>

#include "agent/config/config.h"
#include "core/base/log.h"
#include "core/server/cluster/enrollment.h"
#include "net/uv/done.h"
#include "net/uv/lifetime.h"
#include "net/uv/loop.h"
#include "net/uv/timer.h"

namespace agent {

class Renewal {
 public:
  struct Hooks {
    std::function<void(const core::server::AskCertificate&, net::uv::Done<std::string>)> issue;
    // Whether the cluster lists this key. The certificate of an unlisted key is renewed at once, which lists
    // the key.
    std::function<bool(const std::string& key_id)> listed;
    std::function<core::Status()> reload;  // makes new connections use the files
  };
  // `config` must outlive the object.
  Renewal(net::uv::Loop& loop, const config::Config& config, Hooks hooks, core::Logger logger);

  // Reads the files again.
  void check_certificate();
  bool listed() const { return !key_id_.empty() && hooks_.listed(key_id_); }

 private:
  core::Status renew_if_due();
  core::Status install(const std::string& certificate);
  void ended(const core::Status& status);

  net::uv::Loop& loop_;
  const config::Config& config_;
  Hooks hooks_;
  core::Logger log_;
  std::string key_id_;
  bool asking_ = false;
  core::Duration pause_{}, pause_max_ = std::chrono::minutes(1);
  net::uv::Timer timer_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent
