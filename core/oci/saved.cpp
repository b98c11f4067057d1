// SPDX-License-Identifier: MPL-2.0
#include "core/oci/saved.h"

#include <algorithm>

#include "core/base/limits.h"
#include "core/base/text/ascii.h"

namespace core::oci {
namespace {

constexpr const char *kDockerList = "manifest.json", *kLayoutList = "index.json";

struct LayoutEntry {
  std::string digest;
  std::map<std::string, std::string> annotations;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("digest", &LayoutEntry::digest);
    visit("annotations", &LayoutEntry::annotations);
  }
};
struct LayoutIndex {
  std::vector<LayoutEntry> manifests;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("manifests", &LayoutIndex::manifests);
  }
};

std::string layout_path(const std::string& digest) { return "blobs/sha256/" + hex_of(digest); }

Result<std::string> layout_blob(const ReadMember& read, const std::string& digest, const char* what) {
  TRY(auto text, read(layout_path(digest)));
  TRY(verify(text, digest, what));
  return text;
}

// `text` is an index or a manifest. An archive may lack some platforms of its index.
Result<SavedImage> layout_image(const ReadMember& read, std::string text, const std::string& architecture) {
  SavedImage out;
  for (int depth = 0; depth < 4; ++depth) {
    TRY(auto manifest, parse_manifest(text));
    if (manifest.config) {
      TRY(layout_blob(read, manifest.config->digest, "the image's configuration"));
      out.config = layout_path(manifest.config->digest);
      for (const auto& layer : manifest.layers) out.layers.push_back(layout_path(layer.digest));
      return out;
    }
    std::erase_if(manifest.manifests, [&](const Descriptor& one) {
      return (one.platform && one.platform->os == "unknown") || !read(layout_path(one.digest)).ok();
    });
    if (manifest.manifests.size() == 1 && !choose_manifest(manifest, architecture).ok())
      manifest.manifests.front().platform.reset();
    TRY(const auto chosen, choose_manifest(manifest, architecture));
    out.has_platform |= chosen.platform && !chosen.platform->architecture.empty();
    TRY(text, layout_blob(read, chosen.digest, "the image's manifest"));
  }
  return invalid("the image's indexes are nested too deeply");
}

// The entries of index.json are images with names, or one image for several platforms.
Result<std::vector<SavedImage>> layout_images(const ReadMember& read, const std::string& text,
                                              const std::string& architecture) {
  TRY(auto index, from_json<LayoutIndex>(text));
  std::vector<SavedImage> out;
  for (auto& entry : index.manifests) {
    // The standard annotation often has only a tag.
    auto name = entry.annotations["io.containerd.image.name"];
    if (const auto& reference = entry.annotations["org.opencontainers.image.ref.name"];
        name.empty() && reference.find_first_of(":/") != std::string::npos)
      name = reference;
    if (name.empty()) continue;
    TRY(auto manifest, layout_blob(read, entry.digest, "the image's manifest"));
    TRY(out.emplace_back(), layout_image(read, std::move(manifest), architecture));
    out.back().tags = {name};
  }
  if (!out.empty()) return out;
  TRY(out.emplace_back(), layout_image(read, text, architecture));
  return out;
}

}  // namespace

std::string MemberLinks::normal(std::string_view path) {
  std::string out;
  for (const auto part : ascii::fields(path, "/")) {
    if (part == "..")
      out.erase(out.rfind('/') == out.npos ? 0 : out.rfind('/'));
    else if (part != ".")
      out.append(out.empty() ? "" : "/").append(part);
  }
  return out;
}

void MemberLinks::add(const std::string& path, const std::string& target, bool symbolic) {
  targets_[normal(path)] = normal(symbolic && !target.starts_with('/') ? path + "/../" + target : target);
}

std::string MemberLinks::follow(std::string_view path) const {
  auto at = normal(path);
  for (std::size_t depth = 0; depth < limits::kImageLayersMax && targets_.contains(at); ++depth)
    at = targets_.at(at);
  return at;
}

Result<std::vector<SavedImage>> saved_images(const ReadMember& read, const std::string& architecture) {
  const auto list = read(kDockerList), index = read(kLayoutList);
  if (!list.ok() && !index.ok())
    return invalid("the archive has neither manifest.json nor index.json; make it with \"docker save\"");
  TRY(auto all,
      list.ok() ? from_json<std::vector<SavedImage>>(*list) : layout_images(read, *index, architecture));
  if (all.empty()) return invalid("the archive holds no image");
  return all;
}

Result<SavedImage> image_to_load(const ReadMember& read, const std::string& architecture,
                                 const std::function<bool(const SavedImage&)>& is_wanted) {
  if (const auto index = read(kLayoutList); index.ok() && !read(kDockerList).ok())
    return layout_image(read, *index, architecture);
  TRY(const auto all, saved_images(read, architecture));
  const auto found = std::ranges::find_if(all, is_wanted);
  if (found == all.end())
    return invalid("the image archive contains no image with the name in the option \"image\"");
  return *found;
}

}  // namespace core::oci
