// SPDX-License-Identifier: MPL-2.0
// What the sudden loss of nodes would cost: the jobs and sites that stop, and the data that is lost.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/health/spare_copy.h"
#include "core/model/view.h"

namespace core::server {

// A job with groups that have all their instances on those nodes.
struct JobLoss {
  model::JobKey job = {};
  std::vector<std::string> urls = {};
  std::vector<std::string> interrupted = {}, stopped = {};  // groups that start elsewhere; that cannot
  std::vector<std::string> fenced = {};  // groups on other nodes that are killed, because their lease ends
  bool mixes_moments = false;            // its volumes would come back from different moments
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Job", &JobLoss::job);
    visit("URLs", &JobLoss::urls);
    visit("Interrupted", &JobLoss::interrupted);
    visit("Stopped", &JobLoss::stopped);
    visit("Fenced", &JobLoss::fenced);
    visit("MixesMoments", &JobLoss::mixes_moments);
  }
  std::string text() const;
};

struct VolumeLoss {
  std::string ns = {}, name = {};
  std::optional<health::SpareCopy> copy = {};
  bool pinned = false;  // it stands for paths of the node
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Namespace", &VolumeLoss::ns);
    visit("Name", &VolumeLoss::name);
    visit("NewestCopy", &VolumeLoss::copy);
    visit("Pinned", &VolumeLoss::pinned);
  }
  // `size` is empty if it is not known.
  std::string text(WallTime now, const std::string& size = {}) const;
};

struct Losses {
  std::vector<JobLoss> jobs;
  std::vector<VolumeLoss> volumes;
  bool proxy = false;  // of the ingress
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Jobs", &Losses::jobs);
    visit("Volumes", &Losses::volumes);
    visit("Proxy", &Losses::proxy);
  }
};
inline constexpr const char* kProxyLossText =
    "all sites fail for visitors whom DNS or a load balancer still sends there";

// `after`: the state that the scheduler comes to without the nodes.
Losses losses_of(const model::StateView& before, const model::StateView& after,
                 const std::set<NodeId>& nodes);

}  // namespace core::server
