// SPDX-License-Identifier: MPL-2.0
// A client of one repository of a registry, by the OCI distribution specification. Blocking; it verifies
// nothing.
#pragma once

#include "agent/client/drivers/oci/images/order.h"
#include "core/oci/challenge.h"
#include "core/oci/manifest.h"
#include "net/http/client/transfer.h"

namespace agent::client::images {

// Errc::rejected: the proxy gave no connection.
class Registry {
 public:
  // `authorization`: that of an earlier client, or empty.
  Registry(Source source, std::string repository, std::string authorization);

  // The digest of the manifest that the reference names now; empty if the registry does not say. Uses no
  // quota of pulls.
  core::Result<std::string> current_digest(const std::string& reference);
  core::Result<std::string> document(bool is_blob, const std::string& reference);
  // Continues where the file ends, also after a connection has broken.
  core::Status download(const core::oci::Descriptor& blob, int file);
  const std::string& authorization() const { return authorizations_.at(""); }

 private:
  struct Request {
    net::http::Method method = net::http::Method::get;
    net::http::Headers headers = {};
    std::string body = {};
    net::http::BodySink sink = {};
    bool verified = false;   // by a digest, so the answer may come without TLS
    bool authorized = true;  // false for a token server
  };
  struct Answer {
    net::http::Response response;
    net::http::Url from;
  };

  // Logs in wherever it is asked to.
  core::Result<net::http::Response> ask(const std::string& path, Request request);
  // Repeats a request that fails for a passing reason.
  core::Result<Answer> persist(const net::http::Url& first, const Request& request);
  core::Result<Answer> follow_redirects(const net::http::Url& first, const Request& request);
  core::Result<net::http::Response> send(const net::http::Url& where, net::http::Outgoing outgoing,
                                         const net::http::BodySink& sink);
  core::Result<std::string> log_in(const core::oci::Challenge& challenge, bool with_login);
  core::Result<std::string> fetch_token(core::oci::Challenge challenge, bool with_login);
  std::string origin_of(const net::http::Url& url) const;
  std::string basic() const;

  Source source_;
  std::string repository_;
  std::map<std::string, std::string> authorizations_;  // by origin; "" is the registry's own
  std::size_t certificate_ = 0;                        // the one of the source that is shown
};

}  // namespace agent::client::images
