// SPDX-License-Identifier: MPL-2.0
#include "cli/cluster/doctor_table.h"

#include <algorithm>
#include <format>
#include <map>
#include <set>

#include "cli/text/readable_error.h"
#include "core/base/text/join.h"

namespace cli::enroll {
namespace {

using core::server::Finding;
using core::server::Verdict;

void add_finding(const Finding& finding, std::string text, std::vector<Row>& rows) {
  rows.push_back({std::string(core::to_word(finding.verdict)), finding.check, std::move(text)});
  if (!finding.advice.empty()) rows.push_back({"", "", "-> " + finding.advice});
}

void add_risks(const std::vector<LossFinding>& losses, bool folded, std::vector<Row>& rows) {
  constexpr std::size_t kJobsNamedSingly = 3;
  std::map<std::string, std::vector<std::string>> jobs;  // by node
  for (const auto& loss : losses) {
    if (loss.kind == LossFinding::Kind::data) rows.push_back({"risk", "data", loss.sentence()});
    if (!loss.job.empty()) jobs[loss.node].push_back(loss.job);
  }
  for (const auto& loss : losses) {
    if (loss.kind != LossFinding::Kind::outage) continue;
    const auto& same = jobs[loss.node];
    if (!folded || loss.job.empty() || same.size() <= kJobsNamedSingly)
      rows.push_back({"risk", "outage", loss.sentence()});
    else if (loss.job == same.front())
      rows.push_back({"risk", "outage",
                      std::format("without {}: {} jobs stop, wholly or in part: {}", loss.node, same.size(),
                                  core::join(same, ", "))});
  }
  for (const auto& loss : losses)
    if (loss.kind == LossFinding::Kind::unknown) rows.push_back({"unknown", kLossCheck, loss.sentence()});
}

}  // namespace

std::vector<Row> finding_rows(const std::vector<Finding>& findings) {
  std::vector<Row> rows{{"Verdict", "Check", "Finding"}};
  for (const auto& finding : findings) add_finding(finding, finding.text, rows);
  return rows;
}

std::vector<Row> finding_rows(const std::vector<Finding>& findings, const std::vector<LossFinding>& losses,
                              bool folded) {
  auto rows = finding_rows({});
  std::set<std::string> doubtful, well;
  for (const auto& finding : findings) {
    if (finding.verdict == Verdict::ok) continue;
    add_finding(finding, readable_error(finding.text), rows);
    doubtful.insert(finding.check);
  }
  add_risks(losses, folded, rows);
  for (const auto& loss : losses)
    if (loss.kind != LossFinding::Kind::harmless)
      doubtful.insert(kLossCheck);
    else if (!folded)
      rows.push_back({"ok", kLossCheck, loss.sentence()});
  for (const auto& finding : findings) {
    if (finding.verdict != Verdict::ok) continue;
    // An owner who adds or reboots a machine waits for the number of voters.
    if (folded ? finding.check == "servers" : finding.check != kLossCheck)
      add_finding(finding, finding.text, rows);
    else if (folded && !doubtful.contains(finding.check))
      well.insert(finding.check);
  }
  if (!well.empty())
    rows.push_back({"ok", "", std::format("{} (-verbose has more)", core::join(well, ", "))});
  return rows;
}

}  // namespace cli::enroll
