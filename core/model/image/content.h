// SPDX-License-Identifier: MPL-2.0
// Container images as drivers and the cluster describe them to each other.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/base/fields.h"

namespace core::model {

struct ImageKey {
  std::string ns, digest;
  friend auto operator<=>(const ImageKey&, const ImageKey&) = default;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Namespace", &ImageKey::ns);
    visit("Digest", &ImageKey::digest);
  }
};

// A file of an image.
struct ImageBlob {
  std::string digest;
  std::uint64_t size = 0;
  friend auto operator<=>(const ImageBlob&, const ImageBlob&) = default;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Digest", &ImageBlob::digest);
    visit("Size", &ImageBlob::size);
  }
};

struct ImageContent {
  ImageBlob config;
  std::vector<ImageBlob> layers;  // from the bottom
  std::string architecture = {};  // as the configuration says
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Config", &ImageContent::config);
    visit("Layers", &ImageContent::layers);
    visit("Architecture", &ImageContent::architecture);
  }
  // The configuration and the layers, each once.
  std::vector<ImageBlob> blobs() const;
  std::uint64_t bytes() const;
  std::string digest() const;
};

struct ImageFacts {
  std::string digest = {};  // of its index or manifest in the registry; empty if it is not from one
  std::vector<std::string> volumes = {};  // the paths of its VOLUME instructions
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Digest", &ImageFacts::digest);
    visit("Volumes", &ImageFacts::volumes);
  }
};

struct RegistryLogin {
  std::string user, password;  // empty: the namespace has none
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Username", &RegistryLogin::user);
    visit("Password", &RegistryLogin::password);
  }
};

}  // namespace core::model
