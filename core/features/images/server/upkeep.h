// SPDX-License-Identifier: MPL-2.0
// The leader's duty for pushed images: keeps model::kImageCopies copies of each, and collects those that have
// lost their last name once no job can need them.
//
// It looks at an image only when its record, a node with a copy or a job that used it has changed. The state
// machine decides whether a stored version of a job still has the image (model::ImagesSwept); this duty holds
// that event back while a current job or a live allocation has it.
#pragma once

#include <map>
#include <set>

#include "core/features/images/model/pushed_image.h"
#include "core/leader/agenda.h"
#include "core/model/log/change.h"
#include "core/model/log/event.h"
#include "core/model/view.h"

namespace core::server {

class ImageUpkeep {
 public:
  void rebuild(const model::StateView& view, Instant now);
  void on_change(const model::Change& change, Instant now);
  // The events to propose.
  [[nodiscard]] std::vector<model::Event> advance(const model::StateView& view, Instant now);
  std::optional<Instant> next_deadline() const { return agenda.next(); }

  leader::Agenda<model::ImageKey> agenda;

 private:
  using Keys = std::set<model::ImageKey>;
  struct Watched {
    std::vector<NodeId> nodes;
    std::vector<JobId> jobs;
  };

  void on_record(const model::RecordPtr& record, bool removed, Instant now);
  void on_job(const model::JobKey& key, const model::Job* job, Instant now);
  void on_node(const NodeId& node, Instant now);
  void look_by(const model::ImageKey& key, Instant at);
  bool may_sweep(const model::StateView& view, const model::PushedImage& image, Instant now);

  std::map<model::ImageKey, Watched> images_;
  std::map<NodeId, Keys> by_node_;
  std::map<model::JobKey, Keys> by_job_;  // from PushedImage::jobs
  // The images of the current version of each job that has some, children too, and how many jobs have each.
  std::map<model::JobKey, std::vector<std::string>> current_;
  std::map<model::ImageKey, std::size_t> uses_;
  Keys short_;  // these have too few copies, so a new node may help
  // The newest versions of its jobs when an image was last swept.
  std::map<model::ImageKey, std::vector<Index>> swept_;
};

}  // namespace core::server
