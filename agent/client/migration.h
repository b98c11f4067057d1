// SPDX-License-Identifier: MPL-2.0
// Carries out one core::client::DiskCopy: copies the data of a previous allocation from another node.
// That node serves a pass (copy/wire.h), which also keeps hard links, extended attributes and holes.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "agent/client/alloc_dir/alloc_data.h"
#include "agent/client/copy/tree_copy.h"
#include "agent/client/link/server_link.h"
#include "core/client/disks/disk_copy.h"
#include "core/server/rpc/data_source.h"
#include "net/uv/lifetime.h"
#include "net/uv/step_driver.h"
#include "net/uv/worker.h"

namespace agent::client {

class Migration {
 public:
  using Done = std::move_only_function<void(const core::Status& brought)>;

  // `link` and `disk` must outlive the object. `dir` is the new allocation's directory, already built. `done`
  // gets DiskCopy::Output::end, and must not destroy this object. `other_agents`: for those that speak https.
  Migration(net::uv::Loop& loop, ServerLink& link, const core::model::Node& node, net::uv::Worker& disk,
            core::model::AllocPtr alloc, AllocDir dir, net::tls::ContextPtr other_agents, Done done);

 private:
  using DiskCopy = core::client::DiskCopy;
  void carry_out(DiskCopy::Output& out);
  void carry_out(core::CallId call, const DiskCopy::Locate&);
  void carry_out(core::CallId call, const DiskCopy::Ask& ask);
  void carry_out(core::CallId call, const DiskCopy::Fetch& fetch);
  core::Result<DiskCopy::Located> located(core::ByteView body);
  static core::Result<DiskCopy::Asked> asked(const net::http::Response& answer);

  net::uv::Loop& loop_;
  ServerLink& link_;
  net::uv::Worker& disk_;
  core::NodeId node_;
  std::string secret_;
  core::model::AllocPtr alloc_;
  AllocDir dir_;
  net::tls::ContextPtr other_agents_;
  Done done_;
  core::AllocId previous_;
  PeerAgent peer_;
  std::shared_ptr<PeerPort> port_;
  std::optional<copy::TreeCopy> pass_;
  net::uv::StepDriver<DiskCopy> steps_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::client
