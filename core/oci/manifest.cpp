// SPDX-License-Identifier: MPL-2.0
#include "core/oci/manifest.h"

#include <format>
#include <set>

#include "core/base/digests/digest.h"
#include "core/base/limits.h"
#include "core/base/text/ascii.h"
#include "core/base/text/join.h"

namespace core::oci {
namespace {

struct ConfigFile {
  std::string os, architecture;
  ImageConfig config;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("os", &ConfigFile::os);
    visit("architecture", &ConfigFile::architecture);
    visit("config", &ConfigFile::config);
  }
};

Error other_platform(const std::string& wanted, const std::set<std::string>& found) {
  return {Errc::unsupported,
          std::format("there is no image for linux/{}, only for {:.200}", wanted, join(found, ", "))};
}

std::string usual_architecture(const std::string& name) {
  const auto word = ascii::lower(name);
  if (word == "x86_64" || word == "x86-64") return "amd64";
  return word == "aarch64" ? "arm64" : word == "i386" ? "386" : word;
}

// The lowest is best; unset: the machine cannot run it. Variants above the first need instructions that not
// every processor has.
std::optional<int> platform_rank(const std::optional<Platform>& platform, const std::string& architecture) {
  if (!platform || (platform->os.empty() && platform->architecture.empty())) return 1000;
  if (!platform->os.empty() && !ascii::same_word(platform->os, "linux")) return std::nullopt;
  const auto its = usual_architecture(platform->architecture);
  if (its == "386" && architecture == "amd64") return 999;
  if (its != architecture) return std::nullopt;
  const auto& variant = platform->variant;
  return variant.empty() || variant == "v1" || variant == "v8" || variant == "8"
             ? 0
             : 1 + static_cast<unsigned char>(variant.back());
}

}  // namespace

bool is_digest(std::string_view text) {
  return text.starts_with("sha256:") && text.size() == 71 &&
         text.find_first_not_of("0123456789abcdef", 7) == text.npos;
}

std::string digest_of(ByteView bytes) { return "sha256:" + hex(sha256(bytes)); }

Status verify(ByteView bytes, const std::string& digest, const std::string& what) {
  if (digest_of(bytes) == digest) return ok_status();
  return Error{Errc::corrupt, what + " does not have the digest " + digest};
}

Result<Manifest> parse_manifest(std::string_view text) {
  auto manifest = from_json<Manifest>(text, {.bytes = limits::kManifestBytesMax});
  if (!manifest.ok()) return invalid("the image's manifest cannot be read: " + manifest.error().detail);
  if (!manifest->config && manifest->manifests.empty())
    return Error{Errc::unsupported, "the image's manifest is neither an index nor a schema 2 manifest"};
  if (manifest->layers.size() > limits::kImageLayersMax)
    return invalid(std::format("the image has more than {} layers", limits::kImageLayersMax));
  auto all = manifest->config ? manifest->layers : manifest->manifests;
  if (manifest->config) all.push_back(*manifest->config);
  for (const auto& one : all)
    if (!is_digest(one.digest))
      return invalid("the image's manifest has " + quoted(one.digest.substr(0, 100)) +
                     " where a SHA-256 digest is expected");
  for (const auto& layer : manifest->layers)
    if ((!layer.media_type.empty() && layer.media_type.find("tar") == std::string::npos) ||
        layer.media_type.ends_with("+encrypted"))
      return Error{Errc::unsupported, "the image has a layer of the unsupported type " +
                                          quoted(layer.media_type.substr(0, 100))};
  return manifest;
}

Result<Descriptor> choose_manifest(const Manifest& index, const std::string& architecture) {
  std::set<std::string> found;
  const Descriptor* best = nullptr;
  int best_rank = 0;
  for (const auto& one : index.manifests) {
    if (one.platform && one.platform->os != "unknown")  // others are attestations
      found.insert(one.platform->os + "/" + one.platform->architecture);
    if (const auto rank = platform_rank(one.platform, architecture);
        rank && (best == nullptr || *rank < best_rank)) {
      best = &one;
      best_rank = *rank;
    }
  }
  if (best != nullptr) return *best;
  return other_platform(architecture, found);
}

Result<ImageConfig> parse_config(std::string_view text, const std::string& architecture) {
  auto file = from_json<ConfigFile>(text, {.bytes = limits::kManifestBytesMax});
  if (!file.ok()) return invalid("the image's configuration cannot be read: " + file.error().detail);
  if (!architecture.empty() &&
      !platform_rank(Platform{file->os, file->architecture.empty() ? architecture : file->architecture, ""},
                     architecture))
    return other_platform(architecture, {file->os + "/" + file->architecture});
  return std::move(file->config);
}

Result<ResolvedImage> resolve_image(std::string reference, const std::string& architecture,
                                    const GetDocument& get) {
  ResolvedImage out;
  bool listed = false;  // an index has named the platform
  for (int depth = 0; depth < 4; ++depth) {
    TRY(const auto text, get(false, reference));
    if (reference.find(':') != std::string::npos) TRY(verify(text, reference, "the image's manifest"));
    if (depth == 0) out.digest = digest_of(text);
    TRY(auto manifest, parse_manifest(text));
    if (!manifest.config) {
      TRY(const auto chosen, choose_manifest(manifest, architecture));
      reference = chosen.digest;
      listed = listed || (chosen.platform && !chosen.platform->architecture.empty());
      continue;
    }
    TRY(const auto config, get(true, manifest.config->digest));
    TRY(verify(config, manifest.config->digest, "the image's configuration"));
    TRY(out.config, parse_config(config, listed ? "" : architecture));
    out.layers = std::move(manifest.layers);
    return out;
  }
  return invalid("the image's indexes are nested too deeply");
}

}  // namespace core::oci
