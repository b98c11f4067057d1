// SPDX-License-Identifier: MPL-2.0
// The job file of `job init -ingress`.
#pragma once

#include <string_view>

namespace cli {

inline constexpr std::string_view kIngressJob =
    R"hcl(# Traefik on ports 80 and 443 of every node. It passes requests to the services that have these tags:
#
#   tags = ["traefik.enable=true", "traefik.http.routers.shop.rule=Host(`shop.example.com`)"]
#
# Give their groups `shutdown_delay = "5s"`: Traefik then learns that an instance leaves before it stops.
# `nomad ingress enable` needs no job file, and also gets certificates.
job "ingress" {
  type = "system"

  group "proxy" {
    network {
      port "http" { static = 80 }
      port "https" { static = 443 }
    }

    task "traefik" {
      driver = "docker"

      config {
        image        = "traefik:v3"
        network_mode = "host"

        args = [
          "--global.checkNewVersion=false",
          "--global.sendAnonymousUsage=false",
          "--entryPoints.web.address=:${NOMAD_PORT_http}",
          "--entryPoints.web.http.middlewares=retry@file",
          "--entryPoints.websecure.address=:${NOMAD_PORT_https}",
          "--entryPoints.websecure.http.middlewares=retry@file",
          "--entryPoints.websecure.http.tls=true",
          "--providers.providersThrottleDuration=200ms",
          "--providers.file.filename=${NOMAD_TASK_DIR}/dynamic.yml",
          "--providers.nomad.exposedByDefault=false",
          "--providers.nomad.refreshInterval=1s",
          "--providers.nomad.endpoint.address=unix://${NOMAD_SECRETS_DIR}/api.sock",
        ]
      }

      # Traefik reads the services through the task's own socket, with the rights of its policy.
      identity { env = true }

      # An instance that does not listen yet is passed over. Certificates belong here too, under `tls`;
      # until then Traefik signs one itself.
      template {
        destination = "local/dynamic.yml"
        change_mode = "noop"
        data        = <<-EOT
          http:
            middlewares:
              retry:
                retry: { attempts: 4, initialInterval: 50ms }
        EOT
      }

      resources {
        cpu    = 200
        memory = 256
      }
    }
  }
}
)hcl";

inline constexpr std::string_view kIngressPolicy =
    R"hcl(# Lets the job "ingress" read the services and jobs of its namespace.
namespace "default" {
  capabilities = ["read-job"]
}
)hcl";

}  // namespace cli
