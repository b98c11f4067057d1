// SPDX-License-Identifier: MPL-2.0
// The requests of nodes about pushed images and registry logins, and their responses.
//
// Servers never call a node. A node learns from its assignments that its set of copies has changed. It then
// lists them, fetches what it lacks from other nodes, and reports the result (ReportImage).
#pragma once

#include "core/features/images/model/pushed_image.h"
#include "core/model/caller.h"

namespace core::model {

struct ListNodeImages {  // answer: ListedNodeImages
  static constexpr const char* kName = "Image.ListForNode";
  static constexpr std::uint16_t kMethod = 203;
  static constexpr auto kCaller = Caller::node;
  NodeId node;
  std::string secret_id;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &ListNodeImages::node);
    visit("SecretID", &ListNodeImages::secret_id);
  }
};
// An order to turn a registry image that the node has into blobs. The answer is ReportImageExport.
struct ImageExport {
  std::string id;
  std::uint64_t attempt = 0;
  std::string ns, name, driver;
  AllocId alloc;
  std::string known;  // the digest in the registry of the content that the cluster has; may be empty
  std::uint64_t bytes_max = 0;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &ImageExport::id);
    visit("Attempt", &ImageExport::attempt);
    visit("Namespace", &ImageExport::ns);
    visit("Name", &ImageExport::name);
    visit("Driver", &ImageExport::driver);
    visit("AllocID", &ImageExport::alloc);
    visit("Known", &ImageExport::known);
    visit("BytesMax", &ImageExport::bytes_max);
  }
};
struct ImageExportResult {
  std::string id;
  std::uint64_t attempt = 0;
  std::string digest = {};                   // in the registry
  std::optional<ImageContent> content = {};  // unset: the digest is the known one, or there is an error
  std::string error = {};
  bool lasting = false;  // another attempt would fail too
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &ImageExportResult::id);
    visit("Attempt", &ImageExportResult::attempt);
    visit("Digest", &ImageExportResult::digest);
    visit("Content", &ImageExportResult::content);
    visit("Error", &ImageExportResult::error);
    visit("Lasting", &ImageExportResult::lasting);
  }
};
struct ListedNodeImages {
  std::vector<NodeImage> images;
  std::vector<ImageKey> spare = {};  // those of them that nobody has pushed, which give way to the others
  std::vector<ImageExport> exports = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Images", &ListedNodeImages::images);
    visit("Spare", &ListedNodeImages::spare);
    visit("Exports", &ListedNodeImages::exports);
  }
};

struct FindKeptImage {  // answer: ImageKey
  static constexpr const char* kName = "Image.FindKept";
  static constexpr std::uint16_t kMethod = 218;
  static constexpr auto kCaller = Caller::node;
  AllocId alloc;
  std::string name;  // as its task writes it
  NodeId node = {};
  std::string secret_id = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("AllocID", &FindKeptImage::alloc);
    visit("Name", &FindKeptImage::name);
    visit("NodeID", &FindKeptImage::node);
    visit("SecretID", &FindKeptImage::secret_id);
  }
};

struct LocateImage {  // answer: LocatedImage
  static constexpr const char* kName = "Image.Locate";
  static constexpr std::uint16_t kMethod = 204;
  static constexpr auto kCaller = Caller::node;
  ImageKey image;
  NodeId node = {};
  std::string secret_id = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Image", &LocateImage::image);
    visit("NodeID", &LocateImage::node);
    visit("SecretID", &LocateImage::secret_id);
  }
};
// Another node that may have the image.
struct ImageSource {
  NodeId node;
  std::string name, address;
  std::map<std::string, std::string> tokens;  // by the digest of a blob
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &ImageSource::node);
    visit("Name", &ImageSource::name);
    visit("Address", &ImageSource::address);
    visit("Tokens", &ImageSource::tokens);
  }
};
struct LocatedImage {
  ImageContent content;
  std::vector<ImageSource> sources;  // in the order of trying
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Content", &LocatedImage::content);
    visit("Sources", &LocatedImage::sources);
  }
};
// Lets its bearer read one blob from one node. Only the servers and that node know the secret.
inline std::string blob_token(std::string_view node_secret, const std::string& ns,
                              const std::string& digest) {
  return hex(sha256(std::string(node_secret) + "\nblob " + digest + " of " + ns));
}

struct FetchRegistryLogin {  // answer: RegistryLogin
  static constexpr const char* kName = "Registry.FetchLogin";
  static constexpr std::uint16_t kMethod = 205;
  static constexpr auto kCaller = Caller::node;
  AllocId alloc;
  std::string registry;
  NodeId node = {};
  std::string secret_id = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("AllocID", &FetchRegistryLogin::alloc);
    visit("Registry", &FetchRegistryLogin::registry);
    visit("NodeID", &FetchRegistryLogin::node);
    visit("SecretID", &FetchRegistryLogin::secret_id);
  }
};

}  // namespace core::model
