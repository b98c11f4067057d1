// SPDX-License-Identifier: MPL-2.0
// Which services of a project are replaced one at a time: those with one image and a volume each, such as the
// members of etcd. It is derived from the job, so it also holds for a job that an earlier release has made.
#pragma once

#include <map>
#include <set>
#include <string>

#include "core/model/job/job.h"

namespace core::compose {

using Siblings = std::map<std::string, std::set<std::string>>;  // by group
// Two groups are siblings if they run the same repository or the same pushed image, and each writes to a
// volume or a path of the node that the other does not. The VOLUMEs of images do not count: a web server and
// its worker often have those without keeping data there. Empty for a job that is no project.
Siblings siblings_of(const model::Job& job);

}  // namespace core::compose
