// SPDX-License-Identifier: MPL-2.0
// The live allocations of a group, as the check of a release sees them.
#pragma once

#include "core/features/ingress/release/probes.h"
#include "core/features/ingress/release/record.h"
#include "core/features/ingress/release_policy.h"

namespace core::ingress {

struct ReleaseMember {
  model::AllocPtr alloc;
  std::vector<Instance> instances = {};  // its routed services
  bool ready = false;                    // one of them is
  bool current = false;                  // it is of the job's current version
  bool suspect = false;                  // it is of the stored release, which has not passed
  // Of a canary with canary_tags: its services with the tags that its promotion gives them. They count for
  // `ready`, so that it is probed while the old instances still run.
  std::vector<Instance> promoted = {};

  // New instances are compared with these.
  bool is_reference() const { return ready && !suspect; }
  bool is_candidate() const {
    return suspect && current && alloc->client_status != model::ClientStatus::unknown;
  }
};

// The view and the job must outlive the object.
struct ReleaseGroup {
  ReleaseGroup(const model::StateView& state, const model::Job& of, const model::TaskGroup& which);

  const model::StateView& view;
  const model::Job& job;
  const model::TaskGroup& group;
  ReleasePolicy policy;
  const Release* stored;  // of this or an earlier version; may be null
  std::vector<Instance> of_job;
  std::vector<ReleaseMember> members;

  // Whether the stored release is that of the current version, and is at this stage.
  bool is_at(ReleaseStage stage) const;
  // Whether a release that has not passed has replaced the last good instance, and none has succeeded since.
  // The stored answers of that instance are then the measure.
  bool has_only_baseline() const;
  // Whether a deployment of the current version is to be checked, and has no record yet.
  bool awaits_record() const;
  // Whether the update replaces this reference.
  bool is_outgoing(const ReleaseMember& member) const;
  InstanceRoutes routes(const ReleaseMember& member) const;
};

// Null unless the job's current version has a deployment; the latest if it has several.
model::DeploymentPtr current_deployment(const model::StateView& view, const model::Job& job);
// The nodes that are up, and whose proxies are ready.
std::vector<NodeId> watching_nodes(const model::StateView& view);

}  // namespace core::ingress
