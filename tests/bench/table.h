// SPDX-License-Identifier: MPL-2.0
// The table of figures, which the load generator and the micro-benchmarks both add to.
#pragma once

#include <algorithm>
#include <cmath>
#include <cstdint>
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

// A size of a scenario, times BENCH_SCALE; at least 1.
inline std::uint64_t scaled(std::uint64_t size) {
  const char* asked = std::getenv("BENCH_SCALE");
  const auto factor = asked != nullptr ? std::atof(asked) : 1;
  return static_cast<std::uint64_t>(std::max(1.0, std::round(static_cast<double>(size) * factor)));
}

struct Row {
  std::string name, unit, note;
  std::vector<double> samples, samples_beside;
};
inline std::vector<Row> unprinted_rows;
// Set while the other program of a comparison is measured.
inline bool measuring_beside = false;

// Adds a measurement to the row with this name. Repeated rounds of a scenario add to the same rows.
inline void row(const std::string& name, double value, const std::string& unit,
                const std::string& note = "") {
  auto& rows = unprinted_rows;
  auto it = std::find_if(rows.begin(), rows.end(), [&](const Row& one) { return one.name == name; });
  if (it == rows.end())
    it = rows.insert(it, {.name = name, .unit = unit, .note = {}, .samples = {}, .samples_beside = {}});
  (measuring_beside ? it->samples_beside : it->samples).push_back(value);
  if (!measuring_beside || it->samples.empty()) it->note = note;
}

// Sorts the samples; 0 if there are none.
inline double median(std::vector<double>& samples) {
  std::sort(samples.begin(), samples.end());
  return samples.empty() ? 0 : (samples[(samples.size() - 1) / 2] + samples[samples.size() / 2]) / 2;
}

// Prints and clears the rows: the median of the rounds, the lowest and the highest. Appends them to the file
// named by BENCH_TABLE, one per line, separated by tabs: name, unit, median, low, high.
inline void print_rows() {
  std::ofstream table;
  if (const char* path = std::getenv("BENCH_TABLE")) table.open(path, std::ios::app);
  for (auto& [name, unit, note, samples, beside] : unprinted_rows) {
    const auto middle = median(samples);
    std::printf("%-70s %10.2f [%.2f, %.2f] %s %s\n", name.c_str(), middle, samples.front(), samples.back(),
                unit.c_str(), note.c_str());
    if (table.is_open())
      table << name << '\t' << unit << '\t' << middle << '\t' << samples.front() << '\t' << samples.back()
            << '\n';
  }
  std::fflush(stdout);
  unprinted_rows.clear();
}

inline void print_comparison_head() {
  std::printf("%-84s %10s %10s %-5s %10s %8s\n", "", "this", "other", "", "this/other", "better");
  std::fflush(stdout);
}

// Prints and clears the rows of a comparison: both medians, their ratio, and how many times better this
// program is. More is better only for rates.
inline void print_comparison() {
  for (auto& [name, unit, note, samples, beside] : unprinted_rows) {
    const auto ours = median(samples), theirs = median(beside);
    std::printf("%-84s %10.2f %10.2f %-5s", name.c_str(), ours, theirs, unit.c_str());
    if (ours > 0 && theirs > 0)
      std::printf(" %10.2f %7.2fx", ours / theirs, unit == "/s" ? ours / theirs : theirs / ours);
    std::printf(" %s\n", note.c_str());
  }
  std::fflush(stdout);
  unprinted_rows.clear();
}

}  // namespace bench
