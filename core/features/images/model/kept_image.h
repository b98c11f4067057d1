// SPDX-License-Identifier: MPL-2.0
// The records and events of kept images: the cluster's copies of the registry images that jobs run.
//
//   KeptImage (name, architecture) ──> PushedImage (the content, without a name) ──> the nodes with a copy
//        └── order ──> the node that exports it          NodeExports: the same, by node
//
// Only a node on which a task of the namespace has started with the image supplies the content. Users cannot.
#pragma once

#include "core/base/feature_level.h"
#include "core/features/images/model/pushed_image.h"

namespace core::model {

struct Node;
struct Task;

struct ExportOrder {
  NodeId node;
  AllocId alloc;  // whose registry login the node may use
  std::string driver;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &ExportOrder::node);
    visit("AllocID", &ExportOrder::alloc);
    visit("Driver", &ExportOrder::driver);
  }
};

struct KeptImage {
  static constexpr RecordPlace kPlace{.prefix = "image-kept/"};
  std::string ns, name, architecture;  // `name`: as tasks write it
  std::vector<JobId> jobs = {};        // that may need it; a parent stands for its children
  std::string digest = {};             // in the registry
  std::string content = {};            // the digest of the PushedImage; empty: the image is not kept
  std::uint64_t bytes = 0;             // 0: not known yet
  std::optional<ExportOrder> order = {};
  // Of the last order: its number, its time or that of its end, the budget, and the start of its task.
  std::uint64_t attempt = 0;
  Timestamp attempted = {};
  std::uint64_t budget = 0;
  Timestamp task_started = {};
  std::uint64_t failures = 0;  // in a row
  std::string error = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Namespace", &KeptImage::ns);
    visit("Name", &KeptImage::name);
    visit("Architecture", &KeptImage::architecture);
    visit("Jobs", &KeptImage::jobs);
    visit("Digest", &KeptImage::digest);
    visit("Content", &KeptImage::content);
    visit("Bytes", &KeptImage::bytes);
    visit("Order", &KeptImage::order);
    visit("Attempt", &KeptImage::attempt);
    visit("Attempted", &KeptImage::attempted);
    visit("Budget", &KeptImage::budget);
    visit("TaskStarted", &KeptImage::task_started);
    visit("Failures", &KeptImage::failures);
    visit("Error", &KeptImage::error);
  }
  // The name of its record.
  std::string id() const;
  // The name has a digest, so its content never changes.
  bool is_pinned() const { return name.find('@') != name.npos; }
};

struct NodeExports {
  static constexpr RecordPlace kPlace{.prefix = "image-exports/"};
  std::vector<std::string> images;  // ids
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Images", &NodeExports::images);
  }
};

struct ImageBudget {
  static constexpr RecordPlace kPlace{.prefix = "image-budget"};
  std::uint64_t bytes = 0;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Bytes", &ImageBudget::bytes);
  }
};

// Stores or removes the record. With `exported`, the node of the stored order has that content.
struct KeptImageChanged {
  static constexpr std::uint16_t kType = 216;
  static constexpr FeatureLevel kSince = kLevel6;
  static constexpr const char* kName = "KeptImageChanged";
  static constexpr bool kSparesNodes = true;
  KeptImage image;
  Index modify_index;  // of the record, or else the event is refused; 0: there is none
  bool removed = false;
  std::optional<ImageContent> exported = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Image", &KeptImageChanged::image);
    visit("ModifyIndex", &KeptImageChanged::modify_index);
    visit("Removed", &KeptImageChanged::removed);
    visit("Exported", &KeptImageChanged::exported);
  }
};

// Forgets the jobs of which neither the running nor the last stable version has the image. Removes the record
// if none is left. Only the state machine can read the earlier versions of a job.
struct KeptImageSwept {
  static constexpr std::uint16_t kType = 217;
  static constexpr FeatureLevel kSince = kLevel6;
  static constexpr const char* kName = "KeptImageSwept";
  static constexpr bool kSparesNodes = true;
  std::string id;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &KeptImageSwept::id);
  }
};

// Unset if the record is null or does not decode.
std::optional<KeptImage> kept_image_in(const RecordPtr& record);
std::optional<NodeExports> node_exports_in(const RecordPtr& record);

// The name of the registry image that the cluster would keep for the task; empty if there is none.
std::string image_to_keep(const Task& task);
bool needs_image(const Job& job, const std::string& name);
// The image that a task with this name for it gets on that node; only its identity is set.
KeptImage kept_image_for(std::string ns, std::string name, const Node& node);
std::uint64_t image_budget(const StateView& view);

}  // namespace core::model
