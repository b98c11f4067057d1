// SPDX-License-Identifier: MPL-2.0
// The ordinary jobs that the leader registers for the ingress, all in model::kIngressNamespace:
//
//   proxy            Traefik on every node, for HTTP and HTTPS
//   tcp-PORT         Traefik on every node, for one TCP port. A new port thus restarts no other proxy
//   certificate-...  one run of lego. Its node sends the outcome to the servers
//
// Their templates read the routes with the function nomadIngress, and keys from variables.
#pragma once

#include <string>
#include <string_view>

#include "core/features/ingress/records.h"

namespace core::ingress {

inline constexpr const char *kTraefikImage = "traefik:v3.7.23", *kLegoImage = "goacme/lego:v4.35.2";
inline constexpr const char *kProxyJob = "proxy", *kProxyService = "proxy", *kLegoTask = "lego";
inline constexpr const char *kProxyTask = "traefik", *kRoutesFile = "secrets/dynamic/routes.yml";
inline constexpr std::string_view kTcpJobs = "tcp-", kOrderJobs = "certificate-";
// Keys of a job's meta: a digest of the job as the leader generated it, and the host that an order is for.
inline constexpr const char *kDigestMeta = "ingress_digest", *kHostMeta = "ingress_host";
// A key in the metadata of a proxy's job: a drain leaves its allocations running.
inline constexpr const char* kOutlastsDrainMeta = "ingress_outlasts_drain";

// The variable with the self-signed certificate for hosts that have none. Without it Traefik makes an RSA key
// at each change of the routes, which is then slower to take effect.
inline constexpr const char* kFallbackVariable = "certificates/fallback";

// The arguments of nomadIngress. A port or a job's id follows the last two.
inline constexpr std::string_view kRoutesPart = "routes", kCertificatesPart = "certificates",
                                  kTcpPart = "tcp/", kOrderPart = "order/";

inline model::JobKey job_key(std::string id) {
  return {std::string(model::kIngressNamespace), {std::move(id)}};
}

// kLegoImageMeta names the lego image that the proxies' nodes keep for orders. It is in the meta of the
// proxies' service, so that a change restarts no proxy. kImagesAttribute is the node attribute that lists the
// images that a node keeps, separated by commas.
inline constexpr const char *kLegoImageMeta = "lego_image", *kImagesAttribute = "unique.ingress.images";
// Empty if lego is a local program, or is not used.
std::string lego_image(const Settings& settings);

model::Job proxy_job(const Settings& settings);
model::Job tcp_job(const Settings& settings, std::int64_t port);
model::Job order_job(const Settings& settings, const std::string& host, const JobId& id);
JobId order_id(const std::string& host, std::string_view unique);
// The host for which the job orders a certificate; empty for all other jobs.
std::string ordered_host(const model::Job& job);
// Where lego leaves the chain (".crt") or the key (".key"), in the allocation's directory.
std::string lego_file(const std::string& host, std::string_view ending);

// Errc::invalid, naming the setting, if the jobs cannot be generated from the settings.
Status check_settings(const Settings& settings);

}  // namespace core::ingress
