// SPDX-License-Identifier: MPL-2.0
// The parts of a `network` block that exist only with mode = "cluster". They change without a restart.
//
// Ports. Other groups reach every port of a group, declared or not. A `port` block opens nothing on the node
// unless it has `static` or `publish = true` (NetworkResource::publishes).
//
// Who may connect. By default, the group's namespace. `allow` blocks for that namespace, and segments,
// replace the default. `allow` blocks for other namespaces add to it. The group's own instances may always
// connect, and the ingress proxy may connect to the ports that ask for ingress.
//
// Names. A group is found by its name in its job, and a service by its name in its namespace. Members of a
// segment also find each other by their group names and aliases. A group with segments is hidden from those
// groups of its job that share none with it. Case does not matter.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/base/fields.h"

namespace core::model {

struct Allow {
  std::string ns;                   // empty: the job's own; "*": all
  std::string job;                  // also its children. Empty: the own job if `group` is set, else all
  std::string group;                // empty: all
  std::vector<std::int64_t> ports;  // on which the tasks listen; empty: all
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Namespace", &Allow::ns);
    visit("Job", &Allow::job);
    visit("Group", &Allow::group);
    visit("Ports", &Allow::ports);
  }
  friend bool operator==(const Allow&, const Allow&) = default;
};

struct Segment {
  std::string name;
  bool shared = false;    // with all jobs of the namespace that name it so; otherwise it is the job's own
  bool internal = false;  // a group with only such segments reaches nothing outside the cluster network
  std::vector<std::string> aliases = {};  // several groups may have the same
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Name", &Segment::name);
    visit("Shared", &Segment::shared);
    visit("Internal", &Segment::internal);
    visit("Aliases", &Segment::aliases);
  }
  friend bool operator==(const Segment&, const Segment&) = default;
};

}  // namespace core::model
