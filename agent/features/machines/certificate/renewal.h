// SPDX-License-Identifier: MPL-2.0
// Does the I/O for core/features/machines/membership/renewal.h, which keeps the agent's certificate usable
// (`tls.auto_renew`).
#pragma once

#include <functional>
#include <string>

#include "agent/config/config.h"
#include "core/base/log.h"
#include "core/features/machines/membership/renewal.h"
#include "net/uv/done.h"
#include "net/uv/lifetime.h"
#include "net/uv/step_driver.h"

namespace agent {
namespace client {
class ClientRole;
}
namespace server {
class ServerRole;
}

class Renewal {
 public:
  struct Roles {  // at least one is not null; they must outlive the object
    server::ServerRole* server;
    client::ClientRole* client;
  };
  // `config` must outlive the object. `reload` makes the agent use its files.
  Renewal(net::uv::Loop& loop, const config::Config& config, Roles roles,
          std::function<core::Status()> reload, core::Logger logger);

  // Call when the files, the settings or the address may have changed.
  void check_certificate();
  // False for a server whose cluster does not list it yet.
  bool listed() const;

 private:
  using Machine = core::server::CertificateRenewal;

  void start(core::CallId call, const Machine::Sign&);
  void start(core::CallId call, const Machine::Ask&);
  void start(core::CallId call, const core::server::AskStanding& ask);
  void start(core::CallId call, const Machine::Adopt& adopt);
  core::Status install(const core::Result<std::string>& certificate);
  core::Status trust(const std::vector<std::string>& authorities);

  const config::Config& config_;
  Roles roles_;
  std::function<core::Status()> reload_;
  core::Logger log_;
  net::uv::StepDriver<Machine> machine_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent
