// SPDX-License-Identifier: MPL-2.0
// What the cluster still has to do, for one job or for all. Once nothing is open, no allocation, evaluation
// or deployment changes without a new cause: a request, a fault, a node that comes or goes, or a schedule.
//
// It follows from the state alone, and not from the time, so a change of the state is all that a caller has
// to wait for.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/base/fields.h"
#include "core/model/view.h"

namespace core::server {

struct OpenItem {
  std::string kind;  // of its object, such as "allocation"
  std::string id;
  std::string ns = {}, job = {};  // empty if it belongs to none
  std::string text;               // a whole clause: "allocation 1a2b3c4d (web.g[0]) starts on c1"
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Kind", &OpenItem::kind);
    visit("ID", &OpenItem::id);
    visit("Namespace", &OpenItem::ns);
    visit("JobID", &OpenItem::job);
    visit("Text", &OpenItem::text);
  }
};

struct Settlement {
  bool settled = false;
  Index index;  // of the state that was read
  std::vector<OpenItem> open;
  bool more = false;  // `open` is not all
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Settled", &Settlement::settled);
    visit("Index", &Settlement::index);
    visit("Open", &Settlement::open);
    visit("More", &Settlement::more);
  }
};

// Collects the items. Features add theirs in the hook `add_open_work`.
class OpenWork {
 public:
  OpenWork(const model::StateView& state, std::optional<model::JobKey> only)
      : view(state), job(std::move(only)) {}

  bool is_about(const model::JobKey& key) const { return !job || *job == key; }
  // Whether the question is about the cluster, or about a job that uses this host volume.
  bool is_about_volume(const std::string& ns, const std::string& name) const;
  // Further items would be left out, so a search can end.
  bool full() const { return found_.more; }
  void add(OpenItem item);
  Settlement take() && { return std::move(found_); }

  const model::StateView& view;
  const std::optional<model::JobKey> job;  // unset: the cluster

 private:
  Settlement found_;
};

// `job` includes the jobs that it has started. Not settled before the state has reached `since`.
Settlement settlement(const model::StateView& view, std::optional<model::JobKey> job, Index since);

}  // namespace core::server
