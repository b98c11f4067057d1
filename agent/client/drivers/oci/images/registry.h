// SPDX-License-Identifier: MPL-2.0
// A client of one repository of a registry, by the OCI distribution specification. Blocking; it verifies
// nothing.
#pragma once

#include "agent/client/drivers/oci/images/order.h"
#include "core/oci/challenge.h"
#include "core/oci/manifest.h"
#include "net/http/client/transfer.h"

namespace agent::client::images {

class Registry {
 public:
  // `authorization`: that of an earlier client, or empty.
  Registry(Source source, std::string repository, std::string authorization)
      : source_(std::move(source)),
        repository_(std::move(repository)),
        authorization_(std::move(authorization)) {}

  core::Result<std::string> document(bool is_blob, const std::string& reference);
  // Continues where the file ends, also after a connection has broken.
  core::Status download(const core::oci::Descriptor& blob, int file);
  const std::string& authorization() const { return authorization_; }

 private:
  // Logs in if the registry asks for it, and waits if that is not for long.
  core::Status get(const std::string& path, const net::http::Headers& headers,
                   const net::http::BodySink& sink);
  core::Result<net::http::Response> follow_redirects(const std::string& path,
                                                     const net::http::Headers& headers,
                                                     const net::http::BodySink& sink,
                                                     bool& at_registry) const;
  core::Result<net::http::Response> send(const net::http::Url& where, net::http::Outgoing request,
                                         const net::http::BodySink& sink) const;
  core::Status log_in(core::oci::Challenge challenge);
  std::string basic() const;

  Source source_;
  std::string repository_, authorization_;
};

}  // namespace agent::client::images
