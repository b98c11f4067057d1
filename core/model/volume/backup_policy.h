// SPDX-License-Identifier: MPL-2.0
#pragma once

#include "core/model/job/resources/backup_policy.h"
