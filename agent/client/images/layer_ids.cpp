// SPDX-License-Identifier: MPL-2.0
#include "agent/client/images/layer_ids.h"

#include "core/base/digests/digest_stream.h"
#include "core/base/limits/images.h"
#include "core/base/text/ascii.h"
#include "net/http/zip.h"

namespace agent::client::images {
namespace {

using core::json::Kind;

// Engines take any spelling of a name, and the last of several members. So there must be only one.
core::Result<std::optional<core::json::Value>> only_member(core::json::Value object, std::string_view name) {
  std::optional<core::json::Value> out;
  for (std::size_t i = 0; object.kind() == Kind::object && i < object.size(); ++i) {
    const auto found = object.name(i);
    const bool same = core::ascii::same_word(found, name);
    if ((same && out) || std::ranges::any_of(found, [](char c) { return c < ' ' || c > '~'; }))
      return core::invalid("the image's configuration has an ambiguous member " + std::string(name));
    if (same) out = object.member(i);
  }
  return out;
}

core::Result<std::vector<std::string>> listed_layer_ids(std::string_view config) {
  TRY(const auto document, core::json::parse(config, {.bytes = core::limits::kManifestBytesMax}));
  TRY(const auto root, only_member(document.root(), "rootfs"));
  std::vector<std::string> out;
  if (!root) return out;
  TRY(const auto ids, only_member(*root, "diff_ids"));
  if (ids && !ids->is_null()) TRY(core::decode(*ids, out));
  return out;
}

core::Result<std::string> gunzipped_layer_id(const BlobStore& store, const std::string& ns,
                                             const core::model::ImageBlob& layer) {
  core::Sha256 sum;
  std::uint64_t plain = 0;
  const auto add = [&](core::ByteView piece) -> core::Status {
    sum.add(piece);
    plain += piece.size();
    return plain <= core::limits::kPushedImageBytesMax ? core::ok_status() : core::invalid("it is too large");
  };
  net::http::Gunzip gunzip;
  for (std::uint64_t offset = 0; offset < layer.size; offset += core::limits::kImagePieceBytesMax) {
    TRY(const auto part, store.read(ns, layer.digest, offset, core::limits::kImagePieceBytesMax));
    TRY(gunzip.add(part, add));
  }
  TRY(gunzip.finish());
  return "sha256:" + core::hex(sum.take());
}

}  // namespace

core::Status check_layer_ids(const BlobStore& store, const std::string& ns,
                             const core::model::ImageContent& content) {
  TRY(const auto config, store.read(ns, content.config.digest, 0, content.config.size));
  TRY(const auto ids, listed_layer_ids(config));
  if (!ids.empty() && ids.size() != content.layers.size())
    return core::invalid("the image's configuration lists other layers than the image has");
  for (std::size_t i = 0; i < ids.size(); ++i) {
    const auto& layer = content.layers[i];
    if (ids[i] == layer.digest) continue;
    const auto id = gunzipped_layer_id(store, ns, layer);
    if (!id.ok() || *id != ids[i])
      return core::invalid("layer " + layer.digest.substr(0, 19) +
                           " is not the one that the image's configuration lists" +
                           (id.ok() ? "" : ": " + id.error().detail));
  }
  return core::ok_status();
}

}  // namespace agent::client::images
