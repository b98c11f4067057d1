// SPDX-License-Identifier: MPL-2.0
// The table of figures, which the load generator and the micro-benchmarks both add to.
#pragma once

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <string>
#include <vector>

namespace bench {

// How often each figure is measured: BENCH_ROUNDS, or 3.
inline int rounds() {
  const char* asked = std::getenv("BENCH_ROUNDS");
  return asked != nullptr ? std::max(1, std::atoi(asked)) : 3;
}

struct Row {
  std::string name, unit, note;
  std::vector<double> samples;
};
inline std::vector<Row> unprinted_rows;

// Adds a measurement to the row with this name. Repeated rounds of a scenario add to the same rows.
inline void row(const std::string& name, double value, const std::string& unit,
                const std::string& note = "") {
  auto& rows = unprinted_rows;
  auto it = std::find_if(rows.begin(), rows.end(), [&](const Row& one) { return one.name == name; });
  if (it == rows.end()) it = rows.insert(it, {.name = name, .unit = unit, .note = {}, .samples = {}});
  it->samples.push_back(value);
  it->note = note;
}

// Prints and clears the rows: the median of the rounds, the lowest and the highest. Appends them to the file
// named by BENCH_TABLE, one per line, separated by tabs: name, unit, median, low, high.
inline void print_rows() {
  std::ofstream table;
  if (const char* path = std::getenv("BENCH_TABLE")) table.open(path, std::ios::app);
  for (auto& [name, unit, note, samples] : unprinted_rows) {
    std::sort(samples.begin(), samples.end());
    const auto median = (samples[(samples.size() - 1) / 2] + samples[samples.size() / 2]) / 2;
    std::printf("%-70s %10.2f [%.2f, %.2f] %s %s\n", name.c_str(), median, samples.front(), samples.back(),
                unit.c_str(), note.c_str());
    if (table.is_open())
      table << name << '\t' << unit << '\t' << median << '\t' << samples.front() << '\t' << samples.back()
            << '\n';
  }
  std::fflush(stdout);
  unprinted_rows.clear();
}

}  // namespace bench
