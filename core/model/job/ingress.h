// SPDX-License-Identifier: MPL-2.0
// The `ingress` block of a service: requests from outside that the cluster's proxies pass to its instances.
// A block has either a `host` or a `tcp_port`, and a service may have several blocks. A service can ask for
// the same with Traefik's tags (core/features/ingress/tags.h). core/features/ingress/requested_routes.h gives
// the URLs of a job.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/feature_level.h"
#include "core/base/fields.h"

namespace core::model {

struct Service;
struct TaskGroup;

struct Ingress {
  std::string host = {};                // "shop.example.com" or "*.example.com", in lower case
  std::string path = {};                // only this path and those below it; empty: all
  bool strip_path = false;              // the service gets the request without `path`
  bool https = true;                    // false: plain HTTP, and no certificate
  std::int64_t tcp_port = 0;            // instead of all the others: connections to this port of every proxy
  std::vector<std::string> allow = {};  // addresses and ranges of visitors; empty: all
  std::vector<std::string> basic_auth = {};  // "NAME:HASH", as htpasswd writes them
  std::string redirect = {};                 // the host to which visitors are sent instead
  bool grpc = false;                         // the service speaks HTTP/2 without TLS
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Host", &Ingress::host);
    visit("Path", &Ingress::path);
    visit("StripPath", &Ingress::strip_path);
    visit("HTTPS", &Ingress::https);
    visit("TCPPort", &Ingress::tcp_port);
    visit("Allow", &Ingress::allow, kLevel5, kOmittedIfUnused);
    visit("BasicAuth", &Ingress::basic_auth, kLevel5, kOmittedIfUnused);
    visit("Redirect", &Ingress::redirect, kLevel5, kOmittedIfUnused);
    visit("GRPC", &Ingress::grpc, kLevel5, kOmittedIfUnused);
  }
  bool is_guarded() const { return !allow.empty() || !basic_auth.empty(); }
  friend bool operator==(const Ingress&, const Ingress&) = default;
};

// The namespace of the proxies, which run in the network of their nodes, and of the ACME client.
inline constexpr std::string_view kIngressNamespace = "nomad-ingress";
// A key in the metadata of each registered instance of a service that has an `ingress` block.
inline constexpr const char* kIngressMeta = "nomad_ingress";
// A key in the metadata of a service with a guarded block. Release 0.4 drops the guards but keeps this, so
// that shows.
inline constexpr const char* kGuardedMeta = "nomad_ingress_guarded";
void mark_guards(Service& service);

// Whether one of the tags is "traefik.enable=true".
bool enables_traefik(const std::vector<std::string>& tags);
// By a block or by tags. The proxies must be able to reach these services, and no others.
bool asks_for_ingress(const Service& service);
bool asks_for_ingress(const TaskGroup& group);
bool has_ingress_block(const TaskGroup& group);
// The labels or numbers of the ports to which the proxies connect; none if it does not ask for ingress.
std::vector<std::string> ingress_ports(const Service& service);

// A DNS name in lower case. Its first label may be "*" if at least two others follow.
bool is_ingress_host(std::string_view host);
// "192.0.2.7", "192.0.2.0/24" or "2001:db8::/32".
bool is_address_range(const std::string& text);

}  // namespace core::model
