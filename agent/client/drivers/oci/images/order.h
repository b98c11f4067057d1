// SPDX-License-Identifier: MPL-2.0
// The messages between the agent and `nomad images`, as JSON. Both are the same program.
#pragma once

#include "core/base/fields.h"
#include "core/model/image/content.h"

namespace agent::client::images {

inline constexpr int kArchiveDescriptor = 3;

struct ClientCertificate {
  std::string chain, key;  // as PEM
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Chain", &ClientCertificate::chain);
    visit("Key", &ClientCertificate::key);
  }
};

// A registry or a mirror of it.
struct Source {
  std::string url;  // "https://registry.example"
  std::string user = {}, password = {}, identity_token = {};
  std::string authorities = {};  // as PEM; trusted beside the system's
  bool insecure = false, is_mirror = false;
  std::vector<ClientCertificate> certificates = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("URL", &Source::url);
    visit("User", &Source::user);
    visit("Password", &Source::password);
    visit("IdentityToken", &Source::identity_token);
    visit("Authorities", &Source::authorities);
    visit("Insecure", &Source::insecure);
    visit("IsMirror", &Source::is_mirror);
    visit("Certificates", &Source::certificates);
  }
};

struct PullRequest {
  std::string store;
  std::string name;             // "docker.io/library/nginx:1.25"
  std::vector<Source> sources;  // in the order of trying; none: the image is in an archive
  std::string repository, reference;
  std::uint64_t layer_bytes_max = 0;  // unpacked
  std::string blobs = {};             // the directory with the blobs of a pushed image; empty: it is another
  core::model::ImageContent pushed = {};
  // The namespace for whose export the downloads are retained; empty: they are deleted.
  std::string retained_for = {};
  // If set, the blobs of `reference` go to that directory, and the store gets no image. See ExportRequest.
  std::string export_to = {}, stock = {};
  std::uint64_t export_bytes_max = 0;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Store", &PullRequest::store);
    visit("Name", &PullRequest::name);
    visit("Sources", &PullRequest::sources);
    visit("Repository", &PullRequest::repository);
    visit("Reference", &PullRequest::reference);
    visit("LayerBytesMax", &PullRequest::layer_bytes_max);
    visit("Blobs", &PullRequest::blobs);
    visit("Pushed", &PullRequest::pushed);
    visit("RetainedFor", &PullRequest::retained_for);
    visit("ExportTo", &PullRequest::export_to);
    visit("Stock", &PullRequest::stock);
    visit("ExportBytesMax", &PullRequest::export_bytes_max);
  }
};

// The child writes one report a line. The last report has `record` or `error`.
struct Report {
  std::uint64_t bytes = 0, total = 0;
  std::string record = {};  // the name under which the image is stored, or an export's content as JSON
  std::string error = {}, code = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Bytes", &Report::bytes);
    visit("Total", &Report::total);
    visit("Record", &Report::record);
    visit("Error", &Report::error);
    visit("Code", &Report::code);
  }
};

}  // namespace agent::client::images
