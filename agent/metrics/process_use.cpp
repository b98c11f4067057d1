// SPDX-License-Identifier: MPL-2.0
#include "agent/metrics/process_use.h"

#include <malloc.h>

#include "agent/process/heap.h"
#include "agent/process/resident.h"

namespace agent::metrics {

std::optional<ProcessMemory> process_memory() {
  const auto resident = resident_bytes();
  if (!resident) return std::nullopt;
  const auto heap = ::mallinfo2();
  return ProcessMemory{.resident = *resident, .allocated = heap.uordblks + heap.hblkhd + server_heap_bytes()};
}

ProcessGauges::ProcessGauges(core::metrics::Registry& registry)
    : allocated_(registry.gauge("nomad.runtime.alloc_bytes")),
      resident_(registry.gauge("nomad.runtime.sys_bytes")) {}

void ProcessGauges::set() {
  const auto memory = process_memory();
  if (!memory) return;
  allocated_.set(static_cast<double>(memory->allocated));
  resident_.set(static_cast<double>(memory->resident));
}

}  // namespace agent::metrics
