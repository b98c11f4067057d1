// SPDX-License-Identifier: MPL-2.0
// Keeps a command from ending the registered services that its files lack, while nothing confirms that its
// folder is one of the project (CheckoutVerdict::doubtful_orphans). A project is one job, so each command
// that would stop or replace the whole job has to leave them out.
#pragma once

#include <set>

#include "core/features/compose/job/progress.h"
#include "core/features/compose/job/translate.h"

namespace core::compose {

using ServiceNames = std::set<std::string>;

std::string orphans_warning(const std::string& project, const ServiceNames& orphans);
// Errc::conflict if one of the services is an orphan, or shares its group with one.
Status check_orphans_spared(const model::Job& job, const ServiceNames& orphans, const ServiceNames& services);

// Adds the orphans that `next` lacks; those of a stopped job as stopped services. Errc::conflict: one shares
// its group with a service that `next` replaces, or its data would get a second writer.
Status keep_doubtful_orphans(const model::Job& registered, const ServiceNames& orphans, Translation& next);

// What `down` of these services ends: also those that depend on them or use their network. An orphan that
// depends on them goes on running, as under Docker Compose.
ServiceNames with_dependents(const model::Job& job, ServiceNames services, const ServiceNames& orphans);
// Removes services beside orphans: stops them, and has their next start create new containers. They stay in
// the job, or else the same files would next seem to exchange the orphans for them, and be refused.
Status retire_services(const Progress& now, const ServiceNames& services, model::Job& next);

}  // namespace core::compose
