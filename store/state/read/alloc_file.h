// SPDX-License-Identifier: MPL-2.0
// Lets clusters leave ended allocations, and the bulky parts of the others, in the state database
// (core/model/cluster/alloc_table.h), which they read through a connection of this object.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "core/model/cluster/cluster.h"

namespace store::state {

class AllocFile {
 public:
  // What has changed lately is most likely to be read or changed again. This many changes take about 10 MB.
  static constexpr std::size_t kRecent = 16'384;

  // `recent`: so many of the newest changes stay in memory whole.
  static core::Result<std::unique_ptr<AllocFile>> open(const std::string& path, std::size_t recent);
  AllocFile(const AllocFile&) = delete;
  // Closes the connection. A view that is used after that opens the file again.
  ~AllocFile();

  // REQUIRES: the cluster has no allocations.
  void serve(core::model::Cluster& cluster) const;

  // A fork of the process must not use SQLite, and the file moves on without it. So the fork calls
  // read_through() and then uses one view only, and its parent answers each request from that same view.
  using Parent = std::function<core::Result<std::string>(const std::string& request)>;
  static void read_through(Parent parent);
  static core::Result<std::string> answer_fork(const core::model::StateView& view,
                                               const std::string& request);

 private:
  class Rows;
  AllocFile(std::shared_ptr<Rows> rows, std::size_t recent) : rows_(std::move(rows)), recent_(recent) {}

  std::shared_ptr<Rows> rows_;
  std::size_t recent_;
};

}  // namespace store::state
