// SPDX-License-Identifier: MPL-2.0
// The parts of validate(const Job&), by topic. Each adds the errors that it finds to a list, in Nomad's
// words; errors of inner objects are nested in the text. Private to core/model.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "core/model/job/job.h"

namespace core::model {

struct Faults {
  std::vector<std::string> list;

  void add(std::string fault) { list.push_back(std::move(fault)); }
  // Adds "<where> validation failed: " and the inner list, unless that is empty.
  void add_nested(const std::string& where, const Faults& inner);
};

// core/model/validation/rules.cpp
void check_constraints(const std::vector<Constraint>& constraints, Faults& faults);
void check_affinities(const std::vector<Affinity>& affinities, Faults& faults);
void check_spreads(const std::vector<Spread>& spreads, Faults& faults);
// As in Nomad, the attempts of a task's own policy need not fit into its interval.
void check_restart(const RestartPolicy& policy, Faults& faults, bool of_task = false);
void check_reschedule(const ReschedulePolicy& policy, Faults& faults);
// core/model/validation/task.cpp
void check_task(const Task& task, const TaskGroup& group, Faults& faults);
void check_ports(const TaskGroup& group, Faults& faults);
// core/model/validation/service.cpp; `task` is empty for the group's services
void check_services(const std::vector<Service>& services, const TaskGroup& group, const std::string& task,
                    Faults& faults);
void check_providers(const TaskGroup& group, Faults& faults);
// core/model/validation/identity.cpp
void check_service_identity(const Service& service, Faults& faults);
void check_ingress(const Service& service, const TaskGroup& group, Faults& faults);
void check_identities(const Task& task, Faults& faults);
// core/model/validation/connect.cpp; `task` as above
void check_connect(const Service& service, const TaskGroup& group, const std::string& task, Faults& faults);
void check_secrets(const Task& task, Faults& faults);
// core/model/validation/attachment.cpp
void check_attach_blocks(const Task& task, Faults& faults);
// core/model/validation/template.cpp
// `vault`: whether the task has a vault block; without one it cannot read secrets.
void check_templates(const std::vector<Template>& templates, bool vault, Faults& faults);
// core/model/validation/children.cpp: periodic and parameterized jobs, and the payload of their children.
void check_children(const Job& job, Faults& faults);
void check_dispatch_payload(const DispatchPayload& wanted, Faults& faults);
// core/model/validation/artifact.cpp
void check_artifact(const Artifact& artifact, Faults& faults);
// core/model/validation/volume.cpp
void check_volumes(const TaskGroup& group, const Job& job, Faults& faults);
void check_csi_plugin(const Task& task, Faults& faults);
void check_volume_mounts(const Task& task, const TaskGroup& group, Faults& faults);
// after.cpp
void check_after(const std::vector<std::string>& after, Faults& faults);
// core/model/validation/absence.cpp
void check_absence(const TaskGroup& group, const Job& job, Faults& faults);
void check_run_time(const TaskGroup& group, const Job& job, Faults& faults);
// core/model/validation/network.cpp
void check_networks(const TaskGroup& group, Faults& faults);
// core/model/validation/unsupported.cpp: settings that are decoded and stored, but not supported by this
// release.
void check_supported(const Job& job, Faults& faults);

}  // namespace core::model
