// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/oci/images/registry_sources.h"

#include "agent/client/posix.h"
#include "net/http/client/url.h"

namespace agent::client::images {
namespace {

// Docker's layout: authorities in *.crt, and client certificates in *.cert with their keys in *.key.
core::Status read_certificates(const std::string& directory, Source& source) {
  for (const auto& file : posix::list(directory)) {
    const auto path = directory + "/" + file, stem = path.substr(0, path.rfind('.'));
    if (file.ends_with(".crt")) {
      if (const auto text = posix::read_file(path); text.ok()) source.authorities += *text + "\n";
    } else if (file.ends_with(".cert")) {
      const auto chain = posix::read_file(path), key = posix::read_file(stem + ".key");
      if (!chain.ok() || !key.ok())
        return core::invalid("cannot use the client certificate " + path + ": " +
                             (chain.ok() ? key : chain).error().detail);
      source.certificates.push_back({*chain, *key});
    } else if (file.ends_with(".key") && !posix::exists(stem + ".cert")) {
      return core::invalid("the key " + path + " has no client certificate " + stem + ".cert");
    }
  }
  return core::ok_status();
}

core::Result<Source> source_at(const std::string& url, const config::DockerSettings& settings) {
  TRY(const auto where, net::http::parse_location(url));
  Source out{.url = url,
             .insecure = net::http::is_loopback_host(where.server.host) ||
                         std::ranges::count(settings.insecure_registries, where.host) > 0};
  TRY(read_certificates(settings.registry_certs_dir + "/" + where.host, out));
  return out;
}

}  // namespace

core::Result<std::vector<Source>> registry_sources(const std::string& registry, const docker::Login& login,
                                                   const config::DockerSettings& settings) {
  std::vector<Source> out;
  if (registry == "docker.io")
    for (const auto& mirror : settings.registry_mirrors) {
      TRY(auto source, source_at(mirror.substr(0, mirror.find_last_not_of('/') + 1), settings));
      source.is_mirror = true;
      out.push_back(std::move(source));
    }
  for (const std::string scheme : {"https://", "http://"}) {
    TRY(auto source,
        source_at(scheme + (registry == "docker.io" ? "registry-1.docker.io" : registry), settings));
    source.user = login.user;
    source.password = login.password;
    source.identity_token = login.identity_token;
    if (!out.emplace_back(std::move(source)).insecure) break;
  }
  return out;
}

}  // namespace agent::client::images
