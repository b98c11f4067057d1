// SPDX-License-Identifier: MPL-2.0
// The trash of all nodes, as users see it.
#pragma once

#include <string>
#include <vector>

#include "core/features/volumes/model/copies.h"

namespace core::server {

struct ListedTrash : model::TrashEntry {
  std::string node_name;
  bool erasing = false;
  template <class Visit>
  static void fields(Visit&& visit) {
    TrashEntry::fields(visit);
    visit("NodeName", &ListedTrash::node_name);
    visit("Erasing", &ListedTrash::erasing);
  }
};

// Newest first, with the copies of volumes that the servers do not know. The node of each volume is the one
// that has the entry.
std::vector<ListedTrash> listed_trash(const model::StateView& view);

}  // namespace core::server
