// SPDX-License-Identifier: MPL-2.0
// The commands about pushed and kept images.
#pragma once

#include "core/base/feature_level.h"
#include "core/features/images/model/node_api.h"
#include "core/features/images/model/user_api.h"
#include "core/model/caller.h"
#include "core/server/commands/commands.h"

namespace core::server {

// Writes nothing if the name has this content already, and no copy has failed. Without a name, it only notes
// that the node has got the blobs of a known image.
struct PushImage {
  static constexpr const char* kName = "Image.Push";
  static constexpr std::uint16_t kMethod = 200;
  static constexpr FeatureLevel kSince = kLevel4;
  std::string ns;
  model::ImagePush push;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Namespace", &PushImage::ns);
    visit("Push", &PushImage::push);
  }
};

// Deletes a name. Errc::conflict while a job uses the image, unless `force` is set.
struct DeleteImage {
  static constexpr const char* kName = "Image.Delete";
  static constexpr std::uint16_t kMethod = 201;
  static constexpr FeatureLevel kSince = kLevel4;
  std::string ns, name;
  bool force = false;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Namespace", &DeleteImage::ns);
    visit("Name", &DeleteImage::name);
    visit("Force", &DeleteImage::force);
  }
};

// A node has verified its copy, or cannot make one.
struct ReportImage {
  static constexpr const char* kName = "Image.Report";
  static constexpr std::uint16_t kMethod = 202;
  static constexpr FeatureLevel kSince = kLevel4;
  static constexpr auto kCaller = model::Caller::node;
  model::ImageKey image;
  std::string error;  // empty: the copy is complete
  NodeId node = {};
  std::string secret_id = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Image", &ReportImage::image);
    visit("Error", &ReportImage::error);
    visit("NodeID", &ReportImage::node);
    visit("SecretID", &ReportImage::secret_id);
  }
};

// Ignored unless the node has that order.
struct ReportImageExport {
  static constexpr const char* kName = "Image.ReportExport";
  static constexpr std::uint16_t kMethod = 219;
  static constexpr FeatureLevel kSince = kLevel6;
  static constexpr auto kCaller = model::Caller::node;
  model::ImageExportResult result;
  NodeId node = {};
  std::string secret_id = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Result", &ReportImageExport::result);
    visit("NodeID", &ReportImageExport::node);
    visit("SecretID", &ReportImageExport::secret_id);
  }
};

struct SetImageBudget {
  static constexpr const char* kName = "Image.SetBudget";
  static constexpr std::uint16_t kMethod = 220;
  static constexpr FeatureLevel kSince = kLevel6;
  std::uint64_t bytes = 0;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Bytes", &SetImageBudget::bytes);
  }
};

Result<Prepared> prepare(const ReportImageExport& command, Setting& s);
Result<Prepared> prepare(const SetImageBudget& command, Setting& s);
Result<Prepared> prepare(PushImage&& command, Setting& s);
Result<Prepared> prepare(const DeleteImage& command, Setting& s);
Result<Prepared> prepare(const ReportImage& command, Setting& s);

}  // namespace core::server
