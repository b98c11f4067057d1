// SPDX-License-Identifier: MPL-2.0
// The remedies for the problems of a repository's jobs, which name the commit.

#include <format>

#include "core/features/git/jobs.h"
#include "core/features/git/model/order.h"
#include "core/health/feature_table.h"
#include "core/health/problems.h"

namespace core {
namespace {

std::string git_remedy(const model::Job& job, const health::Cause& cause) {
  if (job.ns != git::kNamespace) return {};
  const auto order = git::decode_order(git::order_in(job));
  if (!order.ok()) return {};
  if (cause.kind == health::CauseKind::unplaced)
    return "Let a node with free memory build. It needs the cluster network, git, ssh and buildah. Run there "
           "as root: nomad node allow builds";
  if (order->run == 0)
    return "Pushes are not deployed while the repository cannot be read. This says why: nomad git status " +
           order->source;
  // A branch is named by its label, since its name could end the command.
  const auto arguments = order->source + (order->preview ? " -branch " + order->preview->label : "");
  auto commit = git::describe(order->commit);
  std::erase(commit, '`');
  return std::format(
      "The commit {} was not deployed. Push a fix, or repeat it with `nomad git deploy {}`. Its log: "
      "nomad git logs {}",
      quoted(commit), arguments, arguments);
}

}  // namespace

extern const health::FeatureTable kGitHealth{.remedy = git_remedy};

}  // namespace core
