// SPDX-License-Identifier: MPL-2.0
#include "agent/config/file.h"

#include <dirent.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <fstream>
#include <memory>

#include "agent/addresses/host.h"
#include "agent/config/addresses.h"
#include "agent/config/notes.h"
#include "agent/config/read.h"
#include "core/base/limits.h"
#include "core/hcl/reader.h"

namespace agent::config {
namespace {

core::Error failed(std::string_view action, const std::string& path, int code) {
  std::string words = std::strerror(code);
  if (!words.empty()) words[0] = static_cast<char>(std::tolower(static_cast<unsigned char>(words[0])));
  return core::Error{code == ENOENT ? core::Errc::not_found : core::Errc::io,
                     std::string(action) + " " + path + ": " + words};
}

core::Result<std::string> read_file(const std::string& path) {
  errno = 0;
  std::ifstream in(path, std::ios::binary);
  if (!in) return failed("open", path, errno == 0 ? EIO : errno);
  std::string text;
  std::array<char, 64 * core::limits::kKiB> buffer;
  while (in.read(buffer.data(), buffer.size()) || in.gcount() > 0) {
    text.append(buffer.data(), static_cast<std::size_t>(in.gcount()));
    if (text.size() > core::limits::kHclBytesMax)
      return core::Error{core::Errc::too_large,
                         path + " is larger than " + std::to_string(core::limits::kHclBytesMax) + " bytes"};
  }
  if (in.bad()) return failed("read", path, EIO);
  return text;
}

core::Result<Config> load_file(const std::string& path, Texts& notes) {
  TRY(const auto text, read_file(path));
  auto layer = parse(text, path, notes);
  if (layer.ok()) layer->files.push_back(path);
  return layer;
}

bool is_setting(std::string_view name) {
  const bool of_editor =
      name.ends_with('~') || name.starts_with(".#") || (name.starts_with('#') && name.ends_with('#'));
  return !of_editor && (name.ends_with(".hcl") || name.ends_with(".json"));
}

core::Result<Texts> settings_in(const std::string& directory) {
  const std::unique_ptr<DIR, int (*)(DIR*)> open(::opendir(directory.c_str()), ::closedir);
  if (open == nullptr) return failed("open", directory, errno);
  Texts names;
  while (const auto* entry = ::readdir(open.get())) {
    struct stat info;
    const auto path = directory + (directory.ends_with('/') ? "" : "/") + entry->d_name;
    if (is_setting(entry->d_name) && ::stat(path.c_str(), &info) == 0 && !S_ISDIR(info.st_mode))
      names.push_back(path);
  }
  std::sort(names.begin(), names.end());
  return names;
}

core::Result<Config> load_directory(const std::string& directory, Texts& notes) {
  TRY(const auto paths, settings_in(directory));
  Config merged;
  for (const auto& path : paths) {
    auto layer = load_file(path, notes);
    if (!layer.ok()) return core::within("Error loading " + path, std::move(layer).error());
    merge(merged, *layer);
  }
  return merged;
}

// The variables that the tools of Consul and Vault read.
core::Result<Config> of_environment() {
  const auto value = [](const char* name) {
    const char* text = std::getenv(name);
    return std::string(text != nullptr ? text : "");
  };
  Config out;
  out.consul.address = value("CONSUL_HTTP_ADDR");
  out.consul.token.text = value("CONSUL_HTTP_TOKEN");
  out.consul.auth.text = value("CONSUL_HTTP_AUTH");
  out.consul.ns = value("CONSUL_NAMESPACE");
  out.consul.ca_file = value("CONSUL_CACERT");
  out.consul.cert_file = value("CONSUL_CLIENT_CERT");
  out.consul.key_file = value("CONSUL_CLIENT_KEY");
  out.vault.token.text = value("VAULT_TOKEN");
  out.vault.ns = value("VAULT_NAMESPACE");
  if (const auto ssl = value("CONSUL_HTTP_SSL"); !ssl.empty()) {
    auto assigned = core::hcl::assign(core::hcl::Value(ssl), out.consul.ssl);
    if (!assigned.ok()) return core::within("CONSUL_HTTP_SSL", std::move(assigned).error());
  }
  if (const auto verify = value("CONSUL_HTTP_SSL_VERIFY"); !verify.empty()) {
    auto assigned = core::hcl::assign(core::hcl::Value(verify), out.consul.verify_ssl.emplace());
    if (!assigned.ok()) return core::within("CONSUL_HTTP_SSL_VERIFY", std::move(assigned).error());
  }
  return out;
}

// -dev-connect
void open_to_all(Config& config) {
  config.bind_addr = "0.0.0.0";
  config.client.network_interface.clear();  // then the one of the default route is used
}

std::string host_name() {
  std::array<char, 256> name{};
  return ::gethostname(name.data(), name.size() - 1) == 0 ? name.data() : "";
}

core::Result<Config> load_noted(const std::string& path, Texts& notes) {
  struct stat info;
  auto layer = ::stat(path.c_str(), &info) != 0 ? core::Result<Config>(failed("stat", path, errno))
               : S_ISDIR(info.st_mode)          ? load_directory(path, notes)
                                                : load_file(path, notes);
  if (!layer.ok()) return core::within("Error loading configuration from " + path, std::move(layer).error());
  return layer;
}

// Copying between regions needs several settings, which may stand in different files.
void note_idle_replication(const Config& config, Texts& notes) {
  if (!config.server.enabled || !authority_of(config).empty()) return;
  if (config.server.authoritative_region != config.region)
    notes.push_back(
        "server.authoritative_region has no effect: replication between regions needs acl.enabled");
  else if (!config.acl.replication_token.empty())
    notes.push_back("acl.replication_token has no effect: server.authoritative_region names no other region");
}

}  // namespace

core::Result<Config> load_path(const std::string& path) {
  Texts notes;
  return load_noted(path, notes);
}

core::Result<Config> load(const Flags& flags, Texts& notes) {
  Config config = flags.dev ? dev_preset() : defaults();
  if (flags.layer.dev_connect) open_to_all(config);
  bool consul = false;
  const auto lay = [&](const Config& layer) {
    merge(config, layer);
    for (auto& note : without_effect(layer)) notes.push_back(std::move(note));
    consul = consul || !layer.consul.address.empty();
  };
  TRY(const auto environment, of_environment());
  lay(environment);
  for (const auto& path : flags.config_paths) {
    TRY(const auto layer, load_noted(path, notes));
    lay(layer);
  }
  lay(flags.layer);
  config.consul.configured = consul;
  if (config.node_name.empty()) config.node_name = host_name();
  TRY(resolve_addresses(config, addresses::this_host));
  complete(config);
  note_idle_replication(config, notes);
  if (!config.atlas.infrastructure.empty() && !config.server.enabled)
    notes.push_back("atlas has no effect: it applies to servers, and this agent is not a server");
  TRY(validate(config));
  return config;
}

core::Result<Config> load(const Flags& flags) {
  Texts notes;
  return load(flags, notes);
}

}  // namespace agent::config
