// SPDX-License-Identifier: MPL-2.0
// Keeps a command from stopping the registered services that its files lack, as long as it is unconfirmed
// that its folder belongs to the project (CheckoutVerdict::doubtful_orphans). A project is one job, so each
// command that would stop or replace the whole job has to preserve these services.
#pragma once

#include <set>

#include "core/features/compose/job/progress.h"
#include "core/features/compose/job/translate.h"

namespace core::compose {

using ServiceNames = std::set<std::string>;

std::string orphans_warning(const std::string& project, const ServiceNames& orphans);
// Errc::conflict if one of the services is an orphan, or shares its group with one.
Status check_orphans_spared(const model::Job& job, const ServiceNames& orphans, const ServiceNames& services);

// Adds to `next` the orphans that it lacks. If the registered job is stopped, they are added as stopped
// services. Errc::conflict if an orphan shares its group with a service that `next` replaces, or if its data
// would get a second writer.
Status keep_doubtful_orphans(const model::Job& registered, const ServiceNames& orphans, Translation& next);

// The services that `down` of `services` stops: these, and those that depend on them or use their network. An
// orphan that depends on them keeps running, as under Docker Compose.
ServiceNames with_dependents(const model::Job& job, ServiceNames services, const ServiceNames& orphans);
// Takes services down in a project that has doubtful orphans: stops them, and makes their next start create
// new containers. They stay in the job. Otherwise the next `up` of the same files would seem to replace the
// orphans with these services, and would be refused.
Status retire_services(const Progress& now, const ServiceNames& services, model::Job& next);

}  // namespace core::compose
