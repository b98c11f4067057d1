// SPDX-License-Identifier: MPL-2.0
// What an upgrade or a reboot would do, before anything is changed.
#pragma once

#include "core/features/maintenance/server/fitness.h"

namespace core::maintenance {

struct PlannedMachine {
  std::string name = {}, role = {}, release = {}, address = {};
  std::string left_out = {};                           // why it takes no part
  std::string remedy = {};                             // a command to run on the machine
  std::vector<std::string> moving = {}, pausing = {};  // services and volumes, in a reboot
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Name", &PlannedMachine::name);
    visit("Role", &PlannedMachine::role);
    visit("Release", &PlannedMachine::release);
    visit("Address", &PlannedMachine::address);
    visit("LeftOut", &PlannedMachine::left_out);
    visit("Remedy", &PlannedMachine::remedy);
    visit("Moving", &PlannedMachine::moving);
    visit("Pausing", &PlannedMachine::pausing);
  }
};

struct Plan {
  std::vector<PlannedMachine> machines = {};  // in the order of their turns, and then those that are left out
  std::string refusal = {};                   // why it cannot begin
  std::vector<std::string> warnings = {};
  std::vector<ServerId> servers = {};   // each needs the files
  std::vector<std::string> hosts = {};  // that the ingress routes
  bool resumes = false;                 // a stopped upgrade
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Machines", &Plan::machines);
    visit("Refusal", &Plan::refusal);
    visit("Warnings", &Plan::warnings);
    visit("ServerIDs", &Plan::servers);
    visit("Hosts", &Plan::hosts);
    visit("Resumes", &Plan::resumes);
  }
};

// Fails if the request is invalid, or another procedure is under way.
Result<Plan> plan_turns(const model::StateView& view, const Servers& servers, const Request& request);
// The same, with what a reboot means for services and domains.
Result<Plan> plan_in_detail(const model::StateView& view, const Servers& servers, const Request& request);

}  // namespace core::maintenance
