// SPDX-License-Identifier: MPL-2.0
// The headers of the model that most files need. The debug variant compiles them once (.make/flags.mk).
// Never included by name.

#include "core/base/fields.h"
#include "core/base/log.h"
#include "core/model/log/change.h"
#include "core/model/log/event.h"
#include "core/model/view.h"
