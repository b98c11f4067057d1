// SPDX-License-Identifier: MPL-2.0
// The limits of the ingress.
#pragma once

#include "core/base/limits.h"

namespace core::limits {

/// # Ingress

/// Hosts of one job; TCP ports of one job
inline constexpr size_t kIngressHostsMax = 100, kIngressJobPortsMax = 16;
/// TCP ports of the cluster's ingress
inline constexpr size_t kIngressPortsMax = 64;  // each has a proxy on every node
/// Certificates of the ingress
inline constexpr size_t kIngressCertificatesMax = 1000;  // each is a blocking query of every proxy's node
/// Routers in the Traefik tags of one service; middlewares of one router, with those of its chains
inline constexpr size_t kIngressRoutersMax = 32, kIngressMiddlewaresMax = 32;
/// One Traefik tag
inline constexpr size_t kIngressTagBytesMax = 8 * kKiB;
/// Aliases of headers that one middleware removes by name; bytes of such a name
inline constexpr size_t kHeaderAliasesMax = 256, kHeaderAliasBytesMax = 64;  // each costs time in a request
/// Nesting in the rule of a Traefik router
inline constexpr size_t kIngressRuleDepthMax = 16;
/// Paths in `nomad.release.paths` of one group; its routes whose roots are requested
inline constexpr size_t kReleasePathsMax = 16, kReleaseRootsMax = 8;
/// One path in `nomad.release.paths`
inline constexpr size_t kReleasePathBytesMax = 512;
/// Paths of one route that the leader judges; those that one reading of a proxy tells apart
inline constexpr size_t kJudgedPathsMax = 256, kSampledPathsMax = 32;
/// A path that a problem names: its bytes, its segments, the bytes of a segment
inline constexpr size_t kNamedPathBytesMax = 48, kNamedPathDepthMax = 4, kNamedSegmentBytesMax = 24;
/// Redirects on one connection that count as a loop: the fewest, the most
inline constexpr size_t kLoopRedirectsMin = 5,
                        kLoopRedirectsMax = 64;  // curl follows 50; more are a load test
/// URLs that have lost their route, and are still watched for visitors
inline constexpr size_t kLostRoutesMax = 1000;
/// Failed orders of one certificate in an hour
inline constexpr size_t kFailedOrdersPerHourMax = 4;  // Let's Encrypt allows 5
/// Orders of certificates in three hours; at a time
inline constexpr size_t kOrdersInThreeHoursMax = 250, kOrdersAtOnceMax = 4;  // Let's Encrypt allows 300
/// Time for one order of a certificate
inline constexpr Duration kOrderTimeMax = 20min;  // DNS providers may take several minutes
/// Memory of a proxy in MB: the least that it reserves; its highest limit
inline constexpr std::int64_t kProxyMemoryMbMin = 64, kProxyMemoryMbMax = 1024 * 1024;
/// `secrets` directory of a proxy, which holds the routes and certificates
inline constexpr size_t kProxySecretsBytesMax = 32 * kMiB;

}  // namespace core::limits
