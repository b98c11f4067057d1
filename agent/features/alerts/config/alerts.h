// SPDX-License-Identifier: MPL-2.0
// Checks receivers: the `alert` blocks, and those that operators ask the cluster to store.
#pragma once

#include "agent/config/config.h"
#include "core/features/alerts/rules.h"
#include "net/http/client/client.h"

namespace agent::config {

// An error names the setting, and never shows a URL or a password.
core::Result<core::health::Receiver> check_receiver(const std::string& name,
                                                    const core::health::ReceiverRequest& request);
core::health::ReceiverRequest request_of(const Alert& block);
// What all rules take from the server's configuration.
core::server::alert::Rule common_rule(const Config& config);

// `key`: the setting, for the error.
core::Result<net::http::Url> receiver_url(const std::string& key, std::string_view text);
struct MailServer {
  core::HostPort address;
  bool implicit_tls = false;
};
core::Result<MailServer> mail_server(std::string_view text);
// The address that e-mails come from.
const std::string& mail_sender(const core::health::Destination& destination);

}  // namespace agent::config
