// SPDX-License-Identifier: MPL-2.0
// The table of `compose ps`.
#pragma once

#include "cli/features/compose/stack.h"

namespace cli::compose {

struct Publisher {
  std::string address, protocol;
  std::int64_t target = 0, published = 0, count = 1;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("URL", &Publisher::address);
    visit("TargetPort", &Publisher::target);
    visit("PublishedPort", &Publisher::published);
    visit("Protocol", &Publisher::protocol);
  }
};

// One row of `compose ps`. The fields have Docker Compose's names; Node is an addition.
struct Listed {
  std::string id, name, image, project, service, state, health, status, ports, node;
  std::int64_t exit_code = 0;
  std::vector<Publisher> publishers;
  std::string digest = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &Listed::id);
    visit("Name", &Listed::name);
    visit("Names", &Listed::name);
    visit("Image", &Listed::image);
    visit("Project", &Listed::project);
    visit("Service", &Listed::service);
    visit("State", &Listed::state);
    visit("Health", &Listed::health);
    visit("Status", &Listed::status);
    visit("ExitCode", &Listed::exit_code);
    visit("Ports", &Listed::ports);
    visit("Publishers", &Listed::publishers);
    visit("Node", &Listed::node);
    visit("ImageDigest", &Listed::digest);
  }
};

// `registered`, the project's job, may spare a request.
core::Result<Listed> describe(const Call& call, const std::string& project, const Container& container,
                              const core::model::Job* registered = nullptr);
// "shop-web-1", the service's container_name, or the job of a `compose run`.
std::string container_name(const Stack& stack, const Container& container);
// On a terminal, says why there is no container to list. Returns whether it has.
bool explain_no_containers(const Call& call, const Stack& stack);
// A line for each of the JSON `objects`, by a Go template. "table {{.Name}}\t{{.State}}" aligns the columns
// below `headings`.
core::Result<std::string> templated_lines(std::string format, const std::string& headings,
                                          std::vector<std::string> objects);

// Prints the containers of the project's job that are meant to run, or have run to their end.
core::Status show_containers(const Call& call, const core::model::Job& job);

}  // namespace cli::compose
