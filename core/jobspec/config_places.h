// SPDX-License-Identifier: MPL-2.0
// Where the `config` blocks of tasks are in a job file. Drivers judge these blocks after the file is decoded,
// and their errors should name a line too. The job itself holds no places.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "core/hcl/diagnostics.h"

namespace core::hcl {
struct Body;
}

namespace core::jobspec {

using namespace hcl;  // the job decoder is written in its terms

struct ConfigPlace {
  Range block;                           // of the task, if it has no `config`
  std::map<std::string, Range> options;  // their names; computed ones are missing
};
using GroupPlaces = std::map<std::string, ConfigPlace>;  // by the task's name
using ConfigPlaces = std::vector<GroupPlaces>;           // in the order of the job's groups

// For a file in the API's JSON, which is not decoded from its syntax tree.
ConfigPlaces api_config_places(const Body& file);

}  // namespace core::jobspec
