// SPDX-License-Identifier: MPL-2.0
// The bodies of /v1/images/lookup, with which a node resolves an image name to its digest and volumes. A pull
// takes long, so the request is repeated until the answer is done.
#pragma once

#include <string>
#include <vector>

#include "core/features/images/model/node_api.h"

namespace core::model {

struct ImageLookup {
  std::string id;  // chosen by the caller, and the same in each repetition
  std::string image, driver;
  bool refresh = false;            // ask the registry even if the node has the image
  std::vector<NodeId> nodes = {};  // that may answer, the best first; empty: all
  std::string pushed = {};         // the servers set these two for the node
  RegistryLogin login = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &ImageLookup::id);
    visit("Image", &ImageLookup::image);
    visit("Driver", &ImageLookup::driver);
    visit("Refresh", &ImageLookup::refresh);
    visit("NodeIDs", &ImageLookup::nodes);
    visit("Pushed", &ImageLookup::pushed);
    visit("Login", &ImageLookup::login);
  }
};

struct ImageLookupState {
  NodeId node = {};  // empty: the node cannot look up images
  std::string node_name = {}, progress = {}, error = {};
  bool done = false;
  ImageFacts facts = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &ImageLookupState::node);
    visit("NodeName", &ImageLookupState::node_name);
    visit("Progress", &ImageLookupState::progress);
    visit("Error", &ImageLookupState::error);
    visit("Done", &ImageLookupState::done);
    visit("Image", &ImageLookupState::facts);
  }
};

}  // namespace core::model
