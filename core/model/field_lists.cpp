// SPDX-License-Identifier: MPL-2.0
// Instantiates the functions that the headers of large structs declare with FIELDS_ELSEWHERE.
#include "core/model/alloc/alloc.h"
#include "core/model/alloc/deployment.h"
#include "core/model/alloc/eval.h"
#include "core/model/alloc/plan.h"
#include "core/model/alloc/registration.h"
#include "core/model/job/connect/connect.h"
#include "core/model/job/job.h"
#include "core/model/job/resources/csi.h"
#include "core/model/job/resources/resources.h"
#include "core/model/job/service.h"
#include "core/model/job/task.h"
#include "core/model/job/template.h"
#include "core/model/node/node.h"
#include "core/model/volume/dynamic_host_volume.h"

namespace core {

FIELDS_HERE(model::NetworkResource)
FIELDS_HERE(model::Resources)
FIELDS_HERE(model::Service)
FIELDS_HERE(model::ServiceCheck)
FIELDS_HERE(model::Artifact)
FIELDS_HERE(model::Task)
FIELDS_HERE(model::Volume)
FIELDS_HERE(model::TaskGroup)
FIELDS_HERE(model::Job)
FIELDS_HERE(model::DriverInfo)
FIELDS_HERE(model::Node)
FIELDS_HERE(model::AllocMetric)
FIELDS_HERE(model::Evaluation)
FIELDS_HERE(model::TaskState)
FIELDS_HERE(model::Allocation)
FIELDS_HERE(model::Deployment)
FIELDS_HERE(model::CsiPluginInfo)
FIELDS_HERE(model::CsiVolume)
FIELDS_HERE(model::Template)
FIELDS_HERE(model::DynamicHostVolume)
FIELDS_HERE(model::ServiceRegistration)
FIELDS_HERE(model::Plan)

}  // namespace core
