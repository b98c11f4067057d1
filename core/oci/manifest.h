// SPDX-License-Identifier: MPL-2.0
// Indexes, manifests and configurations of images, in the forms of the OCI and of Docker.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/base/bytes.h"
#include "core/base/fields.h"
#include "core/oci/healthcheck.h"

namespace core::oci {

using Texts = std::vector<std::string>;

inline constexpr const char* kManifestTypes =
    "application/vnd.oci.image.index.v1+json, application/vnd.oci.image.manifest.v1+json, "
    "application/vnd.docker.distribution.manifest.list.v2+json, "
    "application/vnd.docker.distribution.manifest.v2+json, */*";

// "sha256:" and 64 hexadecimal digits in lower case. Digests become file names, so no other form is taken.
bool is_digest(std::string_view text);
std::string digest_of(ByteView bytes);
inline std::string hex_of(const std::string& digest) { return digest.substr(digest.find(':') + 1); }
// Errc::corrupt. `what` begins the error.
Status verify(ByteView bytes, const std::string& digest, const std::string& what);

struct Platform {
  std::string os, architecture, variant;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("os", &Platform::os);
    visit("architecture", &Platform::architecture);
    visit("variant", &Platform::variant);
  }
};

struct Descriptor {
  std::string media_type, digest;
  std::uint64_t size = 0;
  std::optional<Platform> platform = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("mediaType", &Descriptor::media_type);
    visit("digest", &Descriptor::digest);
    visit("size", &Descriptor::size);
    visit("platform", &Descriptor::platform);
  }
};

// A manifest with `config` describes an image; any other is an index.
struct Manifest {
  std::optional<Descriptor> config;
  std::vector<Descriptor> layers, manifests;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("config", &Manifest::config);
    visit("layers", &Manifest::layers);
    visit("manifests", &Manifest::manifests);
  }
};

// All digests in the result are valid.
Result<Manifest> parse_manifest(std::string_view text);
// Errc::unsupported names the platforms that the index has.
Result<Descriptor> choose_manifest(const Manifest& index, const std::string& architecture);

struct ImageConfig {
  std::string user, working_dir, stop_signal;
  Texts env, entrypoint, cmd;
  std::map<std::string, json::Raw> volumes;
  Healthcheck healthcheck = {};
  Texts shell = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("User", &ImageConfig::user);
    visit("WorkingDir", &ImageConfig::working_dir);
    visit("StopSignal", &ImageConfig::stop_signal);
    visit("Env", &ImageConfig::env);
    visit("Entrypoint", &ImageConfig::entrypoint);
    visit("Cmd", &ImageConfig::cmd);
    visit("Volumes", &ImageConfig::volumes);
    visit("Healthcheck", &ImageConfig::healthcheck);
    visit("Shell", &ImageConfig::shell);
  }
};

// Errc::unsupported if the image is for another platform. With an empty `architecture`, any is taken.
Result<ImageConfig> parse_config(std::string_view text, const std::string& architecture);

struct ResolvedImage {
  std::string digest;  // of the manifest or index that the reference names
  std::vector<Descriptor> layers;
  ImageConfig config;
};
// Gives a manifest by its tag or digest, or a blob by its digest.
using GetDocument = std::function<Result<std::string>(bool is_blob, const std::string& reference)>;
// Follows a tag or digest through indexes to an image, and verifies each document that has a digest.
Result<ResolvedImage> resolve_image(std::string reference, const std::string& architecture,
                                    const GetDocument& get);

}  // namespace core::oci
