// SPDX-License-Identifier: MPL-2.0
// The bodies of the HTTP requests with which an image is pushed, and of their answers
// (docs/reference/images.md).
#pragma once

#include "core/features/images/model/pushed_image.h"

namespace core::model {

struct ImagePush {
  std::string name;
  ImageContent content;
  NodeId node = {};  // that has received the blobs; not for the plan
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Name", &ImagePush::name);
    visit("Content", &ImagePush::content);
    visit("NodeID", &ImagePush::node);
  }
};

// The node that is to receive the blobs.
struct ImagePushPlan {
  NodeId node;
  std::string node_name;
  std::vector<std::string> warnings = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &ImagePushPlan::node);
    visit("NodeName", &ImagePushPlan::node_name);
    visit("Warnings", &ImagePushPlan::warnings);
  }
};

// The progress of the upload of one blob to a node.
struct BlobProgress {
  std::string digest;
  std::uint64_t offset = 0;  // the bytes that the node has
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Digest", &BlobProgress::digest);
    visit("Offset", &BlobProgress::offset);
  }
};

struct ShownImageCopy {
  NodeId node;
  std::string node_name;
  std::string state;  // a CopyState, or "down"
  std::string error;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &ShownImageCopy::node);
    visit("NodeName", &ShownImageCopy::node_name);
    visit("State", &ShownImageCopy::state);
    visit("Error", &ShownImageCopy::error);
  }
};

struct ShownImage {
  std::string ns, digest, pushed_as, architecture;
  std::vector<std::string> names;
  std::uint64_t bytes = 0;
  Timestamp pushed;
  std::vector<JobId> jobs;  // that are not stopped, and whose current version uses it
  std::vector<ShownImageCopy> copies;
  bool settled = false;  // no copy is being made, and none is about to be
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Namespace", &ShownImage::ns);
    visit("Digest", &ShownImage::digest);
    visit("Names", &ShownImage::names);
    visit("PushedAs", &ShownImage::pushed_as);
    visit("Architecture", &ShownImage::architecture);
    visit("Bytes", &ShownImage::bytes);
    visit("Pushed", &ShownImage::pushed);
    visit("Jobs", &ShownImage::jobs);
    visit("Copies", &ShownImage::copies);
    visit("Settled", &ShownImage::settled);
  }
};

struct ShownKeptImage {
  std::string ns, name, architecture, digest;
  std::uint64_t bytes = 0;
  std::vector<JobId> jobs;
  std::string state = {};  // "kept", "pending", "over-budget" or "failed"
  std::string error = {};
  std::vector<ShownImageCopy> copies = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Namespace", &ShownKeptImage::ns);
    visit("Name", &ShownKeptImage::name);
    visit("Architecture", &ShownKeptImage::architecture);
    visit("Digest", &ShownKeptImage::digest);
    visit("Bytes", &ShownKeptImage::bytes);
    visit("Jobs", &ShownKeptImage::jobs);
    visit("State", &ShownKeptImage::state);
    visit("Error", &ShownKeptImage::error);
    visit("Copies", &ShownKeptImage::copies);
  }
  bool is_missing() const { return state != "kept" && state != "pending"; }
};

struct ShownImageBudget {
  std::uint64_t bytes = 0, used = 0;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Bytes", &ShownImageBudget::bytes);
    visit("Used", &ShownImageBudget::used);
  }
};

struct ShownRegistryLogin {
  std::string ns, registry;
  Timestamp stored;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Namespace", &ShownRegistryLogin::ns);
    visit("Registry", &ShownRegistryLogin::registry);
    visit("Stored", &ShownRegistryLogin::stored);
  }
};

}  // namespace core::model
